package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.TierSpan;
import io.tidemark.common.store.Store;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Finds the cold records of one partition that the store has lost, and writes their objects anew without them (H18).
 * Calls block.
 */
public final class LostRecords {
    /** @param last inclusive */
    public record Offsets(long first, long last) {}

    /** @param patches by block; by the object itself if its footer is lost */
    private record Damage(RemoteObject object, List<AbortedTransaction> aborted, Map<TierSpan, Patch> patches) {}

    private final RemoteFiles files;
    private final List<Damage> damages = new ArrayList<>();

    private LostRecords(RemoteFiles files) {
        this.files = files;
    }

    /**
     * Reads all objects that end at or below the offset {@code to}. Only the batches before a loss show which
     * transactions are open there.
     */
    public static LostRecords find(
            Store store, String clusterId, PartitionId id, TierPointer pointer, long to, LongConsumer bytesRead)
            throws IOException {
        LostRecords lost = new LostRecords(new RemoteFiles(store, new RemoteFolder(clusterId, id)));
        if (!pointer.isEmpty()) {
            List<RemoteObject> all = lost.load(pointer).objects();
            lost.search(all.subList(0, TierSpan.indexFrom(all, to)), bytesRead);
        }
        return lost;
    }

    private void search(List<RemoteObject> objects, LongConsumer bytesRead) throws IOException {
        Map<Long, BatchHeader> open = new HashMap<>();
        Footer lastSound = new Footer(List.of(), List.of());
        for (RemoteObject object : objects) {
            Footer footer = StoredPartition.unlessLost(() -> files.footer(object));
            lastSound = footer == null ? lastSound : footer;
            Damage damage = new Damage(object, lastSound.aborted(object.first(), object.end()), new LinkedHashMap<>());
            for (TierSpan part : parts(object, footer)) {
                ByteBuffer batches = read(object, part);
                if (batches == null) {
                    damage.patches.put(part, Patch.of(part, open, damage.aborted));
                } else {
                    noteTransactions(batches, open);
                }
            }
            if (!damage.patches.isEmpty()) {
                damages.add(damage);
            }
            bytesRead.accept(object.bytes());
        }
    }

    private static void noteTransactions(ByteBuffer batches, Map<Long, BatchHeader> open) {
        for (int at = batches.position(); at < batches.limit(); ) {
            BatchHeader batch = BatchHeader.read(batches, at);
            if (EndMarker.of(batch, batches, at) != null) {
                open.remove(batch.producerId());
            } else if (batch.isTransactional() && !batch.isControl()) {
                open.put(batch.producerId(), batch);
            }
            at += batch.sizeInBytes();
        }
    }

    public List<Offsets> offsets() {
        return damages.stream()
                .flatMap(damage -> damage.patches.keySet().stream())
                .map(lost -> new Offsets(lost.first(), lost.end() - 1))
                .toList();
    }

    /**
     * Writes the files of the next commit, and returns its pointer. Without that commit they are garbage, like those of
     * a failed upload.
     */
    public TierPointer replace(TierPointer current, LongSupplier random, long wallMs) throws IOException {
        StoredPartition.Version version = load(current);
        Manifest before = version.manifest();
        long commit = current.number() + 1;
        ManifestEdit edit = new ManifestEdit(before, files);
        for (Damage damage : damages) {
            requireUnchanged(version.objects().contains(damage.object));
            ObjectWriter.Written written = rewrite(damage, before)
                    .arrivedAt(damage.object.arrivedMs())
                    .finish(RemoteName.object(commit, random.getAsLong()), damage.aborted, damage.object.agesFromMs());
            files.put(written.object().name(), written.content());
            edit.replace(written.object());
        }
        return StoredPartition.write(files, edit, before, current, random, wallMs);
    }

    /** Reads the object once more, so that no record is given up which has returned since the search. */
    private ObjectWriter rewrite(Damage damage, Manifest manifest) throws IOException {
        RemoteObject object = damage.object;
        Footer footer = StoredPartition.unlessLost(() -> files.footer(object));
        requireUnchanged((footer == null) == damage.patches.containsKey(object));
        ObjectWriter writer =
                new ObjectWriter(RemoteSizes.DEFAULT, object.first(), footer == null ? 0 : object.bytes());
        for (TierSpan part : parts(object, footer)) {
            ByteBuffer batches = read(object, part);
            requireUnchanged((batches == null) == damage.patches.containsKey(part));
            if (batches == null) {
                damage.patches.get(part).writeTo(writer, manifest.epochs());
                continue;
            }
            for (int at = batches.position();
                    at < batches.limit();
                    at += BatchHeader.read(batches, at).sizeInBytes()) {
                writer.append(batches, at);
            }
        }
        return writer;
    }

    private StoredPartition.Version load(TierPointer pointer) throws IOException {
        requireUnchanged(!pointer.isEmpty());
        StoredPartition stored =
                new StoredPartition(files, files.store().list(files.folder().path()));
        stored.requireNotAheadOf(pointer);
        return stored.load(RemoteName.parse(pointer.manifest()).orElseThrow());
    }

    private static List<? extends TierSpan> parts(RemoteObject object, Footer footer) {
        return footer == null ? List.of(object) : footer.blocks();
    }

    private ByteBuffer read(RemoteObject object, TierSpan part) throws IOException {
        return part instanceof Footer.Block block ? StoredPartition.unlessLost(() -> files.block(object, block)) : null;
    }

    private static void requireUnchanged(boolean unchanged) throws IOException {
        if (!unchanged) {
            throw StoredPartition.changed();
        }
    }
}
