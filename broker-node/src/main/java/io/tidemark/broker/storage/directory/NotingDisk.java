package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tracks which bytes of each open segment may be unsynced, and passes its syncs through {@link SyncNotes}. */
record NotingDisk(Disk disk, SyncNotes notes) implements Disk {
    @Override
    public File open(Path path) throws IOException {
        return noted(path, disk.open(path));
    }

    @Override
    public File create(Path path) throws IOException {
        return noted(path, disk.create(path));
    }

    /** Other files get their final name only after a successful sync. */
    private File noted(Path path, File file) {
        return path.toString().endsWith(Segment.SUFFIX) ? new SegmentFile(path, file) : file;
    }

    private final class SegmentFile implements File {
        private final Path path;
        private final File file;

        /** The position of the last write, where a batch begins. */
        private volatile long lastWrite;

        /** A batch begins here, and all bytes before it are synced. An earlier run may have left any byte unsynced. */
        private volatile long syncedTo;

        SegmentFile(Path path, File file) {
            this.path = path;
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

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public Optional<FileChannel> channel() {
            return file.channel();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public File openPastCache(Path path) throws IOException {
        return disk.openPastCache(path);
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public long size(Path path) throws IOException {
        return disk.size(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        disk.createDirectory(directory);
    }

    @Override
    public void addDirectory(Path directory) throws IOException {
        disk.addDirectory(directory);
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return disk.read(path);
    }

    @Override
    public void replace(Path path, byte[] content) throws IOException {
        disk.replace(path, content);
    }

    @Override
    public void put(Path path, byte[] content) throws IOException {
        disk.put(path, content);
    }

    @Override
    public void copy(Path from, long position, Path to) throws IOException {
        disk.copy(from, position, to);
    }

    @Override
    public void link(Path from, Path to) throws IOException {
        disk.link(from, to);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        disk.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }
}
