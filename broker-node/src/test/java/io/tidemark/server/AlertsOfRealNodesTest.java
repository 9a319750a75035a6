package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.tidemark.broker.TestSoftware;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus scrapes a controller and a broker in processes of their own, and raises the alerts on their findings. */
@Tag("long")
class AlertsOfRealNodesTest {
    private static final Path CONFIG = Path.of("..", "config");
    private static final String RULES = "prometheus-alerts.yml";
    private static final int MIB = 1 << 20;

    @TempDir
    private Path root;

    private Prometheus prometheus;

    @BeforeEach
    void hastenTheRules() throws Exception {
        TestSoftware.require(TestSoftware.PROMETHEUS);
        Files.writeString(
                root.resolve(RULES),
                Files.readString(CONFIG.resolve(RULES))
                        .replaceAll("for: \\d+m", "for: 0s")
                        .replace("stableoffsetms > 300000", "stableoffsetms > 1000"));
    }

    @Test
    void exampleScrapesASecuredClusterWhoseCertificatesExpire() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.ofOneBroker(root)) {
            cluster.succeeds("secure");
            for (String name : List.of("nodes-ca.pem", "health.token")) {
                Files.copy(root.resolve("cluster/security/nodes/1").resolve(name), root.resolve(name));
            }
            Path file = Files.writeString(
                    root.resolve("prometheus.yml"),
                    "global: {scrape_interval: 2s, evaluation_interval: 1s}\n"
                            + Files.readString(CONFIG.resolve("prometheus-secured.yml"))
                                    .replaceFirst(
                                            "targets: .*",
                                            "targets: ['" + address(cluster, 1) + "', '" + address(cluster, 101)
                                                    + "']"));
            run(TestSoftware.PROMETHEUS.program("promtool"), "check", "config", file.toString());
            try (Prometheus started = Prometheus.start(file)) {
                prometheus = started;
                prometheus.awaitScrapes(2);
                expectNone();

                cluster.succeeds("secure rotate --valid 20d");
                expect("TidemarkCertificateExpires");
                cluster.succeeds("secure rotate --valid 3d");
                expect("TidemarkCertificateExpiresSoon");
                cluster.succeeds("secure rotate");
                expectNone();
            }
        }
    }

    @Test
    void alertsFollowATransactionASettingAndADisk() throws Exception {
        TestSoftware.require(TestSoftware.SMALL_DISKS);
        Path disk = Files.createDirectories(root.resolve("disk"));
        run("mount", "-t", "tmpfs", "-o", "size=400m", "tidemark-test", disk.toString());
        try (ProcessCluster cluster = ProcessCluster.ofOneBroker(root, "set broker log.dirs=" + disk.resolve("data"))) {
            cluster.succeeds("format");
            cluster.succeeds("up");
            List<Integer> ports = List.of(port(address(cluster, 1)), port(address(cluster, 101)));
            try (Prometheus started = Prometheus.start(root, ports, List.of(root.resolve(RULES)));
                    Admin admin = cluster.admin()) {
                prometheus = started;
                admin.createTopics(List.of(
                                new NewTopic("orders", 1, (short) 1),
                                new NewTopic("table", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                        .all()
                        .get();
                prometheus.awaitScrapes(2);
                expectNone();
                assertThat(prometheus.query("tidemark_controller_metadatalog_digest"
                                + " and tidemark_controller_metadatalog_digestindex"))
                        .hasSize(1);

                aTransactionStaysOpen(cluster);
                theControllerFindsAWeakSetting(admin);
                theFileOfANodeChanges();
                theDiskFills(cluster, admin, disk);
            }
        } finally {
            run("umount", disk.toString());
        }
    }

    private void aTransactionStaysOpen(ProcessCluster cluster) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "copier"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "value")).get();
            expect("TidemarkTransactionBlocksReaders");
            producer.commitTransaction();
        }
        expectNone();
    }

    private void theControllerFindsAWeakSetting(Admin admin) throws Exception {
        set(admin, "orders", "min.insync.replicas", "2");
        expect("TidemarkMinIsrTooHigh");
        set(admin, "orders", "min.insync.replicas", "1");
        expectNone();
    }

    private void theFileOfANodeChanges() throws IOException {
        Path file = root.resolve("cluster/config/node-1.properties");
        String started = Files.readString(file);
        Files.writeString(file, started + "\nlog.retention.hours=1\n");
        expect("TidemarkRollPending");
        Files.writeString(file, started);
        expectNone();
    }

    /** The reserve is 8 MiB. With 14 MiB free, the broker takes records, but has no room for a copy of the segment. */
    private void theDiskFills(ProcessCluster cluster, Admin admin, Path disk) throws Exception {
        try (KafkaProducer<String, String> producer = cluster.producer()) {
            for (int i = 0; i < 60; i++) {
                producer.send(new ProducerRecord<>("table", "key-" + i % 50, "x".repeat(MIB / 2)))
                        .get();
            }
        }
        Path first = fill(disk, 14);
        expect("TidemarkDiskFullSoon");
        set(admin, "table", "max.compaction.lag.ms", "1");
        expect("TidemarkCompactionFails");
        assertThat(cluster.succeeds("health").output())
                .contains("% of the volume of", "table-0: cannot be compacted", "no room for a new segment");

        Path second = fill(disk, 6);
        expect("TidemarkDiskFull");
        await(() -> assertThat(prometheus.firing()).doesNotContain("TidemarkDiskFullSoon", "TidemarkCompactionFails"));
        Files.delete(first);
        Files.delete(second);
        expectNone();
    }

    private static Path fill(Path disk, int leftMib) throws IOException {
        long bytes = Files.getFileStore(disk).getUsableSpace() - (long) leftMib * MIB;
        Path filler = disk.resolve("filler-" + leftMib);
        try (OutputStream out = Files.newOutputStream(filler)) {
            for (long i = 0; i < bytes / MIB; i++) {
                out.write(new byte[MIB]);
            }
        }
        return filler;
    }

    private static void set(Admin admin, String topic, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static String address(ProcessCluster cluster, int node) throws Exception {
        return cluster.succeeds("health-address " + node).output().strip();
    }

    private static int port(String address) {
        return HostAndPort.fromString(address).getPort();
    }

    private void expect(String alert) {
        await(() -> assertThat(prometheus.firing()).contains(alert));
    }

    private void expectNone() {
        await(() -> assertThat(prometheus.firing()).isEmpty());
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().atMost(ProcessCluster.PATIENCE).untilAsserted(assertion);
    }

    private void run(String... command) throws Exception {
        ProcessCluster.Run run = ProcessCluster.run(List.of(command), Map.of(), root, 60);
        assertThat(run.status()).as(run.output()).isZero();
    }
}
