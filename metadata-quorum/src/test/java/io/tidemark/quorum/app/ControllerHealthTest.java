package io.tidemark.quorum.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.node.DiskSpace;
import io.tidemark.node.HealthServer;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages of a controller's health port. */
@Tag("long")
class ControllerHealthTest {
    /** R9.14. */
    private static final List<String> BEANS = Stream.concat(
                    Stream.of(
                                    "ActiveControllerCount",
                                    "FencedBrokerCount",
                                    "ActiveBrokerCount",
                                    "ControlledShutdownBrokerCount",
                                    "GlobalTopicCount",
                                    "GlobalPartitionCount",
                                    "OfflinePartitionsCount",
                                    "PreferredReplicaImbalanceCount",
                                    "MetadataErrorCount",
                                    "LastAppliedRecordOffset",
                                    "LastCommittedRecordOffset",
                                    "LastAppliedRecordTimestamp",
                                    "LastAppliedRecordLagMs",
                                    "TimedOutBrokerHeartbeatCount",
                                    "EventQueueOperationsStartedCount",
                                    "EventQueueOperationsTimedOutCount",
                                    "NewActiveControllersCount")
                            .map(name -> "kafka.controller:type=KafkaController,name=" + name),
                    Stream.of("UncleanLeaderElectionsPerSec", "ElectionFromEligibleLeaderReplicasPerSec")
                            .map(name -> "kafka.controller:type=ControllerStats,name=" + name))
            .toList();

    private static List<String> beans() throws MalformedObjectNameException {
        return ManagementFactory.getPlatformMBeanServer()
                .queryNames(new ObjectName("kafka.controller:*"), null)
                .stream()
                .map(ObjectName::toString)
                .toList();
    }

    private static HttpProbe.Reply get(ControllerNode node, String path) throws InterruptedException {
        return HttpProbe.ask(List.of(new QuorumVoter(101, "127.0.0.1", node.healthPort())), path)
                .get(0);
    }

    private static ControllerConfig config(int id, String voters, Path folder) {
        return ControllerConfig.from(new ConfigReader(
                "test",
                Map.of(
                        "process.roles",
                        "controller",
                        "node.id",
                        String.valueOf(id),
                        "controller.quorum.voters",
                        voters,
                        "metadata.log.dir",
                        folder.toString(),
                        "health.port",
                        "0")));
    }

    @Test
    void activeControllerIsReadyAndReportsMetrics(@TempDir Path folder) throws Exception {
        NodeDirectory.format(folder, Uuids.random(), 101, false);
        ControllerConfig config = config(101, "101@127.0.0.1:" + FreePorts.next(), folder);
        try (NodeDirectory directory = NodeDirectory.open(config.directory(), 101);
                ControllerNode node = ControllerNode.start(config, directory, (what, cause) -> {})) {
            assertThat(get(node, "/livez").status()).isEqualTo(200);
            Awaitility.await().until(() -> get(node, "/readyz").status() == 200);
            assertThat(get(node, "/readyz").body())
                    .contains("\"state\":\"acting\"")
                    .contains("\"actingController\":101");
            assertThat(get(node, "/metrics").body())
                    .contains("kafka_server_raftmetrics_current_vote 101")
                    .contains("kafka_controller_kafkacontroller_activecontrollercount 1\n")
                    .contains("kafka_controller_kafkacontroller_globalpartitioncount 0\n")
                    .contains("kafka_controller_kafkacontroller_offlinepartitionscount 0\n")
                    .contains("kafka_controller_kafkacontroller_lastappliedrecordlagms 0\n")
                    .contains("kafka_controller_kafkacontroller_newactivecontrollerscount 1\n")
                    .contains("kafka_controller_controllerstats_uncleanleaderelections_total 0\n");
            assertThat(get(node, "/metrics").body())
                    .contains("kafka_controller_kafkacontroller_preferredreplicaimbalancecount 0\n")
                    .contains("kafka_controller_controllerstats_electionfromeligibleleaderreplicas_total 0\n")
                    .contains("kafka_controller_kafkacontroller_metadataerrorcount 0\n")
                    .contains("kafka_controller_kafkacontroller_eventqueueoperationstimedoutcount 0\n");
            Awaitility.await("it decides on the first entry of its log")
                    .untilAsserted(() -> assertThat(get(node, "/metrics").body())
                            .containsPattern(
                                    "kafka_controller_kafkacontroller_eventqueueoperationsstartedcount [1-9]"));
            Awaitility.await("MBeans").untilAsserted(() -> assertThat(beans()).containsAll(BEANS));
            assertThat(get(node, "/warnings").body())
                    .isEqualTo(
                            DiskSpace.warning(folder).map(line -> line + "\n").orElse(""));
            assertThat(get(node, "/problems").status()).isEqualTo(200);
            assertThat(get(node, "/problems").body()).isEmpty();
            assertThat(NodeFacts.parse(get(node, NodeFacts.PATH).body()).diskBytes())
                    .isPositive();
            Path moved = folder.resolveSibling(folder.getFileName() + "-moved");
            Files.move(folder, moved);
            try {
                assertThat(get(node, "/warnings").body())
                        .startsWith("cannot read the free space of the volume of " + folder + ": ");
                assertThat(get(node, "/problems").body())
                        .startsWith(
                                "its directory " + folder + " is gone: the controller runs, but cannot start again.")
                        .contains("tidemark cluster quorum replace 101 (docs/operating/controllers.md)");
            } finally {
                Files.move(moved, folder);
            }
        }
    }

    @Test
    void activeControllerWarnsOnTheHealthPortOfItsBroker(@TempDir Path folder) throws Exception {
        String voters = Stream.of(101, 102, 103)
                .map(id -> id + "@127.0.0.1:" + FreePorts.next())
                .collect(Collectors.joining(","));
        ControllerConfig first = config(101, voters, folder.resolve("101"));
        ControllerConfig second = config(102, voters, folder.resolve("102"));
        String cluster = Uuids.random();
        NodeDirectory.format(folder.resolve("101"), cluster, 101, false);
        NodeDirectory.format(folder.resolve("102"), cluster, 102, false);
        try (HealthServer shared = HealthServer.start(first.health(), "broker");
                NodeDirectory one = NodeDirectory.open(first.directory(), 101);
                NodeDirectory two = NodeDirectory.open(second.directory(), 102)) {
            List<ControllerNode> nodes = new ArrayList<>();
            try {
                // Either can become active, so both report on the same port.
                nodes.add(ControllerNode.start(first, one, (what, cause) -> {}, shared));
                nodes.add(ControllerNode.start(second, two, (what, cause) -> {}, shared));

                Awaitility.await()
                        .untilAsserted(() -> assertThat(
                                        shared.page("/warnings", Map.of()).body())
                                .contains("controller 103 has been silent for "));
            } finally {
                for (ControllerNode node : nodes) {
                    node.close();
                }
            }
        }
    }

    @Test
    void activeControllerReportsTheLagOfTheOthers(@TempDir Path folder) {
        try (QuorumHarness quorum = QuorumHarness.withCore(folder, 2, QuorumHarness.SESSION_MS)) {
            List<String> names = new ArrayList<>();
            new ControllerHealth(quorum.leader(), folder)
                    .collect(metric -> names.add(metric.name().objectName().toString()));

            int other = quorum.follower().nodeId();
            assertThat(names).contains("tidemark.controller:type=MetadataLog,name=MemberLag,controller=" + other);
        }
    }

    @Test
    void laggingControllerIsAProblemWithARemedy() {
        long now = 1_000_000;
        long acts = now - 60_000;
        assertThat(ControllerHealth.behind(new Member(2, "", 90, now - 100, now - 3_000), 100, now, acts))
                .as("it will be there in a moment")
                .isNull();
        assertThat(ControllerHealth.behind(new Member(2, "", 100, now - 100, now - 60_000), 100, now, acts))
                .as("it has everything")
                .isNull();
        assertThat(ControllerHealth.behind(new Member(2, "", 90, now - 100, now - 12_000), 100, now, acts))
                .isEqualTo("controller 2 is 10 entries of the metadata log behind and has not caught up for 12 s:"
                        + " restart it, and replace it if that does not help (tidemark cluster quorum replace 2)");
        assertThat(ControllerHealth.behind(new Member(2, "", 0, now - 100, -1), 100, now, acts))
                .as("it never caught up in this term")
                .contains("not caught up for 60 s");
        assertThat(ControllerHealth.behind(new Member(2, "", 0, now - 100, -1), 100, now, now - 2_000))
                .as("the active controller has been watching for two seconds only")
                .isNull();
    }

    @Test
    void silentControllerIsAWarning() {
        long now = 1_000_000;
        long acts = now - 60_000;
        Member silent = new Member(2, "", 90, now - 7_000, now - 70_000);
        assertThat(ControllerHealth.silent(silent, now, acts)).isEqualTo("controller 2 has been silent for 7 s");
        assertThat(ControllerHealth.behind(silent, 100, now, acts))
                .as("one that is gone has a line already")
                .isNull();
        assertThat(ControllerHealth.silent(new Member(2, "", -1, -1, -1), now, acts))
                .contains("been silent for 60 s");
        assertThat(ControllerHealth.silent(new Member(2, "", -1, -1, -1), now, now - 1_000))
                .isNull();
    }
}
