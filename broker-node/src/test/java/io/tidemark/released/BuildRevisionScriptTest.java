package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when the kept jars of a release are used. Stand-ins take the place of git and Maven. */
@Tag("cluster")
class BuildRevisionScriptTest {
    private static final String BUILD = "scripts/dev/build-revision.sh abc jars";

    @TempDir
    Path work;

    private Build build;

    @BeforeEach
    void writeStandIns() throws IOException {
        Files.writeString(work.resolve("pom.xml"), "");
        standIn("git", "[ \"$3\" = cat-file ] || tar -c -C \"$WORK\" pom.xml");
        standIn(
                "mvn",
                "echo built >>\"$WORK/builds\"; mkdir -p broker-node/target/lib; cd broker-node/target;"
                        + " echo node >broker-node-1.jar; echo library >lib/library.jar");
        build = new Build(
                Path.of("..").toAbsolutePath(),
                Map.of("PATH", work + ":" + System.getenv("PATH"), "WORK", work.toString()));
    }

    private void standIn(String name, String program) throws IOException {
        Path file = Files.writeString(work.resolve(name), "#!/bin/sh\n" + program + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private int buildsAfter(String commands) throws Exception {
        Build.Result result = build.bash("set -e; " + commands, work);
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(work.resolve("jars/library.jar")).hasContent("library");
        assertThat(work.resolve("jars/other.jar")).doesNotExist();
        return Files.readAllLines(work.resolve("builds")).size();
    }

    @Test
    void soundJarsAreNotBuiltAgain() throws Exception {
        assertThat(buildsAfter(BUILD + "; " + BUILD)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm jars/.built",
                ": >jars/.built",
                "rm jars/library.jar",
                "rm jars/*.jar",
                "echo librarY >jars/library.jar",
                "echo other >jars/other.jar",
                "scripts/dev/build-revision.sh another jars; echo built >builds"
            })
    void otherJarsThanThoseOfTheBuildAreReplaced(String damage) throws Exception {
        assertThat(buildsAfter(BUILD + "; " + damage + "; " + BUILD)).isEqualTo(2);
    }
}
