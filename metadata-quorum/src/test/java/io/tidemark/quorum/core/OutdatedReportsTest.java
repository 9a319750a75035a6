package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ReportLogs;
import io.tidemark.model.metadata.QuorumCommand.ReportedLog;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.quorum.core.TestCluster.Return;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replica that may have followed a leader since its report has to report again before an election (R7.76). */
@Tag("core")
class OutdatedReportsTest {
    private final TestCluster c = new TestCluster();

    @AfterEach
    void snapshotHoldsTheSameReports() {
        ClusterImage read = SnapshotCodec.decode(SnapshotCodec.encode(c.image));
        assertThat(read.partition(c.partition())).isEqualTo(c.state());
    }

    /** Broker 1 leads alone and has committed 100 records. Broker 2 has lost power, and returns with that many. */
    private void firstLoss(int level, boolean floorKnown, long end) {
        c.run(new QuorumCommand.Bootstrap(level, Map.of()));
        c.start(1);
        c.start(2);
        c.createTopic("t", List.of(List.of(1, 2)), Map.of("min.insync.replicas", "2"));
        c.fence(2);
        if (floorKnown) {
            c.report(Floor.known(100, 0, true));
        }
        c.comeBack(2, Return.UNCLEAN, end, 0, 0);
    }

    /** Broker 1 loses power too, and returns with 80 records. */
    private void secondLoss() {
        c.comeBack(1, Return.UNCLEAN, 80, 0, 0);
        c.stopWaiting();
    }

    /** A running broker adds its high watermark to every report. */
    private ReportLogs reportOfTwo(long end) {
        ReplicaReport log = new ReplicaReport(2, c.partition(), 0, end, EpochHistory.of(0, 0), 0);
        return new ReportLogs(2, c.epoch(2), List.of(new ReportedLog(c.state().leaderEpoch(), log)));
    }

    private List<Long> missingFrom() {
        return PossibleLoss.in(c.image).stream().map(PossibleLoss::firstOffset).toList();
    }

    @ParameterizedTest
    @CsvSource({
        // The floor is known; the end of broker 2 at its return, and at the election; the winner and its end.
        "true,  60, 95, 2, 95",
        "false, 60, 95, 2, 95",
        "true,  60, 70, 1, 80",
        "true,  90,  0, 1, 80" // a compacted log counts only as far as it is complete (G1.37)
    })
    void electionComparesTheLogAsItIsAfterTheSecondLoss(
            boolean floorKnown, long returned, long followed, int winner, long kept) {
        firstLoss(MetadataLevel.LATEST, floorKnown, returned);
        secondLoss();
        assertThat(c.state().hasLeader()).isFalse();
        assertThat(c.state().wantsReportOf(1)).isFalse();
        assertThat(c.state().wantsReportOf(2)).isTrue();

        c.run(reportOfTwo(followed));

        assertThat(c.state().leader()).isEqualTo(winner);
        assertThat(missingFrom()).containsExactly(kept);
        assertThat(c.lastCause.reason()).containsOnlyOnce("broker 2 0..").contains("broker 2 0.." + followed);
    }

    @Test
    void replicaThatIsDownAgainIsWaitedFor() {
        firstLoss(MetadataLevel.LATEST, true, 60);
        c.fence(1, 2);
        secondLoss();
        assertThat(c.state().hasLeader()).isFalse();
        c.comeBack(2, Return.UNCLEAN, 95, 0, 0);
        assertThat(c.state().leader()).isEqualTo(2);
    }

    @Test
    void reportFromBeforeTheLastLeaderDoesNotCount() {
        firstLoss(MetadataLevel.LATEST, true, 60);
        ReportLogs early = reportOfTwo(60);
        secondLoss();
        c.run(early);
        assertThat(c.state().wantsReportOf(2)).isTrue();
    }

    @Test
    void reportWithoutALeaderIsOutdatedByACleanElection() {
        firstLoss(MetadataLevel.LATEST, true, 60);
        c.fence(1);
        c.comeBack(2, Return.CLEAN, 70, 0, 0);
        c.comeBack(1, Return.CLEAN, 100, 0, 0);
        assertThat(c.state().leader()).isEqualTo(1);
        secondLoss();
        assertThat(c.state().wantsReportOf(2)).isTrue();
    }

    @Test
    void operatorNeedNotWaitAndTheNoticeDoesNotRelyOnTheReport() {
        firstLoss(MetadataLevel.LATEST, true, 90);
        secondLoss();
        c.run(new QuorumCommand.ElectLeaders(List.of(c.partition()), true, "operator"));
        assertThat(c.state().leader()).isEqualTo(2);
        assertThat(missingFrom()).containsExactly(0L);
    }
}
