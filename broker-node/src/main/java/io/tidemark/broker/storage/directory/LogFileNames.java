package io.tidemark.broker.storage.directory;

import com.google.common.hash.Hashing;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Builds every name of a file or directory that contains the name of a topic. A topic may have 249 characters and a
 * file name 255 bytes, so a name that would be too long keeps only the beginning of the topic, followed by '~' and a
 * hash of the whole topic. Only the short names of hidden topics contain '~'.
 */
public final class LogFileNames {
    private static final int MAX_LENGTH = 255;
    private static final char CUT = '~';
    private static final int HASH_DIGITS = 16;
    /** Holds the topic in the directory of a partition whose own name had to be cut. */
    private static final String TOPIC_FILE = "topic-name";

    private LogFileNames() {}

    /**
     * Returns {@code TOPIC-PARTITION} and the suffix, cut to fit. Different partitions get different names. Nothing may
     * be appended to the result, not even by {@link Disk#put}: pass it as part of the suffix, which must be ASCII.
     */
    public static String of(LogName log, String suffix) {
        String topic = log.topic();
        String tail = "-" + log.partition() + suffix;
        if (topic.length() + tail.length() <= MAX_LENGTH) {
            return topic + tail;
        }
        String hash = Hashing.sha256().hashString(topic, StandardCharsets.UTF_8).toString();
        String end = CUT + hash.substring(0, HASH_DIGITS) + tail;
        return topic.substring(0, MAX_LENGTH - end.length()) + end;
    }

    /** Returns the directory of a partition. Its name is cut only if the partition number has six digits or more. */
    static Path directory(Path root, LogName log) {
        return root.resolve(of(log, ""));
    }

    /** Stores the topic in the new directory of a partition, unless the name of the directory has all of it. */
    static void keepTopic(Disk disk, Path directory, LogName log) throws IOException {
        if (!of(log, "").equals(log.toString())) {
            storeTopic(disk, directory, log);
        }
    }

    static void storeTopic(Disk disk, Path directory, LogName log) throws IOException {
        disk.replace(directory.resolve(TOPIC_FILE), log.topic().getBytes(StandardCharsets.UTF_8));
    }

    static Optional<String> storedTopic(Disk disk, Path directory) throws IOException {
        try {
            return Optional.of(new String(disk.read(directory.resolve(TOPIC_FILE)), StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the partition that a directory belongs to. Returns nothing if it is not named like a partition, or if its
     * name is cut and it does not hold the topic.
     */
    public static Optional<LogName> logOf(Disk disk, Path directory) throws IOException {
        String name = directory.getFileName().toString();
        Optional<LogName> named = LogName.parse(name);
        if (named.isEmpty() || name.length() < MAX_LENGTH || name.indexOf(CUT) < 0) {
            return named;
        }
        return storedTopic(disk, directory)
                .map(topic -> new LogName(topic, named.get().partition()))
                .filter(log -> of(log, "").equals(name));
    }
}
