package io.tidemark.broker.storage.log;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/**
 * Opens a consistent set of a log's segments, for tools that read it while its broker may be running. Compaction and
 * retention replace and delete files, but a file that is open keeps its content.
 */
final class SegmentSnapshot {
    private static final int TRIES_PER_SECOND = 20;
    private static final int MOST_TRIES = 5 * TRIES_PER_SECOND;

    private SegmentSnapshot() {}

    /** Returns segments that have formed the log at one moment, with open files. Waits for a swap to end. */
    static SegmentList take(Disk disk, Path directory) throws IOException {
        RateLimiter pace = RateLimiter.create(TRIES_PER_SECOND);
        for (int tries = 0; tries < MOST_TRIES; tries++) {
            pace.acquire();
            List<String> names = names(disk, directory);
            SegmentList segments =
                    names.stream().anyMatch(SegmentSwap::isDecided) ? null : open(disk, directory, names);
            if (segments != null) {
                return segments;
            }
        }
        throw new IOException(
                directory + " is in the middle of a compaction or a deletion: try again if its broker runs,"
                        + " or else start the broker");
    }

    /** Returns null if the log has changed meanwhile, other than by a roll. */
    private static SegmentList open(Disk disk, Path directory, List<String> names) throws IOException {
        SegmentList segments = new SegmentList(disk, directory);
        boolean whole = false;
        try {
            for (String name : names) {
                Segment segment = new Segment(disk, directory, Segment.baseOf(name), 0);
                segments.add(segment);
                segment.size = Math.toIntExact(segment.file().size());
            }
            whole = Collections.indexOfSubList(names(disk, directory), names) == 0;
            return whole ? segments : null;
        } catch (NoSuchFileException e) {
            return null;
        } finally {
            if (!whole) {
                segments.close();
            }
        }
    }

    private static List<String> names(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream()
                .filter(name -> Segment.baseOf(name) >= 0 || SegmentSwap.isDecided(name))
                .sorted()
                .toList();
    }
}
