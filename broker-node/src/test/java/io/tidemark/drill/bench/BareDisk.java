package io.tidemark.drill.bench;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.tidemark.node.DirectIo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * Measures the limit of the disk that all brokers share: one writer for each broker appends blocks, and syncs after each.
 *
 * @param seconds a writer ends after this time, or after {@code mostBytes}
 */
record BareDisk(Path directory, int seconds, long mostBytes) {
    static final int WRITERS = 3;
    static final int LARGE = 1 << 20;
    static final int SMALL = 4 << 10;
    private static final int ALIGNMENT = 64 << 10;

    /** The work of all writers together. */
    record Outcome(long syncs, long bytes, double seconds) {
        double megabytesPerSecond() {
            return bytes / 1e6 / seconds;
        }
    }

    void run(Figures figures) {
        figures.add(Figure.DISK_BUFFERED, write(LARGE, false).megabytesPerSecond());
        figures.add(Figure.DISK_DIRECT, write(LARGE, true).megabytesPerSecond());
        Outcome small = write(SMALL, false);
        figures.add(Figure.DISK_SYNCS, small.syncs / small.seconds);
    }

    Outcome write(int blockBytes, boolean direct) {
        List<FileChannel> files =
                IntStream.range(0, WRITERS).mapToObj(n -> open(n, direct)).toList();
        LongAdder blocks = new LongAdder();
        long start = System.nanoTime();
        try {
            CompletableFuture.allOf(files.stream()
                            .map(file -> Crowd.onThread(() -> blocks.add(append(file, blockBytes, start))))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            return new Outcome(blocks.sum(), blocks.sum() * blockBytes, (System.nanoTime() - start) / 1e9);
        } finally {
            files.forEach(BareDisk::close);
        }
    }

    /** Returns the number of blocks. */
    private long append(FileChannel file, int blockBytes, long start) {
        byte[] noise = new byte[blockBytes];
        ThreadLocalRandom.current().nextBytes(noise);
        ByteBuffer block = ByteBuffer.allocateDirect(blockBytes + 2 * ALIGNMENT)
                .alignedSlice(ALIGNMENT)
                .slice(0, blockBytes)
                .put(noise);
        long blocks = 0;
        try {
            for (; blocks * blockBytes < mostBytes && !isOver(start); blocks++) {
                file.write(block.clear());
                file.force(false);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return blocks;
    }

    private boolean isOver(long start) {
        return System.nanoTime() - start > TimeUnit.SECONDS.toNanos(seconds);
    }

    private FileChannel open(int number, boolean direct) {
        List<OpenOption> options = new ArrayList<>(List.of(CREATE_NEW, WRITE, DELETE_ON_CLOSE));
        if (direct) {
            options.add(DirectIo.OPTION);
        }
        try {
            return FileChannel.open(directory.resolve("bare-disk-" + number), options.toArray(OpenOption[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void close(FileChannel file) {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
