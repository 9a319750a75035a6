package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.server.ProcessCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.awaitility.Awaitility;

/** An operator's steps in an upgrade. Machine N has the broker N and the controller 100 + N. */
final class Upgrade implements AutoCloseable {
    /** Compaction is a subject of the upgrade.  */
    static final String COMPACTS_SOON = "set broker log.cleaner.backoff.ms=500";

    final Admin admin;
    private final ProcessCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** @param client the address and the login of an administrator */
    Upgrade(ProcessCluster cluster, Map<String, Object> client) {
        this.cluster = cluster;
        this.admin = Admin.create(client);
    }

    /** Restarts both nodes of a machine with this build. */
    void upgrade(int machine) throws Exception {
        restart(machine, cluster::succeeds);
    }

    /** Restarts both nodes of a machine with the scripts and the jars of a release. */
    void goBack(int machine, Release release) throws Exception {
        restart(machine, command -> cluster.succeeds(command, release));
    }

    private interface Script {
        ProcessCluster.Run succeeds(String command) throws Exception;
    }

    /** The test has waited for all replicas and controllers, so it spares the check that stop would make. */
    private void restart(int machine, Script script) throws Exception {
        List<Callable<Object>> restarts = List.of(machine, 100 + machine).stream()
                .<Callable<Object>>map(node -> () -> {
                    ProcessCluster.Run stop = cluster.cluster("stop " + node + " --force");
                    if (stop.status() != 0) {
                        throw new AssertionError(
                                stop.output() + cluster.cluster("logs " + node).output());
                    }
                    return script.succeeds("start " + node);
                })
                .toList();
        for (Future<Object> restart : threads.invokeAll(restarts)) {
            restart.get();
        }
        awaitPreferredLeaders();
    }

    /** Waits until all replicas are in sync, and every broker leads its own partitions again. */
    void awaitPreferredLeaders() {
        awaitReplicasInSync(admin);
        Awaitility.await("preferred leaders")
                .atMost(ProcessCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> {
                    admin.electLeaders(ElectionType.PREFERRED, null)
                            .partitions()
                            .get();
                    return partitions(admin).stream()
                            .allMatch(each -> each.replicas().get(0).equals(each.leader()));
                });
    }

    static void awaitReplicasInSync(Admin admin) {
        Awaitility.await("all replicas in sync")
                .atMost(ProcessCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> partitions(admin).stream()
                        .allMatch(each -> each.isr().size() == each.replicas().size()));
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
        return admin
                .describeTopics(admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get())
                .allTopicNames()
                .get()
                .values()
                .stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /** Returns the controllers, and then the brokers, for which the {@code status} of this build shows that version. */
    List<Integer> nodesShownAs(String version) throws Exception {
        JsonNode status =
                new ObjectMapper().readTree(cluster.succeeds("status --json").output());
        return status.findParents("version").stream()
                .filter(node -> node.get("version").asText().equals(version))
                .map(node -> node.get("id").asInt())
                .toList();
    }

    /** Whichever broker is asked, the older ones too. */
    void refusesToRaise() {
        assertThatThrownBy(raising(admin)::get).hasCauseInstanceOf(InvalidUpdateVersionException.class);
    }

    void raise() throws Exception {
        raising(admin).get();
        awaitLevel(MetadataLevel.LATEST);
    }

    static Future<Void> raising(Admin admin) {
        FeatureUpdate latest = new FeatureUpdate((short) MetadataLevel.LATEST, FeatureUpdate.UpgradeType.UPGRADE);
        return admin.updateFeatures(
                        Map.of(MetadataLevel.FEATURE, latest), new UpdateFeaturesOptions().timeoutMs(20_000))
                .all();
    }

    void awaitLevel(int level) {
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

    /** Checks that the replicas of all partitions agree, and that the controllers do. The writers must be paused. */
    Void checkReplicas() throws Exception {
        assertThat(cluster.succeeds("wait-healthy --timeout 60").output()).doesNotContain("void");
        for (ProcessCluster.Run run :
                List.of(cluster.run("log.sh", "compare"), cluster.run("metadata-log.sh", "verify"))) {
            assertThat(run.status()).as(run.output()).isZero();
        }
        return null;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        admin.close(Duration.ZERO);
    }
}
