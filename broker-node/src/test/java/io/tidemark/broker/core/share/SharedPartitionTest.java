package io.tidemark.broker.core.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how a share partition acquires, locks and acknowledges records. A run is an offset range in one state. */
@Tag("core")
class SharedPartitionTest {
    private static final Demand USUAL = new Demand(500, 500, false);
    private static final Demand ONE = new Demand(1, 1, true);

    private final HandDrivenQueue queue = new HandDrivenQueue(100, 5);

    @ParameterizedTest
    @CsvSource({
        "100, 250, 500, false, 0-299/1",
        "100, 250, 500, true, 0-249/1",
        "100, 1, 1, false, 0-99/1",
        "100, 500, 150, false, 0-199/1 200-399/1 400-499/1",
        "100, 500, 150, true, 0-499/1",
        "300, 5000, 5000, false, 0-2099/1",
        "1000000, 500, 500, false, 0-10499/1"
    })
    void q4_4_memberGetsWhatItsModeSays(int batch, int records, int rangeSize, boolean exact, String expected) {
        assertThat(new HandDrivenQueue(batch, 5).take("a", new Demand(records, rangeSize, exact)))
                .isEqualTo(expected);
    }

    /**
     * A member reads on beside a held record (Q8.2). Finished records are one run, in memory and in the store, however
     * each of them has ended.
     */
    @Test
    void q4_5_heldRecordStopsNobody() {
        queue.take("slow", ONE);
        for (int round = 0; round < 200; round++) {
            for (Run run : queue.acquire("quick", USUAL)) {
                queue.acknowledge("quick", run.first(), run.last(), round % 2 == 0 ? Verdict.ACCEPT : Verdict.REJECT);
            }
        }
        assertThat(queue.core.runs()).hasSize(2);
        assertThat(queue.store.read(0).runs()).hasSize(1);
        queue.acknowledge("slow", 0, 0, Verdict.ACCEPT);
        assertThat(queue.store.start()).isGreaterThan(100_000);
    }

    @Test
    void q4_5_runsAreBounded() {
        queue.limits = new ShareLimits(5, 2_000, HandDrivenQueue.LOCK_MS, true, true, 5_000);
        for (int round = 0; round < 30; round++) {
            for (Run run : queue.acquire("a", USUAL)) {
                queue.acknowledge(
                        "a",
                        LongStream.rangeClosed(run.first(), run.last())
                                .mapToObj(at ->
                                        new Acknowledgement(at, at, at % 2 == 0 ? Verdict.REJECT : Verdict.ACCEPT))
                                .toList());
            }
        }
        assertThat(queue.core.runs()).hasSize(SharedPartition.MOST_RUNS);
        queue.step(new ShareEvent.LettersWritten(100));
        assertThat(queue.take("a", USUAL)).isEqualTo("10000-10499/1");
    }

    /** The record locks are divided among the members, so that many slow ones all have work (Q8.1). */
    @ParameterizedTest
    @CsvSource({"4, 100, 500", "5, 100, 400", "16, 147, 125", "200, 1, 10", "8, 2000, 250"})
    void q4_6_everyMemberGetsItsShare(int members, int batch, long share) {
        HandDrivenQueue crowded = new HandDrivenQueue(batch, 5);
        List<String> names = IntStream.range(0, members).mapToObj(i -> "m" + i).toList();
        names.forEach(crowded.line::join);
        for (String name : names) {
            assertThat(crowded.acquire(name, USUAL).stream()
                            .mapToLong(Run::size)
                            .sum())
                    .isEqualTo(share);
        }
    }

    @Test
    void q4_7_failingRecordsComeInEverSmallerParts() {
        List<String> deliveries = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            deliveries.add(queue.take("a", USUAL));
            queue.step(new ShareEvent.SessionOver("a"));
        }
        assertThat(deliveries).containsExactly("0-499/1", "0-499/2", "0-499/3", "0-249/4", "0-0/5", "1-1/5");
    }

    @ParameterizedTest
    @CsvSource({"499, NONE, 500", "500, INVALID_RECORD_STATE, 0", "1000, INVALID_REQUEST, 0"})
    void q4_8_acknowledgementIsAllOrNothing(long last, ErrorCode expected, long start) {
        queue.take("a", USUAL);
        queue.take("b", USUAL);
        queue.step(new ShareEvent.LogStartMoved(10));
        assertThat(queue.acknowledge(
                        "a",
                        List.of(
                                new Acknowledgement(0, 99, Verdict.ACCEPT),
                                new Acknowledgement(100, last, Verdict.GAP))))
                .isEqualTo(expected);
        assertThat(queue.store.start()).isEqualTo(start);
    }

    @Test
    void q4_9_acknowledgementStaysAlthoughItsWriteFails() {
        queue.take("a", USUAL);
        queue.writesSucceed = false;
        assertThat(queue.acknowledge("a", 0, 499, Verdict.ACCEPT)).isNull();
        queue.nowMs += 2 * HandDrivenQueue.LOCK_MS;
        assertThat(queue.take("b", USUAL)).isEqualTo("500-999/1");
        assertThat(queue.answers).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        queue.writesSucceed = true;
        queue.nowMs = queue.core.nextDeadlineMs();
        queue.step(new ShareEvent.Tick());
        assertThat(queue.store.start()).isEqualTo(500);
    }

    @Test
    void q4_10_renewedLockLastsLongerAndNeedsNoWrite() {
        queue.take("a", USUAL);
        queue.nowMs = 1;
        queue.writesSucceed = false;
        assertThat(queue.acknowledge("a", 0, 0, Verdict.RENEW)).isEqualTo(ErrorCode.NONE);
        queue.nowMs = HandDrivenQueue.LOCK_MS;
        queue.step(new ShareEvent.Tick());
        assertThat(queue.take("b", ONE)).isEqualTo("1-1/2");
    }

    @Test
    void q4_13_trimmedRecordsStayUntilTheyNeedNoLetter() {
        queue.limits = new ShareLimits(2, 2_000, HandDrivenQueue.LOCK_MS, true, true, 5_000);
        queue.take("a", ONE);
        queue.acknowledge("a", 0, 0, Verdict.RELEASE);
        assertThat(queue.take("a", new Demand(4, 4, true))).isEqualTo("0-0/2 1-3/1");
        queue.acknowledge("a", 1, 1, Verdict.REJECT);
        queue.step(new ShareEvent.LogStartMoved(1_000));
        queue.acknowledge("a", 2, 2, Verdict.REJECT);
        queue.step(new ShareEvent.SessionOver("a"));
        assertThat(queue.take("b", ONE)).isEqualTo("1000-1000/1");

        SharedPartition next = new SharedPartition(queue.store.read(1), queue.limits);
        next.step(new MonoTime(0), queue.limits, new ShareEvent.LogStartMoved(1_000));
        assertThat(next.pendingLetters()).isEqualTo(3);
        next.step(new MonoTime(0), queue.limits, new ShareEvent.LettersWritten(3));
        assertThat(next.start()).isEqualTo(1_000);
    }

    @Test
    void q4_14_newGroupBeginsAtTheChosenOffset() {
        SharedPartition fresh = new SharedPartition(new ShareMemory(-1, List.of()), queue.limits);
        fresh.step(new MonoTime(0), queue.limits, new ShareEvent.LogStartMoved(10));
        fresh.step(new MonoTime(0), queue.limits, new ShareEvent.StartChosen(70));
        assertThat(fresh.start()).isEqualTo(70);
    }

    @Test
    void q4_15_changedLimitsApplyAtOnce() {
        queue.take("a", ONE);
        queue.acknowledge("a", 0, 0, Verdict.RELEASE);
        queue.take("a", ONE);
        queue.limits = new ShareLimits(2, 100, HandDrivenQueue.LOCK_MS, false, false, 5_000);
        assertThat(queue.acknowledge("a", 0, 0, Verdict.RENEW)).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
        queue.acknowledge("a", 0, 0, Verdict.RELEASE);
        assertThat(queue.take("a", USUAL)).isEqualTo("1-99/1 100-199/1");
    }
}
