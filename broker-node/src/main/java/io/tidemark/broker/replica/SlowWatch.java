package io.tidemark.broker.replica;

import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Compares the progress of the replicas of one leader epoch, and finds one that alone holds back the high watermark
 * (B24, B25). It allocates nothing while all keep up. Times are monotonic milliseconds.
 */
final class SlowWatch {
    /** No replica is judged at the start of a leader epoch, while followers connect, truncate and store the epoch. */
    private static final long SETTLE_MS = 10_000;

    /** A leader whose hand-over has not happened asks again after this time. */
    private static final long ASK_AGAIN_MS = 60_000;

    /** @param follower null for the leader itself */
    private record Watched(int id, FollowerProgress follower, boolean member, boolean dispensable, Lateness lateness) {}

    private final LeaderState leader;
    private final LogView log;
    private final long leastBoundMs;
    private final long settledMs;
    private final UsualDelay usual;
    private final LeaderPace pace;

    /** Of the ISR without its slowest member, behind the leader's writes. */
    private final Lateness rest = new Lateness();

    private Watched[] replicas = {};
    private long handOverFromMs;

    /** While records arrive, a tick comes at this time at the latest, so that the leader notices its own pauses. */
    private long lookAtMs = Long.MAX_VALUE;

    private long lookedTo;

    SlowWatch(LeaderState leader, long nowMs) {
        this.leader = leader;
        this.log = leader.log();
        this.leastBoundMs = leader.settings().slowTimeMinMs();
        this.usual = new UsualDelay(leastBoundMs);
        this.pace = new LeaderPace(leastBoundMs, nowMs);
        this.settledMs = nowMs + SETTLE_MS;
        this.handOverFromMs = settledMs;
        this.lookedTo = log.writtenEnd();
        membersChanged(nowMs);
    }

    /** Called when the ISR or its brokers may have changed. Watches nothing if the ISR needs all replicas. */
    void membersChanged(long nowMs) {
        if (leastBoundMs <= 0) {
            return;
        }
        PartitionState partition = leader.partition();
        List<Watched> all = new ArrayList<>();
        for (int id : partition.replicas()) {
            boolean member = partition.isr().contains(id);
            boolean dispensable = leader.dispensable(id);
            Lateness lateness = Arrays.stream(replicas)
                    .filter(old -> old.id == id && old.dispensable == dispensable)
                    .findAny()
                    .map(Watched::lateness)
                    .orElseGet(Lateness::new);
            all.add(new Watched(id, leader.followers().get(id), member, dispensable, lateness));
        }
        if (replicas.length == 0) {
            rest.forgive(nowMs);
        }
        replicas = all.stream().anyMatch(Watched::dispensable) ? all.toArray(Watched[]::new) : new Watched[0];
        observe(nowMs);
    }

    private long end(Watched replica) {
        return replica.follower == null ? log.end() : replica.follower.end();
    }

    /** Called whenever the log end offset of a replica has moved. */
    void observe(long nowMs) {
        if (replicas.length == 0) {
            return;
        }
        long lowest = Long.MAX_VALUE;
        long second = Long.MAX_VALUE;
        long fastest = FollowerProgress.UNKNOWN;
        int members = 0;
        for (Watched replica : replicas) {
            if (replica.member) {
                long end = end(replica);
                second = Math.min(second, Math.max(lowest, end));
                lowest = Math.min(lowest, end);
                fastest = replica.follower == null ? fastest : Math.max(fastest, end);
                members++;
            }
        }
        long sample = rest.follow(members > 2 ? second : lowest, log.writtenEnd(), Long.MAX_VALUE, nowMs);
        if (sample != Lateness.NO_SAMPLE) {
            usual.add(sample, nowMs);
        }
        pace.observe(fastest, log.end(), nowMs);
        for (Watched replica : replicas) {
            observe(replica, replica.member && end(replica) == lowest ? second : lowest, nowMs);
        }
        if (log.writtenEnd() > lookedTo) {
            lookAtMs = Math.min(lookAtMs, nowMs + 1 + 2 * leastBoundMs / 3);
        }
    }

    private void observe(Watched replica, long others, long nowMs) {
        long sample = replica.lateness.follow(end(replica), others, usual.toleranceMs(), nowMs);
        if (leader.slow().keepsOut(replica.id)) {
            boolean behind = sample != Lateness.NO_SAMPLE || end(replica) < others;
            // At first the limit for a return is stricter than that for leaving, so that a replica near it does not
            // flap.
            long limitMs = usual.boundMs() / (leader.slow().outForLong(replica.id, nowMs) ? 1 : 2);
            if (behind && replica.lateness.totalMs(nowMs) > Math.max(usual.toleranceMs(), limitMs)) {
                leader.slow().late(replica.id, nowMs);
            } else if (sample != Lateness.NO_SAMPLE && replica.lateness.row() == 0) {
                leader.slow().inTime(replica.id);
            }
        } else if (!holdsMark(replica, nowMs)) {
            replica.lateness.forgive(nowMs);
        }
    }

    private boolean holdsMark(Watched replica, long nowMs) {
        return replica.member || leader.holdsMark(replica.follower, nowMs);
    }

    /** @param lateMs by how much this tick is late, because the leader itself was */
    void tick(long lateMs, long nowMs) {
        lookAtMs = Long.MAX_VALUE;
        lookedTo = log.writtenEnd();
        observe(nowMs);
        for (Watched replica : replicas) {
            boolean due = nowMs >= slowAtMs(replica, nowMs);
            // A late leader may not have read the last fetch yet; and if the others are late too, no replica is late
            // alone.
            if (lateMs > usual.toleranceMs() || due && rest.openMs(nowMs) > usual.boundMs() / 2) {
                replica.lateness.forgive(nowMs);
            } else if (due) {
                found(
                        replica.id,
                        (replica.follower == null ? "its disk" : "it") + " alone held back the high watermark for "
                                + replica.lateness.totalMs(nowMs) + " ms, the others need " + usual.meanMs() + " ms",
                        nowMs);
                replica.lateness.forgive(nowMs);
            }
        }
        String own = replicas.length > 0 && usual.learned() && nowMs >= handOverFromMs
                ? pace.verdict(lateMs, log.end(), nowMs)
                : null;
        if (own != null) {
            found(leader.self(), own, nowMs);
        }
    }

    private void found(int replica, String reason, long nowMs) {
        if (leader.foundSlow(replica, reason, nowMs) && replica == leader.self()) {
            handOverFromMs = nowMs + ASK_AGAIN_MS;
        }
    }

    private long slowAtMs(Watched replica, long nowMs) {
        if (!replica.dispensable
                || !usual.learned()
                || leader.slow().keepsOut(replica.id)
                || !holdsMark(replica, nowMs)) {
            return Long.MAX_VALUE;
        }
        if (replica.follower != null) {
            return Math.max(settledMs, replica.lateness.exceedsAtMs(usual.toleranceMs(), usual.boundMs()));
        }
        // Healthy disks have a slow sync now and then.
        long boundMs = usual.boundMs() * (replica.lateness.row() < 2 ? 10 : 1);
        return Math.max(handOverFromMs, replica.lateness.exceedsAtMs(usual.toleranceMs(), boundMs));
    }

    long nextDeadlineMs(long nowMs) {
        long next = lookAtMs;
        for (Watched replica : replicas) {
            next = Math.min(next, slowAtMs(replica, nowMs));
        }
        return next;
    }
}
