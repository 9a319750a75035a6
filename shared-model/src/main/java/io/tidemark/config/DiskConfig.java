package io.tidemark.config;

import com.google.common.base.Splitter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The data directories of a broker. Requests can change the last three values.
 *
 * @param directories absolute; at least one
 * @param metadata where a controller in the same process has its log
 * @param rebuildDelayMs -1 for never
 * @param cordoned as {@link #cordons} takes it
 * @param moveRate bytes per second
 */
public record DiskConfig(
        List<Path> directories,
        Path metadata,
        long failureTimeoutMs,
        long rebuildDelayMs,
        boolean balances,
        String cordoned,
        long moveRate) {
    public static final String FAILURE_TIMEOUT = "log.dir.failure.timeout.ms";
    public static final String BALANCE = "log.dir.balance.enable";
    public static final String CORDONED = "cordoned.log.dirs";
    public static final String MOVE_RATE = "replica.alter.log.dirs.io.max.bytes.per.second";

    private static final String ALL = "*";
    static final Splitter ENTRIES = Splitter.on(',').trimResults().omitEmptyStrings();

    static DiskConfig read(ConfigReader reader) {
        List<Path> directories = DataPaths.broker(reader);
        DiskConfig config = new DiskConfig(
                directories,
                DataPaths.metadata(reader, directories),
                reader.number(FAILURE_TIMEOUT),
                reader.number("log.dir.rebuild.delay.ms"),
                reader.flag(BALANCE),
                reader.text(CORDONED),
                reader.number(MOVE_RATE));
        config.cordonProblem(config.cordoned).ifPresent(reader::problem);
        return config;
    }

    public boolean several() {
        return directories.size() > 1;
    }

    /** Explains why this broker cannot have that value of {@value #CORDONED}. */
    public Optional<String> cordonProblem(String value) {
        return starProblem(value)
                .or(() -> ENTRIES.splitToStream(value)
                        .filter(entry ->
                                !entry.equals(ALL) && directories.stream().noneMatch(one -> names(entry, one)))
                        .findFirst()
                        .map(entry -> CORDONED + " takes " + ALL + " or entries of log.dirs, and " + entry
                                + " is none of " + directories));
    }

    /** Explains why no broker can have that value of {@value #CORDONED}. */
    public static Optional<String> starProblem(String value) {
        List<String> entries = ENTRIES.splitToStream(value).distinct().toList();
        return entries.contains(ALL) && entries.size() > 1
                ? Optional.of("When " + CORDONED + " is set to " + ALL + ", it must not contain other values")
                : Optional.empty();
    }

    /** @param value paths with commas between them, or a star for all */
    public static boolean cordons(String value, Path directory) {
        return ENTRIES.splitToStream(value).anyMatch(entry -> entry.equals(ALL) || names(entry, directory));
    }

    /** True if a user's text means that directory. */
    public static boolean names(String text, Path directory) {
        try {
            return Path.of(text).toAbsolutePath().normalize().equals(directory);
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
