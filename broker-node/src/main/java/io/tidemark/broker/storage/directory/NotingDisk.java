package io.tidemark.broker.storage.directory;

import com.google.common.collect.MapMaker;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ForwardingDisk;
import io.tidemark.broker.storage.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * A disk that records each sync of a segment in {@link SyncNotes}, so that the next start can detect a failed one. For
 * that it tracks which bytes of each open segment may be unsynced.
 */
final class NotingDisk extends ForwardingDisk {
    private final SyncNotes notes;
    /** The present path of each folder with open segments. An entry is dropped with the last of them. */
    private final Map<Path, AtomicReference<Path>> folders =
            new MapMaker().weakValues().makeMap();

    NotingDisk(Disk disk, SyncNotes notes) {
        super(disk);
        this.notes = notes;
    }

    @Override
    public File open(Path path) throws IOException {
        return noted(path, super.open(path));
    }

    @Override
    public File create(Path path) throws IOException {
        return noted(path, super.create(path));
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        super.move(from, to);
        AtomicReference<Path> folder = folders.remove(from);
        if (folder != null) {
            folder.set(to);
            folders.put(to, folder);
        }
    }

    /** Other files get their final name only after a successful sync. */
    private File noted(Path path, File file) {
        return path.toString().endsWith(Segment.SUFFIX) ? new SegmentFile(path, file) : file;
    }

    private final class SegmentFile extends ForwardingFile {
        private final Supplier<Path> path;
        private final File file;

        /** The position of the last write, where a batch begins. */
        private volatile long lastWrite;

        /** A batch begins here, and all bytes before it are synced. An earlier run may have left any byte unsynced. */
        private volatile long syncedTo;

        SegmentFile(Path path, File file) {
            super(file);
            AtomicReference<Path> folder =
                    folders.computeIfAbsent(path.getParent(), first -> new AtomicReference<>(first));
            this.path = () -> folder.get().resolve(path.getFileName());
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] sources, long position) throws IOException {
            file.write(sources, position);
            lastWrite = position;
        }

        @Override
        public void sync() throws IOException {
            long reached = lastWrite;
            notes.sync(path, file, syncedTo);
            syncedTo = reached;
        }

        @Override
        public void truncate(long size) throws IOException {
            lastWrite = Math.min(lastWrite, size);
            syncedTo = Math.min(syncedTo, size);
            file.truncate(size);
        }
    }
}
