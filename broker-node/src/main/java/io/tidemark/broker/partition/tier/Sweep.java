package io.tidemark.broker.partition.tier;

import com.google.common.collect.Iterables;
import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.core.tier.StoreListing;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.common.store.Store;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Lists the files of a partition in the store and compares them with a pointer, to find the dead and the missing ones
 * (H12). An instance is the result.
 *
 * @param missing the first files that the pointer leads to, and that the store lacks
 * @param lost the missing objects, oldest first
 * @param oldest the first objects of the pointer's manifest
 */
record Sweep(List<String> missing, List<RetentionUnit> lost, List<RetentionUnit> oldest) {
    private static final int MISSING_NAMED = 100;

    /**
     * Passes the dead files to {@code garbage}. Fails without that if the store contradicts the pointer (H15).
     *
     * @param doubted the offset at which a check has failed, or -1. Its object is read, since a listing shows no damage
     * @param listed receives the listing, before the manifest and its pages are read
     * @param missingTo receives the end offset of the last missing object or 0, even if a lost page then fails the sweep
     */
    static CompletableFuture<Sweep> run(
            TierContext tier,
            PartitionId id,
            TierPointer pointer,
            long doubted,
            Consumer<StoreListing> listed,
            LongConsumer missingTo,
            Garbage garbage) {
        RemoteFolder folder = tier.folder(id);
        ManifestFiles live = new ManifestFiles(tier, id, RemoteStore.Lane.UPLOAD);
        return tier.list(folder.path()).thenCompose(entries -> {
            StoreListing listing = new StoreListing(pointer, files(folder, entries));
            listed.accept(listing);
            listing.contradiction().ifPresent(evidence -> {
                throw TierFailure.outdated(evidence);
            });
            return live.manifest(pointer)
                    .thenCompose(manifest -> readPages(live, manifest, listing, missingTo))
                    .thenCompose(oldest -> live.holding(doubted)
                            .map(new ObjectCheck(tier, id)::lost)
                            .orElse(CompletableFuture.completedFuture(List.of()))
                            .thenApply(damaged -> {
                                listing.dead(live.sizes().keySet())
                                        .forEach(file -> garbage.add(folder.path() + file.name(), file.bytes()));
                                List<String> missing = Stream.concat(
                                                listing.missing(live.sizes()).stream(), damaged.stream())
                                        .distinct()
                                        .toList();
                                List<RetentionUnit> lost = live.objects(missing);
                                missingTo.accept(
                                        lost.isEmpty()
                                                ? 0
                                                : Iterables.getLast(lost).end());
                                return new Sweep(
                                        missing.stream().limit(MISSING_NAMED).toList(), lost, oldest);
                            }));
        });
    }

    /** Completes with the first objects of the manifest, which may be null. */
    private static CompletableFuture<List<RetentionUnit>> readPages(
            ManifestFiles live, Manifest manifest, StoreListing listing, LongConsumer missingTo) {
        if (manifest == null) {
            missingTo.accept(0);
            return CompletableFuture.completedFuture(List.of());
        }
        // The second attempt fails at a page that the first has left out.
        return live.loadReadablePages(manifest, Long.MAX_VALUE)
                .thenCompose(readable -> live.loadPages(manifest, Long.MAX_VALUE)
                        .whenComplete((all, failure) ->
                                missingTo.accept(live.endOfLost(manifest, listing.missing(live.sizes())))))
                .thenApply(all -> live.oldest(manifest));
    }

    /** Leaves out the files whose names the tier does not write. */
    private static List<StoreListing.File> files(RemoteFolder folder, List<Store.Entry> entries) {
        return entries.stream()
                .flatMap(entry -> folder.nameOf(entry.name()).stream()
                        .map(name -> new StoreListing.File(
                                name.toString(), name.commit(), name.kind() == RemoteName.Kind.MANIFEST, entry.size())))
                .toList();
    }
}
