package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens logs whose index knows no aborted transaction: a broker without transactions has followed them (snapshot version
 * 1), and its successor has taken its snapshots over (version 2). See T3.15.
 */
@Tag("core")
class OlderSnapshotsTest {
    private static final String HISTORY =
            "1:a=1; 1:commit; seal; 1:a=2; 1:abort; seal; 1:b=3; 1:commit; 1:b=4; 1:abort";
    private static final long END = 8;

    private final TransactionalLog rig = new TransactionalLog(1);

    OlderSnapshotsTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void abortedRecordsStayHidden(int version) throws IOException {
        rig.write(HISTORY);
        upgradeFrom(version);
        assertThat(rig.committed()).containsExactly("0:a=1", "4:b=3");

        rig.restart(Stop.KILLED, END);
        assertThat(rig.committed()).containsExactly("0:a=1", "4:b=3");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void compactionKeepsTheCommittedValues(int version) throws IOException {
        rig.write(HISTORY + "; seal");
        upgradeFrom(version);

        rig.keyed().compact();

        rig.restart(Stop.INDEX_DELETED, END);
        assertThat(rig.committed()).containsExactly("0:a=1", "4:b=3");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void segmentsAreReadOnlyOnce(int version) throws IOException {
        rig.write(HISTORY);
        upgradeFrom(version);
        rig.index.flush();

        // A start that read the first segment again would have doubts.
        rig.damage(0);
        rig.restart(Stop.KILLED, END);

        assertThat(rig.log.transactions().hasDoubts(0)).isFalse();
        assertThat(rig.aborted(0, END)).containsExactly("1@2", "1@6");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void producersOfDeletedSegmentsAreKept(int version) throws IOException {
        rig.write("2:x=0; 2:commit; 1:a=1; seal; 1:a=2; 1:abort");
        rig.log.raiseLogStart(3);
        LogRig.deleteOldSegments(rig.log, SegmentLog.NO_CLOCK, 0, Runnable::run);

        upgradeFrom(version);

        assertThat(rig.log.producers().get(2).lastSequence()).isZero();
        assertThat(rig.aborted(3, 5)).containsExactly("1@2");
    }

    /** Stops the broker, replaces the index by that of an earlier release, and starts the broker. */
    private void upgradeFrom(int version) throws IOException {
        long end = rig.log.logEndOffset();
        rig.log.close();
        rig.index.deleteAborted(LogRig.ID, 0, Long.MAX_VALUE);
        for (long offset = 0; offset <= end; offset++) {
            Optional<OffsetIndex.Snapshot> stored = rig.index.newestSnapshot(LogRig.ID, offset);
            if (stored.isPresent() && stored.get().offset() == offset) {
                ProducerStates states =
                        ProducerStates.fromBytes(stored.get().states()).orElseThrow();
                rig.index.putSnapshot(LogRig.ID, offset, withoutAborted(states, version));
            }
        }
        rig.index.flush();
        rig.open(new LogRecovery.Known(true, true, end, rig.log.logStartOffset(), end));
    }

    private static byte[] withoutAborted(ProducerStates states, int version) {
        ByteBuffer out = ByteBuffer.allocate(1024).put((byte) version).putInt(states.size());
        states.forEach((id, state) -> {
            out.putLong(id).putShort(state.epoch()).putLong(state.lastTimestamp());
            out.putLong(state.openTransactionStart());
            if (version == 2) {
                out.putInt(-1);
            }
            out.put((byte) state.batches().size());
            for (ProducerState.Batch batch : state.batches()) {
                out.putInt(batch.firstSequence()).putInt(batch.lastSequence());
                out.putLong(batch.firstOffset()).putLong(batch.lastOffset()).putLong(batch.timestamp());
            }
        });
        if (version == 2) {
            out.putLong(-1).putInt(0);
        }
        byte[] bytes = new byte[out.flip().remaining()];
        out.get(bytes);
        return bytes;
    }
}
