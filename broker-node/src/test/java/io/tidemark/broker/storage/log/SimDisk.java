package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.io.UnreadableException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * A disk in memory that can lose power. Files then keep what was synced and any part of the rest, possibly with holes.
 * An overwrite tears by blocks: each has its old bytes, its new ones, or neither.
 * New and deleted names survive at random unless their directory was synced. The death of a process alone loses
 * nothing.
 *
 * <p>A sync fails as on Linux: it reports the error once, and leaves some blocks unwritten but clean. Reads get them
 * from the page cache, and later syncs succeed without writing them. They are gone after {@link #evict} or a loss of
 * power, unless they were written again.
 */
public final class SimDisk implements Disk {
    /** Smaller than a real block, to cause more damage; larger than the fields of a batch that no checksum covers. */
    private static final int BLOCK = 64;

    private static final int SECTOR = 512;

    /** Injects faults: an exception for an operation, or the end of the process. */
    public interface Faults {
        /**
         * Called before an operation has any effect.
         *
         * @param bytes the number of bytes to be added, 0 if none
         */
        void before(Operation operation, Path path, int bytes) throws IOException;

        /** Called before a directory is created, or synced by itself. */
        default void beforeDirectory(Path directory) throws IOException {}

        /** Lets that many operations pass, and fails all later ones. */
        static Faults after(AtomicInteger left) {
            return new Faults() {
                @Override
                public void before(Operation operation, Path path, int bytes) throws IOException {
                    beforeDirectory(path);
                }

                @Override
                public void beforeDirectory(Path path) throws IOException {
                    if (left.decrementAndGet() < 0) {
                        throw new IOException("the process has ended");
                    }
                }
            };
        }
    }

    /** The operations that {@link Faults} can distinguish. Reads are not reported. */
    public enum Operation {
        CREATE,
        WRITE,
        SYNC,
        TRUNCATE,
        REPLACE,
        RENAME,
        DELETE
    }

    private final Random random;
    private Faults faults = (operation, path, bytes) -> {};
    private final NavigableMap<Path, Node> live = new TreeMap<>();
    private final NavigableMap<Path, Node> durable = new TreeMap<>();

    /** The names for which {@link #live} and {@link #durable} may differ. */
    private final Set<Path> changedNames = new HashSet<>();

    private final Set<Path> directories = new TreeSet<>();
    /** Directories whose own name was not synced. */
    private final Set<Path> newDirectories = new TreeSet<>();
    /** Deleted directories whose deletion was not synced: a power loss may restore them with their content. */
    private final Set<Path> goneDirectories = new TreeSet<>();

    /** The old names of directories whose new ones were not synced. */
    private final Map<Path, Path> movedFrom = new TreeMap<>();

    private boolean syncFailed;
    private LongSupplier wallMs = () -> Long.MAX_VALUE;

    public SimDisk(Random random) {
        this.random = random;
    }

    /** The content of a file. The bytes below {@code untouched} are clean: no sync writes them. */
    private static final class Node {
        byte[] content = new byte[256];
        int size;
        byte[] synced = new byte[0];
        int syncedSize;
        int untouched;
        long writtenMs = Long.MAX_VALUE;
        /** The bytes that the device fails to read; none if both are 0. */
        int unreadableFrom;

        int unreadableTo;
        /** The position at which reads see a flipped bit; -1 for none. */
        int rotten = -1;
        /** The blocks that a failed sync has left in the page cache only. */
        final BitSet unwritten = new BitSet();
        /** True if a read past the cache fails at those blocks, instead of returning their old bytes. */
        boolean unwrittenUnreadable;
        /** The device has old bytes of the file up to here: the size at the last sync, or a cut since. */
        int oldSize;

        /** The synced bytes that were written again since. */
        final BitSet overwritten = new BitSet();

        void checkReadable(Path path, int from, int to) throws IOException {
            if (from < unreadableTo && to > unreadableFrom) {
                throw new UnreadableException(path, new IOException("input/output error"));
            }
        }

        void write(ByteBuffer source, int at) {
            int count = source.remaining();
            if (at + count > content.length) {
                content = Arrays.copyOf(content, Math.max(at + count, 2 * content.length));
            }
            source.get(content, at, count);
            size = Math.max(size, at + count);
            overwritten.set(Math.min(at, oldSize), Math.min(at + count, oldSize));
            untouched = Math.min(untouched, unwritten.get(at / BLOCK) ? at / BLOCK * BLOCK : at);
            if (count > 0) {
                unwritten.clear(at / BLOCK, blocks(at + count));
            }
        }

        void truncate(int length) {
            // If the file grows again, the bytes behind the cut read as zero.
            Arrays.fill(content, Math.min(length, size), size, (byte) 0);
            size = Math.min(length, size);
            rotten = rotten < size ? rotten : -1;
            untouched = Math.min(untouched, size);
            oldSize = Math.min(oldSize, size);
            overwritten.clear(size, Math.max(size, overwritten.length()));
            unwritten.clear(blocks(size), Math.max(blocks(size), unwritten.length()));
        }

        void sync() {
            if (synced.length < size) {
                synced = Arrays.copyOf(synced, Math.max(size, 2 * synced.length));
            }
            System.arraycopy(onDevice(), untouched, synced, untouched, size - untouched);
            syncedSize = size;
            oldSize = size;
            untouched = size;
            overwritten.clear();
        }

        /** @param garbles false if each block keeps its old bytes or gets its new ones */
        void tear(Random random, boolean garbles) {
            for (int from = overwritten.nextSetBit(0); from >= 0; ) {
                int to = Math.min(overwritten.nextClearBit(from), (from / BLOCK + 1) * BLOCK);
                int fate = random.nextInt(garbles ? 5 : 4);
                if (fate == 0) {
                    System.arraycopy(synced, from, content, from, to - from);
                } else if (fate == 4) {
                    Arrays.fill(content, from, to, (byte) 0x5A);
                }
                from = overwritten.nextSetBit(to);
            }
        }

        /** Leaves a run of the dirty blocks unwritten. */
        void failSync(Random random) {
            if (untouched < size) {
                int dirtyTo = size == oldSize && !overwritten.isEmpty() ? overwritten.length() : size;
                int first = untouched / BLOCK + random.nextInt(blocks(dirtyTo) - untouched / BLOCK);
                unwritten.set(first, first + 1 + random.nextInt(blocks(dirtyTo) - first));
                // A sector that was written before stays readable.
                unwrittenUnreadable =
                        random.nextBoolean() && unwritten.nextSetBit(0) * BLOCK / SECTOR * SECTOR >= oldSize;
            }
        }

        /** Returns what the device has once all dirty blocks are written. */
        byte[] onDevice() {
            byte[] bytes = unwritten.isEmpty() ? content : content.clone();
            unwritten.stream().forEach(block -> {
                for (int at = block * BLOCK; at < Math.min(size, (block + 1) * BLOCK); at++) {
                    bytes[at] = at < oldSize ? synced[at] : 0;
                }
            });
            return bytes;
        }

        void evict() {
            content = onDevice();
            unwritten.clear();
        }

        void backToSynced() {
            content = Arrays.copyOf(synced, Math.max(256, syncedSize));
            size = syncedSize;
            untouched = size;
        }
    }

    private static int blocks(int bytes) {
        return (bytes + BLOCK - 1) / BLOCK;
    }

    public void faults(Faults met) {
        faults = met;
    }

    /** Gives the files the times of this clock. Without one they have none. */
    public void clock(LongSupplier wall) {
        wallMs = wall;
    }

    @Override
    public long writtenMs(Path path) throws IOException {
        return node(path).writtenMs;
    }

    @Override
    public void setWrittenMs(Path path, long ms) throws IOException {
        node(path).writtenMs = ms;
    }

    /** The bytes of a file as a process reads them, without copying; null if there is no such file. */
    public ByteBuffer view(Path path) {
        Node node = live.get(path);
        return node == null
                ? null
                : ByteBuffer.wrap(node.content, 0, node.size).slice().asReadOnlyBuffer();
    }

    /** Copies the present content of the disk; the returned task restores it. */
    public Runnable copy() {
        Map<Path, byte[]> files = new TreeMap<>();
        live.forEach((path, node) -> files.put(path, Arrays.copyOf(node.content, node.size)));
        Set<Path> folders = new TreeSet<>(directories);
        return () -> restore(files, folders);
    }

    private void restore(Map<Path, byte[]> files, Set<Path> folders) {
        live.clear();
        movedFrom.clear();
        directories.clear();
        newDirectories.clear();
        goneDirectories.clear();
        syncFailed = false;
        directories.addAll(folders);
        files.forEach((path, content) -> {
            Node node = new Node();
            node.write(ByteBuffer.wrap(content), 0);
            node.sync();
            node.writtenMs = wallMs.getAsLong();
            live.put(path, node);
        });
        durable.clear();
        durable.putAll(live);
    }

    /** Cuts off the end of a file for good, without reporting it. */
    public void cut(Path path, int size) {
        Node node = live.get(path);
        node.truncate(size);
        node.sync();
    }

    /** Returns how many bytes at the start of a file no loss of power can change. */
    public int syncedSize(Path path) {
        return live.get(path).untouched;
    }

    /** Deletes a file or a folder for good, without reporting it. */
    public void lose(Path path) {
        remove(path);
        goneDirectories.remove(path);
        movedFrom.remove(path);
        durable.keySet().removeIf(name -> name.startsWith(path));
    }

    /** Flips one bit of a file for good, without reporting it, as a decaying disk does. */
    public void flip(Path path, int position) {
        Node node = live.get(path);
        node.content[position] ^= 1;
        if (position < node.untouched) {
            node.synced[position] ^= 1;
        }
    }

    /** Like {@link #flip}, but {@link #view} keeps showing the written bytes. -1 undoes it. */
    public void rot(Path path, int position) {
        live.get(path).rotten = position;
    }

    /** Returns an object that changes when another file takes this name; null if there is no such file. */
    public Object identity(Path path) {
        return live.get(path);
    }

    public boolean isRotten(Path path) {
        return live.containsKey(path) && live.get(path).rotten >= 0;
    }

    /** Makes every read of these bytes fail, as with a bad sector. The end is exclusive. */
    public void failReads(Path path, int from, int to) {
        Node node = live.get(path);
        node.unreadableFrom = from;
        node.unreadableTo = to;
    }

    /** Loses power: anything that was not synced may be lost. Open files must not be used any more. */
    public void losePower() {
        movedFrom.forEach((to, from) -> {
            if (random.nextBoolean()) {
                relocate(to, from);
            }
        });
        movedFrom.clear();
        for (Path directory : List.copyOf(goneDirectories)) {
            if (random.nextBoolean()) {
                directories.add(directory);
            } else {
                durable.keySet().removeIf(name -> name.startsWith(directory));
            }
        }
        goneDirectories.clear();
        Set<Path> names = new TreeSet<>(live.keySet());
        names.addAll(durable.keySet());
        changedNames.clear();
        for (Path name : names) {
            Node before = durable.get(name);
            Node after = live.get(name);
            if (before != after && random.nextBoolean()) {
                set(live, name, before);
            }
            set(durable, name, live.get(name));
        }
        for (Path directory : List.copyOf(newDirectories)) {
            if (random.nextBoolean()) {
                remove(directory);
                durable.keySet().removeIf(name -> name.startsWith(directory));
            }
        }
        newDirectories.clear();
        live.forEach(this::losePower);
    }

    /** True if a sync has failed since the last call. */
    public boolean takeFailedSync() {
        boolean failed = syncFailed;
        syncFailed = false;
        return failed;
    }

    /** Drops the clean pages from the cache, and with them all that failed syncs have left unwritten. */
    public void evict() {
        live.values().forEach(Node::evict);
    }

    /** True if a file in this directory reads well only as long as the page cache keeps it. */
    public boolean hidesHole(Path directory) {
        return near(live, directory).entrySet().stream()
                .filter(file -> isIn(directory, file.getKey()))
                .map(Map.Entry::getValue)
                .anyMatch(node -> !Arrays.equals(node.content, node.onDevice()));
    }

    private void losePower(Path path, Node node) {
        node.evict();
        boolean grownOnly = node.untouched == node.syncedSize;
        if (!grownOnly) {
            if (random.nextBoolean()) {
                node.backToSynced();
            } else if (node.oldSize == node.syncedSize) {
                // A recovery writes only those bytes of a segment again that it has read there.
                node.tear(random, !path.toString().endsWith(Segment.SUFFIX));
            }
        } else if (node.size > node.syncedSize) {
            // A file system that has not written the new size either returns exactly what was synced.
            int kept = random.nextInt(3) == 0
                    ? node.syncedSize
                    : node.syncedSize + random.nextInt(node.size - node.syncedSize + 1);
            node.truncate(kept);
            if (kept > node.syncedSize && random.nextInt(3) == 0) {
                // Blocks that were allocated but never written, although later ones may have been.
                int from = node.syncedSize + random.nextInt(kept - node.syncedSize);
                int hole = Math.max(node.syncedSize, from / BLOCK * BLOCK);
                Arrays.fill(node.content, hole, Math.min(kept, (1 + random.nextInt(4)) * BLOCK + hole), (byte) 0);
            }
        }
        node.sync();
    }

    private static void set(Map<Path, Node> names, Path name, Node node) {
        if (node == null) {
            names.remove(name);
        } else {
            names.put(name, node);
        }
    }

    private Node node(Path path) throws NoSuchFileException {
        Node node = live.get(path);
        if (node == null) {
            throw new NoSuchFileException(path.toString());
        }
        return node;
    }

    @Override
    public File open(Path path) throws IOException {
        return new SimFile(path, node(path));
    }

    @Override
    public File openPastCache(Path path) throws IOException {
        Node node = node(path);
        return new SimFile(path, node) {
            @Override
            byte[] bytes(int from, int to) throws IOException {
                int unwritten = node.unwritten.nextSetBit(from / BLOCK);
                if (node.unwrittenUnreadable && unwritten >= 0 && unwritten < blocks(to)) {
                    throw new UnreadableException(path, new IOException("input/output error"));
                }
                return node.onDevice();
            }
        };
    }

    @Override
    public File create(Path path) throws IOException {
        faults.before(Operation.CREATE, path, 0);
        Node node = new Node();
        node.writtenMs = wallMs.getAsLong();
        live.put(path, node);
        changedNames.add(path);
        return new SimFile(path, node);
    }

    @Override
    public boolean exists(Path path) {
        return live.containsKey(path) || directories.contains(path);
    }

    @Override
    public long size(Path path) throws IOException {
        return node(path).size;
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        if (!directories.contains(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        List<String> names = new ArrayList<>();
        for (Path path : near(live, directory).keySet()) {
            if (isIn(directory, path)) {
                names.add(path.getFileName().toString());
            }
        }
        for (Path path : directories) {
            if (directory.equals(path.getParent())) {
                names.add(path.getFileName().toString());
            }
        }
        return names;
    }

    @Override
    public void createDirectory(Path directory) {
        for (Path path = directory; path != null; path = path.getParent()) {
            directories.add(path);
        }
    }

    @Override
    public void addDirectory(Path directory) throws IOException {
        faults.beforeDirectory(directory);
        if (!directories.contains(directory.getParent())) {
            throw new NoSuchFileException(directory.getParent().toString());
        }
        if (goneDirectories.remove(directory)) {
            // A directory of the same name that was deleted cannot come back any more.
            durable.keySet().removeIf(name -> name.startsWith(directory));
        }
        directories.add(directory);
        newDirectories.add(directory);
    }

    @Override
    public byte[] read(Path path) throws IOException {
        Node node = node(path);
        node.checkReadable(path, 0, node.size);
        return Arrays.copyOf(node.content, node.size);
    }

    @Override
    public void replace(Path path, byte[] content) throws IOException {
        put(path, content);
        syncDirectory(path.getParent());
    }

    @Override
    public void put(Path path, byte[] content) throws IOException {
        faults.before(Operation.REPLACE, path, content.length);
        Node node = new Node();
        node.write(ByteBuffer.wrap(content), 0);
        node.sync();
        live.put(path, node);
        changedNames.add(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        move(from, to);
        keepNames(to.getParent());
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        faults.before(Operation.RENAME, from, 0);
        if (exists(to) && (directories.contains(from) || directories.contains(to))) {
            throw new FileAlreadyExistsException(to.toString());
        }
        relocate(from, to);
        movedFrom.put(to, from);
    }

    private void relocate(Path from, Path to) {
        for (NavigableMap<Path, Node> names : List.of(live, durable)) {
            for (Path path : List.copyOf(near(names, from).keySet())) {
                if (path.startsWith(from)) {
                    Path renamed = to.resolve(from.relativize(path));
                    names.put(renamed, names.remove(path));
                    changedNames.add(renamed);
                }
            }
        }
        if (directories.remove(from)) {
            directories.add(to);
            newDirectories.remove(from);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        faults.before(Operation.DELETE, path, 0);
        remove(path);
    }

    private void remove(Path path) {
        changedNames.addAll(near(live, path).keySet());
        near(live, path).keySet().removeIf(name -> name.startsWith(path));
        if (directories.contains(path)) {
            if (newDirectories.remove(path)) {
                durable.keySet().removeIf(name -> name.startsWith(path));
            } else {
                goneDirectories.add(path);
            }
        }
        directories.removeIf(name -> name.startsWith(path));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        faults.beforeDirectory(directory);
        keepNames(directory);
    }

    /** Returns a view with this path, everything below it, and few others: "0" follows the separator. */
    private static Map<Path, Node> near(NavigableMap<Path, Node> names, Path path) {
        return path.getParent() == null ? names : names.subMap(path, Path.of(path + "0"));
    }

    private static boolean isIn(Path directory, Path path) {
        return path.getNameCount() == directory.getNameCount() + 1 && path.startsWith(directory);
    }

    /** Makes the names in a directory durable, also on a disk that has failed. */
    public void keepNames(Path directory) {
        movedFrom.keySet().removeIf(moved -> directory.equals(moved.getParent()));
        newDirectories.removeIf(created -> directory.equals(created.getParent()));
        for (Path gone : List.copyOf(goneDirectories)) {
            if (directory.equals(gone.getParent())) {
                goneDirectories.remove(gone);
                durable.keySet().removeIf(name -> name.startsWith(gone));
            }
        }
        for (Path path : List.copyOf(changedNames)) {
            if (isIn(directory, path)) {
                set(durable, path, live.get(path));
                changedNames.remove(path);
            }
        }
    }

    private class SimFile implements File {
        private final Path path;
        private final Node node;

        SimFile(Path path, Node node) {
            this.path = path;
            this.node = node;
        }

        /** Returns the content for a read of these positions. */
        byte[] bytes(int from, int to) throws IOException {
            return node.content;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int from = (int) Math.min(position, node.size);
            int count = Math.min(target.remaining(), node.size - from);
            node.checkReadable(path, from, from + count);
            target.put(bytes(from, from + count), from, count);
            if (from <= node.rotten && node.rotten < from + count) {
                target.put(target.position() - count + node.rotten - from, (byte) (node.content[node.rotten] ^ 1));
            }
            return count;
        }

        @Override
        public void write(ByteBuffer[] sources, long position) throws IOException {
            int at = Math.toIntExact(position);
            for (ByteBuffer source : sources) {
                int count = source.remaining();
                faults.before(Operation.WRITE, path, count);
                node.write(source, at);
                node.writtenMs = wallMs.getAsLong();
                at += count;
            }
        }

        @Override
        public void sync() throws IOException {
            try {
                faults.before(Operation.SYNC, path, 0);
            } catch (IOException e) {
                syncFailed = true;
                node.failSync(random);
                throw new LostWritesException(path, e);
            }
            node.sync();
        }

        @Override
        public void truncate(long size) throws IOException {
            faults.before(Operation.TRUNCATE, path, 0);
            node.truncate((int) size);
            node.writtenMs = wallMs.getAsLong();
        }

        @Override
        public long size() {
            return node.size;
        }

        @Override
        public Optional<FileChannel> channel() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }
}
