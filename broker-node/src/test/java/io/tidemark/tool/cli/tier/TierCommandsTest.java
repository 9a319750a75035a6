package io.tidemark.tool.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.common.json.Mappers;
import io.tidemark.console.ConsoleClient;
import io.tidemark.docs.MetricsPage;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TierView;
import io.tidemark.node.MetricName;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.Scrape;
import io.tidemark.server.TieredCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator looks at the cold tier of a real cluster, while its store works, is down, and loses files. */
@Tag("long")
class TierCommandsTest {
    @TempDir
    private static Path root;

    private static TieredCluster cluster;
    private static Shell shell;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TieredCluster(root, 2, Map.of("remote.log.sweep.interval.ms", "2000"));
        shell = Shell.of(cluster.brokers());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void storeUp() throws IOException {
        cluster.storeUp();
    }

    private static TopicPartition cold(String topic) {
        TopicPartition partition = cluster.create(topic, Map.of(), 1, 2);
        cluster.awaitCold(partition, cluster.produce(partition, 50));
        cluster.brokers().awaitSameMetadata();
        return partition;
    }

    private static String page(String path) {
        return Scrape.get(cluster.brokers().healthPort(1), path).body();
    }

    private static Map<String, Double> metrics() {
        return Scrape.metrics(cluster.brokers().healthPort(1));
    }

    private static void soon(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }

    @Test
    void statusWhyMetricsAndConsoleShowBothTiers() throws Exception {
        cluster.assertReads(cold("shown"), 0, 50);

        JsonNode row = shell.run(0, "tier status shown --json").json().at("/partitions/0");
        assertThat(Stream.of("remoteStart", "localStart", "remoteEnd", "logEnd", "localBytes")
                        .map(field -> row.get(field).asText()))
                .containsExactly("0", "50", "50", "50", "0");
        long bytes = row.get("remoteBytes").asLong();
        assertThat(bytes).isBetween(50_000L, 60_000L);
        assertThat(shell.run(0, "tier status").out()).containsPattern("shown +1 +" + Quantities.bytes(bytes));
        assertThat(shell.run(0, "tier status shown").out()).containsPattern("0 +1 +0 +50 +50 +50 ");
        assertThat(page("/why?topic=shown&partition=0"))
                .contains("the cold tier has the offsets 0 to 49", "local log starts at 50");
        assertThat(new ConsoleClient(cluster.brokers().console(1))
                        .get("topics/shown")
                        .at("/topic/remoteBytes")
                        .asLong())
                .isEqualTo(bytes);

        Map<String, Double> metrics = metrics();
        assertThat(metrics)
                .containsEntry("kafka_server_brokertopicmetrics_remotelogsizebytes{topic=\"shown\"}", (double) bytes);
        assertThat(metrics.get("kafka_server_brokertopicmetrics_remotecopybytes_total"))
                .isGreaterThanOrEqualTo(bytes);
        assertThat(metrics.get("kafka_server_brokertopicmetrics_remotefetchbytes_total"))
                .isGreaterThanOrEqualTo(bytes);
        Predicate<String> ofTier = name -> name.matches("\\w+(topicmetrics_remote|_tier_)\\w+");
        assertThat(metrics.keySet().stream().filter(ofTier))
                .hasSameElementsAs(MetricsPage.metrics().stream()
                        .map(MetricName::prometheusName)
                        .filter(ofTier)
                        .toList());
        assertThat(shell.run(0, "tier adopt").out()).contains("nothing to adopt");
    }

    @Test
    void storeThatIsDownIsNamedWithTheOldestWaitingOffset() throws Exception {
        TopicPartition partition = cold("waits");
        cluster.storeDown();
        cluster.produce(partition, 50);

        String waiting = "the upload of .* from offset 50 has waited for .*store";
        soon(() -> assertThat(page("/warnings"))
                .contains("the store of the cold tier has failed")
                .containsPattern("waits-0: " + waiting));
        assertThat(page("/problems")).isEmpty();
        assertThat(page("/why?topic=waits&partition=0")).containsPattern(waiting);
        assertThat(Mappers.lenient()
                        .readTree(page("/why?topic=waits&partition=0&format=json"))
                        .at("/tier/waitingOffset")
                        .asLong())
                .isEqualTo(50);
        assertThat(shell.run(1, "tier status").out()).containsPattern(waiting);
        assertThat(shell.run(1, "tier verify").err()).contains(cluster.store().toString());
        assertThat(metrics().get("kafka_server_brokertopicmetrics_remotecopylagbytes"))
                .isPositive();
        try (KafkaConsumer<byte[], byte[]> consumer = cluster.consumer(partition, 0, Map.of())) {
            soon(() -> {
                assertThat(consumer.poll(Duration.ofSeconds(1))).isEmpty();
                assertThat(shell.run(0, "latency --topic waits").out()).contains("the store of the cold tier");
            });
        }

        cluster.storeUp();
        cluster.awaitCold(partition, 100);
        cluster.assertReads(partition, 0, 100);
        soon(() -> shell.run(0, "tier status"));
    }

    @Test
    void statusNoticesAFailedStoreThatNoBrokerIsUsing(@TempDir Path elsewhere) throws Exception {
        try (TieredCluster idle = new TieredCluster(elsewhere, 1, Map.of())) {
            TopicPartition partition = idle.create("idle", Map.of(), 1);
            idle.awaitCold(partition, idle.produce(partition, 50));
            Shell operator = Shell.of(idle.brokers());
            operator.run(0, "tier status");

            idle.storeDown();

            assertThat(operator.run(1, "tier status").out()).contains("the store of the cold tier has failed");
        }
    }

    @Test
    void statusForgetsTheFailedReadsOfAFormerLeader() throws Exception {
        TopicPartition partition = cold("left");
        cluster.storeDown();
        try (KafkaConsumer<byte[], byte[]> consumer = cluster.consumer(partition, 0, Map.of())) {
            soon(() -> {
                consumer.poll(Duration.ofSeconds(1));
                assertThat(page("/warnings")).contains("left-0: offset 0 cannot be read from the store");
            });
        }
        cluster.storeUp();
        cluster.brokers().awaitSameMetadata();
        cluster.admin()
                .alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2, 1)))))
                .all()
                .get();
        soon(() -> {
            cluster.admin()
                    .electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions()
                    .get();
            assertThat(cluster.brokers().partition("left", 0).leader()).isEqualTo(2);
        });

        // Damage is reported for a minute, but a failure that has ended is not.
        Awaitility.await().atMost(Duration.ofSeconds(40)).untilAsserted(() -> shell.run(0, "tier status"));
    }

    @Test
    void verifyFindsAFlippedBitAndHealthAMissingFile() throws Exception {
        cold("rots");
        String folder = cluster.brokers().partition("rots", 0).id().topicId() + "/0/objects/";
        Path object = cluster.store()
                .resolve(cluster.files().stream()
                        .filter(name -> name.contains(folder))
                        .findFirst()
                        .orElseThrow());
        byte[] sound = Files.readAllBytes(object);
        byte[] flipped = sound.clone();
        flipped[500] ^= 1;

        Files.write(object, flipped);
        shell.run(0, "tier verify rots --quick");
        assertThat(shell.run(1, "tier verify rots").out()).contains("rots-0", "wrong checksum");

        Files.delete(object);
        assertThat(shell.run(1, "tier verify rots --quick").out()).contains(object.getFileName() + " with the offsets");
        soon(() -> assertThat(page("/problems")).contains("rots-0: the store of the cold tier lacks the file"));

        Files.write(object, sound);
        assertThat(shell.run(0, "tier verify rots").out()).contains("no problem");
        soon(() -> assertThat(page("/problems")).isEmpty());
    }

    @Test
    void mistakesAreExplained(@TempDir Path empty) {
        cold("asked");
        shell.run(0, "topic create plain -r 1");
        cluster.brokers().awaitSameMetadata();
        assertThat(shell.run(1, "tier status plain").err()).contains("not tiered");
        assertThat(shell.run(1, "tier verify askd").err()).contains("asked");
        assertThat(shell.run(1, "tier status a&b").err()).contains("a&b");
        assertThat(shell.run(1, "tier adopt --store", empty).err()).contains("not the store of this cluster");

        OwnAdmin orders = new OwnAdmin(cluster.admin());
        assertThatThrownBy(() -> orders.order(OwnResource.TIER, "Adopt", "{}").get())
                .hasMessageContaining("is invalid");
        JsonNode outdated = AdoptTier.ORDERS.valueToTree(new TierView.Adopt(
                cluster.brokers().image().tier().storeId(),
                List.of(new QuorumCommand.Adoption(
                        cluster.brokers().partition("asked", 0).id(), 0, TierPointer.NONE))));
        assertThatThrownBy(
                        () -> orders.order(OwnResource.TIER, "Adopt", outdated).get())
                .hasMessageContaining("is at commit");
    }

    private static List<Path> files(TopicPartition partition, String kind) throws IOException {
        String folder = cluster.brokers().partition(partition.topic(), 0).id().topicId() + "/0/" + kind + "/";
        return cluster.files().stream()
                .filter(name -> name.contains(folder))
                .sorted()
                .map(cluster.store()::resolve)
                .toList();
    }

    private static void loseManifest(TopicPartition partition) throws IOException {
        soon(() -> assertThat(files(partition, "manifests")).hasSize(1));
        Files.delete(files(partition, "manifests").get(0));
    }

    @Test
    void rebuiltManifestServesAllRecordsAndUploadsGoOn() throws Exception {
        TopicPartition partition = cold("unlisted");
        assertThat(shell.run(0, "tier rebuild unlisted --partition 0").out()).contains("nothing to rebuild");
        loseManifest(partition);
        soon(() -> assertThat(page("/problems")).containsPattern("unlisted-0: .*tidemark tier rebuild"));

        assertThat(shell.run(0, "tier rebuild unlisted --partition 0 --dry-run").out())
                .contains("would rebuild manifests/");
        shell.run(1, "tier verify unlisted");
        shell.run(0, "tier rebuild unlisted --partition 0");

        cluster.awaitCold(partition, cluster.produce(partition, 50));
        cluster.assertReads(partition, 0, 100);
        shell.run(0, "tier verify unlisted");
        soon(() -> assertThat(page("/problems")).doesNotContain("unlisted"));
    }

    @Test
    void manifestWithALostObjectIsRebuiltOnlyOnRequest() throws Exception {
        TopicPartition partition = cold("torn");
        cluster.awaitCold(partition, cluster.produce(partition, 50));
        loseManifest(partition);
        Files.delete(files(partition, "objects").get(0));

        assertThat(shell.run(1, "tier rebuild torn --partition 0").err())
                .contains("no object has the offsets", "--incomplete");
        assertThat(files(partition, "manifests")).isEmpty();
        assertThat(shell.run(1, "tier rebuild torn --partition 0 --incomplete --yes")
                        .err())
                .contains("tier skip");
        cluster.brokers().awaitSameMetadata();
        shell.run(0, "tier skip torn --partition 0 --yes");

        cluster.assertReads(partition, 50, 100);
        soon(() -> assertThat(page("/problems")).doesNotContain("torn"));
    }

    /** Without a commit, the leader would notice the loss only in its weekly search. */
    @Test
    void rebuildMakesTheLeaderLookAlsoForAnObjectThatItCannotUploadAgain() throws Exception {
        TopicPartition partition = cold("holed");
        cluster.awaitCold(partition, cluster.produce(partition, 50));
        Files.delete(files(partition, "objects").get(0));
        int epoch = cluster.brokers().partition("holed", 0).leaderEpoch();

        assertThat(shell.run(1, "tier rebuild holed --partition 0").err())
                .contains("cannot upload those records again");
        soon(() -> assertThat(cluster.brokers().partition("holed", 0).leaderEpoch())
                .isGreaterThan(epoch));
        soon(() -> assertThat(page("/problems")).contains("holed-0: the store of the cold tier lacks the file"));

        cluster.brokers().awaitSameMetadata();
        shell.run(0, "tier skip holed --partition 0 --yes");
        soon(() -> assertThat(page("/problems")).doesNotContain("holed"));
    }
}
