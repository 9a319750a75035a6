package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.IsrProposal;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The winner of an unclean election ends the state "recovering", also if no follower joins it (R2.41). */
@Tag("core")
class RecoveryReportTest {
    private static World afterUncleanElection(World world) {
        PartitionState state = world.with(1, "0..9@0", 10).state(1, 1, 1, List.of(1));
        world.publish(
                state.with(new MetadataRecord.PartitionChanged(
                        state.id(), null, null, null, null, true, null, null, null, null, null)),
                1);
        return world;
    }

    private static void assertDeclaresRecovery(World world) {
        IsrProposal proposal = world.at(1).takeAlter().request();
        assertThat(proposal.kind()).isEqualTo(IsrProposal.Kind.CHANGE);
        assertThat(proposal.recovering()).isFalse();
        assertThat(Proposal.members(proposal)).containsExactly(1);
        world.publish(world.state(1, 1, 3, List.of(1)), 1);
        world.passTicking(1, 120_000);
        assertThat(world.at(1).takeAlter()).isNull();
    }

    @Test
    void onlyReplicaDeclaresItsRecoveryAtOnce() {
        assertDeclaresRecovery(afterUncleanElection(new World(1, 1)));
    }

    @Test
    void leaderWhoseFollowerStaysAwayDeclaresItAfterTheLagLimit() {
        World world = afterUncleanElection(new World(1, 1, 2));
        world.passTicking(1, 1_000);
        assertThat(world.at(1).takeAlter()).isNull();

        world.passTicking(1, 29_000);

        assertDeclaresRecovery(world);
    }
}
