package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Reachable;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders.Balance;
import io.tidemark.model.metadata.QuorumCommand.ElectLeaders;
import io.tidemark.model.metadata.QuorumCommand.FailedReplica;
import io.tidemark.model.metadata.QuorumCommand.ReportOutOfService;
import io.tidemark.model.metadata.QuorumCommand.UnregisterBroker;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R7.24: replicas that are out of service on live brokers. */
@Tag("core")
class OutOfServiceTest {
    private final TestCluster c = TestCluster.baseline(3, 2, false);
    private long revision;

    /** Reports the replicas that are now out of service on that broker; returns the answer for each. */
    private List<ErrorCode> report(int broker, FailedReplica... replicas) {
        QuorumReply reply = c.run(new ReportOutOfService(broker, c.epoch(broker), ++revision, List.of(replicas)));
        return ((QuorumReply.Rows) reply)
                .rows().stream().map(QuorumReply.Rows.Row::error).toList();
    }

    private FailedReplica at(long offset) {
        return new FailedReplica(c.partition(), offset, true, 0, false, "a fault");
    }

    private FailedReplica appending(long offset) {
        return new FailedReplica(c.partition(), offset, false, 0, false, "a fault");
    }

    private void later(long ms) {
        c.now = c.now.plus(ms);
    }

    @Test
    void aLeaderOutOfServiceIsReplaced() {
        assertThat(report(1, at(5))).containsExactly(ErrorCode.NONE);
        assertThat(c.m()).isEqualTo("M{L=2 LE=1 PE=1 ISR=[2, 3] ELR=[] LKE=[]}");
        assertThat(c.lastCause.reason()).isEqualTo("t-0 is out of service there, at offset 5: a fault");
        assertThat(report(1, at(5))).as("told again").containsExactly(ErrorCode.NONE);
        assertThat(c.lastRecords).isEmpty();
    }

    @Test
    void followerOutOfServiceLeavesTheIsr() {
        report(3, at(5));
        assertThat(c.m()).isEqualTo("M{L=1 LE=0 PE=1 ISR=[1, 2] ELR=[] LKE=[]}");
        assertThat(c.alter(1, 0, 1, 1, 2, 3)).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
        assertThat(c.lastCause.reason()).endsWith("broker 3 has the partition out of service");
        report(3);
        assertThat(c.alter(1, 0, 1, 1, 2, 3)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aNewIncarnationHasNothingOutOfService() {
        report(3, at(5));
        c.comeBack(3, TestCluster.Return.CLEAN);
        assertThat(c.alter(1, 0, 1, 1, 2, 3)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void reportOfAnUnregisteredBrokerGoesWithTheNextReport() {
        report(3, at(5));
        c.run(new UnregisterBroker(3, "client"));
        report(2);
        assertThat(Reachable.from(c.context().outOfService())).doesNotContain(c.partition());
    }

    /** Only its ELR membership is left, and no kind of election chooses it. */
    @Test
    void theLastInSyncReplicaIsNotElectedUntilItServesAgain() {
        c.fence(2, 3);
        report(1, at(5));
        assertThat(c.m()).isEqualTo("M{L=-1 LE=1 PE=2 ISR=[] ELR=[1, 2, 3] LKE=[1]}");
        c.run(new BalanceLeaders(Balance.LEADERLESS));
        assertThat(c.lastRecords).isEmpty();
        assertThat(PartitionMoves.electable(c.image, c.outOfService)).isFalse();
        c.run(new ElectLeaders(List.of(c.partition()), true, "me"));
        assertThat(c.lastRecords).isEmpty();
        report(1);
        assertThat(c.state().leader()).isEqualTo(1);
        assertThat(c.state().recovering()).isFalse();
    }

    @Test
    void secondReplicaThatFailsAlikeKeepsItsRole() {
        report(1, at(5));
        later(OutOfService.ALIKE_MS - 1);
        assertThat(report(2, at(5))).containsExactly(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        assertThat(c.state().leader()).isEqualTo(2);
        assertThat(c.lastCause.reason())
                .endsWith("another replica failed in the same way shortly before, so all keep their roles");
        later(OutOfService.ALIKE_MS);
        report(2, at(5));
        c.run(new BalanceLeaders(Balance.PREFERRED));
        assertThat(c.state().leader()).as("whatever is decided later").isEqualTo(2);
        assertThat(c.alter(2, 1, 1, 2)).as("its ISR may change").isEqualTo(ErrorCode.NONE);
        assertThat(c.state().leader()).isEqualTo(2);
    }

    /** A client repeats records that were not acknowledged, and another leader may give them another offset. */
    @Test
    void failedAppendsCountAsTheSameFailure() {
        report(1, appending(5));
        assertThat(report(2, appending(9))).containsExactly(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    }

    @Test
    void replicasThatFailDifferentlyAreReplaced() {
        report(1, at(5));
        assertThat(report(2, at(6))).containsExactly(ErrorCode.NONE);
        assertThat(c.state().leader()).isEqualTo(3);
    }

    @Test
    void replicasThatFailAlikeMuchLaterAreReplaced() {
        report(1, at(5));
        later(OutOfService.ALIKE_MS);
        report(2, at(5));
        assertThat(c.state().leader()).isEqualTo(3);
    }

    /** The reports reach the next active controller in any order. */
    @Test
    void keptRoleSurvivesAChangeOfTheController() {
        report(1, at(5));
        report(2, at(5));
        c.outOfService = OutOfService.NONE;
        later(10 * OutOfService.ALIKE_MS);
        FailedReplica kept = new FailedReplica(c.partition(), 5, true, 10 * OutOfService.ALIKE_MS, true, "a fault");
        assertThat(report(2, kept)).containsExactly(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        assertThat(c.state().leader()).isEqualTo(2);
    }

    @Test
    void staleReportsChangeNothing() {
        report(1);
        ReportOutOfService late = new ReportOutOfService(1, c.epoch(1), 0, List.of(at(5)));
        assertThat(c.run(late)).isInstanceOf(QuorumReply.Refused.class);
        c.comeBack(1, TestCluster.Return.CLEAN);
        ReportOutOfService stale = new ReportOutOfService(1, late.brokerEpoch(), 9, List.of(at(5)));
        assertThat(((QuorumReply.Refused) c.run(stale)).error()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
        assertThat(c.outOfService.barsFromIsr(c.image, c.partition(), 1)).isFalse();
    }

    @Test
    void reportOfADeletedPartitionIsAccepted() {
        assertThat(report(1, new FailedReplica(new PartitionId(c.partition().topicId(), 7), 0, false, 0, false, "")))
                .containsExactly(ErrorCode.NONE);
    }

    @Test
    void largeReportTakesSeveralEntries() {
        c.createTopic("many", Collections.nCopies(50, List.of(1, 2, 3)), Map.of());
        List<FailedReplica> all = new ArrayList<>();
        c.image
                .topic("many")
                .partitions()
                .forEach(state -> all.add(new FailedReplica(state.id(), 0, true, 0, false, "")));
        ReportOutOfService command = new ReportOutOfService(1, c.epoch(1), 1, all);
        int entries = 0;
        QuorumReply reply;
        do {
            Decision decision = ReplicaFailures.decide(c.image, command, c.context(), new EntryBound(20, 1 << 20));
            c.outOfService = c.outOfService.reported(c.image, command, new MonoTime(0));
            c.fold(new MetadataEntry(c.image.tip(), 0, decision.cause(), decision.records(), decision.reply()));
            assertThat(decision.cause().reason())
                    .as("the cause names at most one change beyond its entry")
                    .doesNotContain("many-" + (20 * entries + 21) + " ")
                    .doesNotContainPattern("\\d\\d more");
            reply = decision.reply();
            entries++;
        } while (reply instanceof QuorumReply.Refused refused && refused.error() == ErrorCode.UNFINISHED);
        assertThat(entries).isEqualTo(3);
        assertThat(c.image.topic("many").partitions()).allMatch(state -> state.leader() == 2);
        assertThat(reply).isInstanceOf(QuorumReply.Rows.class);
    }
}
