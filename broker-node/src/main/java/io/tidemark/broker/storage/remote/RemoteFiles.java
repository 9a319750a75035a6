package io.tidemark.broker.storage.remote;

import io.tidemark.store.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;

/** Reads and checks the files of one partition. All methods block, and throw {@link DamagedFileException} at damage. */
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

    public Footer footer(RemoteObject object) throws IOException {
        return Footer.read(object, store.get(folder.path(object.name()), object.bytes(), object.footerBytes()));
    }

    public ByteBuffer block(RemoteObject object, Footer.Block block) throws IOException {
        ByteBuffer batches = store.get(folder.path(object.name()), block.position(), block.bytes());
        block.check(object.name(), batches);
        return batches;
    }
}
