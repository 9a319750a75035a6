package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deploys to a machine whose nodes run on Java 17. A stand-in for ssh runs the commands on this machine. */
@Tag("cluster")
class OldJavaTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath().normalize();

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource({
        "old, '', java_home in the line",
        "new, old java, systemctl edit --full tidemark-far-101.service",
        "new, new, ''",
        "new, '', ''"
    })
    void nextStartKeepsAVersionThatItsJavaCanRun(String ofHost, String ofUnit, String remedy) throws Exception {
        for (String old : List.of("old", "old java")) {
            program(old + "/bin/java", "echo 'openjdk version \"17.0.9\"' >&2");
        }
        Files.createSymbolicLink(root.resolve("new"), Path.of(System.getProperty("java.home")));
        program("bin/ssh", "exec sh -c \"${!#}\"");
        program("bin/systemctl", ofUnit.isEmpty() ? "echo" : "echo 'A=b \"JAVA_HOME=" + root.resolve(ofUnit) + "\"'");
        Path current = Files.createSymbolicLink(root.resolve("current"), Path.of("versions/running"));
        Path inventory = Files.writeString(root.resolve("shop.conf"), """
                security none
                host all install=%1$s data=%1$s/far java_home=%1$s/%2$s
                101 controller 192.0.2.1 19093 c
                """.formatted(root, ofHost));
        String tarball = root.resolve("next.tar.gz").toString();
        String pack = "tar -czf \"$0\" -C \"$1\" --transform 's,^,top/bin/,' tidemark lib.sh secure.sh";
        assertThat(ScriptsTest.run(List.of("-c", pack, tarball, SCRIPTS.toString()), Map.of())
                        .status())
                .isZero();

        ScriptsTest.Result deploy = ScriptsTest.run(
                List.of(SCRIPTS + "/cluster.sh", "--inventory", inventory.toString(), "deploy", "--tarball", tarball),
                Map.of(
                        "TIDEMARK_CLASSPATH", System.getProperty("java.class.path"),
                        "TIDEMARK_SSH_CONTROL_DIR", root + "/ssh",
                        "XDG_STATE_HOME", root + "/state",
                        "PATH", root + "/bin:" + System.getenv("PATH")));

        if (remedy.isEmpty()) {
            assertThat(Files.readSymbolicLink(current))
                    .as(deploy.toString())
                    .asString()
                    .startsWith("versions/next-");
        } else {
            assertThat(Files.readSymbolicLink(current)).hasToString("versions/running");
            assertThat(deploy.out() + deploy.err()).contains("17.0.9", "needs Java 25", remedy);
            assertThat(deploy.status()).isOne();
        }
    }

    private void program(String name, String commands) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/bash\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
