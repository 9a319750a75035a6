package io.tidemark.broker.storage.disk;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.PartitionId;
import io.tidemark.node.MemoryBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the offset index of one data directory in RocksDB. It has no write-ahead log, because everything in it can be
 * read from the segments again. A database that cannot be opened, has another format, or turns out to be damaged in
 * use, is deleted and created again (R9.25). FORMAT.md describes keys and values.
 */
public final class RocksDbIndex implements OffsetIndex {
    private static final Logger LOG = LoggerFactory.getLogger(RocksDbIndex.class);
    private static final byte[] FORMAT_KEY = "format".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FORMAT = {1};
    private static final long MEMTABLE_BYTES = 8L << 20;
    /** The size at which RocksDB begins a new file for its own messages. */
    private static final long LOG_BYTES = 1L << 20;

    private static final AtomicInteger OPEN_DATABASES = new AtomicInteger();

    static {
        RocksDB.loadLibrary();
    }

    /** All databases of the process share it. */
    private static final Cache BLOCKS = new LRUCache(MemoryBudget.ofProcess().indexCache());

    // These are shared too, so that an index that fails to open holds no native memory.
    private static final WriteOptions WITHOUT_WAL = new WriteOptions().setDisableWAL(true);
    private static final FlushOptions WAITING = new FlushOptions().setWaitForFlush(true);

    private final Disk disk;
    private final Path directory;
    /** Read lock: using the database. Write lock: replacing or closing it. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    private Options options;
    /** Null once this is closed. */
    private RocksDB db;

    private RocksDbIndex(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Opens or creates the index in {@code directory}, which may be missing. */
    public static RocksDbIndex open(Disk disk, Path directory) throws IOException {
        disk.createDirectory(directory);
        RocksDbIndex index = new RocksDbIndex(disk, directory);
        try {
            index.openDatabase(disk.list(directory).isEmpty());
        } catch (RocksDBException e) {
            index.beginAnew(e);
        }
        return index;
    }

    /**
     * Replaces a damaged database by an empty one: everything in it can be read from the segments again. The caller
     * must have exclusive use.
     */
    private void beginAnew(RocksDBException damage) throws IOException {
        LOG.warn("{} is damaged ({}): rebuilding the index from the segments", directory, damage.getMessage());
        closeDatabase();
        DescriptorShortage.outlast(disk.openFiles(), () -> {
            disk.delete(directory);
            disk.createDirectory(directory);
            try {
                openDatabase(true);
                return null;
            } catch (RocksDBException e) {
                throw new IOException("cannot create the index in " + directory + ": " + e.getMessage(), e);
            }
        });
    }

    /** @param blank true if the directory is empty */
    private void openDatabase(boolean blank) throws RocksDBException {
        options = new Options()
                .setCreateIfMissing(true)
                .setParanoidChecks(true)
                .setWriteBufferSize(MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(2)
                .setTableFormatConfig(new BlockBasedTableConfig().setBlockCache(BLOCKS))
                .setMaxLogFileSize(LOG_BYTES)
                .setKeepLogFileNum(2)
                .setMaxOpenFiles(64)
                // Closing without a flush is like a crash, in tests too.
                .setAvoidFlushDuringShutdown(true)
                .setCompressionType(CompressionType.NO_COMPRESSION);
        addThreads();
        try {
            db = RocksDB.open(options, directory.toString());
            byte[] format = db.get(FORMAT_KEY);
            if (blank) {
                db.put(WITHOUT_WAL, FORMAT_KEY, FORMAT);
                db.flush(WAITING);
            } else if (!Arrays.equals(format, FORMAT)) {
                throw new RocksDBException(format == null ? "it has no format" : "it has an unknown format");
            }
        } catch (RocksDBException e) {
            closeDatabase();
            throw e;
        }
    }

    /** D1: the databases of a process share their threads, and one whose disk hangs keeps one of each kind. */
    private static void addThreads() {
        int open = OPEN_DATABASES.incrementAndGet();
        Env.getDefault()
                .incBackgroundThreadsIfNeeded(open, Priority.HIGH)
                .incBackgroundThreadsIfNeeded(open, Priority.LOW);
    }

    private void closeDatabase() {
        if (db != null) {
            db.close();
            db = null;
        }
        if (options != null) {
            options.close();
            options = null;
            OPEN_DATABASES.decrementAndGet();
        }
    }

    /** An operation on the database. */
    private interface Work<T> {
        T on(RocksDB database) throws RocksDBException;
    }

    private <T> T with(Work<T> work) throws IOException {
        return DescriptorShortage.outlast(disk.openFiles(), () -> attempt(work));
    }

    /**
     * Runs an operation, and once more on a new database if this one turns out to be damaged. A database that has lacked a
     * descriptor counts as damaged, because it may refuse all later writes.
     */
    private <T> T attempt(Work<T> work) throws IOException {
        RocksDB damaged = null;
        RocksDBException damage;
        use.readLock().lock();
        try {
            damaged = database();
            return work.on(damaged);
        } catch (RocksDBException e) {
            boolean corrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
            if (!corrupt && !DescriptorShortage.caused(e)) {
                throw new IOException(e);
            }
            damage = e;
        } finally {
            use.readLock().unlock();
        }
        replace(damaged, damage);
        use.readLock().lock();
        try {
            return work.on(database());
        } catch (RocksDBException e) {
            throw new IOException(e);
        } finally {
            use.readLock().unlock();
        }
    }

    private RocksDB database() throws IOException {
        if (db == null) {
            throw new IOException("the index is closed");
        }
        return db;
    }

    private void replace(RocksDB damaged, RocksDBException damage) throws IOException {
        use.writeLock().lock();
        try {
            // Another thread may have found the same damage and replaced the database.
            if (db == damaged) {
                beginAnew(damage);
            }
        } finally {
            use.writeLock().unlock();
        }
    }

    @Override
    public void put(PartitionId log, long segmentBase, List<IndexEntry> entries) throws IOException {
        if (entries.isEmpty()) {
            return;
        }
        write(batch -> {
            for (IndexEntry entry : entries) {
                byte[] value = ByteBuffer.allocate(12)
                        .putInt(entry.position())
                        .putLong(entry.maxTimestampBefore())
                        .array();
                batch.put(IndexKeys.of(log, IndexKeys.ENTRY, segmentBase, entry.offset()), value);
            }
        });
    }

    @Override
    public Optional<IndexEntry> floor(PartitionId log, long segmentBase, long offset) throws IOException {
        byte[] key = IndexKeys.of(log, IndexKeys.ENTRY, segmentBase, offset);
        byte[] lowest = IndexKeys.of(log, IndexKeys.ENTRY, segmentBase, 0);
        return with(database -> {
            try (RocksIterator iterator = database.newIterator()) {
                iterator.seekForPrev(key);
                iterator.status();
                return iterator.isValid() && Arrays.compareUnsigned(iterator.key(), lowest) >= 0
                        ? Optional.of(entry(iterator))
                        : Optional.empty();
            }
        });
    }

    @Override
    public List<IndexEntry> entries(PartitionId log, long segmentBase) throws IOException {
        byte[] first = IndexKeys.of(log, IndexKeys.ENTRY, segmentBase, 0);
        byte[] behind = IndexKeys.of(log, IndexKeys.ENTRY, segmentBase, Long.MAX_VALUE);
        return with(database -> {
            List<IndexEntry> entries = new ArrayList<>();
            try (RocksIterator iterator = database.newIterator()) {
                iterator.seek(first);
                while (iterator.isValid() && Arrays.compareUnsigned(iterator.key(), behind) < 0) {
                    entries.add(entry(iterator));
                    iterator.next();
                }
                iterator.status();
            }
            return entries;
        });
    }

    private static IndexEntry entry(RocksIterator iterator) {
        ByteBuffer value = ByteBuffer.wrap(iterator.value());
        return new IndexEntry(IndexKeys.lastOffset(iterator.key()), value.getInt(), value.getLong());
    }

    @Override
    public void putSummary(PartitionId log, long segmentBase, SegmentSummary summary) throws IOException {
        byte[] value = ByteBuffer.allocate(40)
                .putInt(summary.size())
                .putLong(summary.endOffset())
                .putLong(summary.maxTimestamp())
                .putInt(summary.lastEpoch())
                .putLong(summary.sealedMs())
                .putLong(summary.checkedMs())
                .array();
        write(batch -> batch.put(IndexKeys.of(log, IndexKeys.SUMMARY, segmentBase), value));
    }

    @Override
    public Optional<SegmentSummary> summary(PartitionId log, long segmentBase) throws IOException {
        byte[] value = with(database -> database.get(IndexKeys.of(log, IndexKeys.SUMMARY, segmentBase)));
        if (value == null) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        SegmentSummary summary = new SegmentSummary(in.getInt(), in.getLong(), in.getLong(), in.getInt());
        // Earlier versions wrote no more than that.
        summary = in.hasRemaining() ? summary.sealedAt(in.getLong()) : summary;
        return Optional.of(in.hasRemaining() ? summary.checkedAt(in.getLong()) : summary);
    }

    @Override
    public void putSnapshot(PartitionId log, long offset, byte[] states) throws IOException {
        write(batch -> batch.put(IndexKeys.of(log, IndexKeys.SNAPSHOT, offset), states));
    }

    @Override
    public Optional<Snapshot> newestSnapshot(PartitionId log, long offset) throws IOException {
        return with(database -> {
            try (RocksIterator iterator = database.newIterator()) {
                iterator.seekForPrev(IndexKeys.of(log, IndexKeys.SNAPSHOT, offset));
                iterator.status();
                boolean ours = iterator.isValid()
                        && Arrays.compareUnsigned(iterator.key(), IndexKeys.first(log, IndexKeys.SNAPSHOT)) > 0;
                return ours
                        ? Optional.of(new Snapshot(IndexKeys.lastOffset(iterator.key()), iterator.value()))
                        : Optional.empty();
            }
        });
    }

    @Override
    public void deleteSnapshots(PartitionId log, long from, long to) throws IOException {
        if (from >= to) {
            return;
        }
        // A range tombstone would slow down every later look-up, and usually there is nothing to delete.
        byte[] first = IndexKeys.of(log, IndexKeys.SNAPSHOT, from);
        byte[] behind = IndexKeys.of(log, IndexKeys.SNAPSHOT, to);
        List<byte[]> keys = with(database -> {
            List<byte[]> found = new ArrayList<>();
            try (RocksIterator iterator = database.newIterator()) {
                iterator.seek(first);
                while (iterator.isValid() && Arrays.compareUnsigned(iterator.key(), behind) < 0) {
                    found.add(iterator.key());
                    iterator.next();
                }
                iterator.status();
            }
            return found;
        });
        write(batch -> {
            for (byte[] key : keys) {
                batch.delete(key);
            }
        });
    }

    @Override
    public void putAborted(PartitionId log, List<AbortedTransaction> aborted) throws IOException {
        if (aborted.isEmpty()) {
            return;
        }
        write(batch -> {
            for (AbortedTransaction one : aborted) {
                byte[] value = ByteBuffer.allocate(32)
                        .putLong(one.producerId())
                        .putLong(one.firstOffset())
                        .putLong(one.stableOffset())
                        .putLong(one.previousMarker())
                        .array();
                batch.put(IndexKeys.of(log, IndexKeys.ABORTED, one.markerOffset()), value);
            }
        });
    }

    @Override
    public List<AbortedTransaction> aborted(PartitionId log, long from, long to, int most) throws IOException {
        byte[] behind = IndexKeys.of(log, IndexKeys.ABORTED, to);
        return with(database -> {
            List<AbortedTransaction> found = new ArrayList<>();
            try (RocksIterator iterator = database.newIterator()) {
                iterator.seek(IndexKeys.of(log, IndexKeys.ABORTED, from));
                while (found.size() < most
                        && iterator.isValid()
                        && Arrays.compareUnsigned(iterator.key(), behind) < 0) {
                    ByteBuffer in = ByteBuffer.wrap(iterator.value());
                    long marker = IndexKeys.lastOffset(iterator.key());
                    found.add(new AbortedTransaction(in.getLong(), in.getLong(), marker, in.getLong(), in.getLong()));
                    iterator.next();
                }
                iterator.status();
            }
            return found;
        });
    }

    @Override
    public void deleteAborted(PartitionId log, long from, long to) throws IOException {
        // A range tombstone would slow down every later look-up, and usually there is nothing to delete.
        if (!aborted(log, from, to, 1).isEmpty()) {
            write(batch -> batch.deleteRange(
                    IndexKeys.of(log, IndexKeys.ABORTED, from), IndexKeys.of(log, IndexKeys.ABORTED, to)));
        }
    }

    @Override
    public void truncate(PartitionId log, long activeBase, long offset) throws IOException {
        write(batch -> {
            batch.deleteRange(
                    IndexKeys.of(log, IndexKeys.ENTRY, activeBase, offset), IndexKeys.behind(log, IndexKeys.ENTRY));
            batch.deleteRange(
                    IndexKeys.of(log, IndexKeys.SUMMARY, activeBase), IndexKeys.behind(log, IndexKeys.SUMMARY));
        });
    }

    @Override
    public void deleteSegment(PartitionId log, long segmentBase) throws IOException {
        write(batch -> {
            batch.deleteRange(
                    IndexKeys.of(log, IndexKeys.ENTRY, segmentBase, 0),
                    IndexKeys.of(log, IndexKeys.ENTRY, segmentBase, Long.MAX_VALUE));
            batch.delete(IndexKeys.of(log, IndexKeys.SUMMARY, segmentBase));
        });
    }

    @Override
    public void deleteLog(PartitionId log) throws IOException {
        deleteLogs(Set.of(log));
    }

    @Override
    public void deleteLogs(Set<PartitionId> logs) throws IOException {
        deleteAll(with(database -> {
            List<PartitionId> found = new ArrayList<>();
            try (RocksIterator iterator = database.newIterator()) {
                for (PartitionId log : logs) {
                    iterator.seek(IndexKeys.first(log, IndexKeys.ABORTED));
                    iterator.status();
                    if (iterator.isValid()
                            && Arrays.compareUnsigned(iterator.key(), IndexKeys.behind(log, IndexKeys.SUMMARY)) < 0) {
                        found.add(log);
                    }
                }
            }
            return found;
        }));
    }

    @Override
    public void keepOnly(Set<PartitionId> logs) throws IOException {
        List<PartitionId> others = with(database -> {
            List<PartitionId> found = new ArrayList<>();
            try (RocksIterator iterator = database.newIterator()) {
                iterator.seekToFirst();
                while (iterator.isValid()) {
                    if (Arrays.equals(iterator.key(), FORMAT_KEY)) {
                        iterator.next();
                        continue;
                    }
                    PartitionId log = IndexKeys.log(iterator.key());
                    if (!logs.contains(log)) {
                        found.add(log);
                    }
                    iterator.seek(IndexKeys.behind(log, IndexKeys.SUMMARY));
                }
                iterator.status();
            }
            return found;
        });
        deleteAll(others);
    }

    private void deleteAll(List<PartitionId> logs) throws IOException {
        if (!logs.isEmpty()) {
            write(batch -> {
                for (PartitionId log : logs) {
                    batch.deleteRange(
                            IndexKeys.first(log, IndexKeys.ABORTED), IndexKeys.behind(log, IndexKeys.SUMMARY));
                }
            });
            flush();
        }
    }

    @Override
    public void flush() throws IOException {
        with(database -> {
            database.flush(WAITING);
            return null;
        });
    }

    @Override
    public void close() {
        use.writeLock().lock();
        try {
            closeDatabase();
        } finally {
            use.writeLock().unlock();
        }
    }

    private interface Changes {
        void addTo(WriteBatch batch) throws RocksDBException;
    }

    private void write(Changes changes) throws IOException {
        with(database -> {
            try (WriteBatch batch = new WriteBatch()) {
                changes.addTo(batch);
                if (batch.count() > 0) {
                    database.write(WITHOUT_WAL, batch);
                }
            }
            return null;
        });
    }
}
