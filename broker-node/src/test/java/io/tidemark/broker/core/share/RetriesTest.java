package io.tidemark.broker.core.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what a group without a delivery limit does with records that fail again and again (Q4.19, Q4.20). */
@Tag("core")
class RetriesTest {
    private static final Demand USUAL = new Demand(500, 500, false);
    private static final Demand ONE = new Demand(1, 1, true);
    private static final long HOUR_MS = 3_600_000;

    private final HandDrivenQueue queue = new HandDrivenQueue(100, ShareLimits.NO_LIMIT);

    /** Takes records once, releases those that fail and accepts the others. Returns their number. */
    private long work(Demand demand, LongPredicate fails) {
        List<Acknowledgement> verdicts = queue.acquire("a", demand).stream()
                .flatMapToLong(run -> LongStream.rangeClosed(run.first(), run.last()))
                .mapToObj(at -> new Acknowledgement(at, at, fails.test(at) ? Verdict.RELEASE : Verdict.ACCEPT))
                .toList();
        if (!verdicts.isEmpty()) {
            queue.acknowledge("a", verdicts);
        }
        return verdicts.size();
    }

    /** Works until nothing is offered, and returns the number of fetches. */
    private int workOff(LongPredicate fails) {
        int fetches = 0;
        while (work(USUAL, fails) > 0) {
            fetches++;
        }
        return fetches;
    }

    private void pass(long ms) {
        queue.nowMs += ms;
        queue.step(new ShareEvent.Tick());
    }

    @Test
    void q4_19_pauseDoublesUpToItsBound() {
        queue.logEnd = 1;
        List<Long> pausesS = new ArrayList<>();
        while (pausesS.size() < 13) {
            assertThat(work(ONE, any -> true)).isOne();
            long failedMs = queue.nowMs;
            while (queue.core.offer(1) == null) {
                pass(queue.core.nextDeadlineMs() - queue.nowMs);
            }
            pausesS.add((queue.nowMs - failedMs) / 1_000);
            pass(128_000 - queue.nowMs % 128_000); // No pause that begins then is rounded.
        }
        assertThat(pausesS).containsExactly(0L, 0L, 1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 256L, 256L);
    }

    @Test
    void q4_19_recordCanBeAcceptedAfterMoreDeliveriesThanTheStoreCounts() {
        queue.logEnd = 2;
        for (int i = 0; i < Short.MAX_VALUE + 10; i++) {
            assertThat(workOff(any -> true)).isPositive();
            pass(HOUR_MS);
        }
        assertThat(queue.store.read(0).runs()).allMatch(run -> run.deliveries() == Short.MAX_VALUE);
        workOff(at -> at == 0);
        assertThat(queue.store.read(0).done()).isOne();
    }

    @Test
    void q4_19_nextLeaderKeepsTheCountAndBeginsWithTheOtherRecords() {
        queue.logEnd = 1;
        workOff(any -> true);
        pass(HOUR_MS);
        workOff(any -> true);
        assertThat(queue.core.isAtRest()).as("while the pause runs").isFalse();

        SharedPartition next = new SharedPartition(queue.store.read(1), queue.limits);
        next.step(new MonoTime(0), queue.limits, new ShareEvent.Tick());
        assertThat(next.offer(10)).isEqualTo(new Span(1, 9));
        assertThat(next.offer(1)).isEqualTo(new Span(0, 0));
        assertThat(next.runs()).map(Run::deliveries).containsExactly(4);
    }

    @Test
    void q4_19_limitThatIsSetLaterEndsTheRetries() {
        queue.logEnd = 100;
        workOff(any -> true);
        queue.limits = new ShareLimits(5, 2_000, HandDrivenQueue.LOCK_MS, true, false, 5_000);
        pass(HOUR_MS);
        workOff(any -> true);
        assertThat(queue.store.start()).isEqualTo(100);
    }

    @Test
    void q4_13_trimmedRecordsLeaveTheirPause() {
        queue.logEnd = 100;
        workOff(at -> at % 10 == 0);
        queue.step(new ShareEvent.LogStartMoved(75));
        assertThat(queue.store.start()).isEqualTo(80);
    }

    @Test
    void q4_20_recordThatCrashesItsMemberTakesNoOtherWithItAfterThePause() {
        queue.logEnd = 500;
        for (int fetch = 0; fetch < 503; fetch++) {
            List<Run> held = queue.acquire("a", USUAL);
            if (held.stream().anyMatch(run -> run.first() <= 321 && 321 <= run.last())) {
                queue.step(new ShareEvent.SessionOver("a"));
                pass(1_500);
            } else {
                held.forEach(run -> queue.acknowledge("a", run.first(), run.last(), Verdict.ACCEPT));
            }
        }
        assertThat(queue.store.start()).isEqualTo(321);
        assertThat(queue.store.read(0).done()).isEqualTo(500 - 322);
    }

    /** Each failure takes so long that all retries are due at every fetch. */
    @Test
    void q4_20_retriesTakeTurnsWithEachOtherAndWithNewRecords() {
        queue.logEnd = 5;
        workOff(at -> at % 2 == 0);
        queue.logEnd = 100;
        List<String> deliveries = new ArrayList<>();
        for (int fetch = 0; fetch < 7; fetch++) {
            pass(HOUR_MS);
            deliveries.add(queue.take("a", ONE));
            long offset = Long.parseLong(deliveries.get(fetch).split("-", -1)[0]);
            queue.acknowledge("a", offset, offset, offset < 5 ? Verdict.RELEASE : Verdict.ACCEPT);
        }
        assertThat(deliveries).containsExactly("0-0/4", "5-5/1", "2-2/4", "6-6/1", "4-4/4", "7-7/1", "0-0/5");
    }

    @Test
    void q4_20_retryThatCannotBeReadLetsTheOthersPass() {
        queue.logEnd = 1;
        workOff(any -> true);
        pass(HOUR_MS);
        assertThat(queue.core.offer(10)).isEqualTo(new Span(0, 0));
        queue.core.readInVain();
        assertThat(queue.core.offer(10)).isEqualTo(new Span(1, 9));
    }

    @Test
    void q4_20_longRangeOfFailingRecordsUsesUpNeitherLocksNorRuns() {
        queue.logEnd = 30_000;
        for (int round = 0; round < 2; round++) {
            workOff(any -> true);
            pass(HOUR_MS);
        }
        queue.logEnd = 40_000;
        workOff(at -> at < 30_000);
        assertThat(queue.store.read(0).done()).isEqualTo(10_000);
        assertThat(queue.core.runs()).hasSize(2);
    }

    @Test
    void q4_20_backlogOfAnOutageComesInGrowingPortions() {
        queue.logEnd = 100_000;
        workOff(any -> true);
        pass(HOUR_MS);
        assertThat(workOff(any -> false)).isLessThan(4_000);
        assertThat(queue.store.start()).isEqualTo(100_000);
    }

    @Test
    void q4_5_retriesSplitNoRunsWithoutBoundAndDrainWhenTheyCan() {
        queue.logEnd = 30_000;
        workOff(any -> true);
        queue.writesSucceed = false; // Merging so many runs after each record would take minutes.
        pass(HOUR_MS);
        workOff(at -> at % 2 == 0);
        assertThat(queue.core.runs().size()).isBetween(SharedPartition.MOST_RUNS, SharedPartition.MOST_RUNS + 1);

        pass(HOUR_MS);
        workOff(any -> false);
        assertThat(queue.core.start()).isEqualTo(30_000);
    }
}
