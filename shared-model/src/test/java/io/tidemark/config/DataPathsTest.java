package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which directories a node takes from a list of several. */
@Tag("core")
class DataPathsTest {
    /** The broker must not unlock the directory of a controller in its process when that disk fails. */
    @ParameterizedTest
    @CsvSource({"log.dir, /unused, /a", "metadata.log.dir, /a, /a", "metadata.log.dir, /b/, /b"})
    void brokerKnowsTheDirectoryOfItsController(String key, String value, String expected) {
        ConfigReader reader = new ConfigReader("test", Map.of("log.dirs", "/a,/b", key, value));

        assertThat(DataPaths.controller(reader)).hasToString(expected);
        assertThat(DiskConfig.read(reader).metadata()).hasToString(expected);
    }

    @Test
    void everyEntryOfAListMayBeginWithTheHomeDirectory() {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));

        assertThat(SavedText.withHome(Map.of("log.dirs", "~/a,/b/~/c, ~/d,~/e", "ssl.keystore.location", "/a,~/b")))
                .containsEntry("log.dirs", home + "/a,/b/~/c," + home + "/d," + home + "/e")
                .containsEntry("ssl.keystore.location", "/a,~/b");
    }

    @Test
    void listInTheSingularKeyMayBeginWithTheHomeDirectoryToo() {
        assertThat(SavedText.withHome(Map.of("log.dir", "~/a,~/b")).get("log.dir"))
                .doesNotContain("~/");
    }

    /** Earlier releases have stored data there, and a second disk must not hide it. */
    @Test
    void firstEntryStaysInAFolderNamedTilde() throws IOException {
        Path old = Path.of("~/old-records");
        Files.createDirectories(old);
        try {
            assertThat(SavedText.withHome(Map.of("log.dirs", old + ",/b"))).containsEntry("log.dirs", old + ",/b");
        } finally {
            Files.delete(old);
            Files.delete(old.getParent());
        }
    }

    /** Version 0.3 expanded only the start of a value, and only if the whole value was no existing path. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.dirs          | ~/both     | ~/both
            log.dirs          | ~/both,/b  | HOME/both,/b
            log.dirs          | ~/both ,/b | HOME/both,/b
            log.dirs          | ~/both,    | HOME/both
            log.dirs          | ,~/both    | ~/both
            log.dirs          | /b,~/both  | /b,~/both
            log.dir           | ~/both,/b  | HOME/both,/b
            cordoned.log.dirs | ~/both,/b  | HOME/both,/b
            metadata.log.dir  | ~/both     | ~/both
            """)
    void pathThatExistsInBothPlacesKeepsItsReleasedMeaning(
            String key, String value, String expected, @TempDir Path home) throws IOException {
        Path literal = Path.of("~/both");
        Files.createDirectories(literal);
        try {
            Files.createDirectory(home.resolve("both"));
            assertThat(SavedText.withHome(Map.of(key, value), home.toString()))
                    .containsEntry(key, expected.replace("HOME", home.toString()));
        } finally {
            Files.delete(literal);
            Files.delete(literal.getParent());
        }
    }
}
