package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * The file {@value #FILE}: high watermarks that are fresher than those of the checkpoint, because they are never
 * synced. They only decide which records a follower sets aside (B27). So a file that is old, damaged or missing exposes
 * no record, and truncations need not lower it.
 *
 * <p>The file has a checksum of the rest, the number of entries, and for each a topic id, a partition and an offset.
 */
public final class RecentHighWatermarks {
    /** Time between two calls of {@link #store}. */
    public static final long STORE_EVERY_MS = 100;

    static final String FILE = "recent-high-watermarks";

    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int ENTRY_BYTES = 3 * Long.BYTES + Integer.BYTES;

    /** The high watermark of one partition. Its loop sets it without a lock. */
    public final class Entry {
        private volatile long offset;

        /** The last high watermark, of this run or an earlier one; 0 if none is known. */
        public long offset() {
            return offset;
        }

        public void moved(long highWatermark) {
            offset = highWatermark;
            if (!changed) {
                changed = true;
            }
        }
    }

    private final Disk disk;
    private final Path path;
    private final Map<PartitionId, Entry> entries = new ConcurrentHashMap<>();
    private volatile boolean changed;

    RecentHighWatermarks(Disk disk, Path root) {
        this.disk = disk;
        this.path = root.resolve(FILE);
    }

    /** Blocking: reads what the last run has stored for these partitions. */
    void read(Set<PartitionId> found) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(disk.read(path));
        } catch (IOException e) {
            // The checkpoint has high watermarks too, a few seconds older.
            return;
        }
        int count = bytes.limit() < HEADER_BYTES ? -1 : bytes.getInt(Integer.BYTES);
        if (count < 0 || count > (bytes.limit() - HEADER_BYTES) / ENTRY_BYTES) {
            return;
        }
        bytes.limit(HEADER_BYTES + count * ENTRY_BYTES).position(HEADER_BYTES);
        if (bytes.getInt(0) != checksum(bytes)) {
            return;
        }
        while (bytes.hasRemaining()) {
            PartitionId id = new PartitionId(new TopicId(bytes.getLong(), bytes.getLong()), bytes.getInt());
            long offset = bytes.getLong();
            if (found.contains(id)) {
                of(id).offset = offset;
            }
        }
    }

    /** May be called on any thread. */
    public Entry of(PartitionId id) {
        return entries.computeIfAbsent(id, ignored -> new Entry());
    }

    void forget(PartitionId id) {
        entries.remove(id);
    }

    /** Blocking: overwrites the file if a high watermark has moved. One thread at a time calls this. */
    public void store() throws IOException {
        if (!changed) {
            return;
        }
        changed = false;
        List<Map.Entry<PartitionId, Entry>> known = entries.entrySet().stream()
                .filter(entry -> entry.getValue().offset > 0)
                .toList();
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + known.size() * ENTRY_BYTES);
        bytes.putInt(0).putInt(known.size());
        for (Map.Entry<PartitionId, Entry> entry : known) {
            PartitionId id = entry.getKey();
            bytes.putLong(id.topicId().high()).putLong(id.topicId().low()).putInt(id.partition());
            bytes.putLong(entry.getValue().offset);
        }
        bytes.putInt(0, checksum(bytes.flip()));
        try (Disk.File file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            file.write(new ByteBuffer[] {bytes}, 0);
        }
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), Integer.BYTES, bytes.limit() - Integer.BYTES);
        return (int) crc.getValue();
    }
}
