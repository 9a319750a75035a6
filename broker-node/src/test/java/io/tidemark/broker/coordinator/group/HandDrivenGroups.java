package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.api.TestApis;
import io.tidemark.broker.api.groups.GroupApis;
import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.broker.partition.NotedFailures;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.MonoClock;
import io.tidemark.node.TestWaits;
import io.tidemark.server.PassingClients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's group coordinator on a real log, whose partition loop turns only when the test lets it. */
abstract class HandDrivenGroups {
    static final PartitionId ID = new PartitionId(new TopicId(7, 8), 0);

    final FakeQuorum quorum = new FakeQuorum();
    PartitionLoop loop;
    Groups groups;
    private ApiDispatcher apis;

    @TempDir
    private Path root;

    private DataDirectory directory;
    private MetadataPublisher publisher;

    void start(Map<String, String> keys, long heapMegabytes) throws IOException {
        RealDisk disk = new RealDisk();
        directory = DataDirectory.open(disk, root, RocksDbIndex.open(disk, root.resolve("index")), "boot", "run");
        directory.startLoading();
        directory.allLogsOpened();
        AlterPartitionSender alter = new AlterPartitionSender(1, () -> 1, quorum, Runnable::run);
        PartitionPorts ports = new PartitionPorts(
                Runnable::run, Runnable::run, alter, new LogStore(directory, root), new NotedFailures());
        loop = new PartitionLoop(0, 1, MonoClock.SYSTEM, ports, LoopSettings.BARE);
        Partitions partitions = new Partitions(List.of(loop));
        loop.wire(partitions, new NoFetchers());
        TopicSettings defaults = TopicSettings.defaults(LogSettings.DEFAULTS);
        publisher = new MetadataPublisher(ReplicaSettings.defaults(1), defaults, partitions);
        groups = TestGroups.of(keys, defaults, quorum, partitions, () -> 0, heapMegabytes);
        quorum.register(1, "", new Endpoint("PLAINTEXT", "127.0.0.1", 1));
        quorum.apply(
                new MetadataRecord.TopicCreated(Groups.TOPIC, ID.topicId()),
                new MetadataRecord.PartitionCreated(PartitionState.created(ID, List.of(1), List.of(1), 1)));
        publish();
    }

    @AfterEach
    void stop() {
        groups.close();
        directory.close();
    }

    /** Creates the topic of {@link GroupRecords} and the handlers of requests, and waits for the load. */
    void serve(int partitions) {
        TopicId id = new TopicId(5, 6);
        quorum.apply(new MetadataRecord.TopicCreated(GroupRecords.TOPIC, id));
        for (int partition = 0; partition < partitions; partition++) {
            quorum.apply(new MetadataRecord.PartitionCreated(
                    PartitionState.created(new PartitionId(id, partition), List.of(1), List.of(1), 1)));
        }
        publish();
        apis = GroupApis.register(
                        TestApis.builder(quorum),
                        quorum,
                        1,
                        groups,
                        transaction -> Optional.empty(),
                        key -> Optional.empty())
                .build();
        assertThat(listed()).isEmpty();
    }

    /** Repeats a request for as long as a client would. */
    AbstractResponse call(AbstractRequest request) {
        AtomicReference<FakeCall> last = new AtomicReference<>();
        turnUntil(() -> {
            if (last.get() != null && !last.get().answer.isDone()) {
                return false;
            } else if (last.get() != null
                    && PassingClients.isFinal(last.get().answer.join())) {
                return true;
            }
            last.set(new FakeCall(request));
            apis.handle(last.get());
            return false;
        });
        return last.get().answer.join();
    }

    List<String> listed() {
        AbstractResponse response = call(new ListGroupsRequest.Builder(new ListGroupsRequestData()).build());
        return ((ListGroupsResponseData) response.data())
                .groups().stream()
                        .map(ListGroupsResponseData.ListedGroup::groupId)
                        .toList();
    }

    List<Errors> commit(String group) {
        return PassingClients.errors(call(PassingClients.commitOf(group, GroupRecords.TOPIC, 1)));
    }

    void publish() {
        publisher.publish(quorum.get());
        groups.published(quorum.get());
    }

    /** Begins the next leader epoch, in which the coordinator loads its groups again. */
    void elect() {
        quorum.apply(new MetadataRecord.PartitionChanged(ID, 1, null, null, null, null, null, null, null, null, null));
        publish();
    }

    void turnUntil(Callable<Boolean> done) {
        Awaitility.await()
                .atMost(TestWaits.PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    loop.runOnce(MonoClock.SYSTEM.now());
                    return done.call();
                });
    }
}
