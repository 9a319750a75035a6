package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.app.ProcessCluster;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.config.DiskConfig;
import io.tidemark.console.ConsoleClient;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Protection;
import io.tidemark.node.OwnAdmin;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The release 0.2 sets up a secured cluster with its own scripts. The cluster is upgraded machine by machine, goes back,
 * and is upgraded for good. Meanwhile clients write records, a compacted topic and transactions, and users change.
 */
@Tag("long")
class UpgradeFromSecondReleaseTest {
    private static final int LEVEL_OF_THE_RELEASE = 3;

    @TempDir
    Path data;

    @Test
    void loadedClusterIsUpgradedGoesBackAndIsUpgradedForGood() throws Exception {
        Release release = Release.require(Release.SECOND, data);
        try (ProcessCluster cluster = ProcessCluster.unformatted(data, Upgrade.COMPACTS_SOON)) {
            UpgradeLogins logins = UpgradeLogins.secure(cluster, data, release);
            try (Upgrade upgrade = new Upgrade(cluster, logins.of("admin"));
                    UpgradeDisks disks = new UpgradeDisks(cluster, data);
                    UpgradeLoad load = new UpgradeLoad(logins.of("shop"))) {
                upgrade.admin.createTopics(UpgradeLoad.topics()).all().get();
                upgrade.admin.createTopics(List.of(UpgradeErasure.TOPIC)).all().get();
                UpgradeErasure erasure = new UpgradeErasure(data.resolve("cluster"));
                erasure.write(logins.of("admin"));
                UpgradeUsers users = new UpgradeUsers(upgrade.admin, logins.of("shop"));
                users.change();
                users.change();
                load.startWrites();
                load.startTransactions();
                Callable<?> commit = load.openTransaction();
                load.awaitProgress();
                load.awaitCompaction();
                erasure.awaitTombstoneAndMarkers();
                load.check();

                // A newer active controller, with older followers and brokers.
                upgrade.upgrade(1);
                assertThat(upgrade.nodesShownAs("0.2")).containsExactly(102, 103, 2, 3);
                consoleNamesTheOlderBrokers(logins.console(1));
                cluster.succeeds("quorum transfer 101");
                upgrade.refusesToRaise();
                changeAndCheck(users, load);
                upgrade.upgrade(2);
                load.awaitProgress();
                upgrade.upgrade(3);
                load.awaitCompaction();
                changeAndCheck(users, load);
                upgrade.awaitLevel(LEVEL_OF_THE_RELEASE);
                refusesWhatNeedsTheLevel(upgrade.admin);
                disks.secondIsRefused();

                // An older active controller, with newer followers and brokers.
                upgrade.goBack(3, release);
                cluster.succeeds("quorum transfer 103");
                upgrade.refusesToRaise();
                changeAndCheck(users, load);
                upgrade.goBack(2, release);
                load.awaitProgress();
                upgrade.goBack(1, release);
                changeAndCheck(users, load);

                // All nodes at once: only the disks carry the state across.
                load.whilePaused(() -> {
                    cluster.succeeds("down", release);
                    return cluster.succeeds("up");
                });
                upgrade.awaitPreferredLeaders();
                users.check();
                erasure.awaitTombstoneAndMarkers();
                upgrade.raise();
                commit.call();
                changeAndCheck(users, load);
                QueueClients queues = new QueueClients(upgrade.admin, logins.of("admin"));
                queues.seek(UpgradeLoad.PLAIN, 0);
                assertThat(queues.workOff(UpgradeLoad.PLAIN, 1).get(0).offset()).isZero();
                erasure.awaitRemoval();
                load.whilePaused(upgrade::checkReplicas);
                OwnAdmin own = new OwnAdmin(upgrade.admin);
                assertThat(own.describe(OwnResource.BALANCE).get()).contains("\"mode\":\"advise\"");
                upgrade.admin
                        .createTopics(List.of(new NewTopic("short-lived", 1, (short) 1)))
                        .all()
                        .get();
                upgrade.admin.deleteTopics(List.of("short-lived")).all().get();
                assertThat(own.describe(OwnResource.DELETED).get()).isEqualTo("[]");
                assertThat(load.acked(UpgradeLoad.PLAIN)).hasSizeGreaterThan(1000);
                disks.secondTakesOver(upgrade);
                load.awaitProgress();
                load.check();
            }
        }
    }

    private static void consoleNamesTheOlderBrokers(ConsoleClient console) throws Exception {
        assertThat(console.get("cluster").toString()).contains("broker 2 does not answer: it runs an older version");
        assertThat(console.get("state").path("brokers")).hasSize(3);
        assertThat(console.get("brokers").at("/brokers/1/version").asText()).isEqualTo("0.2");
    }

    /** Q1.5, Q2.8: all nodes are new, and may still go back. */
    private static void refusesWhatNeedsTheLevel(Admin admin) throws Exception {
        assertThatThrownBy(admin.describeStreamsGroups(List.of("early")).all()::get)
                .hasCauseInstanceOf(UnsupportedVersionException.class);
        assertThatThrownBy(admin.alterShareGroupOffsets("early", Map.of(new TopicPartition(UpgradeLoad.PLAIN, 0), 0L))
                        .all()::get)
                .hasCauseInstanceOf(UnsupportedVersionException.class);
        assertThatThrownBy(() -> new QueueClients(admin, Map.of())
                        .set(ConfigResource.Type.CLIENT_METRICS, "early", "metrics", "*"))
                .hasMessageContaining("tidemark.metadata.level=4");
        assertThatThrownBy(() -> new QueueClients(admin, Map.of())
                        .set(ConfigResource.Type.TOPIC, UpgradeLoad.PLAIN, Protection.KEY, "true"))
                .hasMessageContaining("tidemark.metadata.level=4");
        assertThatThrownBy(new OwnAdmin(admin).setForBroker(1, DiskConfig.CORDONED, "*")::get)
                .hasMessageContaining("tidemark.metadata.level=4");
        assertThatThrownBy(new OwnAdmin(admin).order(OwnResource.BALANCE, OwnResource.RETIRE, 1)::get)
                .hasMessageContaining("tidemark.metadata.level=4");
        assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get())
                .doesNotContain("__share_group_state");
    }

    private static void changeAndCheck(UpgradeUsers users, UpgradeLoad load) throws Exception {
        users.change();
        users.check();
        load.check();
    }
}
