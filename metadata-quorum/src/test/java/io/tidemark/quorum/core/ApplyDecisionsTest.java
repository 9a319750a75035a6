package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Requester;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R7.150, R7.151: the marks of owners, and fewer replicas. {@link ReplicaGrowthTest} has more replicas. */
@Tag("core")
class ApplyDecisionsTest {
    private TestCluster c = TestCluster.inRacks("a a b b", Map.of());

    private QuorumReply order(ApplyOrder order) {
        QuorumCommand command = new QuorumCommand.Apply(order, "test");
        assertThat(CommandCodec.decodeCommand(CommandCodec.encode(command))).isEqualTo(command);
        return c.run(command);
    }

    private QuorumReply mark(String before, String after) {
        return order(new ApplyOrder.Marks(
                List.of(
                        new ApplyOrder.Mark("user:" + after.length(), "", "x made"),
                        new ApplyOrder.Mark("topic:t", before, after)),
                false));
    }

    private QuorumReply replicas(int count, boolean trial) {
        return order(new ApplyOrder.Replicas(
                Map.of("t", count), trial, Map.of("t", new ApplyOrder.Shape(2, Map.of("k", "v")))));
    }

    @Test
    void marksChangeTogetherAndOnlyFromTheValuesThatThePlanHasSeen() {
        assertThat(mark("", "a made")).isInstanceOf(QuorumReply.Done.class);
        assertThat(mark("", "a made")).isInstanceOf(QuorumReply.Done.class);
        assertThat(mark("", "b adopted")).isInstanceOf(QuorumReply.Refused.class);
        assertThat(mark("a made", "nonsense")).isInstanceOf(QuorumReply.Refused.class);

        assertThat(c.image.configs(ConfigResource.OWNERS)).isEqualTo(Map.of("topic:t", "a made", "user:6", "x made"));
    }

    @Test
    void topicOfAnApplyIsMarkedByTheEntryThatCreatesIt() {
        for (String client : List.of(Ownership.clientId("team", "4f2a9c1"), "streams")) {
            c.run(new QuorumCommand.CreateTopics(
                    List.of(new QuorumCommand.NewTopic(client.substring(0, 1), 1, 1, List.of(), Map.of())),
                    false,
                    new Requester(client, "10.0.0.7", "User:ci").encoded()));
        }

        assertThat(c.image.configs(ConfigResource.OWNERS)).isEqualTo(Map.of("topic:t", "team made " + c.topicId("t")));
    }

    @Test
    void nothingIsWrittenThatRelease05WouldMisread() {
        c = new TestCluster();
        c.run(new QuorumCommand.Bootstrap(MetadataLevel.LOWEST, Map.of()));

        assertThat(mark("", "a made")).asString().contains("needs metadata level 7");
    }

    @Test
    void fewerReplicasKeepTheLeaderAndBothRacks() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4), List.of(4, 3, 2, 1)), Map.of());

        assertThat(replicas(2, true)).isInstanceOf(QuorumReply.Done.class);
        assertThat(c.image.topic("t").partition(0).replicas()).hasSize(4);
        replicas(2, false);

        assertThat(c.image.topic("t").partitions())
                .map(PartitionState::replicas)
                .containsExactly(List.of(1, 3), List.of(4, 2));
        assertThat(c.image.topic("t").partitions())
                .noneMatch(state -> state.placing().pinned());
    }

    @Test
    void onlyReplicasThatAreInSyncAreKept() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), Map.of());
        c.fence(2, 3);

        assertThat(replicas(3, false)).asString().contains("t-0 has only 2 replicas in sync");
        replicas(2, false);

        assertThat(c.image.topic("t").partition(0).replicas()).containsExactly(1, 4);
    }
}
