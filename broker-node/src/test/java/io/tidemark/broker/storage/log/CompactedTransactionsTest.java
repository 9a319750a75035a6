package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compacts logs with transactions (G1.13, T3.19, T3.20). */
@Tag("cluster")
class CompactedTransactionsTest {
    @Test
    void abortedRecordsGoAndReplaceNothing() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; 1:a=2 b=2; seal; 1:abort; seal");

        rig.keyed().compact();

        assertThat(rig.keyed().shape()).hasSize(3).startsWith("0-0 0:a=1", "1-2");
        rig.restart(Stop.INDEX_DELETED, 4);
        assertThat(rig.aborted(0, 4)).containsExactly("1@1");
    }

    /** G1.23: batches of several producers and of aborted transactions are emptied side by side. */
    @Test
    void consumerGetsNoTwoEmptyBatchesInARow() throws IOException {
        TransactionalLog leader = new TransactionalLog(1)
                .write("a=1; 1:x=1; 2:x=2; 1:x=3; 1:abort; 2:x=4; 2:commit; 3:y=1; b=1; 3:y=2; seal")
                .write("3:y=3; 4:y=4; seal; 3:y=5; 3:abort; 4:abort; c=1; seal");
        leader.keyed().compact();
        TransactionalLog follower = new TransactionalLog(2);
        follower.log.cleaned().completeFrom(0, leader.log.logEndOffset());
        while (follower.log.logEndOffset() < leader.log.logEndOffset()) {
            follower.copyBatchFrom(leader);
        }

        for (TransactionalLog replica : List.of(leader, follower)) {
            assertThat(replica.keyed().shape()).as("followers get all").contains("1-1", "2-2", "3-3");
            assertThat(replica.committed()).containsExactly("0:a=1", "5:x=4", "8:b=1", "15:c=1");
            for (long from = 0; from < 16; from++) {
                for (int maxBytes : new int[] {1, 250, 400, 1 << 20}) {
                    assertThat(consumed(replica, from, maxBytes))
                            .as("from %d, %d bytes", from, maxBytes)
                            .doesNotContain("00")
                            .endsWith("1");
                }
            }
        }
    }

    /** G1.23. */
    @Test
    void oneAnswerSpansManyRunsOfEmptyBatches() throws IOException {
        TransactionalLog rig = new TransactionalLog(1);
        rig.log.settings(LogSettings.DEFAULTS);
        int runs = BatchRegion.MOST_HOLES + 10;
        for (int i = 0; i < runs; i++) {
            rig.write("1:a=1; 1:a=2; 1:abort");
        }
        rig.write("seal").keyed().compact();

        ReadResult.Slice first = (ReadResult.Slice) rig.keyed().read(0, true);

        assertThat(first.nextOffset()).isEqualTo(3L * (BatchRegion.MOST_HOLES + 1));
        ByteBuffer sent = ByteBuffer.allocate(first.slice().length());
        for (FileSlice part : first.slice().retain().split()) {
            part.copyTo(sent);
            part.release();
        }
        assertThat(sent.flip()).isEqualTo(LogRig.bytes(first));
        assertThat(consumed(rig, 0, 1 << 20)).isEqualTo("1".repeat(runs));
    }

    /** Returns the numbers of records in the batches that a consumer gets up to the log end offset. */
    private static String consumed(TransactionalLog rig, long from, int maxBytes) throws IOException {
        StringBuilder counts = new StringBuilder();
        for (long offset = from; offset < rig.log.logEndOffset(); ) {
            ReadResult result = rig.log.read(offset, Long.MAX_VALUE, maxBytes, true, true);
            if (result instanceof ReadResult.Cold cold) {
                cold.warm().run();
            } else if (result instanceof ReadResult.Slice slice) {
                for (RecordBatch batch :
                        MemoryRecords.readableRecords(LogRig.bytes(slice)).batches()) {
                    batch.ensureValid();
                    counts.append(batch.countOrNull());
                    offset = batch.nextOffset();
                }
                assertThat(slice.nextOffset()).isEqualTo(offset);
                slice.slice().release();
            } else {
                offset = ((ReadResult.Skipped) result).nextOffset();
            }
        }
        return counts.toString();
    }

    /** R4.51. */
    @ParameterizedTest
    @EnumSource(Stop.class)
    void lookUpsByTimeFindMarkers(Stop stop) throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("1:a=1");
        rig.keyed()
                .append(MemoryRecords.withEndTransactionMarker(
                                1, 500, 0, 1, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0))
                        .buffer());
        rig.write("a=2; seal");
        TimestampLookup.Found marker = new TimestampLookup.Found(1, 500, 0);
        assertThat(rig.log.times().offsetOfMaxTimestamp(3)).contains(marker);

        rig.keyed().compact();
        rig.restart(stop, 3);

        assertThat(rig.log.times().offsetOfMaxTimestamp(3)).contains(marker);
        assertThat(rig.log.times().offsetForTimestamp(0, 3)).contains(marker);
        assertThat(rig.log.times().offsetForTimestamp(500, 1)).isEmpty();
    }

    /** TX22. */
    @Test
    void committedRecordsAreCompactedAndEveryMarkerStays() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=0 b=0");
        for (int i = 1; i <= 8; i++) {
            rig.write("1:a=" + i + "; 1:commit; seal");
        }

        rig.keyed().compact();

        assertThat(rig.committed()).containsExactly("1:b=0", "16:a=8");
        assertThat(rig.keyed().batches())
                .filteredOn(RecordBatch::isControlBatch)
                .hasSize(8);
        assertThat(rig.keyed().batches().get(rig.keyed().batches().size() - 2).isTransactional())
                .isTrue();
    }

    @Test
    void transactionReplacesNothingBeforeItsMarkerIsReplicated() throws IOException {
        TransactionalLog rig = new TransactionalLog(1).write("a=1; seal; 1:a=2; seal");
        rig.keyed().compact();
        rig.write("1:commit; seal").keyed().compact(2, 1 << 20);
        assertThat(rig.committed()).containsExactly("0:a=1", "1:a=2");

        rig.keyed().compact(3, 1 << 20);
        assertThat(rig.committed()).containsExactly("1:a=2");
    }

    /** TX22, G1.37: the marker is in the active segment, and not synced when the round begins. */
    @Test
    void powerLossKeepsTheMarkerOfRecordsThatReplacedOthers() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            TransactionalLog rig = new TransactionalLog(seed).write("a=1; 1:a=2; seal; 1:commit");
            rig.keyed().compact();

            rig.restart(Stop.POWER_LOST, 0);

            assertThat(rig.committed()).containsExactly("1:a=2");
            assertThat(rig.log.cleaned().completeFrom()).isEqualTo(3);
        }
    }

    /** TX23. */
    @Test
    void replicaThatWasAwayWithOpenTransactionsLearnsTheirOutcomes() throws IOException {
        String before = "1:a=1; 2:b=1";
        TransactionalLog away = new TransactionalLog(1).write(before);
        TransactionalLog leader = new TransactionalLog(2).write(before + "; 1:a=2; 2:c=1; 1:abort; 2:commit");
        for (int i = 2; i < 9; i++) {
            leader.write("1:c=" + i + "; 1:commit");
        }
        leader.write("seal").keyed().compact();

        while (away.log.logEndOffset() < leader.log.logEndOffset()) {
            away.copyBatchFrom(leader);
        }

        assertThat(away.committed()).containsExactly("1:b=1", "18:c=8");
    }

    /** Small tables end rounds inside transactions. A follower copies whatever the leader has at that moment. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void randomHistoriesKeepTheNewestCommittedValueOfEachKey(boolean purges) throws IOException {
        for (int seed = 0; seed < Integer.getInteger("transactions.seeds", 30); seed++) {
            Random random = new Random(seed);
            TransactionalLog whole = new TransactionalLog(seed);
            TransactionalLog leader = new TransactionalLog(seed);
            TransactionalLog follower = new TransactionalLog(seed);
            for (int step = 0; step < 120; step++) {
                String batch = TransactionOracleTest.anyBatch(random, step);
                whole.write(batch);
                leader.write(batch);
                while (random.nextInt(5) < 2 && follower.log.logEndOffset() < leader.log.logEndOffset()) {
                    follower.copyBatchFrom(leader);
                }
                disturb(random.nextBoolean() ? leader : follower, random, purges ? step * 86_400_000L : -1);
            }
            String ends = "0:commit; 1:abort; 2:commit; seal";
            List<String> committed = whole.write(ends).committed();
            leader.write(ends);
            while (follower.log.logEndOffset() < leader.log.logEndOffset()) {
                follower.copyBatchFrom(leader);
            }
            for (TransactionalLog replica : List.of(leader, follower)) {
                assertThat(replica.committed()).as("seed %d", seed).isSubsetOf(committed);
                replica.write("seal").keyed().compact();
                assertThat(replica.committed()).as("seed %d", seed).isEqualTo(newest(committed));
            }
        }
    }

    /** @param nowMs -1 if no marker may go */
    private static void disturb(TransactionalLog replica, Random random, long nowMs) throws IOException {
        switch (random.nextInt(12)) {
            case 0, 1 -> replica.write("seal");
            case 2, 3 -> replica.keyed().compact(Long.MAX_VALUE, random.nextBoolean() ? 200 : 1 << 20);
            case 4 -> replica.restart(random.nextBoolean() ? Stop.KILLED : Stop.INDEX_DELETED, 0);
            case 5, 6, 7 -> {
                if (nowMs >= 0 && !replica.log.sealed(Long.MAX_VALUE).segments().isEmpty()) {
                    replica.keyed().settle(Long.MAX_VALUE, nowMs);
                }
            }
            default -> {}
        }
    }

    private static List<String> newest(List<String> records) {
        List<String> newest = new ArrayList<>();
        for (String record : records) {
            String key = record.substring(record.indexOf(':'), record.indexOf('=') + 1);
            newest.removeIf(older -> older.contains(key));
            newest.add(record);
        }
        return newest;
    }
}
