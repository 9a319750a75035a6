package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A finished job never comes again (Q7.1): not from a former leader, and not when a queue goes back. The tests also
 * count the calls to the coordinator that this costs.
 */
@Tag("core")
class FinishedJobsTest extends QueueBroker {
    private static final int WAIT_MS = 500;

    private final List<AbstractRequest> calls = new ArrayList<>();

    /** Opens a session with partitions that have no records yet. */
    private void open(int count) throws IOException {
        openQueues(1, count);
        ask(0, 1, count);
        settle();
    }

    private void append(int records) {
        IntStream.range(0, records).forEach(i -> send(topic, 0));
        settle();
    }

    private void store(int leaderEpoch, long start, ShareMemory.Stored... runs) {
        states.write(GROUP, topic.partition(0).id(), leaderEpoch, new ShareMemory(start, List.of(runs)));
    }

    private static ShareMemory.Stored accepted(long first, long last) {
        return new ShareMemory.Stored(first, last, RecordState.ACKNOWLEDGED.code(), 1);
    }

    /** Returns the offsets that a fetch acquires. Time passes until it is answered. */
    private List<Long> take(int maxRecords) {
        FakeCall call = ask(WAIT_MS, maxRecords, 1);
        settle();
        for (int ms = 0; ms <= WAIT_MS && !call.answer.isDone(); ms += 50) {
            nowMs += 50;
            settle();
        }
        return rows(call).stream()
                .flatMap(row -> row.acquiredRecords().stream())
                .flatMap(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                        .boxed())
                .toList();
    }

    private static CompletableFuture<AbstractResponse> failed(AbstractRequest request) {
        return CompletableFuture.completedFuture(
                request.getErrorResponse(0, Errors.COORDINATOR_NOT_AVAILABLE.exception()));
    }

    // ---- a former leader ----

    @Test
    void q3_12_formerLeaderHandsOutNoJobThatItsSuccessorHasFinished() throws IOException {
        open(1);
        append(3);
        assertThat(take(1)).containsExactly(0L);

        store(1, 3);
        nowMs += 500; // The successor answers no acknowledgement earlier.

        assertThat(take(1)).isEmpty();
    }

    @Test
    void q3_12_newRecordsCostNoCallAndOldOnesOneForEachLease() throws IOException {
        open(1);
        coordinator = request -> {
            calls.add(request);
            return serveAtOnce(request);
        };
        for (long offset = 0; offset < 3; offset++) {
            nowMs += 1_000;
            append(1);
            assertThat(take(1)).containsExactly(offset);
        }
        assertThat(calls).isEmpty();

        append(3);
        nowMs += 1_000;
        assertThat(take(1)).containsExactly(3L);
        assertThat(take(1)).containsExactly(4L);
        assertThat(take(1)).containsExactly(5L);
        assertThat(calls).hasSize(1);
    }

    @Test
    void q5_13_waitsForAHangingCoordinatorDoNotAddUp() throws IOException {
        open(10);
        IntStream.range(0, 10).forEach(partition -> send(topic, partition));
        settle();
        nowMs += 1_000;
        coordinator = request -> new CompletableFuture<>();

        FakeCall call = ask(WAIT_MS, 500, 0);
        settle();
        nowMs += 5_000;
        settle();

        assertThat(rows(call)).allMatch(row -> row.acquiredRecords().isEmpty());
    }

    // ---- a queue goes back ----

    private void storeStamped(EpochHistory log, long stampedEnd, long start) {
        ShareMemory memory = new ShareMemory(start, List.of());
        states.write(GROUP, topic.partition(0).id(), 0, memory, Stamp.of(log, stampedEnd, start));
    }

    private Stamp storedStamp() {
        return states.stamp(GROUP, topic.partition(0).id(), 0);
    }

    @Test
    void q4_16_queueGoesBackToTheLastEpochThatTheLogHasToo() throws IOException {
        openQueues(1, 1);
        append(6);
        storeStamped(EpochHistory.of(0, 0, 1, 2, 2, 3), 0, 5);

        assertThat(take(10)).containsExactly(2L, 3L, 4L, 5L);
        assertThat(storedStamp()).isEqualTo(new Stamp(0, List.of(new EpochAndOffset(0, 2))));
    }

    @Test
    void q4_16_coordinatorJoinsTheStampsOfAllWritesAndKeepsTheNewestEpochs() throws IOException {
        openQueues(1, 1);
        long step = 1L << 40;
        EpochHistory log = EpochHistory.EMPTY;
        for (int epoch = 0; epoch < 100; epoch++) {
            log = log.assign(epoch, epoch * step);
            storeStamped(log, epoch * step, epoch * step + 1);
            storeStamped(log, epoch * step + 1, (epoch + 1) * step);
        }

        assertThat(storedStamp()).isEqualTo(Stamp.of(log.newest(32), 0, 100 * step));
    }

    /** The log ends at 6. The first call of the load reads the state, and the next ones take it back. */
    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "3, false", "3, true"})
    void q4_18_failedCallForgetsNoFinishedJob(int failing, boolean takesEffect) throws IOException {
        openQueues(1, 1);
        append(6);
        store(0, 1, accepted(2, 3), accepted(5, 9));
        coordinator = request -> {
            calls.add(request);
            if (calls.size() != failing) {
                return serveAtOnce(request);
            } else if (takesEffect) {
                states.serve(request);
            }
            return failed(request);
        };

        assertThat(take(10)).containsExactly(1L, 4L);
        append(1);
        assertThat(take(10)).containsExactly(6L);
    }

    /**
     * The group is at offset 4, and the log ends at 2. The call that takes it back fails, and takes effect when all
     * jobs are finished. Before that, either a second call takes the group back, or the log grows past it.
     */
    @ParameterizedTest
    @CsvSource({"0, 4", "3, 5"})
    void q4_18_lateCallForgetsNoFinishedJob(int appendedBeforeRetry, int end) throws IOException {
        openQueues(1, 1);
        append(2);
        store(0, 4);
        coordinator = request -> {
            calls.add(request);
            return calls.size() == 2 ? failed(request) : serveAtOnce(request);
        };
        ask(0, 10, 1);
        settle();
        append(appendedBeforeRetry);
        nowMs += 100;
        settle();
        append(end - 2 - appendedBeforeRetry);
        assertThat(take(10)).endsWith(end - 1L);
        store(0, end);

        states.serve(calls.get(1));

        startQueues();
        assertThat(take(10)).isEmpty();
    }
}
