package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.Inventory;
import io.tidemark.broker.core.tier.Stretch;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.store.Store;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The result of comparing a partition's files with a pointer (H12).
 *
 * @param missing the first files that the pointer leads to, and that the store lacks
 * @param missingTo the end offset of the last missing object; 0 if there is none
 * @param oldest the first objects of the pointer's manifest
 */
record Sweep(List<String> missing, long missingTo, List<Stretch> oldest) {
    private static final int MISSING_NAMED = 100;

    /**
     * Passes the dead files to {@code garbage}. Fails without that if the store contradicts the pointer (H15).
     *
     * @param listed receives the listing, before the manifest and its pages are read
     */
    static CompletableFuture<Sweep> run(
            TierContext tier, PartitionId id, TierPointer pointer, Consumer<Inventory> listed, Garbage garbage) {
        RemoteFolder folder = tier.folder(id);
        ManifestFiles live = new ManifestFiles(tier, id, RemoteStore.Lane.UPLOAD);
        return tier.list(folder.path()).thenCompose(entries -> {
            Inventory inventory = new Inventory(pointer, files(folder, entries));
            listed.accept(inventory);
            inventory.contradiction().ifPresent(evidence -> {
                throw TierFailure.outdated(evidence);
            });
            return live.manifest(pointer)
                    .thenCompose(manifest -> manifest == null
                            ? CompletableFuture.completedFuture(List.<Stretch>of())
                            : live.loadPages(manifest, Long.MAX_VALUE).thenApply(all -> live.oldest(manifest)))
                    .thenApply(oldest -> {
                        inventory
                                .dead(live.sizes().keySet())
                                .forEach(file -> garbage.add(folder.path() + file.name(), file.bytes()));
                        List<String> missing = inventory.missing(live.sizes());
                        return new Sweep(missing.stream().limit(MISSING_NAMED).toList(), live.endOf(missing), oldest);
                    });
        });
    }

    /** Leaves out the files whose names the tier does not write. */
    private static List<Inventory.File> files(RemoteFolder folder, List<Store.Entry> entries) {
        return entries.stream()
                .flatMap(entry -> folder.nameOf(entry.name()).stream()
                        .map(name -> new Inventory.File(
                                name.toString(), name.commit(), name.kind() == RemoteName.Kind.MANIFEST, entry.size())))
                .toList();
    }
}
