package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.broker.partition.NotedFailures;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.ProducerRoom;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker with one or two loops and real logs. Tests run each turn of a loop, and the tasks of the pool's only thread.
 */
abstract class HandDrivenBroker {
    static final short FETCH_VERSION = 17;
    static final short PRODUCE_VERSION = 13;
    static final int FOR_EVER_MS = Integer.MAX_VALUE;

    @TempDir
    Path root;

    final FakeQuorum quorum = new FakeQuorum();
    final Queue<Runnable> blocking = new ArrayDeque<>();
    RocksDbIndex index;
    DataDirectory directory;
    PartitionLoop loop;
    Partitions partitions;
    MetadataPublisher publisher;
    FetchHandler fetch;
    ProduceHandler produce;
    final ExecutorService otherThread = Executors.newSingleThreadExecutor();
    volatile long nowMs = 1_000;

    /** The time by which each small write advances the clock. */
    long writeMs;

    @BeforeEach
    void start() throws IOException {
        start(1);
    }

    void start(int loops) throws IOException {
        start(loops, LogSettings.DEFAULTS);
    }

    void start(int loops, LogSettings settings) throws IOException {
        RealDisk disk =
                new RealDisk(tookMs -> nowMs += writeMs, tookMs -> {}, OpenFiles.UNLIMITED, System::currentTimeMillis);
        Path data = Files.createDirectory(
                root.resolve("data-" + loops + settings.disk().synced()));
        index = RocksDbIndex.open(disk, data.resolve("index"));
        directory = DataDirectory.open(disk, data, index, "boot", "run");
        directory.startLoading();
        directory.allLogsOpened(settings.disk().synced());
        LogStore logs = new LogStore(directory, data, new DiskRoom(DiskRoom.AUTOMATIC), (log, problem) -> {});
        prepare(logs);
        PartitionPorts usual = new PartitionPorts(
                blocking::add,
                Runnable::run,
                new AlterPartitionSender(1, () -> 1, quorum, Runnable::run),
                logs,
                new NotedFailures());
        PartitionPorts ports = new PartitionPorts(
                usual.directories(),
                usual.readers(),
                usual.alter(),
                usual.failures(),
                usual.quotas(),
                new ProducerRoom(heapMegabytes()));
        List<PartitionLoop> all = new ArrayList<>();
        for (int i = 0; i < loops; i++) {
            all.add(new PartitionLoop(i, loops, () -> new MonoTime(nowMs), ports, LoopSettings.BARE));
        }
        loop = all.get(0);
        partitions = new Partitions(all);
        all.forEach(one -> one.wire(partitions, new NoFetchers()));
        publisher = new MetadataPublisher(ReplicaSettings.defaults(1), TopicSettings.defaults(settings), partitions);
        fetch = new FetchHandler(quorum, partitions, TestBroker.LISTENER, 10, 1 << 20, true);
        produce = new ProduceHandler(quorum, partitions, Time.SYSTEM);
        quorum.register(1, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 1));
        turn();
    }

    /** Called before any loop uses the logs. */
    void prepare(LogStore logs) {}

    /** The limit of producers follows from it. */
    long heapMegabytes() {
        return ClientLimit.heapMegabytes();
    }

    @AfterEach
    void stop() {
        directory.close();
        otherThread.shutdownNow();
    }

    void turn() {
        nowMs++;
        loop.runOnce(new MonoTime(nowMs));
    }

    /** Runs a turn of the second loop on a thread of its own, as in a real broker. */
    void turnOther() {
        CompletableFuture.runAsync(() -> partitions.loop(1).runOnce(new MonoTime(nowMs)), otherThread)
                .join();
    }

    /** Runs turns and the tasks of the pool, one after the other, until none is left. */
    void settle() {
        turn();
        while (!blocking.isEmpty()) {
            blocking.poll().run();
            turn();
        }
    }

    TopicState create(String name, int count) {
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(name, count, 1, List.of(), Map.of())), false, "test"));
        return quorum.get().topic(name);
    }

    /** Creates a topic with one partition and opens it. */
    TopicState open(String name) {
        TopicState topic = create(name, 1);
        publisher.publish(quorum.get());
        settle();
        storeEpochs(topic);
        return topic;
    }

    /** Stores the first epoch of each new log, so that no batch of a test waits for that. */
    private void storeEpochs(TopicState topic) {
        for (PartitionState state : topic.partitions()) {
            SegmentLog log = partitions.loopOf(state.id()).host(state.id()).log();
            try {
                log.persistEpochs(log.epochs());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    void delete(String name) {
        quorum.submit(new QuorumCommand.DeleteTopics(
                List.of(new QuorumCommand.TopicRef(
                        name, quorum.get().topic(name).id())),
                "test"));
    }

    FakeCall fetch(TopicState topic, FetchMetadata session, int... named) {
        Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
        for (int partition : named) {
            rows.put(
                    new TopicPartition(topic.name(), partition),
                    new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), 0, 0, 1 << 20, Optional.empty()));
        }
        return fetch(session, FOR_EVER_MS, rows);
    }

    /** A fetch of a reader that has records of epoch 0 up to {@code offset}. */
    FakeCall fetchFrom(TopicState topic, FetchMetadata session, int waitMs, long offset, int... named) {
        Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
        for (int partition : named) {
            rows.put(
                    new TopicPartition(topic.name(), partition),
                    new FetchRequest.PartitionData(
                            KafkaIds.uuid(topic.id()), offset, 0, 1 << 20, Optional.empty(), Optional.of(0)));
        }
        return fetch(session, waitMs, rows);
    }

    FakeCall fetch(FetchMetadata session, int waitMs, Map<TopicPartition, FetchRequest.PartitionData> rows) {
        FakeCall call = new FakeCall(FetchRequest.Builder.forConsumer(FETCH_VERSION, waitMs, 1, rows)
                .metadata(session)
                .build(FETCH_VERSION));
        fetch.handle(call);
        return call;
    }

    static FetchResponse response(FakeCall call) {
        assertThat(call.answer).as("it is answered").isDone();
        return (FetchResponse) call.answer.join();
    }

    /** Returns the id of the session that this fetch has opened. */
    static int session(FakeCall opening) {
        return response(opening).sessionId();
    }

    static FetchResponseData.PartitionData row(FakeCall call) {
        FetchResponse response = response(call);
        assertThat(response.error()).isEqualTo(Errors.NONE);
        return response.data().responses().get(0).partitions().get(0);
    }

    FakeCall send(TopicState topic, int partition) {
        return send(topic, partition, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("v".getBytes())));
    }

    FakeCall send(TopicState topic, int partition, MemoryRecords records) {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
        ProduceRequestData.TopicProduceData row =
                new ProduceRequestData.TopicProduceData().setTopicId(KafkaIds.uuid(topic.id()));
        row.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(records));
        data.topicData().add(row);
        FakeCall call =
                new FakeCall(new ProduceRequest.Builder(PRODUCE_VERSION, PRODUCE_VERSION, data).build(PRODUCE_VERSION));
        produce.handle(call);
        return call;
    }

    ProduceResponseData.PartitionProduceResponse produce(TopicState topic) {
        return answered(send(topic, 0));
    }

    ProduceResponseData.PartitionProduceResponse produce(TopicState topic, MemoryRecords records) {
        return answered(send(topic, 0, records));
    }

    private ProduceResponseData.PartitionProduceResponse answered(FakeCall call) {
        settle();
        return ((ProduceResponse) call.answer.join())
                .data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
    }

    /** Creates topic "t" with one partition and opens it with this configuration, a key and its value each. */
    TopicState configured(String... configs) {
        TopicState topic = open("t");
        configure(configs);
        return topic;
    }

    /** Changes the configuration of topic "t"; a value that is null stands for the default. */
    void configure(String... configs) {
        for (int i = 0; i < configs.length; i += 2) {
            quorum.apply(new MetadataRecord.ConfigSet(ConfigResource.topic("t"), configs[i], configs[i + 1]));
        }
        publisher.publish(quorum.get());
        settle();
    }

    /** Creates a topic whose partitions are spread over two loops, and opens all of them. */
    TopicState onTwoLoops() throws IOException {
        directory.close();
        start(2);
        TopicState topic = create("t", 8);
        publisher.publish(quorum.get());
        turnOther();
        while (!blocking.isEmpty()) {
            blocking.poll().run();
            turn();
            turnOther();
        }
        storeEpochs(topic);
        return topic;
    }

    int[] onOtherLoop(TopicState topic) {
        return IntStream.range(0, 8)
                .filter(i -> partitions.loopOf(new PartitionId(topic.id(), i)).index() == 1)
                .toArray();
    }

    static void keepBusy(PartitionHost host) {
        host.reads().lookUp(0, 1, 0, (found, error) -> {});
    }
}
