package io.tidemark.broker.partition;

import static io.tidemark.broker.partition.OpenPartition.LOG;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.log.SegmentLog;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Ends one partition on this broker: after a failure, because it was deleted or moved away, or for an orderly stop. In
 * each case all waiting requests are answered. Called on the partition loop only.
 */
final class PartitionEnd {
    /** How far the partition has left this broker. */
    private enum Stage {
        HERE,
        /** The removal was requested: the controllers need not be told of a failure any more. */
        REMOVED,
        /** Removal or closing has begun: the directory no longer belongs to this partition. */
        GONE
    }

    private final OpenPartition partition;

    private final LoopServices loop;
    private final WorkOrder work;
    private final LogWriter writer;
    private final ClientWrites writes;
    private final TransactionWrites transactions;
    private final CoordinatorAccess coordinator;
    private final FollowingPartition following;
    private final MirroredPartition mirror;
    private String outOfService;
    private Stage stage = Stage.HERE;

    private final CompletableFuture<Boolean> whenGone = new CompletableFuture<>();

    PartitionEnd(
            OpenPartition partition,
            LogWriter writer,
            ClientWrites writes,
            TransactionWrites transactions,
            CoordinatorAccess coordinator,
            FollowingPartition following,
            MirroredPartition mirror) {
        this.partition = partition;

        this.loop = partition.loop();
        this.work = partition.work();
        this.writer = writer;
        this.writes = writes;
        this.transactions = transactions;
        this.coordinator = coordinator;
        this.following = following;
        this.mirror = mirror;
    }

    /** Why this partition has failed; null if it has not. */
    String outOfService() {
        return outOfService;
    }

    // ---- failure ----

    /**
     * Takes the partition out of service: logs the reason, fails all waiting requests and wakes all readers. Does
     * nothing if the partition has already stopped.
     */
    void fail(Throwable problem) {
        if (work.stopped()) {
            return;
        }
        boolean ofDisk = problem instanceof IOException && !(problem instanceof DamagedLogException);
        if (!ofDisk || loop.ports().directories().only() != null) {
            LOG.error(
                    "[{}] failed and is out of service on this broker until it is restarted",
                    partition.name(),
                    problem);
        }
        stop(problem.toString());
        if (ofDisk) {
            partition.directory().logs().failed(partition.name(), (IOException) problem);
        } else if (stage == Stage.HERE) {
            report(problem);
        }
        refuseAll();
        if (stage == Stage.GONE) {
            whenGone.complete(false);
        }
    }

    /** D5: ends the partition without touching its files, because a directory has failed. */
    void offline() {
        if (!work.stopped()) {
            stop("its data directory is offline");
            refuseAll();
        }
        if (stage == Stage.HERE) {
            loop.ports().failures().over(partition.id());
        }
        stage = Stage.GONE;
        work.abandon();
        whenGone.complete(true);
    }

    private void stop(String reason) {
        work.stop();
        partition.wantNothing();
        partition.uncountProducers();
        outOfService = reason;
        loop.rosterChanged();
    }

    private void refuseAll() {
        writes.refuseAll();
        transactions.refuseAll();
        writer.releaseWritten();
        loop.fetchers().stop(following);
        mirror.end();
        coordinator.retireMarkListeners();
        if (partition.replica() != null) {
            for (Effect effect : partition
                    .replica()
                    .step(loop.now(), new ReplicaEvent.Removed())
                    .list()) {
                if (effect instanceof Effect.Notify notify) {
                    loop.notifyWatchers(notify.watchers(), partition.id(), true);
                }
            }
        }
    }

    /** R7.24: the controllers give the role of this replica to another one. */
    private void report(Throwable problem) {
        long read = work.readsAt();
        SegmentLog log = partition.log();
        long end = log == null ? 0 : log.stagedEndOffset();
        loop.ports().failures().failed(partition.id(), read >= 0 ? read : end, read >= 0, problem.toString());
    }

    // ---- removal ----

    /**
     * Fails all waiting requests, then removes the log. Completes with true if the log was removed, with false if that
     * failed.
     */
    CompletableFuture<Boolean> remove(Removal removal) {
        stage = stage == Stage.GONE ? stage : Stage.REMOVED;
        loop.ports().failures().over(partition.id());
        partition.directory().logs().leaves(partition.claim());
        work.add(new Leaving() {
            @Override
            public void end() {
                work.pauseShared(removalOfLog(removal), () -> {
                    loop.log(partition.name(), removal::inWords);
                    work.stop();
                    whenGone.complete(true);
                    return null;
                });
            }

            @Override
            public void refuse() {
                removeFailed(removal);
            }
        });
        return whenGone;
    }

    private WorkOrder.Shared removalOfLog(Removal removal) {
        return (threads, done) -> {
            SegmentLog log = partition.hasFolder ? partition.log() : null;
            if (removal == Removal.DELETE && log != null) {
                new LeavingLog(partition.directory(), partition.name(), partition.claim(), log, threads, done)
                        .delete(loop.fetchers(), partition.replica().departure());
            } else {
                partition.directory().logs().remove(partition.claim(), log, removal, threads, done);
            }
        };
    }

    /** Removes the log of a partition that is out of service. Otherwise its name would stay taken. */
    private void removeFailed(Removal removal) {
        if (stage == Stage.GONE) {
            return;
        }
        stage = Stage.GONE;
        work.last(removalOfLog(removal), problem -> {
            if (problem == null) {
                LOG.info("[{}] {} (it was out of service)", partition.name(), removal.inWords());
            } else {
                LOG.error("[{}] cannot be removed", partition.name(), problem);
            }
            whenGone.complete(problem == null);
        });
    }

    // ---- an orderly stop ----

    void close(CompletableFuture<Boolean> done) {
        Runnable ifFailed = () -> done.complete(false);
        work.add(new Leaving() {
            @Override
            public void end() {
                work.pause(partition.log()::close, () -> {
                    work.stop();
                    done.complete(true);
                    return null;
                });
                work.run(ifFailed, ifFailed);
            }

            @Override
            public void refuse() {
                ifFailed.run();
            }
        });
    }

    /** Ends the role of the replica, after all staged batches were written. */
    private abstract class Leaving extends Work {
        @Override
        public boolean afterWrite() {
            return true;
        }

        @Override
        public ReplicaEvent run() {
            stage = Stage.GONE;
            partition.uncountProducers();
            mirror.end();
            transactions.refuseAll();
            return new ReplicaEvent.Removed();
        }
    }
}
