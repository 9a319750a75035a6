package io.tidemark.broker.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The folder of the schedules that once failed. {@link SavedSchedulesTest} runs each of them. */
final class SavedSchedules {
    private static final Path IN_MODULE = Path.of("src/test/resources/io/tidemark/broker/sim/schedules");

    /** Tests run in their module's folder, and scripts in the project's. */
    private static final Path FOLDER =
            Files.isDirectory(IN_MODULE) ? IN_MODULE : Path.of("broker-node").resolve(IN_MODULE);

    private static final String SUFFIX = ".txt";

    private SavedSchedules() {}

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString().replace(SUFFIX, ""))
                    .sorted()
                    .toList();
        }
    }

    /** Reads the saved schedule of that name, or else the file with that path. */
    static Schedule read(String name) {
        Path saved = FOLDER.resolve(name + SUFFIX);
        Path file = Files.exists(saved) ? saved : Path.of(name);
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException(name + " is no file, and no schedule in " + FOLDER);
        }
        try {
            return Schedule.parse(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the file that a schedule of this name would get, unless the name is taken or illegal. */
    static Path newFile(String name) {
        Path file = FOLDER.resolve(name + SUFFIX);
        if (!name.matches("[a-z0-9-]+") || Files.exists(file)) {
            throw new IllegalArgumentException(
                    "a schedule needs a new name of small letters, digits and hyphens, not \"" + name + "\"");
        }
        return file;
    }
}
