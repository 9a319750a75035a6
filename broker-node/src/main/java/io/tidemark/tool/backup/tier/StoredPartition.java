package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.remote.DamagedFileException;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** One listing of a partition's files in the store. It finds the manifests that are complete. Calls block. */
public final class StoredPartition {
    /** Of two manifests with one number, at most the later one was committed. */
    private static final Comparator<Manifest> AGE = Comparator.<Manifest>comparingLong(
                    manifest -> manifest.name().commit())
            .thenComparingInt(Manifest::leaderEpoch)
            .thenComparingLong(Manifest::end)
            .thenComparingLong(Manifest::writtenMs);

    /** A manifest with the objects of all its pages. */
    record Version(Manifest manifest, List<RemoteObject> objects) {}

    interface Get<T> {
        T run() throws IOException;
    }

    final RemoteFiles files;
    private final Map<RemoteName, Long> sizes = new HashMap<>();

    StoredPartition(RemoteFiles files, List<Store.Entry> listing) {
        this.files = files;
        listing.forEach(entry -> files.folder().nameOf(entry.name()).ifPresent(name -> sizes.put(name, entry.size())));
    }

    public static StoredPartition list(Store store, String clusterId, PartitionId id) throws IOException {
        RemoteFolder folder = new RemoteFolder(clusterId, id);
        return new StoredPartition(new RemoteFiles(store, folder), store.list(folder.path()));
    }

    /**
     * Returns the id by which a cluster knows this store, and fails if it is another store (H5).
     *
     * @param known the id in the metadata; empty if it has none
     */
    public static String storeId(Store store, String clusterId, String known) throws IOException {
        String folder = RemoteFolder.storeIdPath(clusterId, "");
        return store.list(folder).stream()
                .map(entry -> entry.name().substring(folder.length()))
                .filter(id -> known.isEmpty() || id.equals(known))
                .findFirst()
                .orElseThrow(
                        () -> new IOException(
                                store.location() + " lacks the file " + folder + known
                                        + ", so it is not the store of this cluster; mount it, or name its place on this machine with --store"));
    }

    Set<RemoteName> names() {
        return sizes.keySet();
    }

    long size(RemoteName name) {
        return sizes.getOrDefault(name, 0L);
    }

    private Stream<RemoteName> manifests() {
        return names().stream().filter(name -> name.kind() == RemoteName.Kind.MANIFEST);
    }

    private long highestManifest() {
        return manifests().mapToLong(RemoteName::commit).max().orElse(0);
    }

    /** True if the object is missing, or has the wrong size. */
    boolean lacks(RemoteObject object) {
        return size(object.name()) != object.fileBytes();
    }

    /**
     * True if the store has seen commits that the pointer has not. An upload in progress alone never makes it so (H15).
     */
    public boolean isAheadOf(TierPointer pointer) {
        boolean replaced = RemoteName.parse(pointer.manifest())
                .filter(name -> !sizes.containsKey(name))
                .isPresent();
        return highestManifest() > pointer.number() + (replaced ? 0 : 1);
    }

    void requireNotAheadOf(TierPointer pointer) throws IOException {
        if (isAheadOf(pointer)) {
            throw new IOException(
                    "the store has newer manifests than the metadata; if this lasts, see 'tidemark tier adopt --help'");
        }
    }

    Version load(RemoteName name) throws IOException {
        Manifest manifest = files.manifest(name);
        return new Version(manifest, manifest.allObjects(files));
    }

    /** Returns the readable manifests, newest first, and reports each other one. */
    List<Version> versions(BiConsumer<RemoteName, String> unreadable) throws IOException {
        List<Version> found = new ArrayList<>();
        for (RemoteName name : manifests().toList()) {
            try {
                found.add(load(name));
            } catch (IOException e) {
                unreadable.accept(name, damage(e));
            }
        }
        found.sort(Comparator.comparing(Version::manifest, AGE.reversed()));
        return found;
    }

    /**
     * Returns the pointer to the newest complete manifest that lowers no offset of the current one (H15). Its number is
     * not below any manifest's, so the leader goes on, and later deletes the other manifests with their objects.
     *
     * @param passedOver receives the flaw of each manifest that is not taken and may be newer
     */
    public Optional<TierPointer> adoptable(TierPointer current, Consumer<String> passedOver) throws IOException {
        for (Version version : versions((name, damage) -> passedOver.accept(damage))) {
            Manifest manifest = version.manifest;
            Optional<RemoteObject> lost =
                    version.objects.stream().filter(this::lacks).findFirst();
            if (manifest.name().commit() <= current.number()
                    && !manifest.name().toString().equals(current.manifest())) {
                continue; // It is dead, and a sweep may be deleting its objects.
            } else if (lost.isPresent()) {
                passedOver.accept(loss(lost.get()));
            } else if (manifest.start() < current.remoteStart() || manifest.end() < current.remoteEnd()) {
                passedOver.accept(manifest.name() + " has lower offsets than the metadata");
            } else if (highestManifest() > current.number()) {
                return Optional.of(renumbered(manifest.pointer(current.localStart()), highestManifest()));
            }
        }
        return Optional.empty();
    }

    private static TierPointer renumbered(TierPointer pointer, long number) {
        return new TierPointer(
                number,
                pointer.manifest(),
                pointer.remoteStart(),
                pointer.remoteEnd(),
                pointer.localStart(),
                pointer.lastEpoch(),
                pointer.sizeBytes(),
                pointer.oldestMs(),
                pointer.newestMs(),
                pointer.settlement(),
                pointer.compactedTo());
    }

    String loss(RemoteObject object) {
        return "the file " + files.folder().path(object.name()) + " with the offsets " + object.first() + " to "
                + (object.end() - 1) + (sizes.containsKey(object.name()) ? " has the wrong size" : " is missing");
    }

    /** Describes a damaged or missing file. Throws any other failure, since it says nothing about the file. */
    static String damage(IOException failure) throws IOException {
        if (failure instanceof DamagedFileException
                || (failure instanceof StoreException refusal && refusal.kind() == StoreException.Kind.NO_FILE)) {
            return failure.getMessage();
        }
        throw failure;
    }

    /** Returns null if the bytes are damaged or missing, and throws if the store fails. */
    static <T> T unlessLost(Get<T> get) throws IOException {
        try {
            return get.run();
        } catch (IOException e) {
            damage(e);
            return null;
        }
    }

    static IOException changed() {
        return new IOException("its files have changed since they were read; repeat the command");
    }

    /** Writes the pages and the manifest with which a command replaces {@code before}, and returns the next pointer. */
    static TierPointer write(
            RemoteFiles files,
            ManifestEdit edit,
            Manifest before,
            TierPointer current,
            LongSupplier random,
            long wallMs)
            throws IOException {
        ManifestEdit.Result result = edit.finish(
                current.number() + 1, before.leaderEpoch(), random, before.topic(), wallMs, RemoteSizes.DEFAULT);
        for (ManifestPage page : result.pages()) {
            files.put(page.name(), page.write());
        }
        files.put(result.manifest().name(), result.manifest().write());
        return result.manifest().pointer(current.localStart());
    }
}
