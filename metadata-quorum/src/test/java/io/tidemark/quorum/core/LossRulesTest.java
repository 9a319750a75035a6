package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.LossNotice;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.DismissLosses;
import io.tidemark.model.metadata.QuorumCommand.ReportLogs;
import io.tidemark.model.metadata.QuorumCommand.ReportedLog;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.quorum.core.TestCluster.Return;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An election that may have lost acknowledged records leaves a notice, until it is dismissed (R7.74, R7.75). */
@Tag("core")
class LossRulesTest {
    private TestCluster c = TestCluster.baseline(3, 2, false);

    @AfterEach
    void snapshotHoldsTheSameNotices() {
        ClusterImage read = SnapshotCodec.decode(SnapshotCodec.encode(c.image));
        assertThat(read.digest()).isEqualTo(c.image.digest());
        assertThat(PossibleLoss.in(read)).isEqualTo(PossibleLoss.in(c.image));
        assertThat(read.losses().provisional()).isEqualTo(c.image.losses().provisional());
    }

    /** Returns the offsets of all visible notices, such as "80..99" or "80..". */
    private String offsets() {
        return String.join(
                " ",
                PossibleLoss.in(c.image).stream()
                        .map(loss -> loss.firstOffset() + ".." + (loss.lastOffset() == null ? "" : loss.lastOffset()))
                        .toList());
    }

    private static long[] epochs(String text) {
        return text.isEmpty()
                ? new long[0]
                : Arrays.stream(text.split("[: ]")).mapToLong(Long::parseLong).toArray();
    }

    private void report(int broker, long end, long highWatermark, long... epochs) {
        report(new ReplicaReport(broker, c.partition(), 0, end, EpochHistory.of(epochs), highWatermark));
    }

    private void report(ReplicaReport log) {
        c.run(new ReportLogs(
                log.brokerId(),
                c.epoch(log.brokerId()),
                List.of(new ReportedLog(c.state().leaderEpoch(), log))));
    }

    private ReplicaReport empty(int broker, boolean unwritten) {
        return new ReplicaReport(broker, c.partition(), 0, 0, EpochHistory.EMPTY, -1, unwritten);
    }

    /** The broker returns after a loss of power, with a directory that this broker epoch has used last. */
    private void comeBack(ReplicaReport log, long lastEpoch) {
        c.run(TestCluster.of(
                c.returning(log.brokerId(), Return.UNCLEAN), List.of(log), new DirectoryState(lastEpoch, List.of())));
        c.unfence(log.brokerId());
    }

    private void comeBack(ReplicaReport log) {
        comeBack(log, c.epoch(log.brokerId()));
    }

    /** The only replica returns with so many records, and ends its recovery. */
    private void singleReplicaKeeps(long end) {
        c.fence(1);
        c.comeBack(1, Return.UNCLEAN, end, 0, 0);
        c.alter(Floor.NONE, 1);
    }

    /** Broker 3 falls behind. Then 2 leaves, the leader reports that floor, and the leader fails too. */
    private void loseIsrAt(Floor floor) {
        c.alter(1, 0, 0, 1, 2);
        c.alter(floor, 1);
        c.fence(1, 2);
    }

    private void operatorElects() {
        c.run(new QuorumCommand.ElectLeaders(List.of(c.partition()), true, "operator"));
    }

    private ErrorCode dismiss(String topic, int partition, long upToIndex) {
        return new QuorumReply.Answer(0, c.run(new DismissLosses(topic, partition, upToIndex, "operator"))).error();
    }

    @ParameterizedTest
    @CsvSource({
        // The epochs and log end offsets of the brokers 1 and 2; broker 3 has 50 records of epoch 0.
        "0:0,      100, 0:0, 90, 100..",
        "0:0,       60, 0:0, 90, 90..",
        "0:0 1:80, 100, 0:0, 90, 80.." // the logs diverge, and either may have been set back
    })
    void afterALossOfPowerRecordsMayBeMissingBehindTheBestLog(
            String first, long firstEnd, String second, long secondEnd, String offsets) {
        c.fence(1, 2, 3);
        c.comeBack(1, Return.UNCLEAN, firstEnd, epochs(first));
        c.comeBack(2, Return.UNCLEAN, secondEnd, epochs(second));
        assertThat(offsets()).isEmpty();
        c.comeBack(3, Return.UNCLEAN, 50, 0, 0);
        assertThat(offsets()).isEqualTo(offsets);
        LossNotice notice = c.image.losses().of(c.partition()).get(0);
        assertThat(notice.leaderEpoch()).isEqualTo(c.state().leaderEpoch());
        assertThat(notice.timeMs())
                .isEqualTo(c.entries.get((int) notice.index()).timestampMs());
        assertThat(c.entries.get((int) notice.index()).records())
                .hasAtLeastOneElementOfType(MetadataRecord.LossNoted.class);
    }

    @ParameterizedTest
    @CsvSource({
        // The epochs, log end offset and high watermark of the outsider; the members have 100 and 90 records.
        "0:0,      120, 115, 115..",
        "0:0,      120,   0, 100..",
        "0:0 1:80,  85,  80, 100..", // a member wins, and the other records were never committed
        "0:0 1:80,  85,  85, 80.."
    })
    void outsiderIsTrustedUpToItsHighWatermarkOrTheLogOfAMember(String epochs, long end, long mark, String offsets) {
        c.alter(1, 0, 0, 1, 2);
        c.fence(1, 2);
        c.comeBack(1, Return.UNCLEAN, 100, 0, 0);
        c.comeBack(2, Return.UNCLEAN, 90, 0, 0);
        report(3, end, mark, epochs(epochs));
        assertThat(offsets()).isEqualTo(offsets);
    }

    @ParameterizedTest
    @CsvSource({"0:0, 100, 0, ''", "0:0, 95, 95, 95..99", "0:0, 10, 10, 90..99", "0:0 1:90, 120, 120, 0..99"})
    void knownFloorEndsTheOffsetsOrProvesThatNothingIsLost(String epochs, long end, long mark, String offsets) {
        loseIsrAt(Floor.known(100, 0, true));
        c.comeBack(1, Return.UNCLEAN, 90, 0, 0);
        c.comeBack(2, Return.UNCLEAN, 80, 0, 0);
        report(3, end, mark, epochs(epochs));
        assertThat(c.state().recovering()).isTrue();
        assertThat(offsets()).isEqualTo(offsets);
    }

    @ParameterizedTest
    @EnumSource(
            value = Return.class,
            names = {"CLEAN", "SAME_BOOT"})
    void winnerWithAnIntactLogLosesNothing(Return how) {
        c.fence(1, 2, 3);
        c.comeBack(1, Return.UNCLEAN, 10, 0, 0);
        c.comeBack(2, how);
        assertThat(c.state().leader()).isEqualTo(2);
        assertThat(offsets()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void winnerWithoutAReportNarrowsItsNoticeOnce(boolean aggressive) {
        c = TestCluster.baseline(3, 2, aggressive);
        c.alter(1, 0, 0, 1, 2);
        c.fence(1, 2);
        if (!aggressive) {
            operatorElects();
        }
        assertThat(offsets()).isEqualTo("0..");
        assertThat(c.image.losses().wantsReportOf(3, c.state())).isTrue();
        report(2, 100, 100, 0, 0);
        assertThat(offsets()).as("only the winner counts").isEqualTo("0..");
        report(3, 70, 60, 0, 0);
        assertThat(offsets()).isEqualTo("60..");
        assertThat(c.image.losses().wantsReportOf(3, c.state())).isFalse();
        report(3, 200, 200, 0, 0);
        assertThat(offsets()).isEqualTo("60..");
    }

    @ParameterizedTest
    @CsvSource({"100, 99, 99..99", "100, 100, ''", "0, 0, ''"})
    void reportOfTheWinnerEndsTheNoticeIfItReachesTheFloor(long floor, long highWatermark, String offsets) {
        loseIsrAt(Floor.known(floor, 0, true));
        operatorElects();
        assertThat(offsets()).isEqualTo(floor == 0 ? "" : "0..99");
        report(3, 100, highWatermark, 0, 0);
        assertThat(offsets()).isEqualTo(offsets);
    }

    @Test
    void highWatermarkOfAWinnerThatMissedAnUncleanElectionProvesNothing() {
        c = TestCluster.baseline(2, 1, true);
        c.alter(1, 0, 0, 1);
        c.fence(1);
        report(2, 50, 50, 0, 0);
        c.alter(Floor.NONE, 2);
        c.comeBack(1, Return.CLEAN);
        c.fence(2);
        report(1, 100, 100, 0, 0);
        assertThat(c.image.losses().provisional()).isEmpty();
        assertThat(offsets()).isEqualTo("50.. 0..");
    }

    @Test
    void recordsInTheColdTierAreNotMissing() {
        c = TestCluster.baseline(1, 1, false);
        c.force(new MetadataRecord.PointerCommitted(
                c.partition(), new TierPointer(1, "m", 0, 90, 0, 0, 1, 0, 0, Settlement.NONE, 0)));
        singleReplicaKeeps(40);
        assertThat(offsets()).isEqualTo("90..");
    }

    @ParameterizedTest
    @CsvSource({"true, true, true, ''", "false, false, false, 0..", "true, false, true, 0..", "true, true, false, 0.."})
    void emptyLogsAreNamedUnlessAllWereNeverWritten(boolean first, boolean second, boolean outsider, String offsets) {
        c.alter(1, 0, 0, 1, 2);
        c.fence(1, 2);
        comeBack(empty(1, first));
        comeBack(empty(2, second));
        report(empty(3, outsider).asOutsider(0));
        assertThat(c.state().recovering()).isTrue();
        assertThat(offsets()).isEqualTo(offsets);
    }

    @Test
    void olderCopyOfADirectoryDoesNotProveThatALogWasNeverWritten() {
        c = TestCluster.baseline(1, 1, false);
        comeBack(empty(1, true), c.epoch(1) - 1);
        assertThat(offsets()).isEqualTo("0..");
    }

    /** The copy may have records that the broker has truncated since, in the place of acknowledged ones. */
    @ParameterizedTest
    @CsvSource({"0, false, 0..", "30, false, 30..", "30, true, 30.."})
    void olderCopyIsTrustedOnlyAsFarAsAnotherMemberHasItsRecords(long otherEnd, boolean restarts, String offsets) {
        c = TestCluster.baseline(2, 2, false);
        c.fence(1, 2);
        ReplicaReport copy = new ReplicaReport(1, c.partition(), 0, 80, EpochHistory.of(0, 0));
        comeBack(copy, c.epoch(1) - 1);
        if (restarts) {
            comeBack(copy);
        }
        comeBack(new ReplicaReport(2, c.partition(), 0, otherEnd, EpochHistory.of(0, 0)));
        assertThat(c.state().leader()).isEqualTo(1);
        assertThat(offsets()).isEqualTo(offsets);
    }

    @Test
    void logThatWasCreatedAnewDoesNotProveThatItWasNeverWritten() {
        c = TestCluster.baseline(1, 1, false);
        c.register(1, Return.UNCLEAN);
        comeBack(empty(1, true));
        assertThat(offsets()).isEqualTo("0..");
    }

    @Test
    void oldestNoticesOfAPartitionAreJoined() {
        c = TestCluster.baseline(1, 1, false);
        singleReplicaKeeps(20);
        long firstMs = c.image.losses().of(c.partition()).get(0).timeMs();
        List.of(10L, 30L, 40L).forEach(this::singleReplicaKeeps);
        assertThat(offsets()).isEqualTo("20.. 10.. 30.. 40..");
        List.of(50L, 60L).forEach(this::singleReplicaKeeps);
        assertThat(offsets()).isEqualTo("10.. 40.. 50.. 60..");
        assertThat(c.image.losses().of(c.partition()).get(0).timeMs()).isEqualTo(firstMs);
    }

    @Test
    void dismissalSparesLaterNoticesAndOtherPartitions() {
        c = TestCluster.baseline(1, 1, false);
        c.createTopic("u", List.of(List.of(1), List.of(1)), Map.of());
        singleReplicaKeeps(10);
        long seen = c.image.index();
        assertThat(dismiss("u", 2, seen)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(dismiss("v", -1, seen)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(dismiss("", 0, seen)).isEqualTo(ErrorCode.INVALID_REQUEST);
        dismiss("u", 1, seen);
        assertThat(PossibleLoss.in(c.image)).map(PossibleLoss::name).containsExactly("t-0", "u-0");
        dismiss("u", -1, seen);
        assertThat(PossibleLoss.in(c.image)).map(PossibleLoss::name).containsExactly("t-0");
        singleReplicaKeeps(20);
        dismiss("", -1, seen);
        assertThat(offsets()).isEqualTo("20.. 0.. 0..");
        assertThat(dismiss("", -1, seen)).isEqualTo(ErrorCode.NONE);
        assertThat(c.lastRecords).isEmpty();
    }

    @Test
    void noticeIsHiddenRestoredAndErasedWithItsTopic() {
        c = TestCluster.baseline(1, 1, false);
        c.createTopic("__consumer_offsets", List.of(List.of(1)), Map.of());
        TopicId id = c.topicId("t");
        singleReplicaKeeps(10);
        c.setTopicConfig("t", Deletion.RETENTION, "1000");
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("t", TopicId.ZERO)), ""));
        assertThat(PossibleLoss.in(c.image)).map(PossibleLoss::name).containsExactly("__consumer_offsets-0");
        dismiss("", -1, Long.MAX_VALUE);
        c.run(new QuorumCommand.RestoreTopic(c.image.undo().deletion(id).ref(), "back", false, 1, ""));
        assertThat(PossibleLoss.in(c.image)).map(PossibleLoss::name).containsExactly("back-0");
        c.force(new MetadataRecord.TopicDeleted(id));
        assertThat(c.image.losses().all()).isEmpty();
    }

    @Test
    void thousandsOfNoticesFitTheirEntriesAndOneRecordDismissesThem() {
        c = TestCluster.baseline(1, 1, false);
        c.createTopic("many", Collections.nCopies(8_999, List.of(1)), Map.of());
        QuorumCommand.RegisterBroker back = c.returning(1, Return.UNCLEAN);
        c.run(back);
        c.run(back);
        c.unfence(1);
        c.run(new QuorumCommand.BalanceLeaders(QuorumCommand.BalanceLeaders.Balance.LEADERLESS));
        assertThat(PossibleLoss.in(c.image)).hasSize(9_000);
        for (MetadataEntry entry : c.entries) {
            assertThat(RecordCodec.encode(entry).length).isLessThan(EntryBound.USUAL.bytes());
        }
        dismiss("", -1, c.image.index());
        assertThat(c.lastRecords).hasSize(1);
        assertThat(offsets()).isEmpty();
    }
}
