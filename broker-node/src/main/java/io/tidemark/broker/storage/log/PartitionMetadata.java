package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code partition.metadata}: the id of the topic that a partition directory belongs to (R9.23). It also says
 * whether the log needs a {@link RemoteBase}. No log is opened without this file, so the loss of that one is noticed (H11).
 */
public final class PartitionMetadata {
    public static final String NAME = "partition.metadata";
    private static final String TIERED = "tiered: true";
    private static final Pattern FORM = Pattern.compile("version: 0\\s+topic_id: (\\S+)\\s*(" + TIERED + "\\s*)?");

    private PartitionMetadata() {}

    /** Returns nothing if the file is missing or malformed. */
    public static Optional<TopicId> read(Disk disk, Path directory) throws IOException {
        try {
            Matcher matcher = FORM.matcher(stored(disk, directory));
            return matcher.matches() ? Optional.of(TopicId.parse(matcher.group(1))) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** After a power loss the file is either complete or missing. Durable after the next sync of the directory. */
    public static void write(Disk disk, Path directory, TopicId id) throws IOException {
        disk.put(directory.resolve(NAME), content(id, ""));
    }

    /** Like {@link #write}, but a power loss may leave any part of the file until {@link #writeAgain} has returned. */
    public static void writeUnsynced(Disk disk, Path directory, TopicId id) throws IOException {
        try (Disk.File file = disk.create(directory.resolve(NAME))) {
            file.write(new ByteBuffer[] {ByteBuffer.wrap(content(id, ""))}, 0);
        }
    }

    /** Like {@link #write}, and keeps what the file says about the cold tier. */
    public static void writeAgain(Disk disk, Path directory, TopicId id) throws IOException {
        disk.put(directory.resolve(NAME), content(id, isTiered(disk, directory) ? "\n" + TIERED : ""));
    }

    static boolean isTiered(Disk disk, Path directory) throws IOException {
        return stored(disk, directory).contains(TIERED);
    }

    /** Notes that the log needs its base from now on. Durable on return. */
    static void markAsTiered(Disk disk, Path directory, TopicId id) throws IOException {
        if (!isTiered(disk, directory)) {
            disk.replace(directory.resolve(NAME), content(id, "\n" + TIERED));
        }
    }

    private static byte[] content(TopicId id, String more) {
        return ("version: 0\ntopic_id: " + id + more).getBytes(StandardCharsets.UTF_8);
    }

    private static String stored(Disk disk, Path directory) throws IOException {
        try {
            return new String(disk.read(directory.resolve(NAME)), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return "";
        }
    }
}
