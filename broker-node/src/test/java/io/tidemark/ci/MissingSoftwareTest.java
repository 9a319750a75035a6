package io.tidemark.ci;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.console.Browser;
import io.tidemark.node.ProcessStart;
import io.tidemark.server.Prometheus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** A class that starts optional software skips its test where that software is missing, whichever test uses it. */
@Tag("cluster")
class MissingSoftwareTest {
    /** Runs in a process of its own, because only a new process can have another PATH. */
    public static void main(String[] arguments) {
        ProcessStart.begin();
        assertThatThrownBy(() -> new Browser("http://127.0.0.1:1/")).isInstanceOf(TestAbortedException.class);
        assertThatThrownBy(() -> Prometheus.start(Path.of("."), List.of(), List.of()))
                .isInstanceOf(TestAbortedException.class);
    }

    @Test
    void chromiumWithoutItsDriverSkipsTheTest(@TempDir Path root) throws Exception {
        Path programs = programsWithout(root, Set.of("chromium", "chromedriver", "prometheus"));
        Files.createSymbolicLink(programs.resolve("chromium"), programs.resolve("false"));
        Files.createSymbolicLink(root.resolve("scripts"), Path.of("../scripts").toAbsolutePath());
        Path module = Files.createDirectory(root.resolve("module"));
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        MissingSoftwareTest.class.getName())
                .directory(module.toFile())
                .redirectErrorStream(true);
        builder.environment().put("PATH", programs.toString());

        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(module.resolve("target/left-out").toFile().list())
                .containsExactlyInAnyOrder("browser-driver", "prometheus");
    }

    /** Returns a folder with links to all other programs of the PATH. */
    private static Path programsWithout(Path root, Set<String> missing) throws IOException {
        Path programs = Files.createDirectory(root.resolve("bin"));
        for (String folder : System.getenv("PATH").split(":")) {
            File[] files = new File(folder).listFiles(file -> !missing.contains(file.getName()));
            for (File file : files == null ? new File[0] : files) {
                Path link = programs.resolve(file.getName());
                if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                    Files.createSymbolicLink(link, file.toPath().toAbsolutePath());
                }
            }
        }
        return programs;
    }
}
