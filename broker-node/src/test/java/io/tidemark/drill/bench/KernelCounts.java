package io.tidemark.drill.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads figures of the whole machine from {@code /proc}, in 1e6 bytes. */
final class KernelCounts {
    private KernelCounts() {}

    static double megabytesWritten() {
        return megabytes("/proc/vmstat", "pgpgout ");
    }

    static double megabytesAvailable() {
        return megabytes("/proc/meminfo", "MemAvailable:");
    }

    private static double megabytes(String file, String fieldInKib) {
        try {
            return Files.readAllLines(Path.of(file)).stream()
                    .filter(line -> line.startsWith(fieldInKib))
                    .mapToDouble(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024 / 1e6)
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
