package io.tidemark.broker.api.records;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.api.admin.DescribeLogDirsHandler;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.disks.Drive;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers over one loop with real logs. Tests run each turn of the loop, and the tasks of the pool's only thread. */
@Tag("core")
class HandDrivenLoopTest extends HandDrivenBroker {
    /** Creates a topic with one partition whose batches count once they are synced. */
    private TopicState synced() throws IOException {
        directory.close();
        start(1, LogSettings.DEFAULTS.withSynced(true));
        return open("t");
    }

    @Test
    void withFsyncABatchIsAcknowledgedOnceSynced() throws IOException {
        TopicState topic = synced();
        FakeCall waiting = fetch(topic, FetchMetadata.INITIAL, 0);
        FakeCall produced = send(topic, 0);
        turn();
        turn();
        PartitionHost host = loop.host(new PartitionId(topic.id(), 0));
        assertThat(host.sizeInBytes()).as("it is written").isPositive();
        assertThat(produced.answer).isNotDone();
        assertThat(waiting.answer).isNotDone();
        assertThat(host.highWatermark()).isZero();
        settle();
        assertThat(produced.answer).isDone();
        assertThat(waiting.answer).isDone();
        assertThat(host.highWatermark()).isEqualTo(1);
    }

    @Test
    void writeThatTimesOutInItsOwnSyncBlamesNoFollower() throws IOException {
        FakeCall produced = send(synced(), 0);
        turn();
        nowMs += ((ProduceRequest) produced.body()).timeout() + 1;
        turn();
        turn();

        assertThat(produced.answer.getNow(null).errorCounts()).containsOnlyKeys(Errors.REQUEST_TIMED_OUT);
        assertThat(produced.stamps()).extracting("waitCause").isEqualTo(Cause.SYNC);
    }

    @Test
    void topicThatSyncsEveryRecordAcknowledgesOnlySyncedOnes() {
        TopicState topic = configured("flush.messages", "1");
        FakeCall produced = send(topic, 0);
        turn();
        turn();
        assertThat(produced.answer).isNotDone();
        settle();
        assertThat(produced.answer).isDone();
    }

    /** The data directory must not vouch for unsynced records after a loss of power. */
    @Test
    void unsyncedBatchesAreAcknowledgedOnceTheDirectoryNamesTheLogNoMore() {
        TopicState topic = configured("flush.messages", "1");
        LogStore logs = partitions.directories().only().logs();
        assertThat(logs.synced(
                        logs.found(new LogName("t", 0), topic.partition(0).id())))
                .isTrue();
        FakeCall produced = send(topic, 0);
        turn();
        quorum.apply(new MetadataRecord.ConfigSet(ConfigResource.topic("t"), "flush.messages", null));
        publisher.publish(quorum.get());
        turn();
        turn();
        Runnable sync = blocking.poll();
        assertThat(produced.answer).isNotDone();
        blocking.poll().run();
        assertThat(logs.synced(
                        logs.found(new LogName("t", 0), topic.partition(0).id())))
                .isFalse();
        turn();
        assertThat(produced.answer).as("it does not wait for the sync").isDone();
        sync.run();
        settle();
        assertThat(produce(topic).baseOffset()).isEqualTo(1);
    }

    @Test
    void unsyncedBatchesAreSyncedBeforeTheDirectoryNamesTheLog() {
        TopicState topic = open("t");
        assertThat(produce(topic).baseOffset()).isZero();
        PartitionHost host = loop.host(new PartitionId(topic.id(), 0));
        assertThat(host.log().recoveryPoint()).isZero();
        configure("flush.messages", "1");
        assertThat(host.log().recoveryPoint()).isEqualTo(1);
        assertThat(partitions
                        .directories()
                        .only()
                        .logs()
                        .synced(partitions.directories().only().logs().found(host.name(), host.id())))
                .isTrue();
    }

    @Test
    void recordsAndTimeStartASyncInTheBackground() {
        TopicState topic = configured("flush.messages", "3");
        for (int i = 0; i < 2; i++) {
            FakeCall produced = send(topic, 0);
            turn();
            assertThat(produced.answer).isDone();
        }
        assertThat(blocking).isEmpty();
        send(topic, 0);
        turn();
        assertThat(blocking).as("the third record").hasSize(1);
        settle();

        configure("flush.ms", "500");
        send(topic, 0);
        turn();
        assertThat(blocking).isEmpty();
        nowMs += 500;
        turn();
        turn();
        assertThat(blocking).as("500 ms later").hasSize(1);
    }

    @Test
    void batchesWrittenDuringASyncShareTheNextSync() throws IOException {
        TopicState topic = synced();
        FakeCall first = send(topic, 0);
        turn();
        FakeCall second = send(topic, 0);
        turn();
        FakeCall third = send(topic, 0);
        turn();
        assertThat(blocking).hasSize(1);
        blocking.poll().run();
        turn();
        assertThat(first.answer).isDone();
        assertThat(second.answer).isNotDone();
        assertThat(blocking).hasSize(1);
        blocking.poll().run();
        turn();
        assertThat(second.answer).isDone();
        assertThat(third.answer).isDone();
        assertThat(blocking).isEmpty();
    }

    @Test
    void newLeaderEpochWaitsUntilEarlierBatchesCount() throws IOException {
        TopicState topic = synced();
        PartitionId id = new PartitionId(topic.id(), 0);
        PartitionHost host = loop.host(id);
        int epoch = host.state().leaderEpoch();
        send(topic, 0);
        turn();
        quorum.apply(new MetadataRecord.PartitionChanged(id, 1, null, null, null, null, null, null, null, null, null));
        publisher.publish(quorum.get());
        turn();
        assertThat(host.state().leaderEpoch()).isEqualTo(epoch);
        settle();
        assertThat(host.state().leaderEpoch()).isEqualTo(epoch + 1);
        assertThat(host.replica()
                        .epochs()
                        .endOffsetFor(epoch, host.replica().logEnd())
                        .offset())
                .as("what was written belongs to the epoch it was written in")
                .isEqualTo(1);
        assertThat(produce(topic).baseOffset()).isEqualTo(1);
    }

    @Test
    void topicCanBeDeletedAndRecreatedWithASingleThread() {
        TopicState first = create("t", 3);
        publisher.publish(quorum.get());
        settle();
        assertThat(produce(first).baseOffset()).isZero();

        // The removals wait for a lookup, so the pool receives the creations first.
        loop.hosts().forEach(HandDrivenLoopTest::keepBusy);
        ClusterImage before = quorum.get();
        delete("t");
        TopicState second = create("t", 3);
        publisher.publish(quorum.get());
        assertThat(before.topic("t").id()).isNotEqualTo(second.id());
        settle();
        assertThat(produce(second).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(produce(second).baseOffset()).as("a log of its own").isEqualTo(1);
        assertThat(loop.hosts()).hasSize(3);
    }

    /** The creation used to be queued in the partition that was being removed, and was lost with it. */
    @Test
    void busyPartitionCanBeMovedAwayAndBack() {
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        TopicState topic = create("t", 1);
        publisher.publish(quorum.get());
        settle();
        assertThat(produce(topic).baseOffset()).isZero();
        PartitionId id = new PartitionId(topic.id(), 0);

        keepBusy(loop.host(id));
        quorum.apply(moved(id, 2, List.of(2)));
        publisher.publish(quorum.get());
        turn();
        PartitionHost leaving = loop.leaving().get(0);
        assertThat(leaving.whenGone()).isNotDone();
        quorum.apply(moved(id, 2, List.of(2, 1)));
        publisher.publish(quorum.get());
        settle();
        assertThat(loop.host(id)).isNotNull();
        assertThat(loop.host(id).state().replicas()).containsExactly(2, 1);
        assertThat(loop.host(id).log().logEndOffset()).as("a log of its own").isZero();
        assertThat(leaving.whenGone()).isCompletedWithValue(true);
        assertThat(loop.leaving()).isEmpty();
    }

    private static MetadataRecord.PartitionChanged moved(PartitionId id, int leader, List<Integer> replicas) {
        return new MetadataRecord.PartitionChanged(
                id, leader, List.of(leader), null, null, null, replicas, null, null, null, null);
    }

    @Test
    void topicWithAFailedPartitionCanBeRecreated() {
        TopicState first = create("t", 1);
        publisher.publish(quorum.get());
        settle();
        PartitionHost host = loop.host(new PartitionId(first.id(), 0));
        List<ErrorCode> answers = new ArrayList<>();
        host.reads().offset(null, answer -> answers.add(answer.error()));
        assertThat(host.failed()).as("a question that breaks a rule").isTrue();
        assertThat(answers).as("told once").containsExactly(ErrorCode.KAFKA_STORAGE_ERROR);

        delete("t");
        TopicState second = create("t", 1);
        publisher.publish(quorum.get());
        settle();
        assertThat(produce(second).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(host.whenGone()).as("an orderly stop waits for it").isCompletedWithValue(true);
        assertThat(loop.leaving()).isEmpty();
    }

    @Test
    void changedConfigurationAppliesToTheNextBatch() {
        TopicState topic = create("t", 1);
        publisher.publish(quorum.get());
        settle();
        assertThat(produce(topic).errorCode()).isEqualTo(Errors.NONE.code());
        configure("max.message.bytes", "10");
        assertThat(produce(topic).errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
        quorum.apply(
                new MetadataRecord.ConfigSet(ConfigResource.topic("t"), "max.message.bytes", null),
                new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, "message.max.bytes", "11"));
        publisher.publish(quorum.get());
        settle();
        assertThat(produce(topic).errorCode()).isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
    }

    @Test
    void logDirectoriesAreDescribedInEveryVersion() throws IOException {
        TopicState topic = create("t", 2);
        publisher.publish(quorum.get());
        settle();
        produce(topic);
        LogDirectory only = partitions.directories().only();
        only.room().update(1_000, 500);
        DescribeLogDirsHandler handler = new DescribeLogDirsHandler(
                1, publisher::image, partitions, List.of(new FixedDrive(only.path(), only, "")), path -> false);
        DescribeLogDirsRequestData one = new DescribeLogDirsRequestData();
        one.topics()
                .add(new DescribeLogDirsRequestData.DescribableLogDirTopic()
                        .setTopic("t")
                        .setPartitions(List.of(0, 9)));
        for (short version = ApiKeys.DESCRIBE_LOG_DIRS.oldestVersion();
                version <= ApiKeys.DESCRIBE_LOG_DIRS.latestVersion();
                version++) {
            DescribeLogDirsResponseData.DescribeLogDirsResult all =
                    describe(handler, new DescribeLogDirsRequestData().setTopics(null), version);
            assertThat(all.topics())
                    .singleElement()
                    .satisfies(row -> assertThat(row.partitions()).hasSize(2));
            DescribeLogDirsResponseData.DescribeLogDirsResult named = describe(handler, one, version);
            assertThat(named.logDir()).isEqualTo(only.path().toString());
            assertThat(named.topics())
                    .singleElement()
                    .satisfies(row -> assertThat(row.partitions())
                            .singleElement()
                            .satisfies(partition ->
                                    assertThat(partition.partitionSize()).isGreaterThan(60)));
            assertThat(named.totalBytes()).isGreaterThanOrEqualTo(named.usableBytes());
            assertThat(named.totalBytes() > 0).isEqualTo(version >= 4);
        }
    }

    private DescribeLogDirsResponseData.DescribeLogDirsResult describe(
            DescribeLogDirsHandler handler, DescribeLogDirsRequestData request, short version) {
        FakeCall call = new FakeCall(new DescribeLogDirsRequest(request, version));
        handler.handle(call);
        turn();
        return written(call, new DescribeLogDirsResponseData(), version)
                .results()
                .get(0);
    }

    @Test
    void producersAreDescribedFromTheLogsState() throws IOException {
        TopicState topic = create("t", 1);
        publisher.publish(quorum.get());
        settle();
        MemoryRecords records = MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                77,
                (short) 3,
                0,
                new SimpleRecord(5, "a".getBytes()),
                new SimpleRecord(6, "b".getBytes()));
        send(topic, 0, records);
        settle();
        DescribeProducersRequestData request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName("t")
                        .setPartitionIndexes(List.of(0, 9)));
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName("missing")
                        .setPartitionIndexes(List.of(0)));
        FakeCall call = new FakeCall(new DescribeProducersRequest.Builder(request).build((short) 0));
        new DescribeProducersHandler(quorum, partitions).handle(call);
        turn();
        DescribeProducersResponseData answer = written(call, new DescribeProducersResponseData(), (short) 0);
        List<DescribeProducersResponseData.PartitionResponse> rows =
                answer.topics().get(0).partitions();
        assertThat(rows.get(0).activeProducers()).singleElement().satisfies(producer -> {
            assertThat(producer.producerId()).isEqualTo(77);
            assertThat(producer.producerEpoch()).isEqualTo(3);
            assertThat(producer.lastSequence()).isEqualTo(1);
            assertThat(producer.currentTxnStartOffset()).isEqualTo(-1);
        });
        assertThat(rows.get(1).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(answer.topics().get(1).partitions().get(0).errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    @Test
    void recordsAreDeletedInEveryVersion() throws IOException {
        TopicState topic = create("t", 1);
        publisher.publish(quorum.get());
        settle();
        produce(topic);
        for (short version = ApiKeys.DELETE_RECORDS.oldestVersion();
                version <= ApiKeys.DELETE_RECORDS.latestVersion();
                version++) {
            produce(topic);
            DeleteRecordsRequestData request = new DeleteRecordsRequestData().setTimeoutMs(1_000);
            for (String name : List.of("t", "missing", "__consumer_offsets")) {
                request.topics()
                        .add(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName(name)
                                .setPartitions(List.of(
                                        new DeleteRecordsRequestData.DeleteRecordsPartition()
                                                .setPartitionIndex(0)
                                                .setOffset(-1),
                                        new DeleteRecordsRequestData.DeleteRecordsPartition()
                                                .setPartitionIndex(9)
                                                .setOffset(0))));
            }
            FakeCall call = new FakeCall(new DeleteRecordsRequest.Builder(request).build(version));
            new DeleteRecordsHandler(quorum, partitions).handle(call);
            turn();
            // The new log start offset is stored before the response is sent, after a short delay that collects further
            // changes.
            nowMs += 10;
            settle();
            DeleteRecordsResponseData.DeleteRecordsTopicResultCollection topics =
                    written(call, new DeleteRecordsResponseData(), version).topics();
            DeleteRecordsResponseData.DeleteRecordsPartitionResult row =
                    topics.find("t").partitions().find(0);
            assertThat(row.errorCode()).isEqualTo(Errors.NONE.code());
            assertThat(row.lowWatermark()).isEqualTo(2 + version);
            assertThat(topics.find("t").partitions().find(9).errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(topics.find("missing").partitions().find(0).errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
    }

    /** Returns the response as a client of that version reads it. */
    private static <T extends ApiMessage> T written(FakeCall call, T read, short version) {
        ByteBufferAccessor bytes = MessageUtil.toByteBufferAccessor(
                call.answer
                        .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                        .join()
                        .data(),
                version);
        read.read(bytes, version);
        return read;
    }

    /** B7: the loop reports to the replica how late its timer was. */
    @Test
    void blockedLoopDoesNotRemoveFollowersFromTheIsrAtOnce() {
        long lagMs = ReplicaSettings.defaults(1).lagTimeMaxMs();
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("late", 1, 2, List.of(List.of(1, 2)), Map.of())), false, "test"));
        publisher.publish(quorum.get());
        settle();
        send(quorum.get().topic("late"), 0);
        settle();
        quorum.silence();
        quorum.commands.clear();
        nowMs += lagMs + lagMs / 2;
        settle();
        assertThat(quorum.commands).isEmpty();
        nowMs += lagMs;
        settle();
        assertThat(quorum.commands).singleElement().isInstanceOf(QuorumCommand.AlterPartition.class);
    }

    @Test
    void cancelledTimersAreRemoved() {
        int[] ran = {0};
        for (int i = 0; i < 100_000; i++) {
            loop.at(Long.MAX_VALUE - i, () -> ran[0]++).cancel();
        }
        assertThat(loop.timers()).isLessThan(10_000);
        loop.at(nowMs, () -> ran[0]++);
        turn();
        assertThat(ran[0]).isOne();
    }

    @Test
    void requestsByNameReportAnUnknownTopic() {
        assertThat(errorsOfAnUnknownTopic())
                .hasSize(4)
                .allMatch(error -> error == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    /** Returns the errors of ListOffsets, DeleteRecords, DescribeProducers and OffsetsForLeaderEpoch. */
    private List<Short> errorsOfAnUnknownTopic() {
        ClusterImage image = ClusterImage.EMPTY.apply(
                0,
                new MetadataEntry(
                        -1, 1, new MetadataEntry.Cause("test", -1, -1, "", ""), List.of(), new QuorumReply.Done()));
        FakeCall offsets = new FakeCall(ListOffsetsRequest.Builder.forReplica((short) 7, -1)
                .setTargetTimes(List.of(new ListOffsetsTopic()
                        .setName("nowhere")
                        .setPartitions(List.of(
                                new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(-2)))))
                .build((short) 7));
        new ListOffsetsHandler(() -> image, partitions).handle(offsets);
        FakeCall deletion = new FakeCall(new DeleteRecordsRequest.Builder(new DeleteRecordsRequestData()
                        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName("nowhere")
                                .setPartitions(
                                        List.of(new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(1))))))
                .build());
        new DeleteRecordsHandler(() -> image, partitions).handle(deletion);
        DescribeProducersRequestData nowhere = new DescribeProducersRequestData();
        nowhere.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName("nowhere")
                        .setPartitionIndexes(List.of(0)));
        FakeCall producers = new FakeCall(new DescribeProducersRequest.Builder(nowhere).build());
        new DescribeProducersHandler(() -> image, partitions).handle(producers);
        OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection();
        topics.add(new OffsetForLeaderTopic()
                .setTopic("nowhere")
                .setPartitions(List.of(new OffsetForLeaderPartition().setPartition(0))));
        FakeCall epochs = new FakeCall(
                OffsetsForLeaderEpochRequest.Builder.forConsumer(topics).build());
        new EpochEndHandler(() -> image, partitions).handle(epochs);
        return List.of(
                ((ListOffsetsResponse) offsets.answer.join())
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .errorCode(),
                ((DeleteRecordsResponse) deletion.answer.join())
                        .data()
                        .topics()
                        .iterator()
                        .next()
                        .partitions()
                        .iterator()
                        .next()
                        .errorCode(),
                ((DescribeProducersResponse) producers.answer.join())
                        .data()
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .errorCode(),
                ((OffsetsForLeaderEpochResponse) epochs.answer.join())
                        .data()
                        .topics()
                        .iterator()
                        .next()
                        .partitions()
                        .get(0)
                        .errorCode());
    }

    private record FixedDrive(Path path, LogDirectory directory, String problem) implements Drive {
        @Override
        public CompletableFuture<Void> reopen(boolean format, BrokenMoves moves, Set<String> taken) {
            throw new UnsupportedOperationException();
        }
    }
}
