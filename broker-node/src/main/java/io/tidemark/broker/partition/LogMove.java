package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogTransfer;
import io.tidemark.broker.storage.directory.RoomPromise;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.log.CopySourceException;
import io.tidemark.broker.storage.log.LogCopy;
import io.tidemark.model.MonoTime;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One attempt to move the log of a running partition to another data directory (D9). The replica notices only a short
 * pause. Called on the partition loop only.
 *
 * <pre>
 *   COPYING --little is left--&gt; PAUSED --the copy is durable--&gt; RENAMING --&gt; ENDED, in the target
 *   COPYING, PAUSED --cancelled, truncated, failed, no room--&gt; ENDED, in the source
 *   RENAMING --a directory fails--&gt; the partition ends, and its log waits for that directory
 * </pre>
 */
public final class LogMove {
    private static final int STEP_BYTES = 1 << 20;
    private static final int LARGEST_STEP_BYTES = 8 << 20;

    /** Syncs beside appends shorten the pause, but a fast producer would outrun each of them. */
    private static final int MOST_EARLY_SYNCS = 3;

    private enum Phase {
        COPYING,
        PAUSED,
        RENAMING,
        ENDED
    }

    private final OpenPartition partition;
    private final LoopServices loop;
    private final WorkOrder work;
    private final DamageWatch damage;
    private final LogSyncs syncs;
    private final LogDirectory source;
    private final LogDirectory target;
    private final ReplicationQuota quota;
    private final RoomPromise room;
    private final Runnable ended;
    /** The directories that have been asked to keep their folder as a spare one, because the other has failed. */
    private final Set<LogDirectory> stranded = new HashSet<>();

    private Phase phase = Phase.COPYING;
    /** Null until the move has had its first turn in the partition's work. */
    private LogTransfer transfer;
    /** The directory whose answer is outstanding; null if none is. */
    private LogDirectory busy;

    private MonoTime pausedAt;
    private int earlySyncs;
    private int stepBytes = STEP_BYTES;
    /** The bytes that were still to be copied after the previous step. */
    private long leftBytes = Long.MAX_VALUE;

    private boolean discarded;

    LogMove(OpenPartition partition, LogSyncs syncs, DamageWatch damage, LogDirectory target, Runnable ended) {
        this.partition = partition;
        this.loop = partition.loop();
        this.work = partition.work();
        this.damage = damage;
        this.syncs = syncs;
        this.source = partition.directory();
        this.target = target;
        this.quota = loop.ports().quotas().disks();
        this.room = new RoomPromise(target.room());
        this.ended = ended;
    }

    public LogDirectory target() {
        return target;
    }

    /** Returns the copy; null before it has begun. */
    public LogCopy copy() {
        return transfer == null ? null : transfer.copy();
    }

    boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** True while the folders are renamed, when it is too late to cancel the move. */
    public boolean renaming() {
        return phase == Phase.RENAMING;
    }

    void start(String name) {
        partition.moving = true;
        // A new log gets its files first, which counts as a swap.
        work.hurryFiles();
        work.betweenSwaps(() -> begin(name), this::cancel);
    }

    private void begin(String name) {
        inTurn(() -> {
            transfer = new LogTransfer(source, partition.claim(), partition.name(), partition.log(), target, name);
            busy = target;
            target.logs()
                    .whenFree(
                            transfer.claim(),
                            () -> loop.post(() -> copied(null, () -> step(transfer::begin, this::copySome))));
        });
    }

    /** Runs the task when the log belongs to the loop and has nothing staged, unless the attempt has become useless. */
    private void inTurn(Runnable task) {
        work.add(new Work() {
            @Override
            public boolean afterWrite() {
                return true;
            }

            @Override
            public ReplicaEvent run() {
                ifUseful(task);
                return null;
            }

            @Override
            public void refuse() {
                cancel();
            }
        });
    }

    private void ifUseful(Runnable task) {
        if (work.stopped()
                || source.failed()
                || target.failed()
                || !damage.gaps().isEmpty()
                || transfer != null && copy().outdated()
                || !hasEnded() && !room.hold(transfer == null ? partition.log().sizeInBytes() : copy().leftBytes())) {
            cancel();
        } else if (!hasEnded()) {
            task.run();
        }
    }

    private void copySome() {
        paced(() -> step(copy().next(portion()), () -> paced(this::completeIfNear)));
    }

    private void completeIfNear() {
        adaptStep();
        if (leftBytes >= portion()) {
            copySome();
        } else if (earlySyncs++ < MOST_EARLY_SYNCS) {
            step(transfer.complete(partition.highWatermark()), () -> inTurn(this::pauseIfNear));
        } else {
            pauseIfNear();
        }
    }

    /** A busy loop may append more than a step between two steps. */
    private void adaptStep() {
        long before = leftBytes;
        leftBytes = copy().leftBytes();
        if (leftBytes >= before) {
            stepBytes = Math.min(LARGEST_STEP_BYTES, 2 * stepBytes);
        } else if (before - leftBytes > stepBytes / 2) {
            stepBytes = Math.max(STEP_BYTES, stepBytes / 2);
        }
    }

    private int portion() {
        return (int) Math.max(1, Math.min(stepBytes, quota.rate()));
    }

    private void paced(Runnable task) {
        long nowMs = loop.now().ms();
        if (quota.open(nowMs)) {
            inTurn(task);
        } else {
            loop.at(quota.askAgainMs(nowMs), () -> inTurn(() -> paced(task)));
        }
    }

    private void pauseIfNear() {
        if (copy().leftBytes() >= stepBytes) {
            copySome();
            return;
        }
        phase = Phase.PAUSED;
        pausedAt = loop.now();
        work.hold();
        onceFlushed(this::flushSource);
    }

    /** No replay reaches the folder once it is renamed, and the copy needs the epochs that the log owes to its file. */
    private void flushSource() {
        if (syncs.flushIfJournaled()) {
            onceFlushed(this::complete);
        } else {
            complete();
        }
    }

    private void complete() {
        step(transfer.complete(partition.highWatermark()), () -> ifPaused(this::rename));
    }

    private void onceFlushed(Runnable task) {
        work.onceFlushed(() -> loop.post(() -> ifPaused(task)));
    }

    private void ifPaused(Runnable task) {
        if (phase == Phase.PAUSED) {
            ifUseful(task);
        }
    }

    private void step(Gate.Action step, Runnable then) {
        long before = copy().bytes();
        on(target, step, problem -> {
            quota.moved(copy().bytes() - before, loop.now().ms());
            room.wrote(copy().bytes() - before);
            copied(problem, then);
        });
    }

    private void copied(Throwable problem, Runnable then) {
        busy = null;
        if (problem instanceof IOException
                && !(problem instanceof CopySourceException)
                && !target.room().explains(problem)) {
            target.fail(problem);
        }
        if (hasEnded()) {
            discard();
        } else if (problem == null) {
            then.run();
        } else {
            if (problem instanceof IOException) {
                OpenPartition.LOG.warn(
                        "[{}] cannot be copied to {}, retrying: {}",
                        partition.name(),
                        target.path(),
                        problem.toString());
            } else {
                OpenPartition.LOG.error(
                        "[{}] cannot be copied to {}, retrying", partition.name(), target.path(), problem);
            }
            cancel();
            if (problem instanceof CopySourceException) {
                damage.met(copy().offset());
            }
        }
    }

    /** Leaves the log in its source. Returns false if it is too late for that. */
    public boolean cancel() {
        if (phase == Phase.COPYING || phase == Phase.PAUSED) {
            if (busy != null) {
                target.logs().leaves(transfer.claim());
            }
            if (transfer != null && (busy == null || copy().giveUp())) {
                discard();
            }
            end();
        }
        return hasEnded();
    }

    private void discard() {
        if (!discarded) {
            discarded = true;
            transfer.discard();
        }
    }

    private void end() {
        boolean held = phase != Phase.COPYING;
        phase = Phase.ENDED;
        partition.moving = false;
        room.release();
        if (held) {
            work.release();
        }
        ended.run();
    }

    private void rename() {
        phase = Phase.RENAMING;
        transfer.commit();
        renameOn(source, transfer::leave, () -> renameOn(target, transfer::arrive, this::arrived));
    }

    private void renameOn(LogDirectory directory, Gate.Action step, Runnable then) {
        on(directory, step, problem -> {
            if (problem != null) {
                directory.fail(problem);
            }
            if (source.failed() || target.failed()) {
                strand();
            } else {
                then.run();
            }
        });
    }

    private void arrived() {
        transfer.arrived();
        syncs.moved();
        partition.movedTo(target, transfer.claim());
        OpenPartition.LOG.info(
                "[{}] moved from {} to {}; it paused for {} ms",
                partition.name(),
                source.path(),
                target.path(),
                loop.now().since(pausedAt));
        end();
    }

    /** Called when any directory has failed. Returns true if the partition cannot go on. */
    boolean breaks() {
        if (!source.failed() && !target.failed() || cancel()) {
            return false;
        }
        strand();
        return true;
    }

    /**
     * Lets the healthy directory keep its folder as a spare one. It does not wait for the failed one, which may hang.
     */
    private void strand() {
        if (!source.failed() && busy != source && stranded.add(source)) {
            transfer.strandSource();
        }
        if (!target.failed() && busy != target && stranded.add(target)) {
            transfer.strandTarget();
        }
    }

    private void on(LogDirectory directory, Gate.Action step, Consumer<Throwable> then) {
        busy = directory;
        directory.workers().blocking().execute(() -> {
            Throwable problem = WorkOrder.problemOf(step::run);
            loop.post(() -> {
                busy = null;
                then.accept(problem);
            });
        });
    }
}
