package io.tidemark.broker.sim;

import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Everything that one pointer leads to, as it was in the store when the pointer was committed.
 *
 * @param manifest null if the pointer has none
 * @param files the paths of the manifest, its pages and its objects
 * @param objects the records of each object
 */
record RemoteContent(
        TierPointer pointer, Manifest manifest, Set<String> files, Map<RemoteObject, List<StoredRecord>> objects) {
    static final RemoteContent NONE = new RemoteContent(TierPointer.NONE, null, Set.of(), Map.of());

    /** Reads the content of the next pointer. Throws if a file is missing or damaged, or if the batches have a gap. */
    RemoteContent next(TierPointer next, RemoteFiles store) throws IOException {
        if (next.manifest().isEmpty()) {
            return new RemoteContent(next, null, Set.of(), Map.of());
        }
        Manifest read = store.manifest(RemoteName.parse(next.manifest()).orElseThrow());
        RemoteContent content = new RemoteContent(next, read, new TreeSet<>(), new LinkedHashMap<>());
        content.files.add(store.folder().path(read.name()));
        read.pages().forEach(page -> content.files.add(store.folder().path(page.name())));
        long end = next.remoteStart();
        long bytes = 0;
        for (RemoteObject object : read.allObjects(store)) {
            if (bytes == 0 ? object.first() > end : object.first() != end) {
                throw new IOException(object + " does not continue at " + end);
            }
            content.files.add(store.folder().path(object.name()));
            content.objects.put(object, objects.containsKey(object) ? objects.get(object) : read(object, store));
            end = object.end();
            bytes += object.bytes();
        }
        if (end != next.remoteEnd() || bytes != next.sizeBytes()) {
            throw new IOException("the objects have " + bytes + " bytes, and end at " + end);
        }
        return content;
    }

    private static List<StoredRecord> read(RemoteObject object, RemoteFiles store) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        long end = object.first();
        for (Footer.Block block : store.footer(object).blocks()) {
            ByteBuffer bytes = store.block(object, block);
            for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (batch.baseOffset() != end) {
                    throw new IOException(object + " has a batch at " + batch.baseOffset() + ", not at " + end);
                }
                end = batch.nextOffset();
            }
            records.addAll(StoredRecord.of(bytes));
        }
        if (end != object.end()) {
            throw new IOException("the batches of " + object + " end at " + end);
        }
        return records;
    }

    /** Returns the records of [from, to). */
    List<StoredRecord> records(long from, long to) {
        List<StoredRecord> all = new ArrayList<>();
        objects.values().forEach(all::addAll);
        return StoredRecord.within(all, from, to);
    }
}
