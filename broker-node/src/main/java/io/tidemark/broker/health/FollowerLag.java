package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.core.replica.Explanation.Absence;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the records that each follower still has to fetch from this leader. The followers cannot measure this
 * themselves: while a follower is in the ISR, the high watermark that it knows waits for its own fetches.
 */
public final class FollowerLag {
    private static final long PATIENCE_MS = 5_000;

    private FollowerLag() {}

    /**
     * The lag of each follower, by broker, over all partitions. Empty if a loop does not answer in time, as after a
     * pause of the process. Must not be called on a loop.
     *
     * @param caughtUpMs a follower that had all records within this time has no lag: what it lacks is on its way
     */
    public static Optional<Map<Integer, Long>> of(Partitions partitions, long caughtUpMs) {
        try {
            Map<Integer, Long> lags = new HashMap<>();
            OnLoops.ask(partitions.loops(), loop -> of(loop, caughtUpMs), PATIENCE_MS)
                    .forEach(part -> part.forEach((broker, lag) -> lags.merge(broker, lag, Long::sum)));
            return Optional.of(lags);
        } catch (IllegalStateException e) {
            return Optional.empty();
        }
    }

    private static Map<Integer, Long> of(PartitionLoop loop, long caughtUpMs) {
        Map<Integer, Long> lags = new HashMap<>();
        for (PartitionHost host : loop.hosts()) {
            if (host.replica() != null && host.replica().leads() && !allHaveEverything(host.replica())) {
                add(host.replica().explain(loop.now()), caughtUpMs, lags);
            }
        }
        return lags;
    }

    private static boolean allHaveEverything(Replica leader) {
        return leader.highWatermark() == leader.logEnd()
                && leader.state().isr().size() == leader.state().replicas().size();
    }

    /** Leaves out followers whose broker is gone and followers that have not fetched yet. */
    static void add(Explanation leader, long caughtUpMs, Map<Integer, Long> lags) {
        for (Explanation.Follower follower : leader.leadership().followers()) {
            boolean gone = follower.absence() == Absence.NOT_REGISTERED || follower.absence() == Absence.NOT_ACTIVE;
            boolean caughtUp =
                    follower.caughtUpAgoMs() != Explanation.NEVER_MS && follower.caughtUpAgoMs() < caughtUpMs;
            if (!gone && !caughtUp && follower.end() >= 0 && follower.end() < leader.logEnd()) {
                lags.merge(follower.broker(), leader.logEnd() - follower.end(), Long::sum);
            }
        }
    }
}
