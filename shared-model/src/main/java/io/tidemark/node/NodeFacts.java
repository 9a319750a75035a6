package io.tidemark.node;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a node reports about itself at {@link #PATH}, one {@code name=value} a line: its version, its age and its disk.
 * Unknown names are ignored, so that nodes of different versions can be asked.
 *
 * @param version of the running classes
 * @param commit from which they were built; null if unknown
 * @param uptimeMs time since the process started
 * @param dataBytes size of the logs of all partitions; -1 if unknown or if the node has none
 * @param diskFreeBytes free space of the volume of the data directory; -1 if unknown, {@code diskBytes} likewise
 * @param copies replicas that a reassignment adds to the partitions that this broker leads
 */
public record NodeFacts(
        String version,
        String commit,
        long uptimeMs,
        long dataBytes,
        long diskFreeBytes,
        long diskBytes,
        List<Copy> copies) {
    public static final String PATH = "/node";
    public static final long UNKNOWN = -1;

    private static final String VERSION = "version";
    private static final String COMMIT = "commit";
    private static final String UPTIME = "uptimeMs";
    private static final String DATA = "dataBytes";
    private static final String FREE = "diskFreeBytes";
    private static final String DISK = "diskBytes";
    private static final String COPY = "copy";

    public NodeFacts {
        copies = List.copyOf(copies);
    }

    /**
     * The progress of a new replica.
     *
     * @param partition {@code TOPIC-NUMBER}
     * @param broker that gets the replica
     * @param copied number of records that it has
     * @param records number of records that the leader has
     */
    public record Copy(String partition, int broker, long copied, long records) {}

    /** Reads the facts of this process. */
    static NodeFacts ofProcess() {
        return new NodeFacts(
                Versions.OWN,
                Versions.OWN_COMMIT,
                ManagementFactory.getRuntimeMXBean().getUptime(),
                UNKNOWN,
                UNKNOWN,
                UNKNOWN,
                List.of());
    }

    /** Reads the facts of this process, and of the volume of its data directory. */
    public static NodeFacts of(Path directory, long dataBytes, List<Copy> copies) {
        try {
            return of(DiskSpace.of(directory), dataBytes, copies);
        } catch (IOException e) {
            // The warnings of the node say why.
            return of(new DiskSpace(UNKNOWN, UNKNOWN), dataBytes, copies);
        }
    }

    public static NodeFacts of(DiskSpace space, long dataBytes, List<Copy> copies) {
        NodeFacts process = ofProcess();
        return new NodeFacts(
                process.version, process.commit, process.uptimeMs, dataBytes, space.usable(), space.total(), copies);
    }

    /** Returns complete lines. */
    public String text() {
        StringBuilder text = new StringBuilder();
        line(text, VERSION, version);
        if (commit != null) {
            line(text, COMMIT, commit);
        }
        line(text, UPTIME, uptimeMs);
        line(text, DATA, dataBytes);
        line(text, FREE, diskFreeBytes);
        line(text, DISK, diskBytes);
        for (Copy copy : copies) {
            line(text, COPY, copy.partition + " " + copy.broker + " " + copy.copied + " " + copy.records);
        }
        return text.toString();
    }

    private static void line(StringBuilder text, String name, Object value) {
        text.append(name).append('=').append(value).append('\n');
    }

    /** Returns the facts in a text of {@link #text}. Throws IllegalArgumentException if it is something else. */
    public static NodeFacts parse(String text) {
        Map<String, String> values = new HashMap<>();
        List<Copy> copies = new ArrayList<>();
        for (String line : text.lines().toList()) {
            int equals = line.indexOf('=');
            String value = line.substring(equals + 1);
            if (line.startsWith(COPY + "=")) {
                copies.add(copy(value));
            } else if (equals > 0) {
                values.put(line.substring(0, equals), value);
            }
        }
        if (!values.containsKey(VERSION)) {
            throw new IllegalArgumentException("no facts about a node: " + text);
        }
        return new NodeFacts(
                values.get(VERSION),
                values.get(COMMIT),
                number(values, UPTIME),
                number(values, DATA),
                number(values, FREE),
                number(values, DISK),
                copies);
    }

    private static long number(Map<String, String> values, String name) {
        return Long.parseLong(values.getOrDefault(name, Long.toString(UNKNOWN)));
    }

    private static Copy copy(String value) {
        String[] parts = value.split(" ");
        if (parts.length != 4) {
            throw new IllegalArgumentException("no progress of a replica: " + value);
        }
        return new Copy(parts[0], Integer.parseInt(parts[1]), Long.parseLong(parts[2]), Long.parseLong(parts[3]));
    }
}
