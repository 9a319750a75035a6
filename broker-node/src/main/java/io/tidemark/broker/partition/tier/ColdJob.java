package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.LeaderView;
import io.tidemark.broker.partition.LogCompaction;
import io.tidemark.broker.storage.compaction.Cleanable;
import io.tidemark.broker.storage.compaction.Cleaner;
import io.tidemark.broker.storage.compaction.ColdLog;
import io.tidemark.broker.storage.compaction.ColdRound;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.compaction.Pace;
import io.tidemark.broker.storage.remote.Compacted;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.ObjectCursor;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.broker.storage.remote.Rewrite;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one {@link ColdRound}: loads its ranges, lets the cleaner's thread work in slices, and has the leader commit the
 * new objects, several at a time. Uploads go on between these commits. The round waits for each of them, so that the
 * last commit can declare all objects settled (H21).
 */
final class ColdJob {
    private static final Logger LOG = LoggerFactory.getLogger(ColdJob.class);

    /** A round can take hours, so one failed read does not end it. */
    private static final int ATTEMPTS = 3;

    private final TierContext tier;
    private final LedLog led;
    private final Cleanable partition;
    private final Cleaner.Host cleaner;
    private final Runnable lookAgain;
    private final ColdRound round;
    private final boolean urgent;
    private final long beganMs;
    private final Pace pace = new Pace();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private long remoteStart;
    private long pauseNanos;
    private boolean waits;

    /** The objects for the next commit; none if that only ends the round. */
    private List<Rewrite> rewrites = List.of();

    private TierPointer proposed;

    interface Io<T> {
        T get() throws IOException;
    }

    ColdJob(TierContext tier, LedLog led, LogCompaction.Cold offer, ColdLog log, Runnable lookAgain) {
        this.tier = tier;
        this.led = led;
        this.partition = offer.partition();
        this.cleaner = offer.cleaner();
        this.lookAgain = lookAgain;
        // A local round may have a whole table at the same time.
        this.round = new ColdRound(
                log,
                tier.sizes,
                cleaner.limits().tableBytes() / 2,
                ColdRound.OBJECTS_PER_COMMIT,
                tier.ports.random()::getAsLong);
        this.urgent = log.backlog().overdueMs() > 0;
        this.beganMs = tier.nowMs();
    }

    /** Completes when the files of the last commit are written, or the job is cancelled. */
    CompletableFuture<Void> run(long start) {
        remoteStart = start;
        advance();
        return ended;
    }

    void cancel() {
        ended.complete(null);
    }

    /** True if the job waits for {@link #write}. */
    boolean waits() {
        return waits;
    }

    void committed(TierPointer pointer) {
        remoteStart = pointer.remoteStart();
        if (pointer.equals(proposed)) {
            advance();
        }
    }

    private void advance() {
        patiently(ATTEMPTS, this::load)
                .thenCompose(loaded -> onCleaner(this::slice))
                .thenAccept(this::sliced)
                .whenComplete(this::endIfFailed);
    }

    private CompletableFuture<Void> load() throws IOException {
        round.startsAt(remoteStart);
        ObjectCursor.Range range = round.needs();
        if (range == null) {
            return CompletableFuture.completedFuture(null);
        }
        String path = tier.folder(led.id).path(range.file());
        return tier.atHome(tier.ports
                        .store()
                        .get(RemoteStore.Lane.UPLOAD, path, range.position(), range.length(), ByteBuffer::allocate))
                .thenApply(bytes -> unchecked(() -> {
                    round.give(bytes);
                    return null;
                }));
    }

    private List<Rewrite> slice() throws IOException {
        Cleaner.Limits limits = cleaner.limits();
        long startNanos = cleaner.nanoTime();
        long bytesBefore = round.ioBytes();
        List<Rewrite> finished = round.work(limits.sliceBytes());
        long leastNanos = (long) ((round.ioBytes() - bytesBefore) * 1e9 / limits.bytesPerSecond());
        pauseNanos = pace.pauseAfter(cleaner.nanoTime() - startNanos, cleaner.loopsLate(), urgent, leastNanos);
        return finished;
    }

    private void sliced(List<Rewrite> finished) {
        if (ended.isDone()) {
            return;
        }
        partition.status(partition.status().with(round.progress()));
        rewrites = finished;
        waits = !finished.isEmpty() || round.done();
        if (waits) {
            lookAgain.run();
        } else {
            advance();
        }
    }

    /** Writes the new objects and the manifest of the next commit. */
    CompletableFuture<PendingPointer> write(LeaderView view) {
        waits = false;
        ManifestFiles files = new ManifestFiles(tier, led.id, RemoteStore.Lane.UPLOAD);
        long end = rewrites.isEmpty() ? 0 : rewrites.getLast().end();
        return tier.identity
                .check()
                .thenCompose(right -> patiently(ATTEMPTS, () -> files.manifest(view.pointer())))
                .thenCompose(current -> patiently(ATTEMPTS, () -> files.loadPages(current, end))
                        .thenCompose(loaded -> unchecked(
                                () -> replace(current, files, view.pointer().number() + 1))))
                .thenCompose(edit -> files.write(edit, view, led.epoch))
                .thenApply(this::written)
                .whenComplete(this::endIfFailed);
    }

    private CompletableFuture<ManifestEdit> replace(Manifest current, ManifestPage.Source pages, long commit)
            throws IOException {
        Compacted state = round.state(current.compacted());
        ManifestEdit edit = new ManifestEdit(current, pages);
        edit.compacted(state);
        List<ObjectWriter.Written> objects = new ArrayList<>();
        for (Rewrite rewrite : rewrites) {
            // Retention may have dropped its originals meanwhile.
            if (rewrite.end() > current.start()) {
                RemoteName name = RemoteName.object(commit, tier.ports.random().getAsLong());
                ObjectWriter.Written written = rewrite.finish(name, state.settlement());
                edit.replace(written.object());
                objects.add(written);
            }
        }
        return TierContext.inOrder(objects, this::upload).thenApply(put -> edit);
    }

    private CompletableFuture<Void> upload(ObjectWriter.Written written) {
        String path = tier.folder(led.id).path(written.object().name());
        return tier.quota
                .admit(written.object().bytes())
                .thenCompose(admitted -> patiently(ATTEMPTS, () -> tier.put(path, written.content())));
    }

    private PendingPointer written(PendingPointer proposal) {
        rewrites = List.of();
        proposed = proposal.pointer();
        if (round.done() && ended.complete(null)) {
            CompactionStatus.Done done = round.summary(tier.wallMs(), tier.nowMs() - beganMs);
            partition.status(partition.status().with(done));
            LOG.info("[{}] in the store: {}", led.name(), done.words());
        }
        return proposal;
    }

    private void endIfFailed(Object result, Throwable failure) {
        if (failure != null) {
            ended.completeExceptionally(failure);
        }
    }

    private <T> CompletableFuture<T> onCleaner(Io<T> task) {
        return tier.atHome(CompletableFuture.supplyAsync(() -> unchecked(task), run -> cleaner.after(pauseNanos, run)));
    }

    private <T> CompletableFuture<T> patiently(int attempts, Io<CompletableFuture<T>> call) {
        return CompletableFuture.completedFuture(call)
                .thenCompose(ColdJob::unchecked)
                .exceptionallyCompose(failure ->
                        attempts > 1 && !ended.isDone() && TierFailure.unwrapped(failure) instanceof IOException
                                ? patiently(attempts - 1, call)
                                : CompletableFuture.failedFuture(failure));
    }

    static <T> T unchecked(Io<T> task) {
        try {
            return task.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
