package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ReportLogs;
import io.tidemark.model.metadata.QuorumCommand.ReportedLog;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.quorum.core.TestCluster.Return;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replicas outside a lost ISR and ELR take part in the unclean election (R7.73). */
@Tag("core")
class OutsiderReportsTest {
    private final ReportWaits waits = new ReportWaits();
    private TestCluster c;

    /** Brokers 1 and 2 are the ISR of "t", and all others have left it. */
    private void isrOfTwo(int level, int brokers, Integer... replicas) {
        c = new TestCluster();
        c.run(new QuorumCommand.Bootstrap(level, Map.of()));
        for (int id = 1; id <= brokers; id++) {
            c.start(id);
        }
        c.createTopic("t", List.of(List.of(replicas)), Map.of("min.insync.replicas", "2"));
        c.alter(1, 0, 0, 1, 2);
    }

    /** Both members lose power. Broker 1 returns with 100 records of epoch 0, and broker 2 with 90. */
    private void loseIsr() {
        c.fence(1, 2);
        c.comeBack(1, Return.UNCLEAN, 100, 0, 0);
        c.comeBack(2, Return.UNCLEAN, 90, 0, 0);
    }

    private void lostIsrOfThree() {
        isrOfTwo(MetadataLevel.LATEST, 3, 1, 2, 3);
        loseIsr();
    }

    private ReportLogs reportOf(int broker, long end, long highWatermark, long... epochs) {
        ReplicaReport log = new ReplicaReport(broker, c.partition(), 0, end, EpochHistory.of(epochs), highWatermark);
        return new ReportLogs(
                broker, c.epoch(broker), List.of(new ReportedLog(c.state().leaderEpoch(), log)));
    }

    /** Lets that time pass, and returns the leader after the active controller has looked at its waits. */
    private int leaderAfter(long ms) {
        c.now = c.now.plus(ms);
        waits.due(c.image, c.outOfService, this::hasSession, c.now).ifPresent(c::run);
        return c.state().leader();
    }

    private boolean hasSession(BrokerState broker) {
        return c.liveSessions.contains(broker.id());
    }

    private static long[] epochs(String text) {
        return text.isEmpty()
                ? new long[0]
                : Arrays.stream(text.split("[: ]")).mapToLong(Long::parseLong).toArray();
    }

    @ParameterizedTest
    @CsvSource({
        // The epochs, log end offset and high watermark of broker 3; the winner.
        "0:0,        120, 120, 3",
        "0:0,        120,   0, 3",
        "0:0 1:100,  101,   0, 3",
        "0:0,        100, 100, 1",
        "0:0,         50,  50, 1",
        "'',           0,   0, 1",
        "0:0 1:80,    80,  80, 1", // it has led without writing
        "0:0 1:80,    85,  80, 1", // a later epoch whose records were never committed
        "0:0 1:80,   500,  80, 1",
        "0:0 1:80,    85,  85, 3" // they were, so the disks of the members were set back
    })
    void bestLogWinsOnceEveryReplicaHasReported(String epochs, long end, long highWatermark, int winner) {
        lostIsrOfThree();
        assertThat(c.state().hasLeader()).isFalse();
        c.run(reportOf(3, end, highWatermark, epochs(epochs)));
        assertThat(c.m()).startsWith("M{L=" + winner + " ").endsWith("ELR=[] LKE=[] RECOVERING}");
        assertThat(c.state().unproven()).isEmpty();
        assertThat(c.lastCause.reason()).contains("unclean election of broker " + winner, "broker 3 0.." + end);
    }

    @ParameterizedTest
    @CsvSource({"120, 4", "105, 3"})
    void ofTwoOutsidersThatDivergeTheOneWithCommittedRecordsWins(long highWatermarkOfFour, int winner) {
        isrOfTwo(MetadataLevel.LATEST, 4, 1, 2, 3, 4);
        loseIsr();
        c.run(reportOf(3, 112, 110, 0, 0, 1, 110));
        assertThat(c.m()).startsWith("M{L=-1 ").contains("LKE=[1]");
        c.run(reportOf(4, 120, highWatermarkOfFour, 0, 0));
        assertThat(c.state().leader()).isEqualTo(winner);
    }

    @ParameterizedTest
    @CsvSource({"3, 4", "4, 3"})
    void replicasThatAMoveRemovesOrAddsCanWin(int longer, int shorter) {
        isrOfTwo(MetadataLevel.LATEST, 4, 1, 2, 3);
        c.reassign("t", 0, List.of(1, 2, 4));
        loseIsr();
        c.run(reportOf(shorter, 110, 110, 0, 0));
        c.run(reportOf(longer, 120, 120, 0, 0));
        assertThat(c.state().isr()).containsExactly(longer);
    }

    /** Of the outsiders, broker 3 has reported all 120 committed records, and broker 4 nothing yet. */
    private void outsiderHasAllCommittedRecords() {
        isrOfTwo(MetadataLevel.LATEST, 4, 1, 2, 3, 4);
        c.fence(2);
        c.report(Floor.known(120, 0, true));
        c.fence(1);
        c.comeBack(1, Return.UNCLEAN, 100, 0, 0);
        c.comeBack(2, Return.UNCLEAN, 90, 0, 0);
        c.run(reportOf(3, 120, 120, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({"true, 120, 3", "true, 60, 1", "false, 120, 3"})
    void replicaThatMayHaveCommittedRecordsIsWaitedForWithoutALimit(boolean stopped, long end, int winner) {
        lostIsrOfThree();
        if (stopped) {
            c.fence(3);
        }
        assertThat(leaderAfter(0)).isEqualTo(PartitionState.NO_LEADER);
        assertThat(leaderAfter(100 * ReportWaits.LIMIT_MS)).isEqualTo(PartitionState.NO_LEADER);
        c.stopWaiting();
        c.comeBack(3, Return.CLEAN);
        c.run(reportOf(3, end, end, 0, 0));
        assertThat(c.state().leader()).isEqualTo(winner);
    }

    @Test
    void operatorEndsTheWaitForAStoppedReplicaWithAnElection() {
        lostIsrOfThree();
        c.fence(3);
        c.run(new QuorumCommand.ElectLeaders(List.of(c.partition()), true, "operator"));
        assertThat(c.state().leader()).isEqualTo(1);
    }

    @Test
    void nobodyWaitsForABrokerThatWasUnregistered() {
        lostIsrOfThree();
        c.fence(3);
        c.run(new QuorumCommand.UnregisterBroker(3, "operator"));
        assertThat(leaderAfter(0)).isEqualTo(1);
    }

    @Test
    void liveReplicaThatIsNotNeededHoldsTheElectionUpForTheLimit() {
        outsiderHasAllCommittedRecords();
        assertThat(leaderAfter(0)).isEqualTo(PartitionState.NO_LEADER);
        assertThat(leaderAfter(ReportWaits.LIMIT_MS - 1)).isEqualTo(PartitionState.NO_LEADER);
        assertThat(leaderAfter(ReportWaits.SEARCH_MS)).isEqualTo(3);
        assertThat(c.lastCause.reason()).contains("need no further report", "unclean election of broker 3");
    }

    @Test
    void fencedReplicaThatIsNotNeededHoldsNothingUp() {
        outsiderHasAllCommittedRecords();
        c.fence(4);
        assertThat(leaderAfter(0)).isEqualTo(3);
    }

    @Test
    void replicaOutOfServiceThatIsNotNeededHoldsNothingUp() {
        outsiderHasAllCommittedRecords();
        c.run(new QuorumCommand.ReportOutOfService(
                4,
                c.epoch(4),
                1,
                List.of(new QuorumCommand.FailedReplica(c.partition(), 5, false, 0, false, "a fault"))));
        assertThat(leaderAfter(0)).isEqualTo(3);
    }

    @Test
    void brokerThatHasRegisteredIsWaitedForAlthoughItIsStillFenced() {
        outsiderHasAllCommittedRecords();
        QuorumCommand registration = c.returning(4, Return.CLEAN);
        c.run(registration);
        waits.decided(registration, c.now);
        assertThat(leaderAfter(0)).isEqualTo(PartitionState.NO_LEADER);
        c.run(reportOf(4, 130, 120, 0, 0));
        c.unfence(4);
        assertThat(c.state().leader()).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"120, 3", "60, 1"})
    void bestOutsiderIsWaitedForAndJudgedAgainWhenItReturns(long endAtReturn, int winner) {
        lostIsrOfThree();
        c.fence(3);
        c.run(reportOf(3, 120, 120, 0, 0));
        assertThat(leaderAfter(0)).isEqualTo(PartitionState.NO_LEADER);
        assertThat(leaderAfter(ReportWaits.LIMIT_MS)).isEqualTo(PartitionState.NO_LEADER);
        c.comeBack(3, Return.UNCLEAN, endAtReturn, 0, 0);
        assertThat(c.state().leader()).isEqualTo(winner);
    }

    @Test
    void reportOfAnotherLeaderEpochOrIncarnationDoesNotCount() {
        isrOfTwo(MetadataLevel.LATEST, 3, 1, 2, 3);
        ReportLogs early = reportOf(3, 120, 120, 0, 0);
        loseIsr();
        c.run(early);
        ReportLogs stale = reportOf(3, 120, 120, 0, 0);
        c.comeBack(3, Return.UNCLEAN, 10, 0, 0);
        assertThat(c.run(stale)).isInstanceOf(QuorumReply.Refused.class);
        assertThat(c.state().wantsReportOf(3)).isTrue();
    }

    @Test
    void strategyNoneLeavesTheChoiceAmongTheReportsToTheOperator() {
        lostIsrOfThree();
        c.setTopicConfig("t", RecoveryStrategy.KEY, "none");
        c.run(reportOf(3, 120, 120, 0, 0));
        assertThat(leaderAfter(0)).isEqualTo(PartitionState.NO_LEADER);
        c.run(new QuorumCommand.ElectLeaders(List.of(c.partition()), true, "operator"));
        assertThat(c.state().leader()).isEqualTo(3);
    }

    @Test
    void commandsSurviveTheirEncoding() {
        lostIsrOfThree();
        for (QuorumCommand command :
                List.of(reportOf(3, 120, 0, 0, 0), new QuorumCommand.ElectFromReports(List.of(c.partition())))) {
            assertThat(CommandCodec.decodeCommand(CommandCodec.encode(command))).isEqualTo(command);
        }
    }
}
