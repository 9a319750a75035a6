package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.IsrMember;
import io.tidemark.model.metadata.QuorumCommand.IsrProposal;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** R7.133, R7.134: the replicas and the min ISR of topics for which nobody has set them. */
@Tag("core")
class ReplicaGrowthTest {
    private static final String SOURCE_ID = new TopicId(1, 1).toString();

    private final TestCluster c = new TestCluster();
    private final ReplicaGrowth growth = new ReplicaGrowth();
    private FullDisks full = FullDisks.NONE;

    private void found(int brokers, Map<String, String> ofController, Map<String, String> ofBrokers) {
        c.settings = TestCluster.withFile(ofController);
        c.run(new QuorumCommand.Bootstrap(MetadataLevel.LATEST, Map.of()));
        for (int id = 1; id <= brokers; id++) {
            c.start(id, ofBrokers);
        }
    }

    private void create(String name, int partitions, int replicas) {
        c.run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(name, partitions, replicas, List.of(), Map.of())), false, "test"));
    }

    private PartitionState state(String topic) {
        return c.image.topic(topic).partition(0);
    }

    private boolean step() {
        c.now = c.now.plus(ReplicaGrowth.PAUSE_MS);
        return growth.due(c.image, c.settings, full, c.now).map(c::run).isPresent();
    }

    private void grow() {
        grow(() -> {});
    }

    /** Lets every new replica catch up, and checks that no step stops the writes. */
    private void grow(Runnable duringEachStep) {
        while (step()) {
            duringEachStep.run();
            assertThat(c.image.reassigning()).hasSizeBetween(1, ReplicaGrowth.AT_ONCE);
            for (PartitionId id : List.copyOf(c.image.reassigning())) {
                PartitionState state = c.image.partition(id);
                assertThat(state.underMinIsr()).isFalse();
                propose(state, state.replicas());
            }
        }
    }

    private void propose(PartitionState state, List<Integer> isr) {
        c.propose(
                state.leader(),
                new IsrProposal(
                        state.id(),
                        state.leaderEpoch(),
                        state.partitionEpoch(),
                        isr.stream()
                                .map(broker -> new IsrMember(broker, c.epoch(broker)))
                                .toList(),
                        false,
                        IsrProposal.Kind.CHANGE,
                        Floor.NONE,
                        ""));
    }

    @ParameterizedTest
    @CsvSource({"2", "4"})
    void pinnedTopicGrowsAtThePaceOfMovesToExactlyTheNumberThatApplyHasSet(int replicas) {
        found(5, Map.of(), Map.of());
        c.createTopic("t", List.of(List.of(1)), Map.of());

        c.run(new QuorumCommand.Apply(new ApplyOrder.Replicas(Map.of("t", replicas), false, Map.of()), "test"));
        assertThat(c.image.topic("t").growsTo(c.image)).contains(replicas);
        grow(() -> assertThat(state("t").pacedMove()).isEqualTo(MoveReason.REPAIR));

        assertThat(state("t").replicas()).hasSize(replicas);
        assertThat(c.image.topic("t").growsTo(c.image)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "2, 2, 1", "3, 3, 2", "5, 3, 2"})
    void topicGetsThreeReplicasOrAsManyAsThereAreBrokers(int brokers, int replicas, int minIsr) {
        found(brokers, Map.of(), Map.of());
        create("t", 1, -1);
        assertThat(state("t").replicas()).hasSize(replicas);
        assertThat(state("t").minIsr()).isEqualTo(minIsr);
        assertThat(step()).isFalse();
    }

    @Test
    void partitionGrowsAfterAMoveThatMadeItSeemComplete() {
        found(2, Map.of(), Map.of());
        create("t", 1, -1);
        c.start(3, Map.of());
        PartitionState two = state("t");
        c.run(new QuorumCommand.MoveReplicas(
                List.of(new QuorumCommand.ReplicaMove(two.id(), two.partitionEpoch(), 1, 3, MoveReason.EVEN)), ""));
        assertThat(state("t").replicas()).hasSize(3);
        assertThat(step()).isFalse();
        c.run(new QuorumCommand.MoveReplicas(
                List.of(new QuorumCommand.ReplicaMove(two.id(), state("t").partitionEpoch(), 1, 3, MoveReason.NONE)),
                ""));
        assertThat(state("t").replicas()).hasSize(2);

        grow();

        assertThat(state("t").isr()).hasSize(3);
    }

    @Test
    void topicsOfTheFirstSecondsGrowAndChosenNumbersStay() {
        found(1, Map.of(), Map.of());
        create("t", 120, -1);
        create("one", 1, 1);
        create("__consumer_offsets", 1, 1);
        c.run(new QuorumCommand.CreatePartitions(
                List.of(new QuorumCommand.Growth("t", 121, List.of())), false, "test"));
        c.start(2, Map.of());
        grow();
        assertThat(state("t").replicas()).containsExactly(1, 2);
        c.start(3, Map.of());
        c.start(4, Map.of());
        grow();
        for (String topic : List.of("t", "__consumer_offsets")) {
            assertThat(c.image.topic(topic).partitions())
                    .allMatch(state -> state.isr().size() == 3 && state.minIsr() == 2);
        }
        assertThat(c.image.partitionsOf(3)).hasSameSizeAs(c.image.partitionsOf(4));
        assertThat(state("one").replicas()).hasSize(1);
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(c.image)).digest()).isEqualTo(c.image.digest());
    }

    @Test
    void numbersInTheFilesCount() {
        Map<String, String> ofBrokers = Map.of("offsets.topic.replication.factor", "1");
        found(3, Map.of(DefaultReplicas.KEY, "1"), ofBrokers);
        create("t", 1, -1);
        create("__consumer_offsets", 1, 1);
        create("__share_group_state", 1, 1);
        assertThat(state("t").replicas()).hasSize(1);
        assertThat(step()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, east, east, west", "true, east, 'Ea st', west", "false, h1, h1, h2"})
    void newReplicaGoesToAnotherRackOrHost(boolean named, String first, String second, String third) {
        (named ? c.racks : c.hosts).putAll(Map.of(1, first, 2, second, 3, third));
        found(1, Map.of(), Map.of());
        create("t", 1, -1);
        c.start(2, Map.of());
        c.start(3, Map.of());
        step();
        assertThat(state("t").adding()).containsExactly(3);
    }

    @Test
    void replicaWhoseBrokerLeavesIsTakenBack() {
        found(1, Map.of(ClusterImage.MIN_ISR_KEY, "2"), Map.of());
        create("t", 1, -1);
        c.start(2, Map.of());
        step();
        c.fence(2);
        step();
        assertThat(state("t").replicas()).containsExactly(1);
        assertThat(state("t").underMinIsr()).isFalse();
        c.unfence(2);
        step();
        assertThat(state("t").adding()).containsExactly(2);
    }

    @Test
    void replicaOfADeletedTopicIsTakenBackToo() {
        found(1, Map.of(), Map.of());
        create("t", 1, -1);
        PartitionId id = state("t").id();
        c.start(2, Map.of());
        step();
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("t", TopicId.ZERO)), "test"));
        c.fence(2);
        step();
        assertThat(c.image.partition(id).replicas()).containsExactly(1);
        assertThat(step()).isFalse();
    }

    @Test
    void retiringBrokerDoesNotCountForANewTopicOrCopy() {
        found(3, Map.of(), Map.of());
        c.run(new QuorumCommand.RetireBroker(3, true, "test"));
        create("own", 1, -1);
        mirror(-1);
        follow(3, 2);
        assertThat(List.of(state("own"), state("t")))
                .allSatisfy(state -> assertThat(state.replicas()).containsExactlyInAnyOrder(1, 2));
    }

    @Test
    void partitionThatCannotGrowCostsNoFurtherSearch() {
        found(2, Map.of(), Map.of());
        create("t", 2, -1);
        create("chosen", 100, 2);
        c.start(3, Map.of());
        full = new FullDisks(Set.of(3), Set.of(), Set.of());
        assertThat(step()).isFalse();
        long examined = growth.examined;
        assertThat(step()).isFalse();
        assertThat(growth.examined).isEqualTo(examined);

        PartitionState other = state("chosen");
        propose(other, List.of(other.leader()));
        assertThat(step()).isFalse();
        assertThat(growth.examined).isEqualTo(examined + 2);

        full = FullDisks.NONE;
        grow();
        assertThat(state("t").replicas()).hasSize(3);
    }

    @Test
    void stepThatIsLostIsProposedAgain() {
        found(1, Map.of(), Map.of());
        create("t", 1, -1);
        c.start(2, Map.of());
        assertThat(growth.due(c.image, c.settings, full, c.now)).isPresent();
        assertThat(step()).isTrue();
    }

    @Test
    void topicThatTakesThePlaceOfADeletedOneIsFound() {
        found(3, Map.of(), Map.of());
        create("t", 1, -1);
        assertThat(step()).isFalse();
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("t", TopicId.ZERO)), "test"));
        create("__consumer_offsets", 1, 1);
        assertThat(step()).isTrue();
    }

    private static Mirror.Settings everything(int replicas) {
        return new Mirror.Settings("east", List.of("*"), 0, replicas, Map.of(), true);
    }

    private void mirror(int replicas) {
        c.run(new QuorumCommand.OrderMirror(
                new MirrorOrder.Start("old", Mirror.NO_VERSION, everything(replicas)), "test"));
    }

    /** Tells the controllers that the source has the topic t with these values. */
    private void follow(int replicas, int minIsr) {
        Map<String, String> configs = Map.of(ClusterImage.MIN_ISR_KEY, String.valueOf(minIsr));
        MirrorOrder.SourceTopic source = new MirrorOrder.SourceTopic("t", SOURCE_ID, 60, 0, configs, replicas);
        long version = c.image.mirrors().named("old").version();
        c.run(new QuorumCommand.OrderMirror(new MirrorOrder.Follow("old", version, List.of(source)), "test"));
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(c.image)).digest()).isEqualTo(c.image.digest());
    }

    /** Follows the source after each step of the growth, as a driver does. */
    private void match(int replicas, int minIsr) {
        follow(replicas, minIsr);
        grow(() -> follow(replicas, minIsr));
        follow(replicas, minIsr);
    }

    private void assertCopyHas(int replicas, int minIsr) {
        assertThat(c.image.topic("t").partitions()).allSatisfy(state -> {
            assertThat(state.replicas()).hasSize(replicas);
            assertThat(state.minIsr()).isEqualTo(minIsr);
        });
    }

    @ParameterizedTest
    @CsvSource({"-1, 5, 4", "2, 2, 2", "1, 1, 1"})
    void copyThatBeganOnTooFewBrokersReachesItsSourceUnlessTheUserHasChosen(int chosen, int replicas, int minIsr) {
        found(2, Map.of(), Map.of());
        mirror(chosen);
        follow(5, 4);
        IntStream.rangeClosed(3, 6).forEach(id -> c.start(id, Map.of()));
        match(5, 4);
        assertCopyHas(replicas, minIsr);
    }

    @Test
    void copyFollowsLaterChangesOfItsSourceAndKeepsItsReplicas() {
        found(5, Map.of(DefaultReplicas.KEY, "1"), Map.of());
        mirror(-1);
        match(2, 2);
        assertCopyHas(2, 2);
        match(4, 3);
        assertCopyHas(4, 3);
        match(1, 1);
        assertCopyHas(4, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void minIsrThatAUserSetsOnACopyStaysEvenIfItEqualsTheSources(int chosen) {
        found(5, Map.of(), Map.of());
        mirror(-1);
        follow(4, 3);
        QuorumCommand.ConfigEdit edit = new QuorumCommand.ConfigEdit(
                QuorumCommand.ConfigEdit.Kind.SET, ClusterImage.MIN_ISR_KEY, String.valueOf(chosen));
        c.run(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(ConfigResource.topic("t"), false, List.of(edit))),
                false,
                "test"));
        match(5, 4);
        assertCopyHas(5, chosen);
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "-1, 4"})
    void topicThatRejoinsKeepsTheFewReplicasThatItsCreatorChose(int chosen, int expected) {
        found(4, Map.of(), Map.of());
        create("t", 60, chosen);
        String id = c.topicId("t").toString();
        c.run(new QuorumCommand.OrderMirror(new MirrorOrder.Seal("east", 1, List.of(id), true), "test"));
        MirrorOrder.Successor successor =
                new MirrorOrder.Successor(id, SOURCE_ID, 5_000, Collections.nCopies(60, 5_000));
        c.run(new QuorumCommand.OrderMirror(
                new MirrorOrder.Rejoin("old", Mirror.NO_VERSION, everything(-1), List.of(successor), 0), "test"));
        assertThat(c.image.topic("t").copied()).isTrue();
        match(4, 2);
        assertCopyHas(expected, 2);
    }

    @Test
    void partitionOfACopyThatAUserHasReassignedDoesNotGrowOrHoldTheOthersBack() {
        found(4, Map.of(), Map.of());
        mirror(-1);
        follow(3, 2);
        List<Integer> chosen = state("t").replicas().subList(0, 2);
        c.run(new QuorumCommand.AlterReassignments(
                List.of(new QuorumCommand.Reassignment(state("t").id(), chosen)), true, "test"));
        match(4, 3);
        assertThat(state("t").replicas()).isEqualTo(chosen);
        assertThat(c.image.topic("t").partition(1).replicas()).hasSize(4);
        assertThat(c.image.topic("t").partition(1).minIsr()).isEqualTo(3);
    }
}
