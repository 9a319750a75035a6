package io.tidemark.broker.storage.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A disk whose operations pass through a {@link DiskGuard}, which detects hangs and refuses them after a failure. It
 * also tracks the open files, so that they can be closed and a failed disk can be unmounted.
 */
public final class GuardedDisk extends ForwardingDisk {
    private final DiskGuard guard;
    private final Set<Disk.File> open = ConcurrentHashMap.newKeySet();

    public GuardedDisk(Disk disk, DiskGuard guard) {
        super(disk);
        this.guard = guard;
    }

    /** Blocking: closes all files. Call this once the guard is shut and idle. */
    public void closeFiles() {
        for (Disk.File file : open) {
            try {
                file.close();
            } catch (IOException e) {
                // The descriptor is free all the same.
            }
        }
    }

    @Override
    public Disk.File open(Path path) throws IOException {
        return guard.get(() -> new GuardedFile(super.open(path)));
    }

    @Override
    public Disk.File create(Path path) throws IOException {
        return guard.get(() -> new GuardedFile(super.create(path)));
    }

    @Override
    public Disk.File openPastCache(Path path) throws IOException {
        return guard.get(() -> new GuardedFile(super.openPastCache(path)));
    }

    @Override
    public Disk.File openForBlocks(Path path) throws IOException {
        return guard.get(() -> new GuardedFile(super.openForBlocks(path)));
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return guard.get(() -> super.exists(path));
    }

    @Override
    public long size(Path path) throws IOException {
        return guard.get(() -> super.size(path));
    }

    @Override
    public long writtenMs(Path path) throws IOException {
        return guard.get(() -> super.writtenMs(path));
    }

    @Override
    public void setWrittenMs(Path path, long wallMs) throws IOException {
        guard.run(() -> super.setWrittenMs(path, wallMs));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return guard.get(() -> super.list(directory));
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        guard.run(() -> super.createDirectory(directory));
    }

    @Override
    public void addDirectory(Path directory) throws IOException {
        guard.run(() -> super.addDirectory(directory));
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return guard.get(() -> super.read(path));
    }

    @Override
    public void replace(Path path, byte[] content) throws IOException {
        guard.run(() -> super.replace(path, content));
    }

    @Override
    public void put(Path path, byte[] content) throws IOException {
        guard.run(() -> super.put(path, content));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        guard.run(() -> super.rename(from, to));
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        guard.run(() -> super.move(from, to));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        guard.run(() -> super.syncDirectory(directory));
    }

    @Override
    public void copy(Path from, long position, Path to) throws IOException {
        guard.runLengthy(() -> super.copy(from, position, to));
    }

    @Override
    public void link(Path from, Path to) throws IOException {
        guard.runLengthy(() -> super.link(from, to));
    }

    @Override
    public void delete(Path path) throws IOException {
        guard.runLengthy(() -> super.delete(path));
    }

    private final class GuardedFile extends ForwardingFile {
        GuardedFile(Disk.File file) {
            super(file);
            open.add(this);
        }

        @Override
        public void write(ByteBuffer[] sources, long position) throws IOException {
            DiskGuard.Caller caller = guard.enter();
            try {
                super.write(sources, position);
            } finally {
                caller.leave();
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            DiskGuard.Caller caller = guard.enter();
            try {
                return super.read(target, position);
            } finally {
                caller.leave();
            }
        }

        @Override
        public void sync() throws IOException {
            guard.run(super::sync);
        }

        @Override
        public void truncate(long size) throws IOException {
            guard.run(() -> super.truncate(size));
        }

        @Override
        public void close() throws IOException {
            open.remove(this);
            super.close();
        }
    }
}
