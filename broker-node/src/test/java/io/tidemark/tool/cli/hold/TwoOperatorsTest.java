package io.tidemark.tool.cli.hold;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real commands at the same time. The machines are folders, which a stand-in for ssh enters. */
@Tag("cluster")
class TwoOperatorsTest {
    /** Every command but a claim waits here, and so keeps its hold. The third machine is away. */
    private static final String SSH = """
            #!/bin/bash
            host=${*: -2:1} command=${*: -1}
            [[ $host != 198.51.100.3 ]] || { echo "No route to host" >&2; exit 255; }
            mkdir -p "$MACHINES/$host" && cd "$MACHINES/$host"
            [[ $command != *"bash -s"* ]] || exec sh -c "$command"
            : >"$HOME/at-work"
            exec sleep 600
            """;

    @TempDir
    private Path folder;

    private final List<ProcessHandle> started = new ArrayList<>();

    @BeforeEach
    void standIn() throws IOException {
        Path ssh =
                Files.writeString(Files.createDirectories(folder.resolve("bin")).resolve("ssh"), SSH);
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
    }

    @AfterEach
    void end() {
        started.stream().flatMap(ProcessHandle::descendants).toList().forEach(ProcessHandle::destroyForcibly);
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private Process start(String operator, String command) throws IOException {
        Path home = Files.createDirectories(folder.resolve(operator));
        List<String> words = new ArrayList<>(
                List.of(Path.of("../scripts/cluster.sh").toAbsolutePath().toString(), "--inventory", "shop.conf"));
        words.addAll(List.of(command.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile());
        builder.environment().put("TIDEMARK_CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().remove("XDG_STATE_HOME");
        builder.environment().put("HOME", home.toString());
        builder.environment().put("MACHINES", folder.toString());
        builder.environment().put("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment()
                .put("TIDEMARK_SSH_CONTROL_DIR", home.resolve("ssh").toString());
        Process process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    private String fails(String operator, String command) throws Exception {
        Process process = start(operator, command);
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        String output = Files.readString(folder.resolve(operator).resolve("output"));
        assertThat(process.exitValue()).as(output).isEqualTo(1);
        return output;
    }

    private Process atWork(String operator, String command) throws IOException {
        Process process = start(operator, command);
        await().atMost(PATIENCE).until(() -> !process.isAlive() || Files.exists(folder.resolve(operator + "/at-work")));
        assertThat(process.isAlive())
                .as(Files.readString(folder.resolve(operator + "/output")))
                .isTrue();
        return process;
    }

    @Test
    void firstDeployKeepsOthersOutUntilItIsKilled() throws Exception {
        Files.writeString(folder.resolve("tidemark.tar.gz"), "");
        Files.writeString(folder.resolve("shop.conf"), """
                security none
                101 controller 198.51.100.1 19093 c
                1 broker 198.51.100.2 19092 b
                2 broker 198.51.100.3 19092 b
                """);
        Process first = atWork("anna", "deploy --tarball tidemark.tar.gz");

        assertThat(fails("ben", "deploy --tarball tidemark.tar.gz"))
                .contains(System.getProperty("user.name") + " on ")
                .contains("holds the cluster for \"deploy --tarball tidemark.tar.gz\" since 2")
                .contains("(process " + first.pid() + ")");
        assertThat(folder.resolve("ben/at-work")).doesNotExist();
        atWork("in-an-emergency", "stop 1 --force");

        // The children live on, as nodes and kept connections do.
        first.descendants().forEach(started::add);
        List<ProcessHandle> holders = first.descendants()
                .filter(child -> child.info().commandLine().orElse("").contains("bash -s"))
                .toList();
        assertThat(holders).isNotEmpty();
        first.destroyForcibly().waitFor();
        await().atMost(PATIENCE)
                .until(() -> holders.stream()
                        .allMatch(holder -> holder.info().command().isEmpty()));
        atWork("ben", "deploy --tarball tidemark.tar.gz");
    }

    @Test
    void rollKeepsOthersOutOfAClusterOnThisMachine() throws Exception {
        Files.writeString(
                folder.resolve("shop.conf"),
                "set all health.port=-1\n101 controller 127.0.0.1 " + FreePorts.next() + " c\n");
        Files.writeString(
                Files.createDirectories(folder.resolve("data")).resolve("cluster.id"), "AAAAAAAAAAAAAAAAAAAAAA\n");
        // The cluster is down, so the roll waits for its health.
        Process first = start("anna", "--data data roll --timeout 10m");
        await().atMost(PATIENCE)
                .until(() -> Files.readString(folder.resolve("anna/output")).contains("not asked"));

        assertThat(fails("ben", "--data data restart 101"))
                .contains("holds the cluster for \"roll --timeout 10m\"", "(process " + first.pid() + ")");
    }
}
