package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ClusterImage;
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
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R7.133, R7.134: the replicas and the min ISR of topics for which nobody has set them. */
@Tag("core")
class ReplicaGrowthTest {
    private final TestCluster c = new TestCluster();
    private final ReplicaGrowth growth = new ReplicaGrowth();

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
        return growth.due(c.image, c.settings, FullDisks.NONE, c.now)
                .map(c::run)
                .isPresent();
    }

    /** Lets every new replica catch up, and checks that no step stops the writes. */
    private void grow() {
        while (step()) {
            assertThat(c.image.reassigning()).hasSizeBetween(1, ReplicaGrowth.AT_ONCE);
            for (PartitionId id : List.copyOf(c.image.reassigning())) {
                PartitionState state = c.image.partition(id);
                assertThat(state.underMinIsr()).isFalse();
                List<IsrMember> all = state.replicas().stream()
                        .map(broker -> new IsrMember(broker, c.epoch(broker)))
                        .toList();
                c.propose(
                        state.leader(),
                        new IsrProposal(
                                id,
                                state.leaderEpoch(),
                                state.partitionEpoch(),
                                all,
                                false,
                                IsrProposal.Kind.CHANGE,
                                Floor.NONE,
                                ""));
            }
        }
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

    @ParameterizedTest
    @CsvSource({"-1, 3", "1, 1"})
    void copyOfAMirrorGrowsUnlessTheUserHasChosenItsReplicas(int chosen, int expected) {
        found(1, Map.of(), Map.of());
        Mirror.Settings all = new Mirror.Settings("east", List.of("*"), 0, chosen, Map.of(), true);
        c.run(new QuorumCommand.OrderMirror(new MirrorOrder.Start("old", Mirror.NO_VERSION, all), "test"));
        MirrorOrder.SourceTopic source =
                new MirrorOrder.SourceTopic("t", new TopicId(1, 1).toString(), 1, 0, Map.of(), 3);
        long version = c.image.mirrors().named("old").version();
        c.run(new QuorumCommand.OrderMirror(new MirrorOrder.Follow("old", version, List.of(source)), "test"));
        c.start(2, Map.of());
        c.start(3, Map.of());
        grow();
        assertThat(state("t").replicas()).hasSize(expected);
    }
}
