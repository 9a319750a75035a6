package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import java.nio.ByteBuffer;

/**
 * The fetcher's view of a follower partition: provides the position of the next fetch, and receives the answers of the
 * leader. Called on the partition loop only.
 */
public final class FollowingPartition {
    private final OpenPartition partition;
    private final LogWriter writer;
    private final CatchUpRoom room;
    /** Records of the fetch answer in progress, null if there is none. */
    private ByteBuffer records;

    private boolean removed;
    /** True from the request for the sync of {@link #awaitsSync} until a sync has ended. */
    private boolean syncRequested;

    FollowingPartition(OpenPartition partition, LogWriter writer) {
        this.partition = partition;
        this.writer = writer;
        this.room = new CatchUpRoom(partition);
    }

    public PartitionId id() {
        return partition.id();
    }

    public LogName name() {
        return partition.name();
    }

    public LogDirectory directory() {
        return partition.directory();
    }

    /** True if replicas of this partition may have different batches for the same offsets. */
    public boolean compacted() {
        return partition.settings().compacted()
                || partition.log() != null && partition.log().cleaned().completeFrom() > 0;
    }

    /**
     * The position of the next fetch; null if this partition must not fetch now.
     *
     * @param mayFetchAhead true if the partition may fetch while it syncs (B50)
     */
    public FetchPosition position(boolean mayFetchAhead) {
        return idle() || room.waits() || awaitsSync()
                ? null
                : partition.replica().fetchPosition(partition.loop().now(), mayFetchAhead);
    }

    /** G2.10: returns true if a sync must come before the next fetch, and requests that sync. */
    private boolean awaitsSync() {
        LoopServices loop = partition.loop();
        if (partition.log().durableEnd() >= partition.replica().role().syncedBeforeFetch()
                || loop.backgroundSyncs(partition.directory()) == null) {
            return false;
        }
        if (!syncRequested) {
            syncRequested = true;
            loop.post(() -> partition.work().run(() -> writer.syncs.syncSoon(this::synced)));
        }
        return true;
    }

    private void synced() {
        syncRequested = false;
        moved();
    }

    /** When a delayed fetch is due; {@link Long#MAX_VALUE} if none is delayed. */
    public long deadlineMs() {
        return idle()
                ? Long.MAX_VALUE
                : room.waits()
                        ? room.nextCheckMs()
                        : partition
                                .replica()
                                .role()
                                .fetchDeadlineMs(partition.loop().now());
    }

    /** True if the last records of the partition are being synced. */
    public boolean syncing() {
        return !idle() && partition.replica().role().fetchWaitsForSync();
    }

    /** Returns the round trip to a leader in another rack; 0 unless the partition wants several racks. */
    public long roundTripMs() {
        return idle() ? 0 : partition.replica().role().leaderRoundTripMs();
    }

    private boolean idle() {
        return partition.work().paused() || partition.work().stopped() || partition.replica() == null;
    }

    /** R4.23: the quota that limits the fetches of this partition, null if none does. */
    public ReplicationQuota quota() {
        if (partition.replica() == null || !partition.replica().role().fetchIsPaced()) {
            return null;
        }
        ReplicationQuotas quotas = partition.loop().ports().quotas();
        if (partition.replica().role().isTargetOfMove()) {
            return quotas.movesIn();
        }
        return partition.settings().followerThrottled().contains(partition.id().partition()) ? quotas.follower() : null;
    }

    /**
     * Receives an answer of the leader. {@code release} is called when its records are written or not needed.
     *
     * @param backlog the bytes of the leader's log that follow the answer; 0 if unknown
     */
    public void fetched(ReplicaEvent.FetchAnswered answer, ByteBuffer answered, long backlog, Runnable release) {
        int bytes = answered == null ? 0 : answered.remaining();
        partition.work().add(new Work() {
            @Override
            public boolean afterWrite() {
                return true;
            }

            @Override
            public ReplicaEvent run() {
                records = answered;
                return room.admits(answer, bytes, backlog) ? answer : answer.withoutRecords();
            }

            @Override
            public void end() {
                records = null;
                writer.releaseOnceUnused(room.counting(bytes, release));
                moved();
            }

            @Override
            public void refuse() {
                release.run();
            }
        });
    }

    /** Records of the fetch answer in progress; effects refer to ranges of them. */
    ByteBuffer records() {
        return records;
    }

    /** Receives any other event from the fetcher, such as a failed fetch or the offsets of the leader. */
    public void heard(ReplicaEvent event) {
        partition.work().add(new Work() {
            @Override
            public ReplicaEvent run() {
                return event;
            }

            @Override
            public void end() {
                moved();
            }
        });
    }

    /** Like {@link #heard}, and may be called on any thread. */
    public void hearLater(ReplicaEvent event) {
        partition.loop().post(() -> heard(event));
    }

    /**
     * Offers the replica a base at which its log can start over (H8, H10).
     *
     * @param logStart that of the leader; 0 for the base of a manifest
     */
    public void offer(LogBase base, int leaderEpoch, long logStart) {
        heard(new ReplicaEvent.BaseOffered(leaderEpoch, base.offset(), logStart, base.epochs(), base.toBytes()));
    }

    void start(int leader, int leaderEpoch) {
        if (!removed) {
            partition.loop().fetchers().start(this, leader, leaderEpoch);
        }
    }

    /**
     * Ends the fetches for good, without waiting for the partition's work, which a disk may hold up. The fetcher knows
     * partitions by their id, and a successor can take that id at once.
     */
    void remove() {
        removed = true;
        partition.loop().fetchers().stop(this);
    }

    /** Called when the fetcher has dropped this partition. */
    public void stopped() {
        room.release();
    }

    /** Tells the fetcher that the partition may fetch from another position, or may fetch again. */
    void moved() {
        partition.loop().fetchers().positionMoved(this);
    }

    /** True if the appends of this topic count only once they are synced (B16). */
    public boolean syncsEachWrite() {
        return partition.settings().log().disk().synced();
    }
}
