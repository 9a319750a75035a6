package io.tidemark.tool.backup.restore;

import static io.tidemark.server.BrokerCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.common.json.Mappers;
import io.tidemark.common.store.Store;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.TieredCluster;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.tier.TierArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No setting of a single broker becomes that of a topic (W13). In the source, the files of the three brokers keep
 * records for an hour, ten days and twenty days, and a request has given broker 1 a small limit of messages. In the
 * target, a request has given one of two brokers a short retention of tombstones.
 */
@Tag("long")
class UnequalBrokersTest {
    private static final String TWENTY_DAYS = "1728000000";
    private static final Map<String, String> ADDED =
            Map.of("retention.ms", TWENTY_DAYS, "delete.retention.ms", "86400000");

    @TempDir
    static Path root;

    private static TieredCluster source;
    private static BrokerCluster target;

    @BeforeAll
    static void start() throws Exception {
        source = new TieredCluster(
                root.resolve("source"),
                3,
                Map.of(),
                id -> Map.of("log.retention.hours", List.of("1", "240", "480").get(id - 1)));
        new OwnAdmin(source.admin())
                .setForBroker(1, "message.max.bytes", 50_000)
                .get();
        source.brokers().awaitSameMetadata();
        Shell.of(source.brokers()).run(0, "topic create orders -p 1 -r 3");
        target = new BrokerCluster(root.resolve("target"), 1, 2, LoginCluster.ONE_BROKER);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", target.bootstrap()))) {
            new OwnAdmin(admin)
                    .setForBroker(2, "log.cleaner.delete.retention.ms", 1_000)
                    .get();
        }
        target.awaitSameMetadata();
    }

    @AfterAll
    static void stop() {
        target.close();
        source.close();
    }

    private static Map<String, String> settings(BrokerCluster cluster, String topic) {
        cluster.awaitSameMetadata();
        return cluster.image().configs(ConfigResource.topic(topic));
    }

    @Test
    void backupAndRestoreGiveTheSameSettingsWhileBrokersAreDown(@TempDir Path folder) throws IOException {
        source.brokers().stop(3);
        target.stop(2);
        try {
            assertThat(Shell.of(source.brokers())
                            .run(0, "backup create --exclude cold,guarded*", folder)
                            .err())
                    .contains("the brokers disagree on max.message.bytes", "broker 1 has 50000")
                    .as("all brokers apply the longest retention of their files")
                    .doesNotContain("disagree on retention.ms");
            Backups backups = new Backups(Store.open(folder.toString()));
            assertThat(backups.load(backups.catalogs().lastKey()).contents().topicDefaults())
                    .containsEntry("retention.ms", TWENTY_DAYS)
                    .containsEntry("max.message.bytes", "1048588");
            assertThat(Shell.of(target)
                            .run(0, "backup restore -r 1 -t orders --as restored", folder)
                            .out())
                    .contains("retention.ms=" + TWENTY_DAYS, "delete.retention.ms=86400000");
        } finally {
            source.brokers().start(3);
            target.start(2);
        }
        assertThat(settings(target, "restored")).isEqualTo(ADDED);
        assertThat(source.brokers().image().backups().last().topics()).isOne();
    }

    @Test
    void manifestHasTheDefaultsOfTheClusterWhoeverLeads() throws Exception {
        TopicPartition cold = source.create("cold", Map.of(), 1, 2);
        source.awaitCold(cold, source.produce(cold, 40));
        assertThat(TierArchive.find(Store.open(source.store().toString()), null, Set.of())
                        .orElseThrow()
                        .catalog(any -> true)
                        .contents()
                        .topics()
                        .get(0)
                        .settings())
                .containsEntry("retention.ms", TWENTY_DAYS)
                .containsEntry("max.message.bytes", "1048588");
    }

    @Test
    void mirrorGivesItsCopyTheDefaultsOfTheCluster() throws Exception {
        for (int id = 1; id <= 2; id++) {
            Files.writeString(
                    Files.createDirectories(target.directory(id).resolve("mirror-sources"))
                            .resolve("old.properties"),
                    "bootstrap.servers=" + source.brokers().bootstrap());
        }
        MirrorOrder start = new MirrorOrder.Start(
                "old",
                Mirror.NO_VERSION,
                new Mirror.Settings(source.brokers().quorum().clusterId(), List.of("orders"), 0, 2, Map.of(), false));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", target.bootstrap()))) {
            new OwnAdmin(admin)
                    .order(OwnResource.MIRROR, start.verb(), Mappers.lenient().valueToTree(start))
                    .get();
        }
        await().atMost(PATIENCE).until(() -> target.image().topic("orders") != null);
        assertThat(settings(target, "orders"))
                .as("a copy also gets the min ISR of its source")
                .hasSize(ADDED.size() + 1)
                .containsAllEntriesOf(ADDED)
                .containsEntry("min.insync.replicas", "2");
    }

    @Test
    void protectedTopicKeepsRecordsAsLongAsAnyBrokerWould() {
        Shell shell = Shell.of(source.brokers());
        shell.run(0, "topic create guarded-at-once -p 1 -r 1 -c deletion.protection=true");
        shell.run(0, "topic create guarded-later -p 1 -r 1");
        source.brokers().awaitSameMetadata();
        shell.run(0, "topic config guarded-later deletion.protection=true");
        for (String topic : List.of("guarded-at-once", "guarded-later")) {
            assertThat(settings(source.brokers(), topic)).as(topic).containsEntry("retention.ms", TWENTY_DAYS);
        }
    }
}
