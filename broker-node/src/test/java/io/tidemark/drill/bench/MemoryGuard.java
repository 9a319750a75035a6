package io.tidemark.drill.bench;

import io.tidemark.drill.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Ends a benchmark whose data is about to fill the machine's memory. Linux would kill processes of its own choice. */
final class MemoryGuard {
    private static final int LEAST_MB = 2_000;

    private MemoryGuard() {}

    /** Does nothing unless the folder lies in memory. */
    static void watch(Path data) throws IOException {
        if (Files.getFileStore(data).type().equals("tmpfs")) {
            Thread.ofPlatform().daemon().name("memory-guard").start(() -> {
                while (KernelCounts.megabytesAvailable() > LEAST_MB) {
                    Waiting.seconds(0.2);
                }
                System.out.println(
                        "FAILED: the data in " + data + " has filled the memory; write less, or run fewer works");
                System.exit(1);
            });
        }
    }
}
