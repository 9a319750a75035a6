package io.tidemark.broker.partition;

import io.tidemark.broker.partition.remote.NotLoaded;
import io.tidemark.broker.partition.remote.RemoteLog;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TierPointer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Holds the readers of one partition that wait for the store, and wakes them (H16). It exists from the partition's first
 * cold read on. Called on the partition loop only.
 */
final class RemoteReads {
    /** Damage is reported for this long after the last read that met it, because it ends its reader. */
    private static final long DAMAGE_REPORTED_MS = 60_000;

    /** The same for other failures, whose readers retry every second. */
    private static final long REPORTED_MS = 5_000;

    final RemoteLog log;
    private final Supplier<LogName> name;
    private final LoopServices loop;
    private final EarliestTimer timer;
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** Null unless a read has failed. */
    private PartitionReads.StoreTrouble trouble;

    private long troubleMs;

    RemoteReads(PartitionId id, Supplier<LogName> name, LoopServices loop, Supplier<TierPointer> pointer) {
        this.name = name;
        this.loop = loop;
        this.timer = new EarliestTimer(loop, this::wake);
        this.log = new RemoteLog(id, loop.cache(), pointer, () -> loop.post(this::wake));
    }

    /** Runs {@code reader} once, when its read is worth repeating. Equal readers count as one. */
    void await(NotLoaded missing, long offset, Runnable reader) {
        long nowMs = loop.now().ms();
        waiting.add(reader);
        // All partitions choose the same moments, so that a fetch of many looks at them once.
        timer.noLaterThan(nowMs + missing.retryMs - Math.floorMod(nowMs, missing.retryMs));
        if (missing.error != ErrorCode.NONE) {
            if (trouble == null || nowMs - troubleMs >= DAMAGE_REPORTED_MS) {
                loop.log(name.get(), () -> "cannot read offset " + offset + " from the store: " + missing.getMessage());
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
