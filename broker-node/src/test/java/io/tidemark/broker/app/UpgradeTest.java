package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.config.DiskConfig;
import io.tidemark.console.ConsoleClient;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Protection;
import io.tidemark.node.OwnAdmin;
import io.tidemark.released.Release;
import io.tidemark.released.Upgrade;
import io.tidemark.released.UpgradeDisks;
import io.tidemark.released.UpgradeErasure;
import io.tidemark.released.UpgradeLoad;
import io.tidemark.released.UpgradeUsers;
import io.tidemark.tls.Certificates;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The last release sets up a secured cluster with its own scripts. The cluster is upgraded machine by machine, goes back,
 * and is upgraded for good. Meanwhile clients write records, a compacted topic and transactions, and users change.
 */
@Tag("long")
class UpgradeTest {
    private static final int LEVEL_OF_THE_RELEASE = 3;

    @TempDir
    Path data;

    @Test
    void loadedClusterIsUpgradedGoesBackAndIsUpgradedForGood() throws Exception {
        Release release = Release.require(Release.LAST, data);
        try (ProcessCluster cluster = ProcessCluster.unformatted(data, Upgrade.COMPACTS_SOON)) {
            cluster.succeeds("secure", release);
            String rights = UpgradeLoad.topics().stream()
                    .map(topic -> " --produce " + topic.name() + " --consume " + topic.name())
                    .collect(Collectors.joining());
            cluster.succeeds("user add shop --group shop --transactional-id shop*" + rights, release);
            try (Upgrade upgrade = new Upgrade(cluster, loginOf("admin", cluster));
                    UpgradeDisks disks = new UpgradeDisks(cluster, data);
                    UpgradeLoad load = new UpgradeLoad(loginOf("shop", cluster))) {
                upgrade.admin.createTopics(UpgradeLoad.topics()).all().get();
                upgrade.admin.createTopics(List.of(UpgradeErasure.TOPIC)).all().get();
                UpgradeErasure erasure = new UpgradeErasure(data.resolve("cluster"));
                erasure.write(loginOf("admin", cluster));
                UpgradeUsers users = new UpgradeUsers(upgrade.admin, loginOf("shop", cluster));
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
                consoleNamesTheOlderBrokers(cluster);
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
                QueueClients queues = new QueueClients(upgrade.admin, loginOf("admin", cluster));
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

    private void consoleNamesTheOlderBrokers(ProcessCluster cluster) throws Exception {
        Path files = data.resolve("cluster/security/users/admin");
        String address =
                Iterables.getLast(cluster.succeeds("console").output().lines().toList());
        try (Certificates trust = Certificates.open(
                "browser",
                Map.of(
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        files.resolve("ca.pem").toString()))) {
            ConsoleClient console = new ConsoleClient(
                            HttpClient.newBuilder().sslContext(trust.context()).build(), address, "")
                    .logIn("{'user':'admin','password':'"
                            + Files.readString(files.resolve("password")).strip() + "'}");
            assertThat(console.get("cluster").toString())
                    .contains("broker 2 does not answer: it runs an older version");
            assertThat(console.get("state").path("brokers")).hasSize(3);
        }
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

    /** Returns the settings from the file that the release has written for the user. */
    private Map<String, Object> loginOf(String user, ProcessCluster cluster) throws IOException {
        Path file = data.resolve("cluster/security/users/" + user + "/" + user + ".properties");
        Map<String, Object> settings = new HashMap<>(Utils.propsToStringMap(Utils.loadProps(file.toString())));
        settings.put("bootstrap.servers", cluster.bootstrap());
        return settings;
    }
}
