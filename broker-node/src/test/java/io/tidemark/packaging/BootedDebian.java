package io.tidemark.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.TestSoftware;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A minimal Debian in a container, with systemd as its first process, sshd and polkit. Its only network leads to a second namespace, in
 * which the operator's commands run.
 */
final class BootedDebian implements AutoCloseable {
    static final String ADDRESS = "10.98.0.2";
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final int MOST_SECONDS = 600;

    /** The machine's files. */
    final Path root;

    private final Path folder;
    private final String machineNetwork = "tidemark-" + ProcessHandle.current().pid() + "-machine";
    private final String operatorNetwork = machineNetwork.replace("machine", "operator");
    private Process container;

    BootedDebian(Path folder) throws Exception {
        TestSoftware.require(TestSoftware.SYSTEMD);
        this.folder = folder;
        this.root = folder.resolve("debian");
        Path pristine = Packages.debian(
                folder, "systemd", "systemd-sysv", "dbus", "libpam-systemd", "polkitd", "openssh-server");
        Packages.succeeds(List.of("cp", "-a", pristine.toString(), root.toString()), folder);
    }

    /** Creates the networks, and boots for the first time. */
    void start() throws Exception {
        Packages.succeeds(List.of("sh", "-ec", """
                ip netns add "$0"
                ip netns add "$1"
                ip -n "$0" link add eth0 type veth peer name eth0 netns "$1"
                ip -n "$0" address add "$2/24" dev eth0
                ip -n "$1" address add 10.98.0.1/24 dev eth0
                for network in "$0" "$1"; do ip -n "$network" link set lo up; ip -n "$network" link set eth0 up; done
                """, machineNetwork, operatorNetwork, ADDRESS), folder);
        boot();
    }

    private void boot() throws IOException {
        container = new ProcessBuilder(
                        "systemd-nspawn",
                        "--boot",
                        "--register=no",
                        "--keep-unit",
                        "--console=read-only",
                        "--link-journal=no",
                        "--resolv-conf=off",
                        "--network-namespace-path=/run/netns/" + machineNetwork,
                        "--directory=" + root)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("console.log").toFile()))
                .start();
        await("the boot")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .failFast(() -> assertThat(container.isAlive())
                        .as(() -> contentOf(folder.resolve("console.log").toFile()))
                        .isTrue())
                .ignoreExceptions()
                .until(() -> run("systemctl is-system-running").output().matches("(running|degraded)\\s*"));
    }

    /** Stops all services in order, and boots again. */
    void reboot() throws Exception {
        run("systemctl reboot");
        await("the shutdown").atMost(PATIENCE).until(() -> !container.isAlive());
        boot();
    }

    /** Runs a line of the shell on the machine, as root. */
    Run run(String line) throws Exception {
        long systemd = container.children().findFirst().orElseThrow().pid();
        return ProcessCluster.run(
                List.of(
                        "nsenter",
                        "--all",
                        "--target",
                        String.valueOf(systemd),
                        "env",
                        "-i",
                        "PATH=/usr/sbin:/usr/bin",
                        "bash",
                        "-ec",
                        line),
                Map.of(),
                folder,
                MOST_SECONDS);
    }

    /** Like {@link #run}, and returns the output without its last line break. */
    String succeeds(String line) throws Exception {
        Run run = run(line);
        assertThat(run.status()).as(line + ": " + run.output()).isZero();
        return run.output().strip();
    }

    /** Runs a command on the operator's side of the network, and returns its output. */
    String operate(Map<String, String> environment, List<String> command) throws Exception {
        List<String> words = new ArrayList<>(List.of("ip", "netns", "exec", operatorNetwork));
        words.addAll(command);
        Run run = ProcessCluster.run(words, environment, folder, MOST_SECONDS);
        String journal = run.status() == 0
                ? ""
                : run("journalctl --no-pager --lines 15 --unit 'tidemark*'").output();
        assertThat(run.status()).as("%s: %s%s", command, run.output(), journal).isZero();
        return run.output();
    }

    /** The end of a namespace's first process ends all others. */
    @Override
    public void close() throws Exception {
        if (container != null) {
            container.children().forEach(ProcessHandle::destroyForcibly);
            await("the end of the container").atMost(PATIENCE).until(() -> !container.isAlive());
        }
        // systemd-nspawn has made two cgroups below those of this process.
        String cgroups = """
                for own in "systemd$(sed -n 's/.*:name=systemd://p' /proc/self/cgroup)" {unified,.}"$(sed -n 's/^0:://p' /proc/self/cgroup)"; do
                  find "/sys/fs/cgroup/$own"/{payload,supervisor} -depth -type d -delete
                done""";
        ProcessCluster.run(List.of("bash", "-c", cgroups), Map.of(), folder, MOST_SECONDS);
        for (String network : List.of(machineNetwork, operatorNetwork)) {
            ProcessCluster.run(List.of("ip", "netns", "delete", network), Map.of(), folder, MOST_SECONDS);
        }
    }
}
