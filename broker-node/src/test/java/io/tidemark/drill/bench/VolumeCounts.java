package io.tidemark.drill.bench;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/** Holds the counts of the {@link VolumeLibrary} for one process. Only a cloud volume counts writes and bytes. */
record VolumeCounts(long syncs, long writes, long bytes) {
    /** Returns empty if the process runs without the library. */
    static Optional<VolumeCounts> of(long pid) {
        for (File descriptor : Objects.requireNonNullElse(new File("/proc/" + pid + "/fd").listFiles(), new File[0])) {
            try {
                Path link = descriptor.toPath();
                if (Files.readSymbolicLink(link).toString().startsWith("/memfd:volume-counts")) {
                    ByteBuffer counts =
                            ByteBuffer.wrap(Files.readAllBytes(link)).order(ByteOrder.nativeOrder());
                    return Optional.of(new VolumeCounts(counts.getLong(), counts.getLong(), counts.getLong()));
                }
            } catch (IOException closed) {
                // The process has closed this descriptor since its folder was listed.
            }
        }
        return Optional.empty();
    }
}
