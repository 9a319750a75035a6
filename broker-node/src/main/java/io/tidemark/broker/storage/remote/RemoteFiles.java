package io.tidemark.broker.storage.remote;

import io.tidemark.common.store.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Reads, checks and writes the files of one partition. All methods block, and throw {@link DamagedFileException} at damage. */
public record RemoteFiles(Store store, RemoteFolder folder) implements ManifestPage.Source {
    /** Lists the manifests, the highest commit number first. Some may never have been committed. */
    public List<RemoteName> manifests() throws IOException {
        return store.list(folder.path(RemoteName.Kind.MANIFEST)).stream()
                .flatMap(entry -> folder.nameOf(entry.name()).stream())
                .sorted(Comparator.comparingLong(RemoteName::commit).reversed().thenComparingLong(RemoteName::random))
                .toList();
    }

    public Manifest manifest(RemoteName name) throws IOException {
        return Manifest.read(name, store.get(folder.path(name)));
    }

    @Override
    public ManifestPage page(ManifestPage.Ref ref) throws IOException {
        return ManifestPage.read(ref, store.get(folder.path(ref.name())));
    }

    public void put(RemoteName name, ByteBuffer content) throws IOException {
        store.put(folder.path(name), content);
    }

    public Footer footer(RemoteObject object) throws IOException {
        return Footer.read(object, store.get(folder.path(object.name()), object.bytes(), object.footerBytes()));
    }

    public ByteBuffer block(RemoteObject object, Footer.Block block) throws IOException {
        ByteBuffer batches = store.get(folder.path(object.name()), block.position(), block.bytes());
        block.check(object.name(), batches);
        return batches;
    }

    /**
     * Returns the entry that a manifest needs for an object, from the object's footer. The entry takes the largest
     * timestamp of the first block for that of the first batch, so that no records are read.
     *
     * @param arrivedMs the latest time at which the records may have arrived (G2.20), since the footer does not tell
     */
    public RemoteObject describe(RemoteName name, long fileBytes, long arrivedMs) throws IOException {
        String path = folder.path(name);
        int footerBytes = fileBytes <= FileFrame.TRAILER_BYTES
                ? 0
                : store.get(path, fileBytes - FileFrame.TRAILER_BYTES, Integer.BYTES)
                        .getInt();
        if (footerBytes <= 0 || footerBytes >= fileBytes) {
            throw new DamagedFileException(name, "it does not end with a footer");
        }
        long bytes = fileBytes - footerBytes;
        Footer footer = Footer.read(name, bytes, store.get(path, bytes, footerBytes));
        long[] dates = footer.blocks().stream()
                .mapToLong(TierSpan::maxTimestamp)
                .filter(ms -> ms >= 0)
                .toArray();
        long newest = Arrays.stream(dates).max().orElse(-1);
        return new RemoteObject(
                name,
                footer.first(),
                footer.end(),
                newest < 0 ? -1 : dates[0],
                newest,
                RemoteObject.agesFromMs(newest, arrivedMs),
                (int) bytes,
                footerBytes);
    }
}
