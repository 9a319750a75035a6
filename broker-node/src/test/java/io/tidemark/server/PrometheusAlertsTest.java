package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.broker.TestSoftware;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.node.HealthServer;
import io.tidemark.node.OwnAdmin;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.app.ControllerPort;
import io.tidemark.quorum.ratis.GhostClock;
import io.tidemark.quorum.ratis.HarnessClient;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.WrongRecords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus raises the alerts that Tidemark ships, and those of public collections for Kafka, in a cluster that
 * is brought into each state. Skipped without Prometheus.
 */
@Tag("long")
class PrometheusAlertsTest {
    private static final String SHIPPED = "prometheus-alerts.yml";
    private static final String CUSTOMARY = "customary-alerts.yml";
    private static final String ORDERS = "orders";
    private static final String PACKED = "packed";
    /** The topic has a single replica, on broker 3. */
    private static final String SINGLE = "single";
    /** Any replica of the topic may lead. */
    private static final String RISKY = "risky";
    /** The topic's min ISR needs all three replicas. */
    private static final String STRICT = "strict";
    /** The topic wants two racks, and gives up the rack of broker 3 as soon as that is lost. */
    private static final String SPREAD = "spread";

    @TempDir
    private Path root;

    private final GhostClock clock = new GhostClock();
    private final Map<Integer, HealthServer> controllerPorts = new TreeMap<>();
    private BrokerCluster cluster;
    private Prometheus prometheus;

    @BeforeEach
    void start() throws Exception {
        TestSoftware.require(TestSoftware.PROMETHEUS);
        List<Integer> ports = FreePorts.next(3);
        cluster = new BrokerCluster(
                root,
                QuorumHarness.withCoreAndClock(root, 3, clock),
                3,
                Map.of(
                        // The public alerts look at the average of all loops, and two cores cannot keep eight busy.
                        "num.network.threads",
                        "1",
                        "remote.log.manager.task.interval.ms",
                        "1000",
                        "remote.log.storage.url",
                        root.resolve("unmounted").toUri().toString()),
                id -> Map.of(
                        "broker.rack",
                        id == 3 ? "west" : "east",
                        "health.port",
                        ports.get(id - 1).toString(),
                        "log.dirs",
                        root.resolve("a" + id) + (id == 3 ? "," + root.resolve("b3") : "")));
        List<Integer> targets = new ArrayList<>(ports);
        for (QuorumServer server : cluster.quorum().servers()) {
            HealthServer port = ControllerPort.open(server, cluster.quorum().directory(server.nodeId()));
            controllerPorts.put(server.nodeId(), port);
            targets.add(port.port());
        }
        createTopics();
        prometheus = Prometheus.start(
                root, targets, List.of(hastened(SHIPPED, shipped()), hastened(CUSTOMARY, customary())));
    }

    @AfterEach
    void stop() throws Exception {
        if (prometheus != null) {
            prometheus.close();
        }
        controllerPorts.values().forEach(HealthServer::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Shortens the times for which a state must last, and lowers the load that a broker must have. */
    private Path hastened(String name, String rules) throws IOException {
        return Files.writeString(
                root.resolve(name),
                rules.replaceAll("for: \\d+m", "for: 0s")
                        .replaceAll("\\[\\d+m]", "[10s]")
                        .replace("idle_percent < 0.3", "idle_percent < 0.6"));
    }

    /** Leaves the group of findings to {@code AlertRulesTest} and {@link AlertsOfRealNodesTest}. */
    private static String shipped() throws IOException {
        String rules = Files.readString(Path.of("..", "config", SHIPPED));
        return rules.substring(0, rules.indexOf("  - name: tidemark-findings"));
    }

    private static String customary() throws IOException {
        try (InputStream in = Objects.requireNonNull(PrometheusAlertsTest.class.getResourceAsStream(CUSTOMARY))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void createTopics() throws Exception {
        try (Admin admin = GroupClients.admin(cluster)) {
            admin.createTopics(List.of(
                            new NewTopic(ORDERS, Map.of(0, List.of(1, 2, 3)))
                                    .configs(Map.of(
                                            "min.insync.replicas", "2", "leader.replication.throttled.replicas", "*")),
                            new NewTopic(SINGLE, Map.of(0, List.of(3))),
                            new NewTopic(RISKY, Map.of(0, List.of(3, 2)))
                                    .configs(Map.of("unclean.leader.election.enable", "true")),
                            new NewTopic(SPREAD, Map.of(0, List.of(1, 2, 3)))
                                    .configs(Map.of(RackSettings.MIN, "2", RackSettings.WAIVE, "0")),
                            new NewTopic(PACKED, Map.of(0, List.of(1)))
                                    .configs(Map.of("compression.type", "zstd", "compression.zstd.level", "22"))))
                    .all()
                    .get();
        }
        cluster.awaitIsr(ORDERS, 0, 3);
        cluster.awaitIsr(RISKY, 0, 2);
        cluster.awaitIsr(SPREAD, 0, 3);
    }

    @Test
    void everyAlertFiresInItsStateAndNoneInAHealthyCluster() throws Exception {
        write(ORDERS, "all", 10, "value");
        // Before the first scrape of all nodes some seem to be missing.
        prometheus.awaitScrapes(4);
        assertThat(prometheus.firedWithin("4s")).isEmpty();

        oneBrokerIsDown();
        twoBrokersAreDown();
        theFollowerOfADeadLeaderReturns();
        allBrokersAreBack();
        aGroupFallsBehind();
        aFollowerIsSlow();
        everyPanelOfTheDashboardHasData();
        backupsFail();
        aMirrorLacksItsFile();
        theStoreIsNotMounted();
        aDiskFails();
        aReplicaFails();
        aBrokerIsBusy();
        anEntryOfTheMetadataLogIsVoid();
        aBrokerAndAControllerHoldOtherMetadata();
        mostControllersAreDown();

        assertThat(prometheus.firedWithin("1h")).isEqualTo(prometheus.alerts());
    }

    private void oneBrokerIsDown() throws Exception {
        cluster.kill(3);
        expect(
                "TidemarkNodeDown",
                "TidemarkFencedBroker",
                "TidemarkOfflinePartitions",
                "TidemarkUnderReplicatedPartitions",
                "TidemarkIsrKeepsShrinking",
                "TidemarkRacksWaived");
        cluster.awaitIsr(ORDERS, 0, 2);
        write(ORDERS, "all", 100, "value");
    }

    private void twoBrokersAreDown() throws Exception {
        cluster.kill(2);
        cluster.awaitIsr(ORDERS, 0, 1);
        write(ORDERS, "1", 1, "value");
        assertThatThrownBy(() -> write(ORDERS, "all", 1, "value")).hasCauseInstanceOf(NotEnoughReplicasException.class);
        expect("TidemarkUnderMinIsrPartitions", "TidemarkWritesWaitForReplicas", "FailedWrites");
    }

    /** Broker 2 led, and broker 3 lacks what was written meanwhile. It gets no records from broker 1 yet. */
    private void theFollowerOfADeadLeaderReturns() throws Exception {
        sendToThrottledReplicas("0");
        cluster.start(3);
        expect("TidemarkUncleanElection", "TidemarkRecordsMayBeMissing", "FollowerLag", "FollowerLagByPartition");
    }

    private void allBrokersAreBack() throws Exception {
        sendToThrottledReplicas(null);
        cluster.start(2);
        cluster.awaitIsr(ORDERS, 0, 3);
        cluster.awaitIsr(RISKY, 0, 2);
        expect("IsrExpands");
        try (Admin admin = GroupClients.admin(cluster)) {
            new OwnAdmin(admin)
                    .order(
                            OwnResource.LOSS,
                            OwnResource.DISMISS,
                            cluster.image().index())
                    .get();
        }
        Awaitility.await("no alert")
                .atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(prometheus.firing()).isEmpty());
    }

    /** The records are six days old, of the seven that the topic keeps. */
    private void aGroupFallsBehind() throws Exception {
        GroupClients.createTopic(cluster, "old", 1, 1);
        TopicPartition old = new TopicPartition("old", 0);
        try (Admin admin = GroupClients.admin(cluster);
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < 2; i++) {
                producer.send(new ProducerRecord<>(
                                "old", 0, System.currentTimeMillis() - TimeUnit.DAYS.toMillis(6), "", ""))
                        .get();
            }
            admin.alterConsumerGroupOffsets("billing", Map.of(old, new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        expect("TidemarkGroupLags", "TidemarkRetentionReachesGroup");
    }

    /** Writes stay slow only if the ISR needs the follower. Otherwise it leaves the ISR after its second delay. */
    private void aFollowerIsSlow() throws Exception {
        try (Admin admin = GroupClients.admin(cluster)) {
            admin.createTopics(List.of(new NewTopic(STRICT, Map.of(0, List.of(1, 2, 3)))
                            .configs(Map.of("min.insync.replicas", "3"))))
                    .all()
                    .get();
        }
        cluster.awaitIsr(STRICT, 0, 3);
        Awaitility.await("TidemarkSlowWrites").atMost(BrokerCluster.PATIENCE).until(() -> {
            cluster.onLoop(2, STRICT, 0, host -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(600)));
            write(STRICT, "all", 1, "value");
            return prometheus.firing().contains("TidemarkSlowWrites");
        });
    }

    private void everyPanelOfTheDashboardHasData() throws IOException {
        JsonNode dashboard = new ObjectMapper()
                .readTree(Path.of("..", "config", "grafana.json").toFile());
        assertThat(dashboard.findValuesAsText("expr"))
                .hasSameSizeAs(dashboard.findValues("targets"))
                .allSatisfy(query -> assertThat(prometheus.query(query.replace("$job", "tidemark")
                                .replaceAll("\\$(group|topic)", ".+")
                                .replace("$__rate_interval", "1m")))
                        .as(query)
                        .isNotEmpty());
        for (JsonNode variable : dashboard.path("templating").path("list")) {
            if (variable.path("type").asText().equals("query")) {
                String query = variable.path("query").asText().replace("$job", "tidemark");
                assertThat(prometheus
                                .query(query.replaceAll("label_values\\((.+), (\\w+)\\)", "count by ($2) ($1)"))
                                .findValues("metric"))
                        .as(query)
                        .anyMatch(labels -> !labels.isEmpty());
            }
        }
    }

    private void backupsFail() throws IOException {
        try (HarnessClient client = new HarnessClient(cluster.quorum())) {
            client.submit(new QuorumCommand.NoteBackup(
                    new BackupOrder.Note(System.currentTimeMillis() - 3_600_000, 300_000, false), "test"));
        }
        expect("TidemarkBackupOverdue", "TidemarkBackupIncomplete");
    }

    private void aMirrorLacksItsFile() throws IOException {
        Mirror.Settings settings = new Mirror.Settings(Uuids.random(), List.of("old-*"), 0, -1, Map.of(), false);
        try (HarnessClient client = new HarnessClient(cluster.quorum())) {
            client.submit(
                    new QuorumCommand.OrderMirror(new MirrorOrder.Start("old", Mirror.NO_VERSION, settings), "test"));
        }
        expect("TidemarkMirrorBehind");
    }

    private void theStoreIsNotMounted() throws Exception {
        try (Admin admin = GroupClients.admin(cluster)) {
            admin.createTopics(List.of(new NewTopic("tiered", Map.of(0, List.of(1))).configs(TieredCluster.TOPIC)))
                    .all()
                    .get();
        }
        write("tiered", "all", 3, "x".repeat(10_000));
        expect("TidemarkTierStuck");
    }

    private void aDiskFails() throws IOException {
        Files.move(root.resolve("b3"), root.resolve("away"));
        expect("TidemarkDiskOffline");
        assertThat(prometheus.firing()).doesNotContain("TidemarkReplicaOutOfService");
    }

    private void aReplicaFails() {
        cluster.failReplica(2, ORDERS, 0);
        expect("TidemarkReplicaOutOfService");
    }

    /** The producer always has batches waiting. Otherwise the broker would be idle during each sync and each look. */
    private void aBrokerIsBusy() {
        String text = new Random(1)
                .ints(100_000, 0, 500)
                .mapToObj(number -> Integer.toString(number, 36))
                .reduce(new StringBuilder(), StringBuilder::append, StringBuilder::append)
                .toString();
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer());
        Semaphore room = new Semaphore(50);
        try {
            Awaitility.await("TidemarkBrokerBusy")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> {
                        while (room.tryAcquire()) {
                            producer.send(new ProducerRecord<>(PACKED, text), (written, failure) -> room.release());
                        }
                        return prometheus.firing().contains("TidemarkBrokerBusy");
                    });
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void anEntryOfTheMetadataLogIsVoid() throws Exception {
        clock.haunt(cluster.quorum().leader());
        GroupClients.createTopic(cluster, "another", 1, 1);
        expect("TidemarkMetadataError");
    }

    private void aBrokerAndAControllerHoldOtherMetadata() {
        cluster.check(1).trail().misreadNext(WrongRecords.EXTRA_RECORD);
        expect("TidemarkMetadataRepaired");
        // These controllers do not repair themselves, so the difference lasts.
        WrongRecords.EXTRA_RECORD.plantIn(cluster.quorum().follower());
        expect("TidemarkMetadataDiffers");
    }

    private void mostControllersAreDown() {
        for (int i = 0; i < 2; i++) {
            int id = cluster.quorum().servers().iterator().next().nodeId();
            controllerPorts.remove(id).close();
            cluster.quorum().kill(id);
        }
        expect("TidemarkNoActiveController", "ActiveControllers");
    }

    private void expect(String... alerts) {
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(prometheus.firing()).contains(alerts));
    }

    /** @param rate bytes per second that broker 1 sends to replicas outside the ISR; null for no limit */
    private void sendToThrottledReplicas(String rate) throws Exception {
        AlterConfigOp change = new AlterConfigOp(
                new ConfigEntry("leader.replication.throttled.rate", rate),
                rate == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        try (Admin admin = GroupClients.admin(cluster)) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(change)))
                    .all()
                    .get(20, TimeUnit.SECONDS);
        }
    }

    private void write(String topic, String acks, int records, String value)
            throws ExecutionException, InterruptedException {
        Map<String, Object> properties = Map.of(
                "bootstrap.servers", cluster.bootstrap(), "acks", acks, "enable.idempotence", "false", "retries", 0);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }
}
