package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.LogCompaction;
import io.tidemark.broker.storage.compaction.Cleanable;
import io.tidemark.broker.storage.compaction.ColdLog;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins a {@link ColdJob} whenever the objects of a partition that this broker leads are due for compaction (H20). A
 * broker runs one job at a time.
 */
final class ColdCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(ColdCleaner.class);

    private final TierContext tier;
    private final LedLog led;
    private final Runnable lookAgain;

    /** The leader's log as compaction needs it; null while compaction must not run. */
    private LogCompaction.Cold offer;

    private TierPointer pointer = TierPointer.NONE;

    /** The last commit that this leader has not proposed. No job begins from an earlier one. */
    private long foreignCommit;

    /** The last manifest that was loaded, and all its objects. So an idle partition costs no call to the store. */
    private Manifest manifest;

    private List<RemoteObject> objects;

    /** True from the start of a check to the end of its job. */
    private boolean busy;

    private ColdJob job;

    ColdCleaner(TierContext tier, LedLog led, Runnable lookAgain) {
        this.tier = tier;
        this.led = led;
        this.lookAgain = lookAgain;
    }

    /** @param newer also null if the leader cannot commit, because its job would keep other partitions waiting */
    void offer(LogCompaction.Cold newer) {
        // The thread of a disk that the log has left may end at any time.
        if (newer == null || offer != null && !offer.cleaner().equals(newer.cleaner())) {
            stop();
        }
        offer = pointer.manifest().isEmpty() ? null : newer;
    }

    void stop() {
        offer = null;
        if (job != null) {
            job.cancel();
        }
    }

    /** @param own false if this leader has not proposed the pointer, which may then lead to other objects */
    void committed(TierPointer newer, boolean own) {
        pointer = newer;
        if (!own) {
            foreignCommit = newer.number();
            stop();
        } else if (job != null) {
            job.committed(newer);
        }
    }

    /** Returns the job if it waits for a commit step, else null. */
    ColdJob waiting() {
        return job != null && job.waits() ? job : null;
    }

    /** Called only while no commit is under way, because that of the last job may still replace objects. */
    void beginIfDue() {
        if (busy || offer == null) {
            return;
        }
        Cleanable partition = offer.partition();
        CompactionStatus.Failure last = partition.status().failure();
        if (last != null && tier.nowMs() < last.retryAtMs()) {
            return;
        }
        busy = true;
        due().thenCompose(this::runInTurn).whenComplete((done, failure) -> {
            busy = false;
            job = null;
            partition.status(partition.status().with((CompactionStatus.Running) null));
            if (failure != null && !led.ended()) {
                failed(
                        partition,
                        TierFailure.of(failure, TierStatus.Reason.STORE).getMessage());
            }
        });
    }

    /** Completes with null unless a round is due. */
    private CompletableFuture<ColdLog> due() {
        boolean known = manifest != null && manifest.name().toString().equals(pointer.manifest());
        CompletableFuture<Void> loading =
                known ? CompletableFuture.completedFuture(null) : tier.turns.with(1, this::load);
        return loading.thenApply(loaded -> ColdJob.unchecked(this::judge));
    }

    /** A commit may delete the manifest meanwhile. That is no failure, and the next look loads the newer one. */
    private CompletableFuture<Void> load() {
        manifest = null;
        if (offer == null) {
            return CompletableFuture.completedFuture(null);
        }
        TierPointer wanted = pointer;
        ManifestFiles files = new ManifestFiles(tier, led.id, RemoteStore.Lane.UPLOAD);
        return files.manifest(wanted)
                .thenCompose(loaded -> files.loadPages(loaded, Long.MAX_VALUE).thenRun(() -> {
                    objects = ColdJob.unchecked(() -> loaded.allObjects(files));
                    manifest = wanted.number() >= foreignCommit ? loaded : null;
                }))
                .exceptionallyCompose(failure -> wanted.equals(pointer)
                        ? CompletableFuture.failedFuture(failure)
                        : CompletableFuture.completedFuture(null));
    }

    private ColdLog judge() throws IOException {
        TrustedTime time = tier.ports.trusted().get();
        if (offer == null || manifest == null || time.nowMs() == SegmentLog.NO_CLOCK) {
            return null;
        }
        ColdLog log = ColdLog.of(manifest, objects, offer.terms(), time);
        offer.partition().status(offer.partition().status().with(log.backlog()));
        return log.backlog().due() ? log : null;
    }

    /** Other partitions may take long, so the job begins from the state after the wait. */
    private CompletableFuture<Void> runInTurn(ColdLog log) {
        return log == null
                ? CompletableFuture.completedFuture(null)
                : tier.compactions.with(1, () -> due().thenCompose(this::run));
    }

    private CompletableFuture<Void> run(ColdLog log) {
        if (log == null) {
            return CompletableFuture.completedFuture(null);
        }
        job = new ColdJob(tier, led, offer, log, lookAgain);
        return job.run(pointer.remoteStart());
    }

    private void failed(Cleanable partition, String error) {
        CompactionStatus.Failure failure =
                CompactionStatus.Failure.after(partition.status().failure(), error, tier.nowMs());
        partition.status(partition.status().with(failure));
        LOG.warn(
                "[{}] compaction in the store failed and is retried after {} ms: {}",
                led.name(),
                failure.pauseMs(),
                error);
    }
}
