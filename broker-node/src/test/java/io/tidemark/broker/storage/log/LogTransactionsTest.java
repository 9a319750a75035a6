package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.io.IncompleteIndexException;
import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The last stable offset and the aborted transactions of one log (T3.9, T3.12, T3.15 to T3.18). */
@Tag("core")
class LogTransactionsTest {
    /** Producer 1 has the offsets 1, 3 and 6; producer 2 has 2 and 4, and then 7 and 8; producer 3 stays open at 9. */
    private static final String HISTORY =
            "x=0; 1:a=1; 2:b=1; seal; 1:a=2; 2:abort; seal; x=1; 1:abort; 2:b=2; 2:commit; 3:c=1; x=2";

    private final TransactionalLog rig = new TransactionalLog(1);

    LogTransactionsTest() throws IOException {}

    /** T3.9, T3.10. */
    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "2, 1", "5, 1", "6, 1", "7, 7", "8, 7", "9, 9", "11, 9"})
    void transactionHoldsTheStableOffsetUntilTheHighWatermarkIsAboveItsMarker(long highWatermark, long stable)
            throws IOException {
        rig.write(HISTORY).log.transactions().highWatermarkMoved(highWatermark);
        assertThat(rig.stableOffset(highWatermark)).isEqualTo(stable);
    }

    /** T3.12, TX17: the transaction began segments earlier, or the answer ends inside it. */
    @ParameterizedTest
    @CsvSource({"0, 1, ''", "0, 2, 1@1", "0, 3, 2@2 1@1", "4, 5, 2@2 1@1", "5, 6, 1@1", "6, 9, 1@1", "7, 9, ''"})
    void fetchGetsTheAbortedTransactionsThatOverlapIt(long from, long to, String expected) throws IOException {
        rig.write(HISTORY + "; seal");
        assertThat(String.join(" ", rig.aborted(from, to))).isEqualTo(expected);
        for (Stop stop : Stop.values()) {
            rig.restart(stop, 0);
            assertThat(String.join(" ", rig.aborted(from, to))).as("%s", stop).isEqualTo(expected);
        }
    }

    /** T3.15, T3.17. */
    @ParameterizedTest
    @EnumSource(Stop.class)
    void markerAboveTheHighWatermarkStillHoldsAfterARestart(Stop stop) throws IOException {
        rig.write(HISTORY + "; seal").restart(stop, 6);
        assertThat(rig.stableOffset(6)).isEqualTo(1);
        assertThat(rig.stableOffset(8)).isEqualTo(7);
    }

    /** T3.16. */
    @Test
    void transactionWhoseMarkerWasCutIsOpenAndMayStillCommit() throws IOException {
        rig.write(HISTORY + "; seal").log.truncation().to(6);
        assertThat(rig.stableOffset(6)).isEqualTo(1);
        rig.write("1:commit; 2:b=3; 2:abort; seal").restart(Stop.KILLED, 0);
        assertThat(rig.committed()).containsExactly("0:x=0", "1:a=1", "3:a=2", "5:x=1");
    }

    /** T3.18. */
    @Test
    void retentionMayPassTheStartOfATransaction() throws IOException {
        rig.write(HISTORY + "; seal").log.raiseLogStart(5);
        LogRig.deleteOldSegments(rig.log, SegmentLog.NO_CLOCK, 0, Runnable::run);
        rig.restart(Stop.ORDERLY, 11);

        assertThat(rig.index.aborted(LogRig.ID, 0, 99, 9)).hasSize(1);
        assertThat(rig.aborted(5, 9)).containsExactly("1@1");
    }

    /** T3.18, TX24: a leader that started at offset 10 does not know producer 3, and would never abort it. */
    @ParameterizedTest
    @CsvSource({"9, 9", "10, 11"})
    void transactionWithoutARecordLeftHoldsNothing(long logStart, long stable) throws IOException {
        rig.write(HISTORY);

        deleteBelow(logStart);

        assertThat(rig.stableOffset(11)).isEqualTo(stable);
    }

    /** T3.18. */
    @Test
    void deletedTransactionHoldsItsLaterRecords() throws IOException {
        rig.write(HISTORY);
        deleteBelow(10);

        rig.write("3:c=2; x=3");
        assertThat(rig.stableOffset(13)).isEqualTo(11);

        rig.write("3:abort");
        assertThat(rig.committed()).containsExactly("10:x=2", "12:x=3");
    }

    /** T3.9, T3.18. */
    @Test
    void transactionThatEndedBehindADeletedOneHoldsUntilItsMarkerIsReplicated() throws IOException {
        rig.write("1:a=1; 2:b=1; 2:abort");

        deleteBelow(1);

        assertThat(rig.stableOffset(2)).isLessThanOrEqualTo(1);
        assertThat(rig.stableOffset(3)).isEqualTo(3);
    }

    private void deleteBelow(long logStart) {
        rig.log.raiseLogStart(logStart);
        rig.log.producers().closeDeletedTransactions(logStart, rig.log.stagedEndOffset());
    }

    @Test
    void followerThatStartsInsideATransactionKnowsItsRest() throws IOException {
        TransactionalLog follower = new TransactionalLog(2);
        follower.log.truncation().fullyAndStartAt(3);
        rig.write(HISTORY);
        while (follower.log.logEndOffset() < rig.log.logEndOffset()) {
            follower.copyBatchFrom(rig);
        }
        assertThat(follower.committed()).containsExactly("5:x=1", "7:b=2");
    }

    /** T3.17, TX17: RocksDB is replaced while the broker runs, and gets later entries and snapshots. */
    @Test
    void searchNoticesThatTheIndexHasLostEntries() throws IOException {
        rig.write(HISTORY + "; seal").restart(Stop.ORDERLY, 11);
        rig.loseIndex();
        rig.write("3:abort; seal").restart(Stop.ORDERLY, 12);
        assertThat(rig.log.transactions().aborted().between(7, 12)).hasSize(1);
        assertThat(rig.log.lacksAborted()).isFalse();

        assertThatThrownBy(() -> rig.log.transactions().aborted().between(0, 3))
                .isInstanceOf(IncompleteIndexException.class);

        assertThat(rig.log.lacksAborted()).isTrue();
        assertThat(rig.committed()).containsExactly("0:x=0", "5:x=1", "7:b=2", "10:x=2");
        assertThat(rig.log.lacksAborted()).isFalse();
    }

    /** T3.9, T3.15. */
    @Test
    void memoryStaysBoundedWhileTheHighWatermarkStands() throws IOException {
        rig.log.settings(LogSettings.DEFAULTS);
        int count = UnstableTransactions.MOST_ENDED + 1000;
        for (int i = 0; i < count; i++) {
            rig.write("1:a=1; 1:abort");
            if (rig.log.needsFlush()) {
                rig.log.flushNow();
            }
        }
        assertBounded(count);
        rig.restart(Stop.INDEX_DELETED, 0);
        assertBounded(count);
    }

    private void assertBounded(int transactions) throws IOException {
        long end = 2L * transactions;
        assertThat(rig.log.producers().unstable().endedBytes()).isLessThan(16 * UnstableTransactions.MOST_ENDED);
        assertThat(rig.log.transactions().aborted().inMemory(1000)).isFalse();
        assertThat(rig.log.transactions().aborted().inMemory(end - 2 * AbortedTransactions.RECENT))
                .isTrue();
        assertThat(rig.aborted(0, end)).hasSize(transactions);
        for (long highWatermark = 1; highWatermark < end; highWatermark += 2) {
            assertThat(rig.stableOffset(highWatermark)).isBetween(highWatermark - 3, highWatermark - 1);
        }
        assertThat(rig.stableOffset(end)).isEqualTo(end);
    }

    /** T3.15. */
    @Test
    void snapshotOfVersionOneIsRead() {
        byte[] bytes = HexFormat.of()
                .parseHex("01 00000001 0000000000000fa0 0002 0000018bcfe568fa ffffffffffffffff 01"
                        .concat("00000009 0000000a 0000000000000029 000000000000002a 0000018bcfe568fa")
                        .replace(" ", ""));
        ProducerState state = ProducerStates.fromBytes(bytes).orElseThrow().get(4000);
        assertThat(state.lastSequence()).isEqualTo(10);
        assertThat(state.coordinatorEpoch()).isEqualTo(-1);
    }
}
