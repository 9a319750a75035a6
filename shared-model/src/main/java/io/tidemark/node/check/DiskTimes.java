package io.tidemark.node.check;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.tidemark.model.codec.Json;
import io.tidemark.node.DirectIo;
import io.tidemark.node.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The time of a sync and the speed of one disk, from a short trial. Each of its three steps ends after a second, and only one
 * write is under way at a time, so the node's own writes wait little. Its files lose their names when they are opened, so a
 * killed process leaves none behind.
 *
 * @param syncMs the median; {@code slowestSyncMs} is the maximum
 * @param writeRate bytes a second; -1 if the disk has too little room for the trial
 * @param readRate bytes a second; -1 also if the file system cannot read past the page cache
 * @param problem the reason why the trial has failed; empty if it has not
 */
public record DiskTimes(String path, double syncMs, double slowestSyncMs, long writeRate, long readRate, String problem)
        implements Json.Output {
    private static final int SYNCS = 50;
    private static final int SYNCED_BYTES = 4 << 10;
    private static final int BLOCK_BYTES = 1 << 20;

    /** Direct I/O needs a buffer that begins at a multiple of the file system's block size. */
    private static final int ALIGNMENT = 64 << 10;

    private static final long MOST_BYTES = 64L << 20;
    private static final long LEAST_ROOM = 1L << 30;
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    static DiskTimes measure(Path directory) {
        Path folder = Volume.nearestExisting(directory);
        try {
            List<Double> syncs = syncs(folder);
            Rates rates = DiskSpace.of(folder).usable() < LEAST_ROOM ? new Rates(-1, -1) : rates(folder);
            return new DiskTimes(
                    directory.toString(), syncs.get(syncs.size() / 2), syncs.getLast(), rates.write, rates.read, "");
        } catch (IOException e) {
            return new DiskTimes(directory.toString(), 0, 0, -1, -1, e.toString());
        }
    }

    private record Rates(long write, long read) {}

    /** Returns the times of small appends with their syncs, in ascending order. */
    private static List<Double> syncs(Path folder) throws IOException {
        List<Double> times = new ArrayList<>();
        ByteBuffer entry = random(SYNCED_BYTES);
        try (FileChannel file = unnamed(folder)) {
            long begun = System.nanoTime();
            for (long now = begun; times.size() < SYNCS && now - begun < STEP_NANOS; now = System.nanoTime()) {
                file.write(entry.clear());
                file.force(false);
                times.add((System.nanoTime() - now) / 1e6);
            }
        }
        Collections.sort(times);
        return times;
    }

    private static Rates rates(Path folder) throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES + ALIGNMENT)
                .alignedSlice(ALIGNMENT)
                .slice(0, BLOCK_BYTES)
                .put(random(BLOCK_BYTES));
        try (FileChannel file = unnamed(folder, DirectIo.OPTION)) {
            return new Rates(write(file, block), read(file, block));
        } catch (IOException | UnsupportedOperationException noDirectIo) {
            try (FileChannel file = unnamed(folder)) {
                return new Rates(write(file, block), -1);
            }
        }
    }

    private static long write(FileChannel file, ByteBuffer block) throws IOException {
        long begun = System.nanoTime();
        long bytes = 0;
        while (bytes < MOST_BYTES && System.nanoTime() - begun < STEP_NANOS) {
            // Without these syncs, a cache would take all blocks, and the last sync would block the disk for long.
            for (int i = 0; i < 4; i++) {
                bytes += file.write(block.clear());
            }
            file.force(false);
        }
        return perSecond(bytes, begun);
    }

    private static long read(FileChannel file, ByteBuffer block) throws IOException {
        long begun = System.nanoTime();
        long bytes = 0;
        while (bytes < file.size() && System.nanoTime() - begun < STEP_NANOS) {
            bytes += file.read(block.clear(), bytes);
        }
        return perSecond(bytes, begun);
    }

    private static long perSecond(long bytes, long sinceNanos) {
        return (long) (bytes * 1e9 / (System.nanoTime() - sinceNanos));
    }

    /** Random bytes, because some file systems compress. */
    private static ByteBuffer random(int length) {
        byte[] bytes = new byte[length];
        ThreadLocalRandom.current().nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static FileChannel unnamed(Path folder, OpenOption... more) throws IOException {
        Set<OpenOption> options = new HashSet<>(List.of(CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE));
        options.addAll(List.of(more));
        Path name = folder.resolve(".check-" + UUID.randomUUID());
        try {
            return FileChannel.open(name, options);
        } finally {
            // A file system that refuses direct I/O has created the file nevertheless.
            Files.deleteIfExists(name);
        }
    }
}
