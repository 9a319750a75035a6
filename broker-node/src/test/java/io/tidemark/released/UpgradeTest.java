package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.console.ConsoleClient;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.server.ProcessCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The last release sets up a secured cluster whose brokers have two disks. The cluster is upgraded machine by machine, and
 * then goes back as a whole. In the end it is upgraded again, and gets the latest metadata level.
 *
 * <p>Meanwhile clients write records, a compacted topic and transactions. Between the steps, users
 * change, queues are worked on, logs move between disks, and each version restores a topic that the other has deleted.
 */
@Tag("long")
class UpgradeTest {
    @TempDir
    Path data;

    /** The state that must outlast every step. */
    private record Kept(UpgradeLoad load, UpgradeUsers users, UpgradeQueues queues, UpgradePlacement disks) {
        void changeAndCheck() throws Exception {
            users.change();
            users.check();
            queues.workAndCheck();
            disks.checkAndMove();
            load.check();
        }
    }

    @Test
    void loadedClusterIsUpgradedAndGoesBack() throws Exception {
        String version = "0.5.0";
        Release release = Release.require(Release.LAST, data);
        try (ProcessCluster cluster = ProcessCluster.unformatted(data, Upgrade.COMPACTS_SOON)) {
            UpgradePlacement.addSecondDisks(cluster.inventory);
            UpgradeLogins logins = UpgradeLogins.secure(cluster, data, release);
            try (Upgrade upgrade = new Upgrade(cluster, logins.of("admin"));
                    UpgradeLoad load = new UpgradeLoad(logins.of("shop"))) {
                Admin admin = upgrade.admin;
                admin.createTopics(UpgradeLoad.topics()).all().get();
                QueueClients clients = new QueueClients(admin, logins.of("admin"));
                Kept kept = new Kept(
                        load,
                        new UpgradeUsers(admin, logins.of("shop")),
                        new UpgradeQueues(clients),
                        new UpgradePlacement(admin, data));
                var deletedBefore = UpgradeDeletedTopic.writeAndDelete(clients, "deleted-before");
                load.startWrites();
                load.startTransactions();
                Callable<?> commit = load.openTransaction();
                kept.changeAndCheck();
                load.awaitCompaction();

                // A newer active controller, with older followers and brokers.
                upgrade.upgrade(1);
                cluster.succeeds("quorum transfer 101");
                assertThat(upgrade.nodesShownAs(version)).containsExactly(102, 103, 2, 3);
                consolesOfBothVersionsShowAllBrokers(logins, version);
                kept.changeAndCheck();

                // An older active controller, with newer followers and brokers.
                upgrade.upgrade(2);
                cluster.succeeds("quorum transfer 103");
                upgrade.refusesToRaise();
                kept.changeAndCheck();

                upgrade.upgrade(3);
                commit.call();
                deletedBefore.restoreAndCheck();
                var deletedAfter = UpgradeDeletedTopic.writeAndDelete(clients, "deleted-after");
                kept.changeAndCheck();
                load.awaitCompaction();

                // All nodes at once: only the disks carry the state back.
                load.whilePaused(() -> {
                    upgrade.checkReplicas();
                    cluster.succeeds("down");
                    return cluster.succeeds("up", release);
                });
                upgrade.awaitPreferredLeaders();
                deletedAfter.restoreAndCheck();
                kept.changeAndCheck();

                Callable<?> commitAtNextLevel = load.whilePaused(() -> {
                    cluster.succeeds("down");
                    cluster.succeeds("up");
                    upgrade.awaitPreferredLeaders();
                    return load.openTransaction();
                });
                upgrade.awaitLevel(MetadataLevel.LOWEST);
                upgrade.raise();
                commitAtNextLevel.call();
                kept.changeAndCheck();
                assertThat(load.acked(UpgradeLoad.PLAIN)).hasSizeGreaterThan(1000);
            }
        }
    }

    /** Only broker 1 is upgraded. Each console asks the other brokers for their figures. */
    private static void consolesOfBothVersionsShowAllBrokers(UpgradeLogins logins, String version) throws Exception {
        ConsoleClient newer = logins.console(1);
        newer.await(
                "brokers",
                page -> assertThat(page.at("/brokers/1/version").asText()).isEqualTo(version));
        for (ConsoleClient console : List.of(newer, logins.console(2))) {
            console.await(
                    "brokers", page -> assertThat(page.findValues("uptimeMs")).hasSize(3));
            for (String page : List.of("cluster", "charts", "groups/shop", "groups/shop/charts", "groups/jobs-1")) {
                console.await(page, answer -> assertThat(answer.toString()).doesNotContain("does not answer"));
            }
        }
    }
}
