package io.tidemark.broker.partition.tier;

import io.tidemark.broker.storage.remote.DamagedFileException;
import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds out how far the store still has the objects whose records are due to leave the disks (H25). */
final class ObjectCheck {
    /** One check reads at most this many objects, because the partition's uploads wait for it. */
    private static final int MOST_OBJECTS = 256;

    /** One call reads the blocks that begin within so many bytes of an object. */
    private static final int PIECE_BYTES = 8 << 20;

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
     * Reads the pointer's manifest, and the pages and objects of the offsets from its local start up to {@code to}. The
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
                        objects,
                        object -> check(object, pointer, to).thenRun(() -> soundTo = Math.min(to, object.end()))))
                .handle((done, failure) -> new Result(soundTo, failure));
    }

    /** The blocks that the pointer's own round has just written are not read back, or a backlog would take twice as long. */
    private CompletableFuture<?> check(RemoteObject object, TierPointer pointer, long to) {
        return object.name().commit() == pointer.number() ? readFooter(object) : read(object, soundTo, to);
    }

    /** Completes with the object's name if it is missing or damaged in two reads (H18), and else with nothing. */
    CompletableFuture<List<String>> lost(RemoteObject object) {
        Supplier<CompletableFuture<Void>> whole = () -> read(object, object.first(), object.end());
        return whole.get()
                .exceptionallyCompose(
                        failure -> TierFailure.isLoss(failure) ? whole.get() : CompletableFuture.failedFuture(failure))
                .handle((done, failure) ->
                        TierFailure.isLoss(failure) ? List.of(object.name().toString()) : List.of());
    }

    /** Checks the footer, and the blocks that have offsets of this range. */
    private CompletableFuture<Void> read(RemoteObject object, long from, long to) {
        return readFooter(object).thenCompose(footer -> {
            Map<Integer, List<Footer.Block>> pieces = footer.blocks().stream()
                    .filter(block -> block.end() > from && block.first() < to)
                    .collect(Collectors.groupingBy(
                            block -> block.position() / PIECE_BYTES, TreeMap::new, Collectors.toList()));
            return TierContext.inOrder(List.copyOf(pieces.values()), blocks -> readBlocks(object, blocks));
        });
    }

    private CompletableFuture<Void> readBlocks(RemoteObject object, List<Footer.Block> blocks) {
        int start = blocks.get(0).position();
        int length = blocks.stream().mapToInt(Footer.Block::bytes).sum();
        return tier.memory.with(
                length,
                () -> get(object, start, length, tier.spares::take).thenAccept(bytes -> {
                    try {
                        for (Footer.Block block : blocks) {
                            // The answer is shorter if the file has shrunk.
                            int at = Math.min(bytes.limit(), block.position() - start);
                            block.check(object.name(), bytes.slice(at, Math.min(block.bytes(), bytes.limit() - at)));
                        }
                    } catch (DamagedFileException e) {
                        throw new UncheckedIOException(e);
                    }
                    tier.spares.give(bytes);
                }));
    }

    /** Asks for one more byte than the footer has, so that a file of any other size fails the checksum. */
    private CompletableFuture<Footer> readFooter(RemoteObject object) {
        return get(object, object.bytes(), object.footerBytes() + 1, ByteBuffer::allocate)
                .thenApply(bytes -> ColdJob.unchecked(() -> Footer.read(object, bytes)));
    }

    private CompletableFuture<ByteBuffer> get(
            RemoteObject object, int position, int length, IntFunction<ByteBuffer> buffers) {
        String path = tier.folder(id).path(object.name());
        return tier.atHome(tier.ports.store().get(RemoteStore.Lane.UPLOAD, path, position, length, buffers));
    }
}
