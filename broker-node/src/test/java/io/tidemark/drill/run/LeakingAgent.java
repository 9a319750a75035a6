package io.tidemark.drill.run;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A Java agent that makes its node leak heap, direct and resident memory, threads and open files. */
public final class LeakingAgent {
    static final int MAPPED_BYTES = 3_000_000;

    private static final List<Object> KEPT = new ArrayList<>();

    private LeakingAgent() {}

    /** @param file has {@link #MAPPED_BYTES}; each mapping of it counts as resident memory of its own */
    public static void premain(String file) {
        Executors.newSingleThreadScheduledExecutor(Threads.daemon("leaks"))
                .scheduleAtFixedRate(() -> leak(Path.of(file)), 1, 1, TimeUnit.SECONDS);
    }

    private static void leak(Path file) {
        KEPT.add(new byte[150_000]);
        KEPT.add(ByteBuffer.allocateDirect(350_000));
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
            KEPT.add(channel);
            KEPT.add(FileChannel.open(file, StandardOpenOption.READ));
            KEPT.add(channel.map(FileChannel.MapMode.READ_ONLY, 0, MAPPED_BYTES).load());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Threads.daemon("leaked")
                .newThread(() -> Uninterruptibles.awaitUninterruptibly(new CountDownLatch(1)))
                .start();
    }
}
