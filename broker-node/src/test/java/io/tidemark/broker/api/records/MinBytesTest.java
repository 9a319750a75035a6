package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks when a fetch is answered although it has fewer than its minimum of bytes (R4.20). */
@Tag("core")
class MinBytesTest extends HandDrivenBroker {
    private static final int BATCH = batch(1_000).sizeInBytes();
    /** Room for two batches and a half. */
    private static final int LIMIT = 5 * BATCH / 2;

    private static final int PLENTY = 100 * BATCH;

    private TopicState topic;
    private IsolationLevel isolation = IsolationLevel.READ_UNCOMMITTED;
    private FetchMetadata session = FetchMetadata.INITIAL;

    @ParameterizedTest
    @EnumSource(IsolationLevel.class)
    void partitionAtItsLimitCountsWithThatLimit(IsolationLevel level) {
        isolation = level;
        write(3, 0);
        assertThat(batches(ask(LIMIT, LIMIT, PLENTY, 0, 1))).containsExactly(2, 0);
    }

    @Test
    void fetchWaitsWhileAnotherPartitionCanAddWhatIsMissing() {
        write(3, 0);
        FakeCall waiting = ask(LIMIT + BATCH, LIMIT, PLENTY, 0, 1);
        assertThat(waiting.answer).isNotDone();
        append(1, 1_000);
        assertThat(batches(waiting)).containsExactly(2, 1);
    }

    @Test
    void waitingFetchIsAnsweredWhenTheNextBatchDoesNotFit() {
        write(2);
        FakeCall waiting = ask(PLENTY, LIMIT, PLENTY, 0);
        assertThat(waiting.answer).isNotDone();
        append(0, 1_000);
        assertThat(batches(waiting)).containsExactly(2);
    }

    @Test
    void answerAtItsTotalLimitIsSent() {
        write(2, 1, 0);
        assertThat(batches(ask(PLENTY, PLENTY, LIMIT, 0, 1, 2))).containsExactly(2, 0, 0);
    }

    @Test
    void batchAboveTheLimitIsSentThoughNoneFollows() {
        write(1);
        assertThat(batches(ask(PLENTY, 10, PLENTY, 0))).containsExactly(1);
    }

    @Test
    void batchAboveTheLimitStaysInTheAnswerWhileTheFetchWaits() {
        write(1, 0);
        FakeCall waiting = ask(BATCH + 150, 200, PLENTY, 0, 1);
        append(1, 10);
        append(0, 1_000);
        append(1, 10);
        assertThat(batches(waiting)).containsExactly(1, 0);
    }

    @Test
    void answerAtTheEndOfASegmentIsSent() {
        write(0, 0);
        configure("internal.segment.bytes", "1");
        append(0, 1_000);
        FakeCall waiting = ask(PLENTY, LIMIT, PLENTY, 0, 1);
        assertThat(waiting.answer).isNotDone();
        append(0, 1_000);
        assertThat(batches(waiting)).containsExactly(1, 0);
    }

    @Test
    void sessionCountsThePartitionsThatItDoesNotName() {
        write(3, 0);
        session = new FetchMetadata(session(ask(1, LIMIT, PLENTY, 0, 1)), 1);
        FakeCall waiting = ask(PLENTY, LIMIT, PLENTY);
        assertThat(waiting.answer).isNotDone();
        for (int i = 0; i < 3; i++) {
            append(1, 1_000);
        }
        assertThat(batches(waiting)).containsExactly(2, 2);
    }

    @Test
    void partitionsOfAnotherLoopCount() throws IOException {
        topic = onTwoLoops();
        int[] there = onOtherLoop(topic);
        for (int i = 0; i < 6; i++) {
            send(topic, there[i % 2], batch(1_000));
        }
        settleBoth();
        FakeCall call = ask(2 * LIMIT, LIMIT, PLENTY, there[0], there[1]);
        settleBoth();
        assertThat(batches(call)).containsExactly(2, 2);
    }

    private void settleBoth() {
        for (int i = 0; i < 6; i++) {
            turnOther();
            settle();
        }
    }

    /** Creates topic "t" with that many batches in its partitions. */
    private void write(int... batches) {
        topic = create("t", batches.length);
        configure();
        for (int partition = 0; partition < batches.length; partition++) {
            for (int i = 0; i < batches[partition]; i++) {
                append(partition, 1_000);
            }
        }
    }

    private void append(int partition, int valueBytes) {
        send(topic, partition, batch(valueBytes));
        settle();
    }

    private static MemoryRecords batch(int valueBytes) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[valueBytes]));
    }

    private FakeCall ask(int minBytes, int partitionBytes, int totalBytes, int... named) {
        Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
        for (int partition : named) {
            rows.put(
                    new TopicPartition("t", partition),
                    new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), 0, 0, partitionBytes, Optional.empty()));
        }
        FakeCall call = new FakeCall(FetchRequest.Builder.forConsumer(FETCH_VERSION, FOR_EVER_MS, minBytes, rows)
                .setMaxBytes(totalBytes)
                .isolationLevel(isolation)
                .metadata(session)
                .build(FETCH_VERSION));
        fetch.handle(call);
        settle();
        return call;
    }

    /** Returns the number of large batches in each row, by partition. */
    private static List<Integer> batches(FakeCall call) {
        return response(call).data().responses().get(0).partitions().stream()
                .sorted(Comparator.comparingInt(row -> row.partitionIndex()))
                .map(row -> row.records().sizeInBytes() / BATCH)
                .toList();
    }
}
