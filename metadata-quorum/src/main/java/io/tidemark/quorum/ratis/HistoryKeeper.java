package io.tidemark.quorum.ratis;

import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.files.RawEntry;
import io.tidemark.quorum.files.SegmentFile;
import io.tidemark.quorum.files.SegmentReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps the files that Ratis purges, for the metadata log tool: hard-links every snapshot, and every closed log file
 * whose entries are all committed, into the folder {@code history}. Committed entries are never truncated, so the bytes
 * of a link never change.
 *
 * <p>The unit of retention is a snapshot with the log up to the next one. The oldest unit is deleted first: when all of
 * it is older than the age limit, or while the folder is larger than the size limit. The controller itself needs none
 * of these files.
 */
final class HistoryKeeper {
    private static final String TEMPORARY = "copy.tmp";

    private final Path root;
    private final Path history;
    private final long maxAgeMs;
    private final long maxBytes;

    /**
     * @param root folder of the quorum's files
     * @param history folder for the kept files
     * @param maxAgeMs how long files are kept, milliseconds, -1 for no limit
     * @param maxBytes total size of the kept files, -1 for no limit
     */
    HistoryKeeper(Path root, Path history, long maxAgeMs, long maxBytes) {
        this.root = root;
        this.history = history;
        this.maxAgeMs = maxAgeMs;
        this.maxBytes = maxBytes;
    }

    /**
     * Links the files that are finished by now. {@code applied} is the index of the last entry known to be committed.
     */
    synchronized void keep(long applied) throws IOException {
        Files.createDirectories(history);
        long newest = newestKept();
        for (Path group : groups()) {
            for (Path file : list(group.resolve("current"))) {
                SegmentFile segment = SegmentFile.parse(file).orElse(null);
                if (segment != null && !segment.isOpen() && segment.last() <= applied) {
                    link(file);
                }
            }
            for (Path file : list(group.resolve("sm"))) {
                KeyframeFile keyframe = KeyframeFile.parse(file).orElse(null);
                // Skip a snapshot that was trimmed: the log before it was trimmed too.
                if (keyframe != null && keyframe.index() > newest && Files.exists(KeyframeFile.digestOf(file))) {
                    // Link the digest first: a snapshot without a digest counts as unfinished.
                    link(KeyframeFile.digestOf(file));
                    link(file);
                } else if (keyframe != null && wasRewritten(file)) {
                    Files.deleteIfExists(history.resolve(file.getFileName()));
                    Files.deleteIfExists(KeyframeFile.digestOf(history.resolve(file.getFileName())));
                    link(KeyframeFile.digestOf(file));
                    link(file);
                }
            }
        }
    }

    /** True if the history has an earlier file of that name, as after the repair of a snapshot. */
    private boolean wasRewritten(Path snapshot) throws IOException {
        try {
            return Files.exists(KeyframeFile.digestOf(snapshot))
                    && !Files.isSameFile(snapshot, history.resolve(snapshot.getFileName()));
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private long newestKept() throws IOException {
        return list(history).stream()
                .flatMap(file -> KeyframeFile.parse(file).stream())
                .mapToLong(KeyframeFile::index)
                .max()
                .orElse(-1);
    }

    /**
     * Does the same as {@link #keep}, before a snapshot from another controller replaces the whole log. Also copies the
     * committed part of the file that is still being written, up to {@code applied}.
     */
    synchronized void keepAll(long applied) throws IOException {
        keep(applied);
        for (Path group : groups()) {
            for (Path file : list(group.resolve("current"))) {
                SegmentFile segment = SegmentFile.parse(file).orElse(null);
                if (segment != null && segment.first() <= applied && segment.last() > applied) {
                    copy(segment, applied);
                }
            }
        }
    }

    private List<Path> groups() throws IOException {
        return list(root).stream()
                .filter(path -> Files.isDirectory(path.resolve("current")))
                .toList();
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private void link(Path file) throws IOException {
        try {
            Files.createLink(history.resolve(file.getFileName()), file);
        } catch (FileAlreadyExistsException e) {
            // Linked before.
        } catch (NoSuchFileException e) {
            // Renamed or removed meanwhile. A renamed file is found under its new name the next time.
        }
    }

    private void copy(SegmentFile segment, long last) throws IOException {
        long end = endOf(segment, last);
        Path target = history.resolve("log_" + segment.first() + "-" + last);
        if (end < 0 || Files.exists(target)) {
            return;
        }
        Path temporary = history.resolve(TEMPORARY);
        try (FileChannel from = FileChannel.open(segment.path(), StandardOpenOption.READ);
                FileChannel to = FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            for (long at = 0; at < end; ) {
                long moved = from.transferTo(at, end - at, to);
                if (moved <= 0) {
                    throw new IOException(segment.path() + " ends before byte " + end);
                }
                at += moved;
            }
            to.write(ByteBuffer.allocate(1));
            to.force(true);
        }
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the position behind the entry with that index, -1 if the file does not hold it. */
    private static long endOf(SegmentFile segment, long last) throws IOException {
        try (SegmentReader reader = new SegmentReader(segment, finding -> {})) {
            for (RawEntry entry = reader.next(); entry != null; entry = reader.next()) {
                if (entry.index() == last) {
                    return reader.position();
                }
            }
        }
        return -1;
    }

    /** Deletes the oldest units that exceed the limits. */
    synchronized void trim(long nowMs) throws IOException {
        NavigableMap<Long, KeyframeFile> keyframes = new TreeMap<>();
        List<SegmentFile> segments = new ArrayList<>();
        Map<Path, Long> sizes = new HashMap<>();
        for (Path file : list(history)) {
            sizes.put(file, Files.size(file));
            KeyframeFile.parse(file).ifPresent(keyframe -> keyframes.put(keyframe.index(), keyframe));
            SegmentFile.parse(file).ifPresent(segments::add);
        }
        long total = sizes.values().stream().mapToLong(Long::longValue).sum();
        while (!keyframes.isEmpty() || !segments.isEmpty()) {
            long next = endOfOldest(keyframes, segments);
            boolean tooMuch = maxBytes >= 0 && total > maxBytes;
            if (!tooMuch && !isOld(keyframes.get(next), nowMs)) {
                return;
            }
            for (Path file : takeBefore(next, keyframes, segments)) {
                Files.deleteIfExists(file);
                total -= sizes.getOrDefault(file, 0L);
            }
        }
    }

    /** Returns the index of the snapshot that ends the oldest unit, {@link Long#MAX_VALUE} if there is none. */
    private static long endOfOldest(NavigableMap<Long, KeyframeFile> keyframes, List<SegmentFile> segments) {
        if (keyframes.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long first = keyframes.firstKey();
        // The log before the first snapshot is a unit of its own, which began with the log itself.
        if (segments.stream().anyMatch(segment -> segment.last() <= first)) {
            return first;
        }
        Long second = keyframes.higherKey(first);
        return second == null ? Long.MAX_VALUE : second;
    }

    private boolean isOld(KeyframeFile end, long nowMs) throws IOException {
        return maxAgeMs >= 0
                && end != null
                && nowMs - Files.getLastModifiedTime(end.path()).toMillis() > maxAgeMs;
    }

    /** Removes everything before that index from both collections and returns the files. */
    private static List<Path> takeBefore(
            long end, NavigableMap<Long, KeyframeFile> keyframes, List<SegmentFile> segments) {
        List<Path> files = new ArrayList<>();
        NavigableMap<Long, KeyframeFile> before = keyframes.headMap(end, false);
        for (KeyframeFile keyframe : before.values()) {
            files.add(keyframe.path());
            files.add(KeyframeFile.digestOf(keyframe.path()));
        }
        before.clear();
        segments.removeIf(segment -> segment.last() <= end && files.add(segment.path()));
        return files;
    }
}
