package io.tidemark.broker.storage.disk;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.node.ClusterClock;
import io.tidemark.node.DirectIo;
import io.tidemark.node.FileLookup;
import io.tidemark.node.MemoryBudget;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Reads and writes files of the operating system. Threads that use it must not be interrupted: the JDK would close the
 * file's channel for all of them.
 */
public final class RealDisk implements Disk {
    /** The duration of larger writes and syncs says more about their size than about the disk. */
    private static final int SMALL_BYTES = 1 << 20;

    /** See {@link #openForBlocks}. */
    private static final int ALIGNED_BYTES = 4096;

    private final Set<StandardOpenOption> access;
    private final LongConsumer wrote;
    private final LongConsumer synced;
    private final OpenFiles openFiles;
    private final LongSupplier wallMs;
    private final Deletions deletions = new Deletions();
    private final DirectReads directReads = new DirectReads(this::openDirect, this::open);
    /** The block size of the file system, 0 until it is needed. Java reads the table of all mounts to find it. */
    private volatile int blockBytes;

    public RealDisk() {
        this(OpenFiles.UNLIMITED);
    }

    public RealDisk(OpenFiles openFiles) {
        this(ms -> {}, ms -> {}, openFiles, System::currentTimeMillis);
    }

    /**
     * The two listeners receive the duration of each small write and sync in milliseconds, on any thread.
     *
     * @param wallMs the cluster's time, which a synced file gets if this machine's clock is wrong (G2.20)
     */
    public RealDisk(LongConsumer wrote, LongConsumer synced, OpenFiles openFiles, LongSupplier wallMs) {
        this(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE), wrote, synced, openFiles, wallMs);
    }

    private RealDisk(
            Set<StandardOpenOption> access,
            LongConsumer wrote,
            LongConsumer synced,
            OpenFiles openFiles,
            LongSupplier wallMs) {
        this.access = access;
        this.wrote = wrote;
        this.synced = synced;
        this.openFiles = openFiles;
        this.wallMs = wallMs;
    }

    /** For tools that only read: files can then belong to another user, or to a read-only copy. */
    public static RealDisk readOnly() {
        return new RealDisk(
                Set.of(StandardOpenOption.READ), ms -> {}, ms -> {}, OpenFiles.UNLIMITED, System::currentTimeMillis);
    }

    @Override
    public File open(Path path) throws IOException {
        return new ChannelFile(path, patiently(() -> FileChannel.open(path, access)));
    }

    @Override
    public File openPastCache(Path path) throws IOException {
        return directReads.open(path);
    }

    /** Such a write waits for the device as a sync does, so its time says nothing about the page cache. */
    @Override
    public File openForBlocks(Path path) throws IOException {
        try (File reader = openPastCache(path)) {
            if (!(reader instanceof DirectFile) || ALIGNED_BYTES % blockBytes != 0) {
                return open(path);
            }
        }
        return new ChannelFile(path, openChannel(path, StandardOpenOption.WRITE, DirectIo.OPTION), _ -> {});
    }

    private File openDirect(Path path) throws IOException {
        if (blockBytes == 0) {
            blockBytes =
                    Math.toIntExact(patiently(() -> Files.getFileStore(path)).getBlockSize());
        }
        return patiently(() -> DirectFile.open(path, blockBytes));
    }

    @Override
    public File create(Path path) throws IOException {
        return new ChannelFile(
                path,
                openChannel(
                        path,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING));
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return FileLookup.exists(path);
    }

    @Override
    public long size(Path path) throws IOException {
        return Files.size(path);
    }

    @Override
    public long writtenMs(Path path) throws IOException {
        return Files.getLastModifiedTime(path).toMillis();
    }

    @Override
    public void setWrittenMs(Path path, long wallMs) throws IOException {
        try {
            Files.setLastModifiedTime(path, FileTime.fromMillis(wallMs));
        } catch (FileSystemException e) {
            // Some file systems refuse this. The file then seems newer, and its records only stay longer.
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return patiently(() -> {
            try (Stream<Path> entries = Files.list(directory)) {
                return entries.map(entry -> entry.getFileName().toString()).toList();
            }
        });
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        Files.createDirectories(directory);
        for (Path made = directory.toAbsolutePath(); !made.equals(existing); made = made.getParent()) {
            syncDirectory(made.getParent());
        }
    }

    @Override
    public void addDirectory(Path directory) throws IOException {
        Files.createDirectory(directory);
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return patiently(() -> Files.readAllBytes(path));
    }

    @Override
    public void replace(Path path, byte[] content) throws IOException {
        put(path, content);
        syncDirectory(path.toAbsolutePath().getParent());
    }

    @Override
    public void put(Path path, byte[] content) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
        try (FileChannel channel = openChannel(
                temporary, StandardOpenOption.WRITE, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void link(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from);
        } catch (UnsupportedOperationException | FileSystemException e) {
            // Not every file system has hard links. The copy reports any other fault.
            copy(from, 0, to);
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(to.toAbsolutePath().getParent());
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(Path path) throws IOException {
        patiently(() -> {
            deletions.delete(path);
            return null;
        });
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = openChannel(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public OpenFiles openFiles() {
        return openFiles;
    }

    private FileChannel openChannel(Path path, OpenOption... options) throws IOException {
        return patiently(() -> FileChannel.open(path, options));
    }

    private <T> T patiently(Gate.Query<T> needsDescriptor) throws IOException {
        return DescriptorShortage.outlast(openFiles, needsDescriptor);
    }

    private static void report(LongConsumer listener, long bytes, long startNanos) {
        if (bytes <= SMALL_BYTES) {
            listener.accept(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        }
    }

    /** An open file. All writes come from one thread; reads and syncs may come from others. */
    private final class ChannelFile implements File {
        private final Path path;
        private final FileChannel channel;
        private final LongConsumer writeTimes;
        /**
         * Position of the channel after the last write, -1 if unknown. Most writes continue there, which saves a seek.
         */
        private long next = -1;

        private final AtomicLong unsyncedBytes = new AtomicLong();

        ChannelFile(Path path, FileChannel channel) {
            this(path, channel, wrote);
        }

        ChannelFile(Path path, FileChannel channel, LongConsumer writeTimes) {
            this.writeTimes = writeTimes;
            this.path = path;
            this.channel = channel;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int total = 0;
            while (target.hasRemaining()) {
                int count = readOnce(target, position + total);
                if (count < 0) {
                    break;
                }
                total += count;
            }
            return total;
        }

        private int readOnce(ByteBuffer target, long position) throws IOException {
            try {
                if (!isLargeOnHeap(target)) {
                    return channel.read(target, position);
                }
                int count = channel.read(target.slice(target.position(), MemoryBudget.FILE_PIECE_BYTES), position);
                target.position(target.position() + Math.max(0, count));
                return count;
            } catch (ClosedChannelException e) {
                throw e;
            } catch (IOException e) {
                throw new UnreadableException(path, e);
            }
        }

        @Override
        public void write(ByteBuffer[] sources, long position) throws IOException {
            long startNanos = System.nanoTime();
            if (position != next) {
                channel.position(position);
            }
            next = -1;
            long size = 0;
            int first = 0;
            while (first < sources.length) {
                if (sources[first].hasRemaining()) {
                    size += writeOnce(sources, first);
                } else {
                    first++;
                }
            }
            next = position + size;
            unsyncedBytes.addAndGet(size);
            report(writeTimes, size, startNanos);
        }

        /** Writes buffers from {@code first} on, but at most one piece of those that are on the heap. */
        private long writeOnce(ByteBuffer[] sources, int first) throws IOException {
            ByteBuffer source = sources[first];
            if (isLargeOnHeap(source)) {
                int count = channel.write(source.slice(source.position(), MemoryBudget.FILE_PIECE_BYTES));
                source.position(source.position() + count);
                return count;
            }
            int end = first;
            for (long onHeap = 0; end < sources.length; end++) {
                onHeap += sources[end].isDirect() ? 0 : sources[end].remaining();
                if (onHeap > MemoryBudget.FILE_PIECE_BYTES) {
                    break;
                }
            }
            return channel.write(sources, first, end - first);
        }

        private static boolean isLargeOnHeap(ByteBuffer buffer) {
            return !buffer.isDirect() && buffer.remaining() > MemoryBudget.FILE_PIECE_BYTES;
        }

        @Override
        public void sync() throws IOException {
            long bytes = unsyncedBytes.getAndSet(0);
            try {
                long startNanos = System.nanoTime();
                channel.force(false);
                report(synced, bytes, startNanos);
            } catch (ClosedChannelException e) {
                throw e;
            } catch (IOException e) {
                throw new LostWritesException(path, e);
            }
            long nowMs = wallMs.getAsLong();
            if (bytes > 0 && Math.abs(nowMs - System.currentTimeMillis()) > ClusterClock.TOLERANCE_MS) {
                setWrittenMs(path, nowMs);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
            next = -1;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public Optional<FileChannel> channel() {
            return Optional.of(channel);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
