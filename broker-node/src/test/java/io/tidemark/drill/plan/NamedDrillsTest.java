package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the drills in config/drills can be read. */
@Tag("core")
class NamedDrillsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve("config/drills"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void drillCanBeReadAndHasTheNameOfItsFile(Path file) throws IOException {
        Drill drill = DrillReader.read(file.toString(), Files.readString(file));
        assertThat(file.getFileName()).hasToString(drill.name() + ".yaml");
    }
}
