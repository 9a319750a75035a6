package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.WriteSpeed;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.log.RecentWrites;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.MonoTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the staged batches of one partition to its log, and returns how far appends count: up to the last written batch, or up
 * to the last durable one if the topic asks for that (B16). Called on the partition loop only.
 */
final class LogWriter {
    /** Writes the staged batches and does nothing else. */
    static final Work WRITE = new Work() {
        @Override
        public boolean afterWrite() {
            return true;
        }

        @Override
        public ReplicaEvent run() {
            return null;
        }
    };

    final LogSyncs syncs;
    private final OpenPartition partition;
    private final WorkOrder work;
    /** Bytes handed to the log that must stay valid until it has written them. */
    private final List<Runnable> releaseAfterWrite = new ArrayList<>();

    LogWriter(OpenPartition partition) {
        this.partition = partition;
        this.work = partition.work();
        this.syncs = new LogSyncs(partition);
    }

    /** {@code release} is called once what is staged now is written, or never will be. */
    void releaseOnceWritten(Runnable release) {
        releaseAfterWrite.add(release);
    }

    /** Like {@link #releaseOnceWritten}, for bytes that may not have been staged at all. */
    void releaseOnceUnused(Runnable release) {
        if (!work.stopped() && hasStaged()) {
            releaseOnceWritten(release);
        } else {
            release.run();
        }
    }

    void releaseWritten() {
        releaseAfterWrite.forEach(Runnable::run);
        releaseAfterWrite.clear();
    }

    boolean hasStaged() {
        SegmentLog log = partition.log();
        return log != null && log.stagedEndOffset() > log.logEndOffset();
    }

    /** One gathering write of all that is staged; returns the event for the replica, or null if nothing was written. */
    ReplicaEvent write() {
        if (!hasStaged()) {
            return null;
        }
        SegmentLog log = partition.log();
        int bytes = log.stagedBytes();
        MonoTime begun = partition.loop().refreshTime();
        RecentWrites recent = partition.loop().recentWrites();
        if (recent != null) {
            recent.writeTo(partition.directory().path());
        }
        try {
            log.write(recent, syncs.journals(bytes, log.stagedBatches()));
        } catch (IOException e) {
            work.fail(e);
            return null;
        }
        long tookMs = partition.loop().refreshTime().since(begun);
        tellIfSlow(tookMs);
        partition.loop().tally().add(Counted.WRITES, 1);
        partition.loop().tally().add(Counted.SLOW_WRITES, WriteSpeed.isSlow(bytes, tookMs) ? 1 : 0);
        partition.loop().stalls().wrote(partition.directory().path(), tookMs * 1_000_000);
        partition.stamper.wrote(System::nanoTime);
        releaseWritten();
        syncs.wrote(begun);
        return syncs.synced()
                ? new ReplicaEvent.Unsynced(log.logEndOffset())
                : new ReplicaEvent.Written(log.logEndOffset());
    }

    /**
     * Reports a slow write, so that no follower is blamed for the time in which the loop could not serve it (B25). A late timer would
     * reveal only the part of that time after its deadline.
     */
    private void tellIfSlow(long tookMs) {
        if (tookMs > LoopServices.USUAL_WRITE_MS) {
            partition.loop().wroteSlowly(tookMs);
        }
    }
}
