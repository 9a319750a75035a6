package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Compares the progress of the replicas of one leader epoch, and finds one that alone holds back the high watermark
 * (B24, B25). It measures when offsets move, and judges on ticks, which show the leader's own pauses. It allocates
 * nothing while all keep up. Times are monotonic milliseconds.
 */
final class SlowWatch {
    /** No replica is judged at the start of a leader epoch, while followers connect, truncate and store the epoch. */
    private static final long SETTLE_MS = 10_000;

    /** A leader whose hand-over has not happened asks again after this time. */
    private static final long ASK_AGAIN_MS = 60_000;

    /** @param follower null for the leader itself */
    private record Watched(
            Integer id, FollowerProgress follower, boolean member, boolean dispensable, ReplicaDelays delays) {}

    private final LeaderState leader;
    private final LogView log;
    private final SlowLimits limits;
    private final long settledMs;
    private final UsualDelay usual;
    private final LeaderPace pace;

    /** Measures how far the ISR without its slowest member lags behind the leader's writes. */
    private final Lateness rest = new Lateness(Long.MAX_VALUE);

    /** The noise that no single follower causes: the samples of {@link #rest}, and the leader's pauses. */
    private final Peak common;

    private Watched[] replicas = {};
    private long handOverFromMs;

    /** While records arrive or a replica is behind, a tick comes at this time at the latest. */
    private long lookAtMs = Long.MAX_VALUE;

    /** The time of the last tick. */
    private long lookedMs;
    /** The offset up to which the leader had written at the last tick. */
    private long lookedTo;

    SlowWatch(LeaderState leader, long nowMs) {
        this.leader = leader;
        this.log = leader.log();
        this.limits = new SlowLimits(leader.settings().slowTimeMinMs());
        this.usual = new UsualDelay(limits);
        this.pace = new LeaderPace(limits, nowMs);
        this.common = limits.newPeak();
        this.settledMs = nowMs + SETTLE_MS;
        this.handOverFromMs = settledMs;
        this.lookedTo = log.writtenEnd();
        membersChanged(nowMs);
    }

    /** Called when the ISR or its brokers may have changed. Watches nothing if the ISR needs all replicas. */
    void membersChanged(long nowMs) {
        if (limits.unitMs() <= 0) {
            return;
        }
        PartitionState partition = leader.partition();
        List<Watched> all = new ArrayList<>();
        for (int id : partition.replicas()) {
            boolean dispensable = leader.dispensable(id);
            Watched old = Arrays.stream(replicas)
                    .filter(one -> one.id == id)
                    .findAny()
                    .orElse(null);
            ReplicaDelays delays = old == null ? new ReplicaDelays(limits) : old.delays;
            if (old != null && old.dispensable != dispensable) {
                delays.forgive(nowMs);
            }
            all.add(new Watched(id, leader.followers().get(id), partition.isr().contains(id), dispensable, delays));
        }
        if (replicas.length == 0) {
            rest.forgive(nowMs);
        }
        replicas = all.stream().anyMatch(Watched::dispensable) ? all.toArray(Watched[]::new) : new Watched[0];
        observe(nowMs);
    }

    // ---- measuring ----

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
        long farthestMs = 0;
        for (Watched replica : replicas) {
            if (replica.member) {
                long end = end(replica);
                second = Math.min(second, Math.max(lowest, end));
                lowest = Math.min(lowest, end);
                fastest = replica.follower == null ? fastest : Math.max(fastest, end);
                members++;
                farthestMs = Math.max(farthestMs, leader.distanceAllowanceMs(replica.id));
            }
        }
        long sample = rest.follow(members > 2 ? second : lowest, log.writtenEnd(), Long.MAX_VALUE, nowMs);
        if (sample != Lateness.NO_SAMPLE) {
            usual.add(sample);
            common.add(sample, nowMs);
        }
        pace.observe(fastest, log.end(), farthestMs, nowMs);
        boolean look = log.writtenEnd() > lookedTo;
        for (Watched replica : replicas) {
            observe(replica, replica.member && end(replica) == lowest ? second : lowest, nowMs);
            look = look || (replica.delays.lateness().open() && judged(replica, nowMs));
        }
        if (look) {
            lookAtMs = Math.min(lookAtMs, nowMs + limits.lookMs());
        }
    }

    private void observe(Watched replica, long others, long nowMs) {
        Lateness lateness = replica.delays.lateness();
        long sample = lateness.follow(end(replica), others, toleranceMs(replica), nowMs);
        if (leader.slow().keepsOut(replica.id)) {
            observeOutside(replica, sample != Lateness.NO_SAMPLE, nowMs);
        } else if (!holdsMark(replica, nowMs)) {
            replica.delays.forgive(nowMs);
        }
    }

    /** Tells whether a replica that is kept out keeps up. */
    private void observeOutside(Watched replica, boolean moved, long nowMs) {
        SlowReplicas slow = leader.slow();
        Lateness lateness = replica.delays.lateness();
        if (!lateness.open() && !slow.onProbation(replica.id)) {
            lateness.endDelay();
            slow.inTime(replica.id);
        } else if (moved && lateness.row() == 0) {
            slow.inTime(replica.id);
        } else if ((moved || lateness.open())
                && replica.delays.totalMs(toleranceMs(replica), noiseMs(replica, nowMs), nowMs) > limits.relapseMs()) {
            slow.late(replica.id, nowMs);
        }
    }

    /** This replica is late with a record if it is further behind the others than this. */
    private long toleranceMs(Watched replica) {
        return usual.toleranceMs() + leader.distanceAllowanceMs(replica.id);
    }

    /** True if the high watermark waits for this replica. */
    private boolean holdsMark(Watched replica, long nowMs) {
        return replica.member || leader.holdsMark(replica.follower, nowMs);
    }

    /** The longest recent delay that this replica has not caused. */
    private long noiseMs(Watched replica, long nowMs) {
        return Math.max(common.ms(nowMs), peakOfOthersMs(replica.id, nowMs));
    }

    private long peakOfOthersMs(int id, long nowMs) {
        long peakMs = 0;
        for (Watched other : replicas) {
            peakMs = other.id == id
                    ? peakMs
                    : Math.max(peakMs, other.delays.peak().ms(nowMs));
        }
        return peakMs;
    }

    /**
     * The longest recent pause that the calmest follower in the ISR has reported. The leader cannot see pauses that fall
     * together with its own, or with those of all other followers, as on machines that are all short of processors.
     */
    private long pauseOfCalmestMs(long nowMs) {
        long leastMs = Long.MAX_VALUE;
        for (Watched replica : replicas) {
            if (replica.member && replica.follower != null) {
                SessionClock session = replica.follower.session();
                leastMs = Math.min(leastMs, session == null ? 0 : session.longestPauseMs(nowMs));
            }
        }
        return leastMs == Long.MAX_VALUE ? 0 : leastMs;
    }

    // ---- judging ----

    /** @param lateMs by how much this tick is late, because the leader itself was */
    void tick(long lateMs, long nowMs) {
        lookAtMs = Long.MAX_VALUE;
        lookedTo = log.writtenEnd();
        if (replicas.length == 0) {
            return;
        }
        common.add(lateMs, nowMs);
        excuse(lateMs, nowMs);
        lookedMs = nowMs;
        observe(nowMs);
        for (Watched replica : replicas) {
            replica.delays.count(noiseMs(replica, nowMs), nowMs);
            if (leader.slow().keepsOut(replica.id)) {
                // The delays of a slow replica are no excuse for others.
                replica.delays.peak().clear();
            }
        }
        for (Watched replica : replicas) {
            if (judged(replica, nowMs) && nowMs >= (replica.follower == null ? handOverFromMs : settledMs)) {
                judge(replica, nowMs);
            }
        }
        if (usual.learned() && nowMs >= handOverFromMs) {
            String own = pace.verdict(
                    lateMs,
                    peakOfOthersMs(leader.self(), nowMs),
                    pauseOfCalmestMs(nowMs),
                    common.ms(nowMs),
                    log.end(),
                    nowMs);
            if (own != null) {
                handOver(own, nowMs);
            }
        }
    }

    /** No replica is late alone while the leader stands still, or while the others are late too. */
    private void excuse(long lateMs, long nowMs) {
        long pausedMs = lateMs > limits.pauseMs() ? lateMs : 0;
        long restMs = rest.openMs(nowMs);
        long sharedMs =
                restMs > Math.max(limits.unitMs(), usual.toleranceMs()) ? Math.min(restMs, nowMs - lookedMs) : 0;
        for (Watched replica : replicas) {
            // A pause may have begun at any time since the last tick.
            replica.delays.lateness().excuse(Math.max(pausedMs, sharedMs), limits.lookMs(), nowMs);
        }
    }

    private boolean judged(Watched replica, long nowMs) {
        return replica.dispensable
                && usual.learned()
                && !leader.slow().keepsOut(replica.id)
                && holdsMark(replica, nowMs);
    }

    private void judge(Watched replica, long nowMs) {
        long noiseMs = noiseMs(replica, nowMs);
        ReplicaDelays.Verdict verdict = replica.delays.verdict(toleranceMs(replica), noiseMs, nowMs);
        if (verdict == ReplicaDelays.Verdict.NONE) {
            return;
        }
        String evidence = " alone held back the high watermark "
                + (verdict == ReplicaDelays.Verdict.REPEATEDLY ? "again and again, last " : "") + "for "
                + replica.delays.lateness().totalMs(nowMs) + " ms, the others need " + usual.meanMs() + " ms";
        if (replica.follower == null) {
            handOver("its disk" + evidence, nowMs);
            replica.delays.forgive(nowMs);
        } else if (leader.foundSlow(replica.id, kind(replica.follower, verdict), "it" + evidence, nowMs)) {
            replica.delays.leaves();
        }
    }

    private static SlowReplicas.Kind kind(FollowerProgress follower, ReplicaDelays.Verdict verdict) {
        if (!follower.connected()) {
            return SlowReplicas.Kind.DISCONNECTED;
        }
        return verdict == ReplicaDelays.Verdict.ONCE ? SlowReplicas.Kind.ONCE : SlowReplicas.Kind.OFTEN;
    }

    private void handOver(String reason, long nowMs) {
        if (leader.foundSlow(leader.self(), SlowReplicas.Kind.OFTEN, reason, nowMs)) {
            handOverFromMs = nowMs + ASK_AGAIN_MS;
        }
    }

    long nextDeadlineMs() {
        return lookAtMs;
    }
}
