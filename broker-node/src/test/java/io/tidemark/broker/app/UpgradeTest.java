package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.TestSoftware;
import io.tidemark.broker.net.RawClient;
import io.tidemark.model.metadata.MetadataLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the last revision that had metadata level 1 is upgraded under load, node by node, in both orders: nodes
 * that are broker and controller at once cannot restart their controllers first. One broker passes through the last
 * revision of level 3.
 */
@Tag("machine")
class UpgradeTest {
    /** The last one whose nodes refuse every field that they do not know. */
    private static final String LEVEL_1 = "dc2f887";

    private static final String LEVEL_3 = "352810d";

    private static final int EXIT_NO_REVISION = 3;

    @TempDir
    Path data;

    @Test
    void aLoadedClusterIsUpgradedNodeByNodeAndThenItsLevelIsRaised() throws Exception {
        Map<String, String> older = environmentOf(LEVEL_1);
        try (ProcessCluster cluster = ProcessCluster.start(data, older)) {
            cluster.succeeds("wait-healthy --timeout 60");
            cluster.createTopic();
            Map<Long, String> acked = new ConcurrentHashMap<>();
            AtomicBoolean enough = new AtomicBoolean();
            ExecutorService load = Executors.newSingleThreadExecutor();
            Future<?> writing = load.submit(() -> write(cluster, acked, enough));

            // Newer broker, older controllers.
            cluster.succeeds("roll 1");
            refusesToRaise(cluster);
            refusesTransactions(cluster, "controller 101", "controller 102", "controller 103", "broker 2", "broker 3");
            cluster.succeeds("roll --only controllers");
            refusesToRaise(cluster);
            cluster.succeeds("roll 2");
            refusesTransactions(cluster, "broker 3");

            cluster.succeeds("stop 3");
            assertThat(cluster.cluster("start 3", environmentOf(LEVEL_3)).status())
                    .isZero();
            firstTransactionRaisesTheLevel(cluster);
            refusesToRaise(cluster);
            cannotReturn(cluster, older);

            cluster.succeeds("start 3");
            cluster.succeeds("wait-healthy --timeout 60");
            raise(cluster);
            // It registers with what the new level brings.
            cluster.succeeds("roll 2");

            enough.set(true);
            writing.get();
            load.shutdown();
            assertThat(acked).hasSizeGreaterThan(1000);
            assertThat(cluster.read()).isEqualTo(acked);
            assertThat(cluster.succeeds("health").output()).doesNotContain("void");
        }
    }

    /** One record after another, each waited for: whatever is acknowledged has to be there in the end. */
    private static Void write(ProcessCluster cluster, Map<Long, String> acked, AtomicBoolean enough) throws Exception {
        try (KafkaProducer<String, String> producer = cluster.producer()) {
            for (int i = 0; !enough.get(); i++) {
                String value = "value-" + i;
                acked.put(
                        producer.send(new ProducerRecord<>(ProcessCluster.TOPIC, value))
                                .get()
                                .offset(),
                        value);
            }
        }
        return null;
    }

    /** Whichever broker is asked, the older ones too. */
    private static void refusesToRaise(ProcessCluster cluster) {
        try (Admin admin = cluster.admin()) {
            assertThatThrownBy(raising(admin)::get).hasCauseInstanceOf(InvalidUpdateVersionException.class);
        }
    }

    private static Future<Void> raising(Admin admin) {
        FeatureUpdate latest = new FeatureUpdate((short) MetadataLevel.LATEST, FeatureUpdate.UpgradeType.UPGRADE);
        return admin.updateFeatures(
                        Map.of(MetadataLevel.FEATURE, latest), new UpdateFeaturesOptions().timeoutMs(20_000))
                .all()
                .toCompletionStage()
                .toCompletableFuture();
    }

    private static void raise(ProcessCluster cluster) throws Exception {
        try (Admin admin = cluster.admin()) {
            raising(admin).get();
            awaitLevel(admin, MetadataLevel.LATEST);
        }
    }

    private static void awaitLevel(Admin admin, int level) {
        Awaitility.await("a broker shows level " + level)
                .atMost(ProcessCluster.PATIENCE)
                .until(() -> admin.describeFeatures()
                                .featureMetadata()
                                .get()
                                .finalizedFeatures()
                                .get(MetadataLevel.FEATURE)
                                .maxVersionLevel()
                        == level);
    }

    /** T1.5. Asks broker 1, since a client may choose a broker that knows no transactions. */
    private static void refusesTransactions(ProcessCluster cluster, String... oldNodes) throws Exception {
        String names =
                Stream.of(oldNodes).map(node -> node + " (reads 1)").collect(Collectors.joining(", ", ": ", ";"));
        FindCoordinatorRequestData question = new FindCoordinatorRequestData()
                .setKeyType(FindCoordinatorRequest.CoordinatorType.TRANSACTION.id())
                .setCoordinatorKeys(List.of("first"));
        try (RawClient client = new RawClient(Utils.getPort(cluster.bootstrap().split(",", -1)[0]))) {
            FindCoordinatorResponse answer =
                    (FindCoordinatorResponse) client.call(new FindCoordinatorRequest.Builder(question).build());
            assertThat(answer.errorCounts()).containsOnlyKeys(Errors.UNSUPPORTED_VERSION);
            assertThat(answer.coordinators().get(0).errorMessage()).contains(names);
        }
        assertThat(cluster.succeeds("logs 1").output()).contains(names);
    }

    private static void firstTransactionRaisesTheLevel(ProcessCluster cluster) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "first");
        try (Admin admin = cluster.admin();
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("payments", 1, (short) 3)))
                    .all()
                    .get();
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "paid"));
            producer.commitTransaction();
            awaitLevel(admin, MetadataLevel.TRANSACTIONS);
        }
    }

    /** A broker of level 1 cannot even read who the controllers are, and waits for them until it is stopped. */
    private static void cannotReturn(ProcessCluster cluster, Map<String, String> older) throws Exception {
        cluster.succeeds("stop 3 --force");
        Map<String, String> impatient = new HashMap<>(older);
        impatient.put("TIDEMARK_START_TIMEOUT_S", "1");
        assertThat(cluster.cluster("start 3", impatient).status()).isNotZero();
        Awaitility.await("the old broker fails to read the controllers' answer")
                .atMost(ProcessCluster.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(cluster.succeeds("logs 3").output())
                        .containsPattern("waiting for an acting controller: .*field"));
        cluster.succeeds("kill 3");
    }

    private Map<String, String> environmentOf(String revision) throws Exception {
        TestSoftware.require(TestSoftware.GIT);
        Path jars = Path.of("target", "revisions", revision).toAbsolutePath();
        ProcessCluster.Run build = ProcessCluster.run(
                List.of("../scripts/dev/build-revision.sh", revision, jars.toString()), Map.of(), data, 600);
        Assumptions.assumeTrue(
                build.status() != EXIT_NO_REVISION,
                "the revision to upgrade from is not in this clone: " + build.output());
        assertThat(build.status()).as(build.output()).isZero();
        return Map.of("TIDEMARK_CLASSPATH", jars + "/*", "TIDEMARK_JVM_OPTS", "-XX:TieredStopAtLevel=1");
    }
}
