package io.tidemark.node;

import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The cluster and the node to which a data directory belongs, as stored in its {@code meta.properties} (R9.24).
 *
 * @param clusterId see {@link Uuids}
 * @param directoryId see {@link Uuids}; chosen when the directory is formatted, and never changed
 */
public record DirectoryIdentity(String clusterId, int nodeId, String directoryId) {
    public static final String FILE = "meta.properties";

    /** The remedy for a lost identity. No other file tells to which node the data belongs. */
    private static final String REMEDY =
            ". It cannot be rebuilt from the data; docs/operating/storage.md explains how to write it again";

    private static final int META_VERSION = 1;
    private static final int FORMAT_VERSION = 1;
    /** The format of one of several directories, whose logs may be halfway to another. */
    static final int ONE_OF_SEVERAL = 2;
    /** The format of a directory in which a log may start below its first segment, in the cold tier. */
    private static final int TIERED = 3;

    /** The format of a directory whose journal may have records that its segments lack. */
    private static final int JOURNALED = 4;

    private static final String FORMAT_KEY = "tidemark.format.version";

    /** Holds the format that a directory gets back when its journal is gone. */
    private static final String FORMER_KEY = "tidemark.former.format.version";

    /**
     * Reads the identity; empty if the directory has none. Throws DirectoryException if the file is damaged or not one
     * of Tidemark.
     */
    public static Optional<DirectoryIdentity> read(Path directory) {
        Path file = directory.resolve(FILE);
        if (isMissing(file)) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            properties.load(reader);
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw new DirectoryException(file + " is damaged: it is not a properties file" + REMEDY, e);
        } catch (IOException e) {
            throw new DirectoryException(file + " cannot be read: " + e.getMessage(), e);
        }
        return Optional.of(parse(file, properties));
    }

    /** True if a data directory is known to lack this file. Throws DirectoryException if its disk cannot tell. */
    static boolean isMissing(Path file) {
        try {
            // A file in place of the directory also fails the lookup, but is no fault of the disk.
            return Files.isRegularFile(file.toAbsolutePath().getParent()) || !FileLookup.exists(file);
        } catch (IOException e) {
            throw new DirectoryException(file + " cannot be read: " + NodeDirectory.reason(e), e);
        }
    }

    /** Returns the content of a {@value #FILE} with the format that versions without the cold tier refuse. */
    public static byte[] asTiered(byte[] content) {
        return atLeast(content, TIERED);
    }

    /** Raises the format, or the former one while the directory has a journal. */
    static byte[] atLeast(byte[] content, int format) {
        String key = hasJournal(content) ? FORMER_KEY : FORMAT_KEY;
        String text = new String(content, StandardCharsets.UTF_8);
        return numberOf(text, key) >= format ? content : with(text, key, format).getBytes(StandardCharsets.UTF_8);
    }

    public static boolean hasJournal(byte[] content) {
        return numberOf(new String(content, StandardCharsets.UTF_8), FORMAT_KEY) == JOURNALED;
    }

    /** Returns the content with the format that versions without a journal refuse. It remembers the former format. */
    public static byte[] withJournal(byte[] content) {
        String text = new String(content, StandardCharsets.UTF_8);
        return hasJournal(content)
                ? content
                : with(with(text, FORMAT_KEY, JOURNALED), FORMER_KEY, numberOf(text, FORMAT_KEY))
                        .getBytes(StandardCharsets.UTF_8);
    }

    /** Undoes {@link #withJournal}. A file that has lost its former format gets the highest one that it can have had. */
    public static byte[] withoutJournal(byte[] content) {
        String text = new String(content, StandardCharsets.UTF_8);
        int former = numberOf(text, FORMER_KEY);
        return hasJournal(content)
                ? with(lineOf(FORMER_KEY).matcher(text).replaceAll(""), FORMAT_KEY, former < 1 ? TIERED : former)
                        .getBytes(StandardCharsets.UTF_8)
                : content;
    }

    private static Pattern lineOf(String key) {
        return Pattern.compile("(?m)^[ \\t]*" + Pattern.quote(key) + "[ \\t=:]+(\\d{1,9})[ \\t]*\\R?");
    }

    private static int numberOf(String text, String key) {
        Matcher line = lineOf(key).matcher(text);
        return line.find() ? Integer.parseInt(line.group(1)) : 0;
    }

    /** Puts the key on a last line, in the place of its earlier one. */
    private static String with(String text, String key, int number) {
        String others = lineOf(key).matcher(text).replaceAll("").stripTrailing();
        return others + (others.isEmpty() ? "" : "\n") + key + "=" + number + "\n";
    }

    /** Writes and syncs the file. After a crash it is either complete or missing (R9.22). */
    void write(Path directory) throws IOException {
        String text = "version=" + META_VERSION
                + "\ncluster.id=" + clusterId
                + "\nnode.id=" + nodeId
                + "\ndirectory.id=" + directoryId
                + "\n" + FORMAT_KEY + "=" + FORMAT_VERSION + "\n";
        replace(directory, FILE, text);
    }

    /** Writes and syncs a file of the directory. After a crash it has either its old content or the new one. */
    static void replace(Path directory, String name, String text) throws IOException {
        Path temporary = directory.resolve(name + ".tmp");
        try (FileChannel channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    private static DirectoryIdentity parse(Path file, Properties properties) {
        requireVersion(file, properties, "version", META_VERSION);
        requireVersion(file, properties, FORMAT_KEY, JOURNALED);
        try {
            return new DirectoryIdentity(
                    Uuids.requireOfCluster(required(file, properties, "cluster.id")),
                    Integer.parseInt(required(file, properties, "node.id")),
                    Uuids.require(required(file, properties, "directory.id")));
        } catch (IllegalArgumentException e) {
            throw new DirectoryException(file + " is damaged: " + e.getMessage() + REMEDY, e);
        }
    }

    private static void requireVersion(Path file, Properties properties, String key, int known) {
        String text = properties.getProperty(key);
        if (text == null) {
            throw new DirectoryException(
                    file + " has no " + key + ": it is damaged, or this is not a data directory of Tidemark" + REMEDY);
        }
        if (IntStream.rangeClosed(1, known).mapToObj(Integer::toString).noneMatch(text::equals)) {
            throw new DirectoryException(file + " has " + key + "=" + text + ", but this version knows only "
                    + (known == 1 ? "" : "1 to ") + known);
        }
    }

    private static String required(Path file, Properties properties, String key) {
        String text = properties.getProperty(key);
        if (text == null) {
            throw new DirectoryException(file + " is damaged: it has no " + key + REMEDY);
        }
        return text;
    }
}
