package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.PartitionState;

/**
 * The metrics of one partition at one moment.
 *
 * @param state the last metadata applied; null before the first
 * @param failed true if the partition is out of service
 * @param lag of a follower: number of records between its log end offset and the leader's high watermark, as last
 *     received (R9.11)
 * @param openWriteMs the time of the last batch of the oldest open transaction; Long.MAX_VALUE if none is open, and
 *     while the partition is paused
 * @param waitingProduces number of produce requests that wait for their answer
 * @param why the leader's explanation (B11) if it has records above the high watermark or a pending change; else null
 */
record PartitionFigures(
        LogName name,
        PartitionState state,
        boolean leads,
        boolean follows,
        boolean failed,
        long logStart,
        long logEnd,
        long highWatermark,
        long stableOffset,
        long bytes,
        int segments,
        long lag,
        int producers,
        long openWriteMs,
        int waitingProduces,
        int waitingDeletions,
        Explanation.Leadership why) {

    /** Called on the partition loop only. Returns null while the log is being opened, and if it could not be opened. */
    static PartitionFigures of(PartitionHost host, MonoTime now) {
        if (host.log() == null) {
            return null;
        }
        return new PartitionFigures(
                host.name(),
                host.state(),
                host.replica().leads(),
                host.replica().follows(),
                host.failed(),
                host.replica().logStart(),
                host.replica().logEnd(),
                host.replica().highWatermark(),
                host.stableOffset(),
                host.log().sizeInBytes(),
                host.log().segmentCount(),
                host.replica().role().followerLag(),
                host.log().producers().size(),
                host.paused() ? Long.MAX_VALUE : host.log().producers().oldestOpenWriteMs(),
                host.writes().waitingAppends(),
                host.writes().waitingDeletions(),
                busy(host.replica()) ? host.replica().explain(now).leadership() : null);
    }

    private static boolean busy(Replica replica) {
        return replica.leads() && (replica.highWatermark() < replica.logEnd() || replica.changePending());
    }

    /** R9.2: replicas that a reassignment adds need not be in sync yet. */
    boolean underReplicated() {
        return leads
                && state.isr().size() < state.replicas().size() - state.adding().size();
    }

    boolean underMinIsr() {
        return leads && state.underMinIsr();
    }

    boolean atMinIsr() {
        return leads && state.atMinIsr();
    }

    boolean reassigning() {
        return leads && state.reassigning();
    }
}
