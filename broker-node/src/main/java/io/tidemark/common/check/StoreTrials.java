package io.tidemark.common.check;

import static io.tidemark.common.check.Finding.Level.DANGER;
import static io.tidemark.common.check.Finding.Level.WARNING;
import static io.tidemark.model.Quantities.bytes;
import static io.tidemark.model.Quantities.millis;

import com.google.common.base.Stopwatch;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Tries each assumption that backups and the cold tier make of a store (H2). {@link #writeAndRead} must come first. */
final class StoreTrials {
    private static final int FILES = 9;
    private static final int SMALL_BYTES = 1_000;

    /** Small pages make a few files need several of them. */
    private static final int FILES_PER_PAGE = 2;

    private static final int BLOCK_BYTES = 1 << 20;

    /** An object of the tier has up to 64 blocks and a footer. The files of backups are smaller. */
    private static final int LARGEST_BLOCKS = 65;

    private static final int BLOCKS_PER_READ = 4;
    private static final double SLOW_READ_MS = 250;
    private static final long SLOW_RATE = 5 << 20;
    private static final String OTHER_STORE =
            "Use a store that does this correctly, and remove any cache in front of it.";

    private final Store store;
    private final String folder;
    private final Set<String> written = new LinkedHashSet<>();

    StoreTrials(Store store, String folder) {
        this.store = store;
        this.folder = folder;
    }

    /** Returns the names of all files that may exist, because a write that has failed can still take effect. */
    List<String> written() {
        return List.copyOf(written);
    }

    private String small(int number) {
        return folder + "small/" + number;
    }

    private static ByteBuffer content(int seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static ByteBuffer smallContent(int number) {
        return content(number, SMALL_BYTES + number);
    }

    private void put(String name, ByteBuffer content) throws StoreException {
        written.add(name);
        store.put(name, content);
    }

    private Optional<ByteBuffer> find(String name) throws StoreException {
        try {
            return Optional.of(store.get(name));
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.NO_FILE) {
                throw e;
            }
            return Optional.empty();
        }
    }

    Finding writeAndRead() throws StoreException {
        List<Double> writes = new ArrayList<>();
        List<Double> reads = new ArrayList<>();
        // The first file gets other content first, so that its read also shows whether a file can be replaced.
        put(small(0), smallContent(FILES));
        find(small(0));
        for (int i = 0; i < FILES; i++) {
            Stopwatch watch = Stopwatch.createStarted();
            put(small(i), smallContent(i));
            writes.add(ms(watch));
            watch.reset().start();
            Optional<ByteBuffer> read = find(small(i));
            reads.add(ms(watch));
            if (!read.equals(Optional.of(smallContent(i)))) {
                return DANGER.of(
                        "store-write",
                        store.location(),
                        "A file that was just written " + (read.isEmpty() ? "is missing." : "has other content."),
                        "Brokers delete their own copy of uploaded records, and a restore needs each file as it was written.",
                        OTHER_STORE);
            }
        }
        String measured = "A small file takes " + millis(median(writes)) + " to write and " + millis(median(reads))
                + " to read, and can be read at once.";
        return median(reads) < SLOW_READ_MS
                ? Finding.ok("store-write", store.location(), measured)
                : WARNING.of(
                        "store-write",
                        store.location(),
                        measured,
                        "A consumer waits several times as long for its first cold record, and backups of many partitions are slow.",
                        "Use a store that is nearer to the brokers, or less busy.");
    }

    Finding list() throws StoreException {
        List<Store.Entry> expected = IntStream.range(0, FILES)
                .mapToObj(i -> new Store.Entry(small(i), SMALL_BYTES + i))
                .toList();
        List<Store.Entry> listed = listSmall();
        String measured = "A listing" + (store.bucket().isPresent() ? " over several pages" : "") + " has "
                + listed.size() + " entries, with "
                + expected.stream().filter(listed::contains).count() + " of the "
                + FILES + " new files and their sizes.";
        return listed.size() == FILES && listed.containsAll(expected)
                ? Finding.ok("store-listing", store.location(), measured)
                : DANGER.of(
                        "store-listing",
                        store.location(),
                        measured,
                        "Backups find their files by listings, so they can take files for lost, or prune those that a backup needs.",
                        OTHER_STORE);
    }

    private List<Store.Entry> listSmall() throws StoreException {
        Optional<Store.Bucket> bucket = store.bucket();
        return bucket.isPresent()
                ? bucket.get().list(folder + "small/", FILES_PER_PAGE)
                : store.list(folder + "small/");
    }

    Finding readRanges() throws StoreException {
        ByteBuffer whole = smallContent(0);
        // The ranges lie at the start, in the middle, across the end, and behind the end of the file.
        for (int position : List.of(0, SMALL_BYTES / 2, SMALL_BYTES - 10, SMALL_BYTES)) {
            if (!store.get(small(0), position, 100)
                    .equals(whole.slice(position, Math.min(100, SMALL_BYTES - position)))) {
                return DANGER.of(
                        "store-ranges",
                        store.location(),
                        "A read of 100 bytes from position " + position + " of a file has returned other bytes.",
                        "Cold reads and restores take such files for damaged.",
                        OTHER_STORE);
            }
        }
        return store.bucket().filter(Store.Bucket::hasIgnoredRange).isEmpty()
                ? Finding.ok("store-ranges", store.location(), "Ranges of a file are read correctly.")
                : WARNING.of(
                        "store-ranges",
                        store.location(),
                        "The server ignores ranges, and sends the whole file.",
                        "A cold read of one block downloads up to 64 times as many bytes.",
                        "Let the server and its proxy honour the header Range.");
    }

    Finding damage(Store.Bucket bucket) throws StoreException {
        String name = folder + "damaged";
        written.add(name);
        return bucket.refusesWrongChecksum(name) && find(name).isEmpty()
                ? Finding.ok("store-checksum", store.location(), "A file with a wrong checksum is refused.")
                : DANGER.of(
                        "store-checksum",
                        store.location(),
                        "The server has stored a file with a wrong checksum.",
                        "An upload that is damaged on its way counts as done, and the brokers then delete the sound copy.",
                        "Use a server that checks the header Content-MD5, and let its proxy pass that header on.");
    }

    /** Keeps the content in a temporary file without a name, because the heap of a broker may have no room for it. */
    Finding writeLargest() throws IOException {
        String name = folder + "largest";
        int size = LARGEST_BLOCKS * BLOCK_BYTES;
        try (FileChannel file = FileChannel.open(
                Files.createTempFile("tidemark-check", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            try {
                while (file.size() < size) {
                    file.write(content((int) file.size(), BLOCK_BYTES));
                }
                return writeAndCompare(name, file.map(FileChannel.MapMode.READ_ONLY, 0, size));
            } finally {
                // The mapping would keep the file's room until a garbage collection.
                file.truncate(0);
            }
        }
    }

    private Finding writeAndCompare(String name, ByteBuffer content) throws StoreException {
        int size = content.remaining();
        Stopwatch watch = Stopwatch.createStarted();
        put(name, content);
        long writeRate = (long) (size * 1e3 / ms(watch));
        watch.reset().start();
        int step = BLOCKS_PER_READ * BLOCK_BYTES;
        for (int at = 0; at < size; at += step) {
            if (!store.get(name, at, step).equals(content.slice(at, Math.min(step, size - at)))) {
                return DANGER.of(
                        "store-size",
                        store.location(),
                        "A file of " + bytes(size) + " has come back with other content.",
                        "The cold tier writes files of that size, and would lose their records.",
                        "Let the server and its proxy accept requests of that size.");
            }
        }
        long readRate = (long) (size * 1e3 / ms(watch));
        String measured = "A file of " + bytes(size) + " is written with " + bytes(writeRate) + "/s, and read with "
                + bytes(readRate) + "/s.";
        return Math.min(writeRate, readRate) >= SLOW_RATE
                ? Finding.ok("store-size", store.location(), measured)
                : WARNING.of(
                        "store-size",
                        store.location(),
                        measured,
                        "Uploads may fall behind the producers, and a restore takes long.",
                        "Give the store, or the network to it, more capacity.");
    }

    Finding delete() throws StoreException {
        // A repeated deletion must succeed too, because a broker repeats one whose answer was lost.
        store.delete(small(0));
        store.delete(small(0));
        boolean readable = find(small(0)).isPresent();
        return !readable && listSmall().stream().noneMatch(file -> file.name().equals(small(0)))
                ? Finding.ok("store-deletion", store.location(), "A deleted file is gone at once.")
                : DANGER.of(
                        "store-deletion",
                        store.location(),
                        "A file that was just deleted " + (readable ? "can still be read." : "is still listed."),
                        "A backup can rely on a file that is about to vanish, and retention may free no room.",
                        OTHER_STORE);
    }

    private static double ms(Stopwatch watch) {
        return watch.elapsed(TimeUnit.NANOSECONDS) / 1e6;
    }

    private static double median(List<Double> times) {
        return times.stream().sorted().toList().get(times.size() / 2);
    }
}
