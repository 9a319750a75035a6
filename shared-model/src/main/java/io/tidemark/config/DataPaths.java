package io.tidemark.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/** Reads the keys for data directories. A controller has one, which may be one of the broker's. */
final class DataPaths {
    private static final Path STAND_IN = Path.of("data");

    private DataPaths() {}

    /** Reads the broker's directories from {@code log.dirs}, or from {@code log.dir} if that is not given. */
    static List<Path> broker(ConfigReader reader) {
        boolean many = reader.has("log.dirs");
        boolean one = reader.has("log.dir");
        if (!many && !one) {
            reader.problem("log.dirs is missing");
        }
        return reader.value(
                "log.dirs", reader.value("log.dir", List.of(STAND_IN), DataPaths::parseAll), DataPaths::parseAll);
    }

    /** Reads {@code metadata.log.dir}, which defaults to the broker's first directory. */
    static Path controller(ConfigReader reader) {
        boolean metadata = reader.has("metadata.log.dir");
        boolean data = reader.has("log.dirs") | reader.has("log.dir");
        if (!metadata && !data) {
            reader.problem("metadata.log.dir and log.dirs are missing");
        }
        Path shared = data ? broker(reader).get(0) : STAND_IN;
        return reader.value("metadata.log.dir", shared, DataPaths::parse);
    }

    /** Like {@link #controller}, and leaves all complaints to that. */
    static Path metadata(ConfigReader reader, List<Path> ofBroker) {
        String text = reader.peek("metadata.log.dir");
        return text.isEmpty()
                ? ofBroker.get(0)
                : ofBroker.stream()
                        .filter(one -> DiskConfig.names(text, one))
                        .findFirst()
                        .orElse(STAND_IN);
    }

    /** Reads {@code mirror.sources.dir}, which defaults to a folder in the broker's first directory. */
    static Path mirrorSources(ConfigReader reader, List<Path> ofBroker) {
        return reader.value("mirror.sources.dir", ofBroker.get(0).resolve("mirror-sources"), DataPaths::parse);
    }

    private static List<Path> parseAll(String text) {
        List<Path> paths =
                DiskConfig.ENTRIES.splitToStream(text).map(DataPaths::parse).toList();
        if (paths.isEmpty()) {
            throw new IllegalArgumentException("expected a directory");
        }
        for (Path path : paths) {
            if (paths.stream().filter(path::startsWith).count() > 1) {
                throw new IllegalArgumentException(
                        "expected separate directories, but " + path + " is named twice, or lies in another");
            }
        }
        return paths;
    }

    private static Path parse(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("expected a directory");
        }
        if (text.indexOf(',') >= 0) {
            throw new IllegalArgumentException("expected one directory");
        }
        try {
            return Path.of(text).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("expected a directory: " + e.getReason(), e);
        }
    }
}
