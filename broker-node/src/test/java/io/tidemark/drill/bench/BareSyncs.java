package io.tidemark.drill.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Measures what the machine needs for the appends and syncs of 1,000 records a second in six partitions with three replicas. */
record BareSyncs(Path directory, int seconds) {
    private static final int FILES = 18;
    private static final long INTERVAL_NANOS = 6_000_000;
    private static final int BATCH_BYTES = 1070;

    /**
     * Returns the times in ms, sorted.
     *
     * @param preallocated true to fill the files with zeros first, so that a sync changes no metadata
     */
    double[] run(boolean preallocated) {
        Phaser together = new Phaser(FILES);
        List<CompletableFuture<double[]>> files = IntStream.range(0, FILES)
                .mapToObj(number -> CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return append(number, preallocated, together);
                            } catch (IOException e) {
                                together.forceTermination();
                                throw new UncheckedIOException(e);
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();
        return files.stream()
                .map(CompletableFuture::join)
                .flatMapToDouble(Arrays::stream)
                .sorted()
                .toArray();
    }

    private double[] append(int number, boolean preallocated, Phaser together) throws IOException {
        double[] times = new double[(int) (TimeUnit.SECONDS.toNanos(seconds) / INTERVAL_NANOS)];
        Path path = directory.resolve("bare-sync-" + number);
        Files.write(path, new byte[preallocated ? times.length * BATCH_BYTES : 0]);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.force(true);
            ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES);
            together.arriveAndAwaitAdvance();
            long firstNanos = System.nanoTime() + number / 3 * 1_000_000L;
            for (int i = 0; i < times.length; i++) {
                LockSupport.parkNanos(firstNanos + i * INTERVAL_NANOS - System.nanoTime());
                long startNanos = System.nanoTime();
                file.write(batch.clear());
                file.force(false);
                times[i] = (System.nanoTime() - startNanos) / 1e6;
            }
        } finally {
            Files.delete(path);
        }
        return times;
    }
}
