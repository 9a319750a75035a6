package io.tidemark.broker.storage.io;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Passes every call on to another disk. A subclass overrides the calls that it watches. */
public abstract class ForwardingDisk implements Disk {
    private final Disk disk;

    protected ForwardingDisk(Disk disk) {
        this.disk = disk;
    }

    /** Passes every call on to another file. */
    protected abstract static class ForwardingFile implements File {
        private final File file;

        protected ForwardingFile(File file) {
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] sources, long position) throws IOException {
            file.write(sources, position);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void truncate(long size) throws IOException {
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
    public File open(Path path) throws IOException {
        return disk.open(path);
    }

    @Override
    public File create(Path path) throws IOException {
        return disk.create(path);
    }

    @Override
    public File openPastCache(Path path) throws IOException {
        return disk.openPastCache(path);
    }

    @Override
    public File openForBlocks(Path path) throws IOException {
        return disk.openForBlocks(path);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public long size(Path path) throws IOException {
        return disk.size(path);
    }

    @Override
    public long writtenMs(Path path) throws IOException {
        return disk.writtenMs(path);
    }

    @Override
    public void setWrittenMs(Path path, long wallMs) throws IOException {
        disk.setWrittenMs(path, wallMs);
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
    public void move(Path from, Path to) throws IOException {
        disk.move(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        disk.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public OpenFiles openFiles() {
        return disk.openFiles();
    }
}
