package io.tidemark.broker.health.charts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.node.DirectoryIdentity;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Stores the frames of {@link Charts} in a data directory, so that they outlast a restart. It appends new frames, and
 * rewrites the file when half of it is outdated. It never syncs, because a sync can delay the writes of the logs. It
 * bypasses the directory's guard, so that its failure takes no disk offline. Blocking, and not thread-safe.
 */
public final class ChartFile {
    public static final String NAME = "console.charts";

    private static final int BUFFER_BYTES = 64 << 10;

    private final Charts charts;
    /** The first line, which tells this broker's file from any other. */
    private final byte[] header;
    /** Weak, so that it forgets the frames that the charts have dropped. */
    private final Set<ChartFrame> stored = Collections.newSetFromMap(new WeakHashMap<>());
    /** The file that is known to end with a whole frame; null at the start and after a failure. */
    private Path intact;

    public ChartFile(Charts charts, String clusterId, int brokerId) {
        this.charts = charts;
        this.header = ("tidemark charts 1 " + clusterId + " " + brokerId + "\n").getBytes(UTF_8);
    }

    /** Restores the frames before the first damaged one. Ignores a foreign file. */
    public void load(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (Files.isRegularFile(file)) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
                if (Arrays.equals(in.readNBytes(header.length), header)) {
                    ChartFrame.readAll(in, charts::restore);
                }
            }
        }
    }

    /** Returns false, and writes nothing, if the disk is not mounted or the frames would not fit above its reserve. */
    public boolean store(Path directory, DiskRoom room) throws IOException {
        List<ChartFrame> frames = charts.allFrames();
        long bytes = header.length
                + frames.stream().mapToLong(ChartFrame::sizeInBytes).sum();
        boolean full = room.totalBytes() > 0 && room.freeBytes() - room.reserveBytes() < bytes;
        if (full || !Files.exists(directory.resolve(DirectoryIdentity.FILE))) {
            return false;
        }
        Path file = directory.resolve(NAME);
        boolean appends = file.equals(intact) && Files.exists(file) && Files.size(file) < 2 * bytes;
        intact = null;
        if (appends) {
            append(file, frames);
        } else {
            rewrite(file, frames);
        }
        intact = file;
        return true;
    }

    private void rewrite(Path file, List<ChartFrame> frames) throws IOException {
        Path next = file.resolveSibling(NAME + ".tmp");
        stored.clear();
        try {
            Files.write(next, header);
            append(next, frames);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private void append(Path file, List<ChartFrame> frames) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file, StandardOpenOption.APPEND))) {
            for (ChartFrame frame : frames) {
                if (stored.add(frame)) {
                    out.write(frame.encode());
                }
            }
        }
    }
}
