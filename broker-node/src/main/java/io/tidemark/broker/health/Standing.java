package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.core.replica.SettledBound;
import io.tidemark.broker.health.tier.TieredReplica;
import io.tidemark.broker.partition.LogScrub;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.log.TimestampLookup;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.MirrorProgress;

/**
 * The state of one replica on its broker.
 *
 * @param explanation the state of the replica; null while its log is being opened
 * @param outOfService why the replica has stopped; null if it is working
 * @param paused true while it waits for its disk
 * @param lacksRoom true if records of clients are refused because the disk lacks room
 * @param heldBy the record from the future because of which retention.ms deletes nothing; null if there is none
 * @param compaction null unless the log is compacted
 * @param mirror null unless the replica leads
 * @param tier null unless the log is tiered
 */
record Standing(
        Explanation explanation,
        String outOfService,
        boolean paused,
        boolean lacksRoom,
        TimestampLookup.Found heldBy,
        CompactionStatus compaction,
        SettledBound bound,
        LogScrub.Status scrub,
        StableOffsetHold unstable,
        MirrorProgress mirror,
        TieredReplica tier) {
    /** Called on the partition loop only. */
    static Standing of(PartitionHost host, MonoTime now) {
        return new Standing(
                host.replica() == null ? null : host.replica().explain(now),
                host.outOfService(),
                host.paused(),
                host.lacksRoom(),
                host.log() == null ? null : host.log().retention().heldBy().orElse(null),
                host.compaction().wanted() ? host.compaction().status() : null,
                host.replica() == null
                        ? SettledBound.UNKNOWN
                        : host.compaction().bound(),
                host.scrub().status(),
                StableOffsetHold.of(host),
                host.progress(),
                TieredReplica.of(host));
    }

    /** The state in one word. */
    String role() {
        if (outOfService != null) {
            return "failed";
        } else if (explanation == null) {
            return "opening";
        } else if (explanation.leadership() != null) {
            return "leader";
        }
        return explanation.followership() != null ? "follower" : "idle";
    }
}
