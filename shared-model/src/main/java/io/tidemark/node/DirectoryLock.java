package io.tidemark.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Locks a data directory against other processes, and writes the id of this process into the lock file.
 *
 * <p>A process loses its lock when it closes any descriptor of the file (fcntl(2)). So a file that this process has
 * locked is never opened again, under whatever name a link or a bind mount gives it.
 */
final class DirectoryLock implements AutoCloseable {
    static final String FILE = ".lock";

    /** A start waits for so many milliseconds while only {@link #isTaken} of other processes locks the file. */
    private static final int MOST_WAITS = 5_000;

    /** The locks of this process, by the device and inode of their files. */
    private static final Map<Object, DirectoryLock> HELD = new ConcurrentHashMap<>();

    private final Object key;
    private FileChannel channel;

    private DirectoryLock(Object key) {
        this.key = key;
    }

    /** Throws {@link DirectoryException} if the directory is in use. */
    static DirectoryLock take(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        DirectoryLock lock = new DirectoryLock(keyOf(file));
        if (HELD.putIfAbsent(lock.key, lock) != null) {
            throw new DirectoryException(directory + " is already in use by this process");
        }
        try {
            lock.channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
            lock.acquire(directory);
            return lock;
        } catch (IOException | RuntimeException e) {
            lock.closeAfter(e);
            throw e;
        }
    }

    /** True if a node has locked the directory. Needs only the right to read, and keeps no node from starting. */
    static boolean isTaken(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        try {
            if (HELD.containsKey(keyOfExisting(file))) {
                return true;
            }
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                return isLockedByNode(channel);
            }
        } catch (NoSuchFileException e) {
            return false;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }

    /** Only a node takes the exclusive lock, so only a node refuses a shared one. */
    private static boolean isLockedByNode(FileChannel channel) throws IOException {
        try (FileLock shared = channel.tryLock(0, Long.MAX_VALUE, true)) {
            return shared == null;
        }
    }

    private static Object keyOf(Path file) throws IOException {
        try {
            Files.createFile(file);
        } catch (FileAlreadyExistsException e) {
            // An earlier run has left it, or it is in use.
        }
        return keyOfExisting(file);
    }

    private static Object keyOfExisting(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key != null ? key : file.toRealPath();
    }

    private void acquire(Path directory) throws IOException {
        try {
            for (int waits = 0; channel.tryLock() == null; waits++) {
                if (isLockedByNode(channel) || waits == MOST_WAITS) {
                    throw new DirectoryException(directory + " is in use by another process" + holder());
                }
                LockSupport.parkNanos(1_000_000);
            }
        } catch (OverlappingFileLockException e) {
            // A node of another class loader has it.
            throw new DirectoryException(directory + " is already in use by this process", e);
        }
        // The reserve is freed before anything is written, even the process id below.
        DiskReserve.free(directory);
        channel.truncate(0);
        channel.write(
                StandardCharsets.US_ASCII.encode(
                        Long.toString(ProcessHandle.current().pid())),
                0);
    }

    /** Returns the process id that the holder of the lock has written to the file. Used in the message only. */
    private String holder() throws IOException {
        ByteBuffer text = ByteBuffer.allocate(20);
        channel.read(text, 0);
        String pid = StandardCharsets.US_ASCII.decode(text.flip()).toString();
        return pid.isEmpty() ? "" : " (process " + pid + ")";
    }

    /** Releases the lock because of {@code failure}, which the caller throws. */
    void closeAfter(Exception failure) {
        try {
            close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            HELD.remove(key, this);
        }
    }
}
