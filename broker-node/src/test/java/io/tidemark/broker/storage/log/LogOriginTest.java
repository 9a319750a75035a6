package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.CopyState;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which batches count as copied in a log whose epochs 3, 5 and 8 begin at the offsets 0, 10 and 20. */
@Tag("core")
class LogOriginTest {
    private static final long PRODUCER = 7;

    private SegmentLog log;
    private LogOrigin origin;

    @BeforeEach
    void writeThreeEpochs() throws IOException {
        log = new TransactionalLog(1).log;
        origin = log.origin();
        int sequence = 0;
        for (int epoch : new int[] {3, 5, 8}) {
            long end = log.logEndOffset();
            log.persistEpochs(log.epochs().assign(epoch, end));
            log.stage(Batches.idempotent(end, epoch, 10, PRODUCER, (short) 0, sequence), epoch);
            log.write();
            sequence += 10;
        }
    }

    private static CopyState restored(int firstOwnEpoch) {
        return CopyState.begun(false).ended(firstOwnEpoch, 0);
    }

    @Test
    void logThatWasNeverCopiedCountsAllSequences() {
        origin.update(CopyState.NONE);
        log.raiseLogStart(15);

        assertThat(origin.copiedEnd()).isZero();
        assertThat(origin.sequencesFrom()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 0", "4, 10", "5, 10", "6, 20", "8, 20", "9, 30"})
    void restoredBatchesEndWhereTheFirstOwnEpochBegins(int firstOwnEpoch, long end) {
        origin.update(restored(firstOwnEpoch));

        assertThat(origin.copiedEnd()).isEqualTo(end);
        assertThat(origin.sequencesFrom()).isEqualTo(end);
        assertThat(log.thinnedBelow()).isEqualTo(end);
    }

    @Test
    void mirrorHasCopiedEvenStagedBatchesAndTheirSequencesCount() {
        origin.update(CopyState.MIRRORED);
        log.stage(Batches.batch(30, 8, 5, 0), 8);

        assertThat(origin.copiedEnd()).isEqualTo(35);
        assertThat(origin.sequencesFrom()).isZero();
    }

    @Test
    void producersOfAMirrorKeepTheirSequencesAfterTheSwitch() {
        origin.update(CopyState.MIRRORED);
        origin.update(CopyState.MIRRORED.in(CopyState.Mode.WRITABLE, 8));

        assertThat(origin.copiedEnd()).isEqualTo(20);
        assertThat(origin.sequencesFrom()).isZero();
    }

    @Test
    void sequencesOfRestoredBatchesDoNotCountAfterTheirDeletion() {
        origin.update(restored(5));
        log.raiseLogStart(25);
        origin.update(restored(5));

        assertThat(origin.copiedEnd()).isZero();
        assertThat(origin.sequencesFrom()).isEqualTo(10);
    }

    @Test
    void batchesThatWereDeletedBeforeTheMetadataCameMayHaveBeenCopied() {
        log.raiseLogStart(25);
        origin.update(restored(5));

        assertThat(origin.sequencesFrom()).isEqualTo(25);
    }

    @Test
    void logThatStartsOverDistrustsOnlyProducersThatItIsGiven() throws IOException {
        origin.update(restored(5));

        log.truncation().startOver(new LogBase(50, EpochHistory.of(8, 40), log.producers()), 40);
        assertThat(origin.sequencesFrom()).isEqualTo(40);

        log.truncation().fullyAndStartAt(60);
        assertThat(origin.sequencesFrom()).isZero();
    }
}
