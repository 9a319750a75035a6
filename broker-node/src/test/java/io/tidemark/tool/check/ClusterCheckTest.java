package io.tidemark.tool.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import io.tidemark.broker.TestSoftware;
import io.tidemark.common.check.Finding;
import io.tidemark.common.json.Mappers;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code tidemark cluster check} as an operator does: before the first start, beside a producer, and with planted defects. */
@Tag("long")
class ClusterCheckTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath();

    /** The test cannot give its machine more room, cores, files or another Java, nor take its swap. */
    private static final String OF_THIS_MACHINE = "warning (free-space|swap|java|cores|open-files) .*";

    @TempDir
    Path data;

    private static Report report(Run run) throws IOException {
        String json = run.output()
                .lines()
                .filter(line -> line.startsWith("{"))
                .findFirst()
                .orElse(run.output());
        Report report = Mappers.strict().readValue(json, Report.class);
        assertThat(run.status()).as(run.output()).isEqualTo(report.dangers() > 0 ? 1 : 0);
        return report;
    }

    /** Returns one line for each finding that is not ok. */
    private static List<String> faults(Report report) {
        return report.findings().stream()
                .filter(finding -> !finding.is(Finding.Level.OK))
                .map(finding -> String.join(" ", finding.level(), finding.check(), finding.subject(), finding.remedy()))
                .toList();
    }

    /**
     * Returns the variables that make each node believe in a machine of its own. {@code cases} are branches of a shell's {@code
     * case} over the node's id, which run before the node.
     */
    private Map<String, String> ownMachines(String cases) throws Exception {
        TestSoftware.require(TestSoftware.HOSTS);
        Path launcher = Files.writeString(data.resolve("launcher"), """
                #!/bin/sh
                [ -n "$INSIDE" ] || INSIDE=yes exec unshare --mount "$0" "$@"
                id=$1; shift
                echo "machine $id" >"$0.$id" && mount --bind "$0.$id" /proc/sys/kernel/random/boot_id
                case $id in %s esac
                exec "$@"
                """.formatted(cases));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        environment.put("TIDEMARK_LAUNCHER", launcher.toString());
        return environment;
    }

    private static Report check(ProcessCluster cluster, Map<String, String> environment) throws Exception {
        return report(cluster.run(SCRIPTS.resolve("cluster.sh"), "check --no-load --json", environment));
    }

    @Test
    void soundClusterGetsNoWarningBeforeItsFirstStartAndNoFileIsLeft() throws Exception {
        Path store = Files.createDirectory(data.resolve("store"));
        ProcessCluster cluster = ProcessCluster.unformatted(data, "set broker remote.log.storage.url=" + store.toUri());

        Report report = check(cluster, ownMachines(""));

        // The folder for temporary files may lie in memory or in a container.
        boolean onDisk = !Files.getFileStore(data).type().matches("tmpfs|overlay");
        assertThat(faults(report))
                .allMatch(line -> line.matches(OF_THIS_MACHINE) || (!onDisk && line.startsWith("danger file-system")));
        assertThat(report.findings())
                .extracting(Finding::check)
                .contains("port", "clocks", "advertised-address", "memory", "quorum", "store-listing");
        assertThat(data.resolve("cluster")).doesNotExist();
        assertThat(store).isEmptyDirectory();
    }

    @Test
    void plantedDefectsAreNamedWithTheirRemedies() throws Exception {
        Path memory = Files.createDirectories(data.resolve("cluster/broker-1"));
        Path readOnly = Files.createDirectories(data.resolve("cluster/controller-102"));
        Map<String, String> environment = ownMachines("""
                1) mount -t tmpfs -o size=100m tmpfs '%s' ;;
                2) ulimit -n 1024; export _JAVA_OPTIONS=-XX:ActiveProcessorCount=1 ;;
                101) export _JAVA_OPTIONS="-Xms16m -Xmx900g" ;;
                102) mount --bind -o ro '%s' '%<s' ;;
                """.formatted(memory, readOnly));
        ProcessCluster cluster = ProcessCluster.unformatted(
                data,
                "set broker remote.log.storage.url=" + data.resolve("unmounted").toUri(),
                "set broker offsets.topic.replication.factor=1",
                "set all min.insync.replicas=1");
        Files.write(
                cluster.inventory,
                Files.readAllLines(cluster.inventory).stream()
                        .map(line -> line.matches("3\\s+broker.*")
                                ? line + ",second advertised.listeners=PLAINTEXT://127.0.0.1:" + FreePorts.next()
                                : line)
                        .map(line -> line.replaceFirst("(broker-3)( .*),second", "$1,second$2"))
                        .toList());
        int taken = Integer.parseInt(
                cluster.succeeds("controllers").output().strip().replaceFirst(".*:", ""));

        try (ServerSocket other = new ServerSocket(taken, 1, InetAddress.getByName("127.0.0.1"))) {
            List<String> faults = faults(check(cluster, environment));
            assertThat(List.of(
                            "danger file-system broker 1, .* local disk.*",
                            "danger free-space broker 1, .* Free room .*",
                            "warning open-files broker 2 .*ulimit -Hn.*",
                            "warning cores broker 2 .* two cores.",
                            "danger memory controller 101 .* lower -Xmx .*",
                            "danger file-system controller 102, .* for writing.*",
                            "danger start node 103 .* free its port.",
                            "warning shared-device .* device of its own.",
                            "danger port broker 1 to broker 3 .* the node's own.",
                            "warning advertised-address broker 3, .* advertised.listeners.",
                            "danger store-access broker 2, .*unmounted.*",
                            "warning internal-topic __consumer_offsets .* offsets.topic.replication.factor=3.",
                            "warning topic-defaults .* min.insync.replicas unset.*"))
                    .allSatisfy(defect -> assertThat(faults).anyMatch(line -> line.matches(defect)));
        }
    }

    @Test
    void killedCheckLeavesNoProcessAndNoFile() throws Exception {
        ProcessCluster cluster = ProcessCluster.ofOneBroker(data);
        ProcessBuilder command = new ProcessBuilder(
                        SCRIPTS.resolve("cluster.sh").toString(),
                        "--inventory",
                        cluster.inventory.toString(),
                        "--data",
                        data.resolve("cluster").toString(),
                        "check")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        command.environment().putAll(NodeClasses.environment());
        List<Path> before = files();
        Process check = command.start();
        List<ProcessHandle> standIns = await().atMost(ProcessCluster.PATIENCE)
                .until(
                        () -> check.descendants()
                                .filter(child ->
                                        child.info().command().orElse("").endsWith("/java"))
                                .toList(),
                        found -> found.size() == 2);

        check.destroyForcibly();

        await().atMost(ProcessCluster.PATIENCE)
                .until(() -> standIns.stream()
                        .allMatch(standIn -> standIn.info().command().isEmpty()));
        assertThat(files()).isEqualTo(before);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.sorted().toList();
        }
    }

    @Test
    void checkWithLoadBesideAProducerChangesNoIsrAndFindsWeakTopics() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(data);
                KafkaProducer<String, String> producer = cluster.producer()) {
            cluster.tidemark("topic create single --replicas 1");
            cluster.tidemark("topic create orders --partitions 3");
            AtomicBoolean done = new AtomicBoolean();
            AtomicLong written = new AtomicLong();
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                while (!done.get()) {
                    Futures.getUnchecked(producer.send(new ProducerRecord<>(
                            "orders", (int) (written.getAndIncrement() % 3), null, "x".repeat(1_000))));
                }
            });
            await().atMost(ProcessCluster.PATIENCE).until(() -> written.get() > 2_000);

            Report report;
            try {
                report = report(ProcessCluster.run(
                        List.of(
                                SCRIPTS.resolve("tidemark").toString(),
                                "cluster",
                                "--node-file",
                                data.resolve("cluster/config/node-2.properties").toString(),
                                "check",
                                "--json"),
                        NodeClasses.environment(),
                        data,
                        180));
            } finally {
                done.set(true);
            }
            writing.join();

            assertThat(report.unknown()).as(report.toString()).isZero();
            assertThat(report.findings())
                    .filteredOn(finding -> finding.check().equals("disk-speed"))
                    .hasSize(6);
            assertThat(report.findings()).extracting(Finding::check).contains("link-speed", "retention");
            assertThat(faults(report))
                    .anyMatch(line -> line.startsWith("danger replicas topic single Reassign"))
                    .anyMatch(line -> line.startsWith("danger replicas topic orders Run each broker on a machine"))
                    .anyMatch(line -> line.startsWith("danger quorum"))
                    .anyMatch(line -> line.startsWith("warning backup"));
            assertThat(cluster.tidemark("metadata dump"))
                    .contains("CreateTopics")
                    .doesNotContain("PartitionChanged");

            cluster.succeeds("kill 3");
            assertThat(faults(report(cluster.cluster("check --json"))))
                    .as("a node that is stopped beside running ones")
                    .contains("unknown port node 3 Start it, and repeat the check.")
                    .noneMatch(line -> line.matches("\\w+ (port|link-speed|advertised-address) .*broker 3.*"));
        }
    }
}
