package io.tidemark.ci;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a copy of {@code build.sh} with a stand-in for Maven, which overwrites a jar in place as Maven does. */
@Tag("cluster")
class BuildScriptTest {
    @TempDir
    private Path root;

    /** A node of this machine loads its classes from the jars of the source tree for as long as it runs. */
    @ParameterizedTest
    @ValueSource(strings = {"broker-node-1.jar", "lib/shared-model-1.jar", "lib/metadata-quorum-1.jar"})
    void runningNodeKeepsItsJar(String name) throws Exception {
        Path jar = root.resolve("broker-node/target").resolve(name);
        write(jar, "old");

        try (InputStream ofNode = Files.newInputStream(jar)) {
            buildWith("printf new >'" + jar + "'");
            assertThat(jar).hasContent("new");
            assertThat(ofNode).hasContent("old");
        }
    }

    /** {@code ReleaseTest} shows with the real Maven that this profile compiles no test. */
    @Test
    void firstBuildLeavesOutTheTests() throws Exception {
        buildWith("echo \"$@\"");
        assertThat(root.resolve("target/build.log")).content().contains("-Pwithout-tests");
    }

    @Test
    void testsThatWereCompiledOnceFollowTheSources() throws Exception {
        Files.createDirectories(root.resolve("shared-model/target/maven-status/maven-compiler-plugin/testCompile"));
        buildWith("echo \"$@\"");
        assertThat(root.resolve("target/build.log"))
                .content()
                .contains("-DskipTests")
                .doesNotContain("without-tests");
    }

    private void buildWith(String maven) throws Exception {
        for (String script : new String[] {"scripts/lib.sh", "scripts/dev/build.sh"}) {
            write(root.resolve(script), Files.readString(Path.of("..", script)));
        }
        write(root.resolve("scripts/class-archives.sh"), "#!/usr/bin/env bash\n");
        write(root.resolve("bin/mvn"), "#!/usr/bin/env bash\n" + maven + "\n");
        ProcessBuilder build =
                new ProcessBuilder(root.resolve("scripts/dev/build.sh").toString()).redirectErrorStream(true);
        build.environment().merge("PATH", root.resolve("bin") + ":", (path, first) -> first + path);
        Process process = build.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
