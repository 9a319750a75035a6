package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand.RenewReplica;
import io.tidemark.model.metadata.QuorumReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R7.25: a replica whose disk has damaged its log leaves the ISR, so that it can copy the log again. */
@Tag("core")
class ReplicaRenewalTest {
    private final TestCluster c = TestCluster.baseline(3, 2, false);

    private ErrorCode renew(int broker, int whole) {
        QuorumReply reply =
                c.run(new RenewReplica(broker, c.epoch(broker), c.partition(), whole, "offset 5 damaged there"));
        return reply instanceof QuorumReply.Refused refused ? refused.error() : ErrorCode.NONE;
    }

    @Test
    void replicaWithIntactRecordsTakesTheLeadership() {
        assertThat(renew(1, 3)).isEqualTo(ErrorCode.NONE);
        assertThat(c.m()).isEqualTo("M{L=3 LE=1 PE=1 ISR=[2, 3] ELR=[] LKE=[]}");
        assertThat(c.lastCause.reason()).isEqualTo("t-0 is copied from the leader again: offset 5 damaged there");
    }

    /**
     * What the leader knew of the follower's log ends with its epoch, because the follower starts with an empty log.
     */
    @Test
    void aFollowerLeavesWithANewLeaderEpoch() {
        assertThat(renew(3, 1)).isEqualTo(ErrorCode.NONE);
        assertThat(c.m()).isEqualTo("M{L=1 LE=1 PE=1 ISR=[1, 2] ELR=[] LKE=[]}");
        assertThat(c.alter(1, 0, 1, 1, 2, 3))
                .as("asked for before the leader heard of it")
                .isNotEqualTo(ErrorCode.NONE);
    }

    /** Otherwise its ELR membership would rely on a log that is gone. */
    @Test
    void replicaThatMinIsrNeedsIsNotRenewed() {
        c.fence(2);
        assertThat(renew(1, 3)).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
        assertThat(c.state().isr()).containsExactly(1, 3);
    }

    @Test
    void intactReplicaMustBeInSync() {
        c.fence(3);
        assertThat(renew(1, 3)).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
        assertThat(renew(1, 1)).as("nor does itself").isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
        assertThat(c.state().leader()).isEqualTo(1);
    }

    @Test
    void anEarlierIncarnationIsRefused() {
        RenewReplica stale = new RenewReplica(1, c.epoch(1), c.partition(), 2, "");
        c.comeBack(1, TestCluster.Return.CLEAN);
        assertThat(((QuorumReply.Refused) c.run(stale)).error()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
    }
}
