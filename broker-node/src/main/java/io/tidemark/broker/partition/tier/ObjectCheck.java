package io.tidemark.broker.partition.tier;

import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds out how far the store still has the objects whose records are due to leave the disks (H25). */
final class ObjectCheck {
    /** One check reads at most this many footers, because the partition's uploads wait for it. */
    private static final int MOST_OBJECTS = 256;

    /**
     * The outcome of a check.
     *
     * @param soundTo the local start may rise to this offset
     * @param failure why the check has ended there; null if it has not failed
     */
    record Result(long soundTo, Throwable failure) {}

    private final TierContext tier;
    private final PartitionId id;
    private long soundTo;

    ObjectCheck(TierContext tier, PartitionId id) {
        this.tier = tier;
        this.id = id;
    }

    /**
     * Reads the pointer's manifest, and the pages and footers of the offsets from its local start up to {@code to}. The
     * future does not fail.
     */
    CompletableFuture<Result> run(TierPointer pointer, long logStart, long to) {
        soundTo = Math.min(to, Math.max(pointer.localStart(), logStart));
        if (soundTo == to) {
            return CompletableFuture.completedFuture(new Result(to, null));
        }
        ManifestFiles files = new ManifestFiles(tier, id, RemoteStore.Lane.UPLOAD);
        return files.manifest(pointer)
                .thenCompose(manifest -> files.objectsOf(manifest, soundTo, to, MOST_OBJECTS))
                .thenCompose(objects -> TierContext.inOrder(
                        objects, object -> readFooter(object).thenRun(() -> soundTo = Math.min(to, object.end()))))
                .handle((done, failure) -> new Result(soundTo, failure));
    }

    /** Completes with the object's name if it is missing or damaged in two reads (H18), and else with nothing. */
    CompletableFuture<List<String>> lost(RemoteObject object) {
        return readFooter(object)
                .exceptionallyCompose(failure ->
                        TierFailure.isLoss(failure) ? readFooter(object) : CompletableFuture.failedFuture(failure))
                .handle((footer, failure) ->
                        TierFailure.isLoss(failure) ? List.of(object.name().toString()) : List.of());
    }

    /** Asks for one more byte than the footer has, so that a file of any other size fails the checksum. */
    private CompletableFuture<Footer> readFooter(RemoteObject object) {
        String path = tier.folder(id).path(object.name());
        return tier.atHome(tier.ports
                        .store()
                        .get(
                                RemoteStore.Lane.UPLOAD,
                                path,
                                object.bytes(),
                                object.footerBytes() + 1,
                                ByteBuffer::allocate))
                .thenApply(bytes -> ColdJob.unchecked(() -> Footer.read(object, bytes)));
    }
}
