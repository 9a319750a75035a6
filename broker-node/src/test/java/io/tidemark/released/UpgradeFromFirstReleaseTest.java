package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.ProcessCluster;
import io.tidemark.broker.app.TestLoops;
import io.tidemark.broker.net.RawClient;
import io.tidemark.drill.plan.Loops;
import io.tidemark.model.metadata.MetadataLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first release sets up a cluster with its own scripts. It has metadata level 1 and refuses every field that it does
 * not know. It has no transactions, users or ACLs, and keeps all records of a compacted topic.
 */
@Tag("long")
class UpgradeFromFirstReleaseTest {
    @TempDir
    Path data;

    @Test
    void loadedClusterIsUpgradedGoesBackAndIsUpgradedForGood() throws Exception {
        Release first = Release.require(Release.FIRST, data);
        Release second = Release.require(Release.SECOND, data);
        // The inventory of that release has no settings for a single node.
        String loops = "set broker " + Loops.KEY + "=" + new TestLoops().of(1);
        try (ProcessCluster cluster = ProcessCluster.unformatted(data, Upgrade.COMPACTS_SOON, loops)) {
            cluster.succeeds("format", first);
            cluster.succeeds("up", first);
            cluster.succeeds("wait-healthy --timeout 60");
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrap());
            try (Upgrade upgrade = new Upgrade(cluster, client);
                    UpgradeLoad load = new UpgradeLoad(client)) {
                upgrade.admin.createTopics(UpgradeLoad.topics()).all().get();
                load.startWrites();
                load.check();
                upgradeAndGoBack(upgrade, load, first);
                upgradeForGood(cluster, upgrade, load, first, second);
                load.awaitCompaction();
                load.check();
                load.whilePaused(upgrade::checkReplicas);
                assertThat(load.acked(UpgradeLoad.PLAIN)).hasSizeGreaterThan(1000);
            }
        }
    }

    /** The release then serves logs that this build has written and compacted. */
    private static void upgradeAndGoBack(Upgrade upgrade, UpgradeLoad load, Release first) throws Exception {
        for (int machine = 1; machine <= 3; machine++) {
            upgrade.upgrade(machine);
            load.check();
        }
        load.awaitCompaction();
        for (int machine = 3; machine >= 1; machine--) {
            upgrade.goBack(machine, first);
            load.check();
        }
    }

    /**
     * Rolls in both orders, since nodes that are broker and controller at once cannot restart their controllers first.
     * One broker passes through the second release.
     */
    private static void upgradeForGood(
            ProcessCluster cluster, Upgrade upgrade, UpgradeLoad load, Release first, Release second) throws Exception {
        cluster.succeeds("roll 1");
        assertThat(upgrade.nodesShownAs("0.1")).containsExactly(101, 102, 103, 2, 3);
        upgrade.refusesToRaise();
        refusesTransactions(cluster, "controller 101", "controller 102", "controller 103", "broker 2", "broker 3");
        cluster.succeeds("roll --only controllers");
        upgrade.refusesToRaise();
        cluster.succeeds("roll 2");
        refusesTransactions(cluster, "broker 3");

        cluster.succeeds("stop 3");
        cluster.succeeds("start 3", second);
        load.startTransactions();
        load.check();
        upgrade.awaitLevel(MetadataLevel.TRANSACTIONS);
        upgrade.refusesToRaise();
        cannotReturn(cluster, first);

        cluster.succeeds("start 3");
        cluster.succeeds("wait-healthy --timeout 60");
        upgrade.raise();
        // It registers with what the new level brings.
        cluster.succeeds("roll 2");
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

    /** A broker of level 1 cannot even read who the controllers are, and waits for them until it is stopped. */
    private static void cannotReturn(ProcessCluster cluster, Release first) throws Exception {
        cluster.succeeds("stop 3 --force");
        Map<String, String> impatient = new HashMap<>(first.environment());
        impatient.put("TIDEMARK_START_TIMEOUT_S", "1");
        assertThat(cluster.run(first.script("cluster.sh"), "start 3", impatient).status())
                .isNotZero();
        Awaitility.await("the old broker fails to read the controllers' answer")
                .atMost(ProcessCluster.PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(cluster.succeeds("logs 3").output())
                        .containsPattern("waiting for an acting controller: .*field"));
        cluster.succeeds("kill 3");
    }
}
