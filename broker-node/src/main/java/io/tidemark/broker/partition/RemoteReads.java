package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.ReadVerdict;
import io.tidemark.broker.partition.remote.NotLoaded;
import io.tidemark.broker.partition.remote.RemoteLog;
import io.tidemark.broker.storage.log.ReadResult;
import io.tidemark.model.metadata.ErrorCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads the records of one partition from the store of the cold tier. It holds the readers that wait for the store, and
 * wakes them (H16). It exists from the partition's first such read on. Called on the partition loop only.
 */
final class RemoteReads {
    /** Damage is reported for this long after the last read that met it, because it ends its reader. */
    private static final long DAMAGE_REPORTED_MS = 60_000;

    /** The same for other failures, whose readers retry every second. */
    private static final long REPORTED_MS = 5_000;

    final RemoteLog log;
    private final OpenPartition partition;
    private final LoopServices loop;
    private final EarliestTimer timer;
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** Null unless a read has failed. */
    private PartitionReads.StoreTrouble trouble;

    private long troubleMs;

    RemoteReads(OpenPartition partition) {
        this.partition = partition;
        this.loop = partition.loop();
        this.timer = new EarliestTimer(loop, this::wake);
        this.log = new RemoteLog(partition.id(), loop.cache(), partition::pointer, () -> loop.post(this::wake));
    }

    /**
     * True if the segments do not serve that offset to this reader, and the store has it.
     *
     * @param fetch null for a read by this broker itself
     */
    static boolean isCold(OpenPartition partition, Fetch fetch, long offset) {
        long end = fetch instanceof Fetch.OfConsumer
                ? partition.coldEnd()
                : partition.log().localStartOffset();
        return offset < end && offset >= partition.log().logStartOffset();
    }

    /**
     * Answers the read from the cache of the store, or lets its sink wait until the batches are loaded. No failure here
     * counts against the replica or its disk (H18).
     */
    void fromStore(Read read, RemoteLog.Query query, ReadVerdict.Allowed allowed, ReadSink sink) {
        RemoteLog.Batches found;
        try {
            found = log.read(query, partition.coldEnd());
        } catch (NotLoaded missing) {
            await(missing, query.offset(), sink.awaitsStore(missing.limit));
            if (missing.error == ErrorCode.NONE) {
                read.nothing(allowed);
            } else {
                sink.refused(missing.error, allowed.highWatermark(), allowed.logStart());
            }
            return;
        }
        succeeded(query.offset());
        if (found.result() instanceof ReadResult.Slice slice) {
            read.give(slice, allowed, read.committed() ? found.aborted() : List.of());
        } else if (found.result() instanceof ReadResult.Skipped skipped) {
            read.continueAt(skipped.nextOffset());
        } else {
            read.nothingFits(allowed);
        }
    }

    /** Runs {@code reader} once, when its read is worth repeating. Equal readers count as one. */
    void await(NotLoaded missing, long offset, Runnable reader) {
        long nowMs = loop.now().ms();
        waiting.add(reader);
        // All partitions choose the same moments, so that a fetch of many looks at them once.
        timer.noLaterThan(nowMs + missing.retryMs - Math.floorMod(nowMs, missing.retryMs));
        if (missing.error != ErrorCode.NONE) {
            if (trouble == null || nowMs - troubleMs >= DAMAGE_REPORTED_MS) {
                loop.log(
                        partition.name(),
                        () -> "cannot read offset " + offset + " from the store: " + missing.getMessage());
            }
            trouble = new PartitionReads.StoreTrouble(offset, missing.error, missing.getMessage());
            troubleMs = nowMs;
        }
    }

    void succeeded(long offset) {
        trouble = trouble != null && trouble.offset() == offset ? null : trouble;
    }

    PartitionReads.StoreTrouble trouble() {
        boolean damaged = trouble != null && trouble.error() == ErrorCode.CORRUPT_MESSAGE;
        return loop.now().ms() - troubleMs < (damaged ? DAMAGE_REPORTED_MS : REPORTED_MS) ? trouble : null;
    }

    private void wake() {
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        timer.cancel();
        due.forEach(Runnable::run);
    }
}
