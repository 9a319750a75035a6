package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.broker.storage.log.LogName;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A {@link Disk} for one open log, whose folder may be renamed or moved. The log keeps using its first path, and this
 * class redirects each call to the present one. So a rename stops neither appends nor compaction: open files stay open,
 * and no call that takes a path overlaps it. Thread-safe.
 */
final class MovableFolder implements Disk {
    private interface Query<T, E extends Exception> {
        T get() throws E;
    }

    private Disk disk;
    private final Path first;
    /** A rename holds the write lock, and every call with a path the read lock. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    private Path present;
    private volatile LogName name;

    MovableFolder(Disk disk, Path folder, LogName name) {
        this.disk = disk;
        this.first = folder;
        this.present = folder;
        this.name = name;
    }

    LogName name() {
        return name;
    }

    /** Renames the folder. The name is durable after the next sync of the data directory. */
    void moveTo(LogName other) throws IOException {
        LogFileNames.keepTopic(this, first, other);
        lock.writeLock().lock();
        try {
            Path target = LogFileNames.directory(present.getParent(), other);
            disk.move(present, target);
            present = target;
            name = other;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Runs {@code rename} while no call takes a path, and leads all later calls to that folder (D9). */
    void relocate(Disk other, Path folder, LogName called, Gate.Action rename) throws IOException {
        lock.writeLock().lock();
        try {
            rename.run();
            disk = other;
            present = folder;
            name = called;
        } finally {
            lock.writeLock().unlock();
        }
    }

    private Path now(Path path) {
        if (path.equals(first.getParent())) {
            return present.getParent();
        }

        return present.equals(first) || !path.startsWith(first) ? path : present.resolve(first.relativize(path));
    }

    private <T, E extends Exception> T get(Query<T, E> query) throws E {
        // tryLock passes a rename that waits for a slow call, so that no event loop waits behind both.
        if (!lock.readLock().tryLock()) {
            lock.readLock().lock();
        }
        try {
            return query.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    private void run(Gate.Action action) throws IOException {
        get(() -> {
            action.run();
            return null;
        });
    }

    @Override
    public File open(Path path) throws IOException {
        return get(() -> disk.open(now(path)));
    }

    @Override
    public File openPastCache(Path path) throws IOException {
        return get(() -> disk.openPastCache(now(path)));
    }

    @Override
    public File create(Path path) throws IOException {
        return get(() -> disk.create(now(path)));
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return get(() -> disk.exists(now(path)));
    }

    @Override
    public long size(Path path) throws IOException {
        return get(() -> disk.size(now(path)));
    }

    @Override
    public long writtenMs(Path path) throws IOException {
        return get(() -> disk.writtenMs(now(path)));
    }

    @Override
    public void setWrittenMs(Path path, long wallMs) throws IOException {
        run(() -> disk.setWrittenMs(now(path), wallMs));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return get(() -> disk.list(now(directory)));
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        run(() -> disk.createDirectory(now(directory)));
    }

    @Override
    public void addDirectory(Path directory) throws IOException {
        run(() -> disk.addDirectory(now(directory)));
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return get(() -> disk.read(now(path)));
    }

    @Override
    public void replace(Path path, byte[] content) throws IOException {
        run(() -> disk.replace(now(path), content));
    }

    @Override
    public void put(Path path, byte[] content) throws IOException {
        run(() -> disk.put(now(path), content));
    }

    @Override
    public void copy(Path from, long position, Path to) throws IOException {
        run(() -> disk.copy(now(from), position, now(to)));
    }

    @Override
    public void link(Path from, Path to) throws IOException {
        run(() -> disk.link(now(from), now(to)));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        run(() -> disk.rename(now(from), now(to)));
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        run(() -> disk.move(now(from), now(to)));
    }

    @Override
    public void delete(Path path) throws IOException {
        run(() -> disk.delete(now(path)));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        run(() -> disk.syncDirectory(now(directory)));
    }

    @Override
    public OpenFiles openFiles() {
        return get(() -> disk.openFiles());
    }
}
