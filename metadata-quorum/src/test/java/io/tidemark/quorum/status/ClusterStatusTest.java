package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery.StatusAnswer;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.HealthFinding;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each problem of a cluster is named, and a healthy cluster has none. */
@Tag("core")
class ClusterStatusTest {
    private static final TopicId TOPIC = new TopicId(1, 1);

    private static Partition partition(
            int number, int leader, int minIsr, List<Integer> isr, List<Integer> elr, List<Integer> adding) {
        List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3));
        replicas.addAll(adding);
        return new Partition(
                "orders",
                new PartitionState(
                        new PartitionId(TOPIC, number),
                        replicas,
                        isr,
                        elr,
                        List.of(),
                        leader,
                        0,
                        0,
                        false,
                        adding,
                        List.of(),
                        Floor.NONE,
                        List.of(),
                        minIsr));
    }

    private static List<String> names(List<Partition> partitions) {
        return partitions.stream().map(Partition::name).toList();
    }

    @Test
    void partitionsAreCountedByWhatTheyLack() {
        List<Partition> all = List.of(
                partition(0, 1, 2, List.of(1, 2, 3), List.of(), List.of()),
                partition(1, 1, 2, List.of(1, 2), List.of(), List.of()),
                partition(2, 1, 2, List.of(1), List.of(2), List.of()),
                partition(3, -1, 2, List.of(), List.of(2, 3), List.of()),
                partition(4, -1, 2, List.of(3), List.of(), List.of()),
                partition(5, 1, 2, List.of(1, 2, 3), List.of(), List.of(4)),
                partition(6, 3, 1, List.of(3), List.of(), List.of()),
                partition(7, -1, 1, List.of(3), List.of(), List.of()));
        PartitionCounts counts = PartitionCounts.of(all, id -> false, Set.of(3));
        assertThat(names(counts.underReplicated()))
                .containsExactly("orders-1", "orders-2", "orders-3", "orders-4", "orders-6", "orders-7");
        assertThat(names(counts.atMinIsr())).containsExactly("orders-1", "orders-6");
        assertThat(names(counts.underMinIsr())).containsExactly("orders-2", "orders-3", "orders-4", "orders-7");
        assertThat(names(counts.offline())).containsExactly("orders-3", "orders-4", "orders-7");
        assertThat(names(counts.elrOnly())).containsExactly("orders-3");
        assertThat(names(counts.leaderSilent())).containsExactly("orders-6");
        assertThat(counts.allReplicasDown()).isEmpty();
        assertThat(names(PartitionCounts.of(all, id -> id != 4, Set.of()).allReplicasDown()))
                .as("4 is there, and is a replica of 5")
                .doesNotContain("orders-5")
                .hasSize(7);
        assertThat(counts.problems())
                .extracting(HealthFinding::text)
                .containsExactly(
                        "reads and writes fail on orders-6: the leader, broker 3, does not answer",
                        "2 partitions are under-replicated; acks=all will be refused on all of them if one more in-sync"
                                + " replica is lost (orders-1, orders-6)");
    }

    @Test
    void aHealthyClusterRaisesNoAlarm() {
        ClusterStatus status =
                ClusterStatus.of(List.of(answer(101, 101)), List.of(node(101, true, true), node(1, true, true)));
        assertThat(status.problems()).isEmpty();
        assertThat(status.warnings()).isEmpty();
    }

    @Test
    void nodeThatDoesNotAnswerIsAProblem() {
        ClusterStatus status =
                ClusterStatus.of(List.of(answer(101, 101)), List.of(node(101, true, true), node(1, false, false)));
        assertThat(status.problems()).containsExactly("node 1 does not answer: facts of 1");
    }

    @Test
    void nodeThatIsNotReadyIsAProblem() {
        ClusterStatus status =
                ClusterStatus.of(List.of(answer(101, 101)), List.of(node(101, true, true), node(1, true, false)));
        assertThat(status.problems()).containsExactly("node 1 is not ready: facts of 1");
    }

    @Test
    void aBrokerThatIsFencedAndGoneHasOneLine() {
        ClusterImage fenced = image().apply(
                        2,
                        new MetadataEntry(
                                1,
                                0,
                                new MetadataEntry.Cause("test", -1, -1, "", ""),
                                List.of(new MetadataRecord.BrokerFenced(1, 1)),
                                new QuorumReply.Done()));
        ClusterStatus status = ClusterStatus.of(
                List.of(answer(101, 101, fenced)), List.of(node(101, true, true), node(1, false, false)));
        assertThat(status.problems()).containsExactly("broker 1 is fenced, and does not answer: facts of 1");
    }

    /** A node that gives one answer and not the other may be late rather than down. */
    @Test
    void contradictoryAnswersAreInDoubt() {
        StatusProbe.Result there = answer(101, 101);
        StatusProbe.Result silent = new StatusProbe.Result(new QuorumVoter(102, "localhost", 1), null, "late");
        NodeAnswer stuck = new NodeAnswer(1, "a", true, true, "", List.of("is not alive: x"), List.of(), List.of());
        assertThat(inDoubt(List.of(there), node(101, true, true), node(1, true, true)))
                .isFalse();
        assertThat(inDoubt(List.of(there), node(1, false, false)))
                .as("the controllers hear it")
                .isTrue();
        assertThat(inDoubt(List.of(there), stuck)).isTrue();
        assertThat(inDoubt(List.of(there), node(101, false, false))).isTrue();
        assertThat(inDoubt(List.of(there, silent), node(102, true, true))).isTrue();
        assertThat(inDoubt(List.of(there, silent), node(102, false, false)))
                .as("neither answer")
                .isFalse();
        assertThat(inDoubt(List.of(there), node(2, false, false)))
                .as("unknown to the controllers")
                .isFalse();
    }

    private static boolean inDoubt(List<StatusProbe.Result> controllers, NodeAnswer... nodes) {
        return ClusterStatus.of(controllers, List.of(nodes)).inDoubt();
    }

    @Test
    void aControllerThatIsGoneHasOneLine() {
        ClusterStatus status = ClusterStatus.of(
                List.of(answer(101, 101), new StatusProbe.Result(new QuorumVoter(102, "localhost", 1), null, "gone")),
                List.of(node(101, true, true), node(102, false, false)));
        assertThat(status.problems()).singleElement().asString().startsWith("controller 102");
    }

    @Test
    void withoutAnActiveControllerTheLatestMetadataIsUsed() {
        ClusterStatus status = ClusterStatus.of(List.of(answer(101, -1)));
        assertThat(status.problems())
                .singleElement()
                .asString()
                .startsWith("there is no active controller, so no partition can get a new leader");
        assertThat(status.image()).isNotNull();
    }

    @Test
    void silenceDoesNotProveThatNoControllerIsActive() {
        String unknown = "no controller answered as the active one, so it is unknown whether there is one";
        assertThat(ClusterStatus.of(List.of(late(101), late(102), late(103))).problems())
                .contains(unknown)
                .noneMatch(problem -> problem.contains("no active controller"));
        assertThat(ClusterStatus.of(List.of(late(101), late(102), answer(103, -1)))
                        .problems())
                .contains(unknown);
        assertThat(ClusterStatus.of(List.of(late(101), answer(102, 101), answer(103, 101)))
                        .problems())
                .contains("controller 101 did not answer, but the others follow it as the active controller")
                .noneMatch(problem -> problem.contains("no active controller"));
        assertThat(ClusterStatus.of(List.of(late(101), answer(102, -1), answer(103, -1)))
                        .problems())
                .anyMatch(problem -> problem.startsWith("there is no active controller"));
    }

    private static StatusProbe.Result late(int id) {
        return new StatusProbe.Result(new QuorumVoter(id, "localhost", 1), null, "no answer within 8000 ms");
    }

    @Test
    void warningsOfNodesAreNoProblems() {
        NodeAnswer warned =
                new NodeAnswer(1, "a", true, true, "", List.of(), List.of(), List.of("the disk is nearly full"));
        ClusterStatus status = ClusterStatus.of(List.of(answer(101, 101)), List.of(warned));
        assertThat(status.problems()).isEmpty();
        assertThat(status.warnings()).containsExactly("node 1: the disk is nearly full");
    }

    @Test
    void minIsrAboveTheNumberOfReplicasIsAWarning() {
        TopicId topic = new TopicId(1, 1);
        ClusterImage image = image().apply(
                        2,
                        entry(
                                1,
                                new MetadataRecord.TopicCreated("orders", topic),
                                new MetadataRecord.ConfigSet(
                                        ConfigResource.topic("orders"), ClusterImage.MIN_ISR_KEY, "2"),
                                new MetadataRecord.PartitionCreated(new PartitionState(
                                        new PartitionId(topic, 0),
                                        List.of(1),
                                        List.of(1),
                                        List.of(),
                                        List.of(),
                                        1,
                                        0,
                                        0,
                                        false,
                                        List.of(),
                                        List.of(),
                                        Floor.NONE,
                                        List.of(),
                                        1))));
        assertThat(ClusterStatus.of(List.of(answer(101, 101, image))).warnings())
                .containsExactly(
                        "topic orders has min.insync.replicas=2 and only 1 replica, all of which must be in sync"
                                + " for a write with acks=all: add replicas or lower the value");
    }

    /** An empty first column is the cluster's default, and an empty last one means no warning. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
              | undo.retention.ms     | 1d      | '''1d'' is not a valid value'
              | undo.retention.ms     | 1000    |
            1 | undo.retention.ms     | 1000    | only the whole cluster
              | balance.mode          | ON      | '''ON'' is not a valid value'
            1 | log.dir.balance.enable | no     | for broker 1
            1 | console.read.only     | true    | only from its file
              | num.io.threads        | 8       | does not use
              | some.plugin.secret    | hunter2 | no node knows the key
              | log.preallocate       | true    | grow as they are written
              | log.preallocate       | false   |
              | max.connections       | 5       |
            """)
    void storedSettingWithoutEffectIsAWarning(String broker, String key, String value, String words) {
        ConfigResource owner = new ConfigResource(ConfigResource.Type.BROKER, broker == null ? "" : broker);
        ClusterImage image = image().apply(2, entry(1, new MetadataRecord.ConfigSet(owner, key, value)));
        assertThat(ClusterStatus.of(List.of(answer(101, 101, image))).warnings())
                .hasSize(words == null ? 0 : 1)
                .allSatisfy(warning -> assertThat(warning).contains(key, words).doesNotContain("hunter2"));
    }

    private static MetadataEntry entry(long before, MetadataRecord... records) {
        return new MetadataEntry(
                before, 0, new MetadataEntry.Cause("test", -1, -1, "", ""), List.of(records), new QuorumReply.Done());
    }

    @Test
    void problemsReportedByANodeAreShown() {
        NodeAnswer failing = new NodeAnswer(
                1, "a", true, true, "", List.of("is not alive: x"), List.of("orders-0: out of service: y"), List.of());
        assertThat(ClusterStatus.of(List.of(answer(101, 101)), List.of(failing)).problems())
                .containsExactly("node 1 is not alive: x", "node 1: orders-0: out of service: y");
    }

    private static NodeAnswer node(int id, boolean answered, boolean ready) {
        return new NodeAnswer(id, "localhost:1", answered, ready, "facts of " + id, List.of(), List.of(), List.of());
    }

    @Test
    void controllersThatHoldDifferentMembersAreAProblem() {
        List<Integer> five = List.of(101, 102, 103, 104, 105);
        assertThat(ClusterStatus.of(List.of(holding(101, 7, five), holding(102, 7, List.of(101, 102, 103))))
                        .problems())
                .anyMatch(
                        line -> line.startsWith("controller 101 takes [101, 102, 103, 104, 105] for the members of the"
                                + " quorum, but controller 102 takes [101, 102, 103]"));
        assertThat(ClusterStatus.of(List.of(
                                holding(101, 7, five),
                                holding(102, 6, List.of(101, 102, 103)),
                                holding(103, 7, List.of())))
                        .problems())
                .noneMatch(line -> line.contains("members"));
    }

    private static StatusProbe.Result holding(int id, long applied, List<Integer> members) {
        return new StatusProbe.Result(
                new QuorumVoter(id, "localhost", 1),
                new StatusAnswer(id, 101, 1, applied, applied, 0, image().digest(), image(), Map.of(), members),
                null);
    }

    /** The answer of a controller whose image has one broker, unfenced. */
    private static StatusProbe.Result answer(int id, int leader) {
        return answer(id, leader, image());
    }

    private static StatusProbe.Result answer(int id, int leader, ClusterImage image) {
        return new StatusProbe.Result(
                new QuorumVoter(id, "localhost", 1),
                new StatusAnswer(id, leader, 1, 1, 1, 0, image.digest(), image, Map.of(), List.of()),
                null);
    }

    private static ClusterImage image() {
        return ClusterImage.EMPTY.apply(
                1,
                new MetadataEntry(
                        -1,
                        0,
                        new MetadataEntry.Cause("test", -1, -1, "", ""),
                        List.of(
                                new MetadataRecord.BrokerRegistered(
                                        1, 1, "i", List.of("d"), List.of(), "", "", 1, 1, true),
                                new MetadataRecord.BrokerUnfenced(1, 1)),
                        new QuorumReply.Done()));
    }
}
