package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what a ShareFetch of many partitions waits for: other loops, and paused partitions (Q5.12). */
@Tag("core")
class ShareFetchAcrossLoopsTest extends QueueBroker {
    /** Opens a session with all partitions of a new topic, and then appends a record to each. */
    private void open(int loops, int count) throws IOException {
        openQueues(loops, count);
        ask(0, 500, count);
        settle();
        IntStream.range(0, count).forEach(partition -> send(topic, partition));
        settle();
    }

    private static List<Integer> served(FakeCall call) {
        return rows(call).stream()
                .filter(row -> !row.acquiredRecords().isEmpty())
                .map(PartitionData::partitionIndex)
                .toList();
    }

    @Test
    void fetchVisitsEachLoopOnce() throws IOException {
        open(3, 12);
        handOffs = 0;

        FakeCall call = ask(FOR_EVER_MS, 500, 0);
        rounds();

        assertThat(served(call)).hasSize(12);
        assertThat(handOffs).as("to each other loop, and back").isEqualTo(2 * 2);
    }

    @Test
    void visitKeepsToTheLimitOfRecordsAndEveryPartitionGetsItsTurn() throws IOException {
        open(3, 12);
        IntStream.range(0, 12).forEach(partition -> send(topic, partition));
        settle();
        List<Integer> all = new ArrayList<>();

        for (int i = 0; i < 12; i++) {
            FakeCall call = ask(FOR_EVER_MS, 1, 0);
            rounds();
            assertThat(served(call)).hasSize(1);
            all.addAll(served(call));
        }

        assertThat(all).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void pausedPartitionHoldsUpNoOther(int loops) throws IOException {
        open(loops, 6);
        keepBusy(host(topic, 0));
        keepBusy(host(topic, 1));

        FakeCall others = ask(FOR_EVER_MS, 500, 0);
        rounds();
        assertThat(served(others)).containsExactly(2, 3, 4, 5);

        FakeCall resumed = ask(FOR_EVER_MS, 500, 6);
        rounds();
        assertThat(resumed.answer).isNotDone();
        blocking.remove().run();
        rounds();
        assertThat(served(resumed)).containsExactly(0);
    }

    @Test
    void groupThatArrivesDuringAPauseGetsWhatTheWaitingWorkCommits() throws IOException {
        openQueues(1, 1);
        keepBusy(host(topic, 0));
        send(topic, 0);
        rounds();
        // A second pause begins by writing the record, which commits it.
        keepBusy(host(topic, 0));
        FakeCall call = ask(FOR_EVER_MS, 500, 1);
        rounds();
        assertThat(call.answer).isNotDone();

        settle();
        assertThat(served(call)).containsExactly(0);
    }
}
