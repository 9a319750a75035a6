package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders.Balance;
import io.tidemark.quorum.core.TestCluster.Return;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Periodic elections (R7.71, R7.72). */
@Tag("core")
class LeaderBalanceTest {
    private final TestCluster c = TestCluster.baseline(3, 2, false);

    private void balance(Balance kind) {
        c.run(new BalanceLeaders(kind));
    }

    /** Runs one pass for each number, and expects that many changed partitions in its entry. */
    private void assertPasses(Balance kind, int... changes) {
        for (int expected : changes) {
            assertThat(LeaderBalance.wanting(c.image, OutOfService.NONE, kind)).isEqualTo(expected);
            balance(kind);
            assertThat(c.lastRecords)
                    .filteredOn(PartitionChanged.class::isInstance)
                    .hasSize(expected);
        }
    }

    @Test
    void leadershipGoesBackToTheFirstReplicaOnceThatIsInSync() {
        c.fence(1);
        assertThat(c.m()).isEqualTo("M{L=2 LE=1 PE=1 ISR=[2, 3] ELR=[] LKE=[]}");
        balance(Balance.PREFERRED);
        assertThat(c.lastRecords).as("not there").isEmpty();
        c.comeBack(1, Return.CLEAN);
        assertThat(LeaderBalance.wanting(c.image, OutOfService.NONE, Balance.PREFERRED))
                .isZero();
        balance(Balance.PREFERRED);
        assertThat(c.lastRecords).as("not in sync").isEmpty();
        assertThat(c.alter(2, 1, 1, 1, 2, 3)).isEqualTo(ErrorCode.NONE);
        assertThat(LeaderBalance.wanting(c.image, OutOfService.NONE, Balance.PREFERRED))
                .isEqualTo(1);
        balance(Balance.PREFERRED);
        assertThat(c.m()).isEqualTo("M{L=1 LE=2 PE=3 ISR=[1, 2, 3] ELR=[] LKE=[]}");
        assertThat(LeaderBalance.wanting(c.image, OutOfService.NONE, Balance.PREFERRED))
                .isZero();
    }

    @Test
    void eachBrokerTakesOverAFewPartitionsInEachPass() {
        c.manyLedByTheSecond(60);
        c.createTopic("more", Collections.nCopies(30, List.of(2, 3, 1)), Map.of());
        c.run(new QuorumCommand.AlterReassignments(
                c.image.topic("more").partitions().stream()
                        .map(state -> new QuorumCommand.Reassignment(state.id(), List.of(3, 2, 1)))
                        .toList(),
                true,
                ""));
        assertPasses(Balance.PREFERRED, 25 + 25, 25 + 5, 10, 0);
    }

    /** Each of 41 brokers may take over 25 partitions, which together are too many for one entry. */
    @Test
    void entryHasAtMostAThousandPreferredElections() {
        IntStream.rangeClosed(4, 42).forEach(c::start);
        List<List<Integer>> replicas = IntStream.range(0, 41 * 25)
                .mapToObj(partition -> List.of(1, 2 + partition % 41))
                .toList();
        c.createTopic("many", replicas, Map.of());
        c.run(new QuorumCommand.AlterReassignments(
                c.image.topic("many").partitions().stream()
                        .map(state -> new QuorumCommand.Reassignment(
                                state.id(), List.of(state.replicas().get(1), 1)))
                        .toList(),
                true,
                ""));

        assertPasses(Balance.PREFERRED, 1_000, 25, 0);
    }

    @Test
    void entryHasAtMostAThousandUncleanElections() {
        c.createTopic("many", Collections.nCopies(1_001, List.of(1, 3)), Map.of());
        c.fence(3);
        c.comeBack(3, Return.CLEAN);
        c.fence(1);
        c.setTopicConfig("many", RecoveryStrategy.UNCLEAN_KEY, "true");

        assertPasses(Balance.UNCLEAN, 1_000, 1, 0);
    }

    @Test
    void leaderlessPartitionGetsALeaderIfItsTopicAllows() {
        c.fence(3);
        c.comeBack(3, Return.CLEAN);
        c.fence(1, 2);
        assertThat(c.state().hasLeader()).isFalse();
        assertThat(LeaderBalance.wanting(c.image, OutOfService.NONE, Balance.UNCLEAN))
                .as("not allowed")
                .isZero();
        c.setTopicConfig("t", RecoveryStrategy.UNCLEAN_KEY, "true");
        assertThat(LeaderBalance.wanting(c.image, OutOfService.NONE, Balance.UNCLEAN))
                .isEqualTo(1);
        balance(Balance.PREFERRED);
        assertThat(c.lastRecords).isEmpty();
        balance(Balance.UNCLEAN);
        assertThat(c.m()).isEqualTo("M{L=3 LE=2 PE=3 ISR=[3] ELR=[] LKE=[] RECOVERING}");
    }
}
