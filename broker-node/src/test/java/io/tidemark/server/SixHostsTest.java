package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.server.ProcessCluster.Run;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node each on six machines that only ssh reaches: network namespaces with an address and an sshd of their own. Skipped
 * where there is no sshd or no namespace can be made.
 */
@Tag("long")
class SixHostsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path SCRIPTS = ROOT.resolve("scripts");

    private final String lab = "tm" + ProcessHandle.current().pid();

    /** Not in the temporary directory: the path of a socket has to be short. */
    private final Path connections = Path.of("/tmp", lab);

    @TempDir
    Path directory;

    private boolean started;

    @BeforeEach
    void start() throws Exception {
        TestSoftware.require(TestSoftware.HOSTS, TestSoftware.SSHD);
        started = true;
        Run up = lab("up", directory.resolve("keys").toString(), lab);
        assertThat(up.status()).as(up.output()).isZero();
    }

    @AfterEach
    void stop() throws Exception {
        if (!started) {
            return;
        }
        Run down = lab("down", directory.resolve("keys").toString(), lab);
        if (Files.exists(connections)) {
            try (Stream<Path> left = Files.list(connections)) {
                for (Path socket : left.toList()) {
                    Files.delete(socket);
                }
            }
            Files.delete(connections);
        }
        assertThat(down.status()).as(down.output()).isZero();
    }

    @Test
    void deployedOperatedAndRolledOverSsh() throws Exception {
        Path tarball = directory.resolve("tidemark.tar.gz");
        Run dist = run(
                Map.of("TIDEMARK_CLASSPATH", deployedClassPath()),
                SCRIPTS.resolve("dist.sh").toString(),
                "--out",
                tarball.toString());
        assertThat(dist.status()).as(dist.output()).isZero();
        // Each new machine records its classes, and all share the cores of this one. So the inventory grows in two
        // steps.
        writeInventory(1, 4, 5);
        for (int version = 1; version <= 3; version++) {
            Path earlier = Files.createDirectories(installation(4).resolve("earlier-" + version));
            assertThat(earlier.toFile().setLastModified(version * 1_000_000_000L))
                    .isTrue();
        }
        succeeds("deploy", "--tarball", tarball.toString());
        writeInventory(1, 2, 3, 4, 5, 6);
        Run deployed = succeeds("deploy", "--tarball", tarball.toString(), "--start");
        theUnitFits();
        nodesStartFromRecordedClasses(deployed.output());
        assertThat(installation(4).toFile().list()).hasSize(3).contains("earlier-2", "earlier-3");
        List<String> acked = new ArrayList<>(client("write", "0", "300", "orders", "3"));
        assertThat(acked).hasSize(300);

        consoleIsReachedThroughATunnel();
        drillRunsOverSshBesideTheTopicOfTheSameName();

        long before = process(2);
        Run rolled = succeeds("roll", "2");
        assertThat(rolled.output()).contains("node 2 is safe to stop", "rolled 1 node in", "restarted, healthy after");
        long after = process(2);
        assertThat(after).isNotEqualTo(before);

        lab("unplug", lab, "6");
        Run unsafe = cluster("safe-to-stop", "2");
        assertThat(unsafe.status()).as(unsafe.output()).isEqualTo(1);
        assertThat(unsafe.output()).contains("partitions would refuse acks=all", "orders-0: ", "min ISR is 2");
        assertThat(cluster("stop", "2").output()).contains("node 2 was not stopped");
        acked.addAll(client("write", "300", "400", "single", "1"));
        Run status = cluster("status");
        assertThat(status.output())
                .as("one machine that is away hides no other")
                .contains("10.99.0.6: cannot be reached over ssh")
                .containsPattern("\n3 +broker +10.99.0.6:19092 +unreachable");
        lab("plug", lab, "6");
        succeeds("wait-healthy");

        Run refused = cluster("roll", "2");
        assertThat(refused.status())
                .as("broker 2 has a partition alone: " + refused.output())
                .isEqualTo(1);
        assertThat(refused.output())
                .contains(
                        "would have no leader",
                        "  single-",
                        "there is no other replica",
                        "2      broker      not restarted");
        Run dry = succeeds("--dry-run", "stop", "2");
        assertThat(dry.output()).startsWith("ssh ").contains("10.99.0.5", "stop 2");
        assertThat(process(2)).as("refused, and a dry run").isEqualTo(after);
        assertThat(client("read")).containsExactlyInAnyOrderElementsOf(acked);

        Run down = succeeds("down");
        assertThat(down.output().lines()).hasSize(6).allMatch(line -> line.startsWith("stopped: "));
        assertThat(cluster("stop", "2").output()).contains("10.99.0.5: ", "node 2 is not running");
        stoppedNodesAreExaminedOverSsh();
    }

    private void stoppedNodesAreExaminedOverSsh() throws Exception {
        assertThat(cluster("check", "--no-load", "--all").output())
                .contains("broker 2: It is stopped", "controller 103: It reaches 5 ports")
                .as("without a controller, only the topics and backups are left out")
                .contains("The topics and backups were not examined", ", 1 not examined");
        assertThat(ProcessHandle.allProcesses()
                        .map(process -> process.info().commandLine().orElse("")))
                .noneMatch(line -> line.contains(directory.toString()) && line.contains("stand-in"));
        Path bundle = directory.resolve("bundle.zip");
        assertThat(succeeds("bundle", bundle.toString()).output().lines().filter(line -> line.startsWith("missing")))
                .hasSize(7)
                .allMatch(line -> line.matches(".*(the node is stopped|no broker answers)"));
    }

    private void consoleIsReachedThroughATunnel() throws Exception {
        Path visit = Files.writeString(directory.resolve("visit"), """
                #!/bin/bash
                (exec 3<>/dev/tcp/10.99.0.5/23092) 2>/dev/null && exit 1
                exec 4< <(exec "$@")
                trap "kill $!" EXIT
                read -r address <&4 && echo "$address"
                exec 3<>/dev/tcp/127.0.0.1/24000
                printf '%s\\r\\n' 'GET /api/v1/login HTTP/1.0' 'Host: localhost' 'X-Tidemark-Console: 1' '' >&3
                cat <&3
                """);
        assertThat(visit.toFile().setExecutable(true)).isTrue();
        Run visited = script(
                visit.toString(),
                List.of(
                        SCRIPTS.resolve("tidemark").toString(),
                        "console",
                        "2",
                        "--port",
                        "24000",
                        "--data",
                        directory.resolve("operator").toString()));
        assertThat(visited.output()).contains("http://127.0.0.1:24000/", "\"broker\":2");
    }

    private void drillRunsOverSshBesideTheTopicOfTheSameName() throws Exception {
        Path file = Files.writeString(directory.resolve("rack.yaml"), """
                name: rack
                promise: The loss of a rack and of a controller's machine loses nothing.
                cluster: {topics: [{name: orders}]}
                workload: {producers: [{name: steady, acks: all, rate: 50}]}
                steps: [{at: 0s, do: kill, node: [rack r1, host 10.99.0.3], for: 1s}]
                length: 1s
                """);
        long before = process(1);

        Run drill = script(
                "drill.sh",
                List.of(
                        "run",
                        file.toString(),
                        "--cluster-id",
                        succeeds("cluster-id").output().strip(),
                        "--cluster-data",
                        directory.resolve("operator").toString(),
                        "--report",
                        directory.toString()));

        assertThat(drill.status()).as(drill.output()).isZero();
        assertThat(drill.output())
                .contains("cluster six (inventory ", "ready: 1, 103", "ok  replicas-differ", "ok  metadata-differs");
        assertThat(process(1)).isNotEqualTo(before);
        assertThat(succeeds("wait-healthy").output()).contains("3 brokers, 3 partitions");
    }

    private Path installation(int machine) {
        return directory.resolve("machine-" + machine + "/install/versions");
    }

    private void nodesStartFromRecordedClasses(String deployed) throws IOException {
        for (String role : List.of("controller", "broker")) {
            int machine = role.equals("controller") ? 2 : 5;
            long node = role.equals("controller") ? process(machine, 102) : process(2);
            Path archives = installation(machine).resolveSibling("current/archives");
            assertThat(Files.readString(Path.of("/proc/" + node + "/maps")))
                    .as(deployed)
                    .contains(archives.toRealPath() + "/" + role + "-");
        }
    }

    private void theUnitFits() throws IOException {
        Path machine = directory.resolve("machine-4");
        assertThat(Files.readString(machine.resolve("data/config/tidemark-data-1.service")))
                .contains(
                        "ExecStart=\"" + machine.resolve("install/current/bin/cluster.sh") + "\" --inventory \""
                                + machine.resolve("data/inventory.conf") + "\" --data \"" + machine.resolve("data")
                                + "\" run 1\n",
                        "Restart=on-failure\n",
                        "TimeoutStopSec=35\n");
    }

    private long process(int broker) throws IOException {
        return process(3 + broker, broker);
    }

    private long process(int machine, int node) throws IOException {
        return Long.parseLong(
                Files.readString(directory.resolve("machine-" + machine + "/data/run/node-" + node + ".pid"))
                        .strip());
    }

    private void writeInventory(int... machines) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("host all user=root port=2222 java_home=" + System.getProperty("java.home"));
        lines.add("host all identity=" + directory.resolve("keys/operator") + " known_hosts="
                + directory.resolve("keys/known_hosts"));
        for (int n : machines) {
            Path machine = directory.resolve("machine-" + n);
            lines.add("host 10.99.0." + n + " install=" + machine.resolve("install") + " data="
                    + machine.resolve("data"));
            lines.add(
                    n <= 3
                            ? "10" + n + " controller 10.99.0." + n + " 19101 controller"
                            : n - 3 + " broker 10.99.0." + n + " 19092 broker broker.rack=r" + (n - 3));
        }
        lines.add("security none");
        lines.add("set all default.replication.factor=3");
        lines.add("set all min.insync.replicas=2");
        Files.write(directory.resolve("six.conf"), lines);
    }

    /** What runs a node, as jars and folders, with the native library of this machine's kind only. */
    private String deployedClassPath() throws IOException {
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (NodeClasses.OF_TESTS.stream().noneMatch(entry::contains)) {
                entries.add(entry.contains("rocksdbjni") ? slim(Path.of(entry)).toString() : entry);
            }
        }
        return String.join(File.pathSeparator, entries);
    }

    private Path slim(Path jar) throws IOException {
        String wanted = System.getProperty("os.arch").equals("amd64") ? "linux64" : System.getProperty("os.arch");
        Path slim = directory.resolve(jar.getFileName());
        try (ZipFile all = new ZipFile(jar.toFile());
                OutputStream file = Files.newOutputStream(slim);
                ZipOutputStream some = new ZipOutputStream(file)) {
            some.setLevel(1);
            for (ZipEntry entry : Collections.list(all.entries())) {
                if (!entry.getName().startsWith("librocksdbjni")
                        || entry.getName().contains(wanted)) {
                    some.putNextEntry(new ZipEntry(entry.getName()));
                    try (InputStream content = all.getInputStream(entry)) {
                        content.transferTo(some);
                    }
                }
            }
        }
        return slim;
    }

    private List<String> client(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "ip",
                "netns",
                "exec",
                lab + "-0",
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                SixHostsClient.class.getName(),
                IntStream.rangeClosed(4, 6)
                        .mapToObj(n -> "10.99.0." + n + ":19092")
                        .collect(Collectors.joining(","))));
        command.addAll(List.of(arguments));
        Run client = run(Map.of(), command.toArray(String[]::new));
        assertThat(client.status()).as(client.output()).isZero();
        return client.output().lines().filter(line -> line.matches("[0-9]+")).toList();
    }

    private Run succeeds(String... arguments) throws Exception {
        Run run = cluster(arguments);
        assertThat(run.status()).as(run.output()).isZero();
        return run;
    }

    /** The operator's script, on the operator's machine. */
    private Run cluster(String... arguments) throws Exception {
        List<String> all =
                new ArrayList<>(List.of("--data", directory.resolve("operator").toString()));
        all.addAll(List.of(arguments));
        return script("cluster.sh", all);
    }

    private Run script(String name, List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(
                List.of("ip", "netns", "exec", lab + "-0", SCRIPTS.resolve(name).toString()));
        command.addAll(arguments);
        return run(
                Map.of(
                        "TIDEMARK_INVENTORY",
                        directory.resolve("six.conf").toString(),
                        "TIDEMARK_NAMED",
                        "yes",
                        "TIDEMARK_CLASSPATH",
                        System.getProperty("java.class.path"),
                        "TIDEMARK_SSH_OPTS",
                        "-F none",
                        "TIDEMARK_SSH_TIMEOUT_S",
                        "2",
                        "TIDEMARK_SSH_CONTROL_DIR",
                        connections.toString(),
                        "TIDEMARK_JVM_OPTS",
                        "-XX:TieredStopAtLevel=1"),
                command.toArray(String[]::new));
    }

    private Run lab(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of("src/test/resources/six-hosts.sh").toAbsolutePath().toString()));
        command.addAll(List.of(arguments));
        return run(Map.of(), command.toArray(String[]::new));
    }

    private Run run(Map<String, String> environment, String... command) throws IOException, InterruptedException {
        return ProcessCluster.run(List.of(command), environment, directory, 180);
    }
}
