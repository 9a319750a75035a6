package io.tidemark.broker.core.share;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Follows each record of a simulated share partition by what its members see. It checks that no confirmed record
 * returns (Q7.1), none has two holders (Q7.2), none is passed over (Q7.4), and the start offset never goes back (Q7.5).
 */
final class QueueJudge {
    static final int LARGEST_BATCH = 8;

    private static final class Fate {
        private String holder;
        private long lockEndMs;
        private int deliveries;
        private int deliveriesOfLeader;
        private int confirmedDeliveries;
        private boolean accepted;
        private boolean givenUp;
        private boolean confirmed;
        private boolean rejectionConfirmed;
        private boolean hasLetter;
    }

    private final ShareLimits limits;

    /** Has no entry for a gap. */
    private final NavigableMap<Long, Fate> records = new TreeMap<>();

    private long firstStart = -1;
    private long lastStart = -1;

    QueueJudge(ShareLimits limits) {
        this.limits = limits;
    }

    static void require(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError(rule);
        }
    }

    void appended(Span batch) {
        LongStream.rangeClosed(batch.first(), batch.last()).forEach(offset -> records.put(offset, new Fate()));
    }

    private Collection<Fate> between(long first, long last) {
        return records.subMap(first, true, last, true).values();
    }

    void handedOut(String member, Run range, long start, long nowMs) {
        firstStart = firstStart < 0 ? start : firstStart;
        require(between(range.first(), range.last()).size() == range.size(), "Q4.13: a gap is handed out");
        for (Fate fate : between(range.first(), range.last())) {
            require(!fate.confirmed, "Q7.1: a finished record comes again");
            require(fate.holder == null || fate.lockEndMs <= nowMs, "Q7.2: two members hold a record");
            require(++fate.deliveriesOfLeader <= limits.deliveries(), "Q7.2: a record comes too often");
            require(range.deliveries() > fate.confirmedDeliveries, "Q7.2: a confirmed delivery is forgotten");
            require(
                    fate.holder == null || nowMs >= fate.lockEndMs + pauseMs(fate.deliveries),
                    "Q4.19: a record comes before its pause has ended");
            fate.holder = member;
            fate.lockEndMs = nowMs + limits.lockMs();
            fate.deliveries = range.deliveries();
            fate.givenUp |= range.deliveries() == limits.deliveries();
        }
    }

    /** Returns the least pause after so many failed deliveries. */
    long pauseMs(int deliveries) {
        return limits.deliveries() != ShareLimits.NO_LIMIT || deliveries < 3
                ? 0
                : 1_000L << Math.min(deliveries - 3, 8);
    }

    /** The most deliveries that a record has had. */
    int mostDeliveries() {
        return records.values().stream().mapToInt(fate -> fate.deliveries).max().orElse(0);
    }

    /** Notes an acknowledgement that the leader has taken. Returns what to note when it is confirmed. */
    Runnable acknowledged(String member, Acknowledgement one, long start, long nowMs) {
        List<Runnable> later = new ArrayList<>();
        boolean finishes = one.verdict() == Verdict.ACCEPT || one.verdict() == Verdict.REJECT;
        records.subMap(one.first(), true, one.last(), true).forEach((offset, fate) -> {
            later.add(() -> fate.confirmed |= finishes);
            if (offset >= start) {
                require(member.equals(fate.holder) && nowMs < fate.lockEndMs, "Q4.8: a stranger acknowledges");
                fate.accepted |= one.verdict() == Verdict.ACCEPT;
                fate.givenUp |= one.verdict() == Verdict.REJECT;
                later.add(() -> fate.rejectionConfirmed |= one.verdict() == Verdict.REJECT);
                fate.lockEndMs = one.verdict() == Verdict.RENEW ? nowMs + limits.lockMs() : nowMs;
                int ended = one.verdict() == Verdict.RELEASE ? fate.deliveries : 0;
                later.add(() -> fate.confirmedDeliveries = Math.max(fate.confirmedDeliveries, ended));
            }
        });
        return () -> later.forEach(Runnable::run);
    }

    void letterWritten(long offset) {
        require(records.get(offset).givenUp, "Q6.6: a dead letter has no cause");
        records.get(offset).hasLetter = true;
    }

    void sessionOver(String member) {
        records.values().stream().filter(fate -> member.equals(fate.holder)).forEach(fate -> fate.holder = null);
    }

    void leaderChanged() {
        lastStart = -1;
        for (Fate fate : records.values()) {
            fate.holder = null;
            fate.deliveriesOfLeader = 0;
        }
    }

    void checkShape(SharedPartition core) {
        require(core.start() >= lastStart, "Q7.5: the start goes back");
        lastStart = core.start();
        long next = core.start();
        long held = 0;
        Run before = null;
        for (Run run : core.runs()) {
            require(run.first() == next, "Q7.5: the runs have a hole");
            require(before == null ? !run.state().done() : !before.joins(run), "Q7.5: a run is needless");
            held += run.hold() == null ? 0 : run.size();
            next = run.last() + 1;
            before = run;
        }
        require(next == core.end() && held == core.count(RecordState.HELD), "Q7.5: the sums are wrong");
        require(held < limits.locks() + LARGEST_BATCH, "Q7.5: too many records are held");
    }

    /** Checks the records below the stored start offset. Of those that the log has lost, only the rejected ones count. */
    void checkFinished(long logStart, long start) {
        long first = firstStart < 0 ? start : Math.min(start, Math.max(firstStart, logStart));
        for (Fate fate : records.subMap(first, start).values()) {
            require(fate.accepted || fate.givenUp, "Q7.4: a record is passed over");
            require(fate.accepted || fate.hasLetter || !limits.deadLetters(), "Q7.4: a dead letter is lost");
        }
        for (Fate fate : records.headMap(first).values()) {
            require(
                    !fate.rejectionConfirmed || fate.accepted || fate.hasLetter || !limits.deadLetters(),
                    "Q7.4: the dead letter of a trimmed record is lost");
        }
    }
}
