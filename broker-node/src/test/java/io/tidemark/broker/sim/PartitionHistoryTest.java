package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.PartitionState;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which deletions a new leader must know if it has an older copy of the log (R3.26), and what a leader may skip. */
@Tag("core")
class PartitionHistoryTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);

    private final PartitionHistory history = new PartitionHistory(ID);

    @BeforeEach
    void brokersOneAndTwoAreInSync() {
        history.committed(PartitionState.created(ID, List.of(1, 2, 3), List.of(1, 2), 2), 0);
        history.deletedTo(10);
    }

    @Test
    void leaderWithOlderCopyRestoresOnlyLaterDeletions() {
        long known = history.deletedAt(2);
        history.deletedTo(20);
        history.replaced(2, known);
        assertThat(history.deletedTo()).isEqualTo(20);
        history.takesOver(2, 10);
        assertThat(history.deletedTo()).isEqualTo(10);
    }

    @Test
    void anyOtherLeaderMustKnowAllDeletions() {
        long known = history.deletedAt(2);
        history.deletedTo(20);
        history.replaced(2, known);
        history.takesOver(1, 10);
        assertThat(history.deletedTo()).isEqualTo(20);
    }

    @Test
    void brokerThatRejoinedTheIsrKnowsAllDeletions() {
        long known = history.deletedAt(2);
        history.deletedTo(20);
        history.replaced(2, known);
        history.joined(2);
        history.takesOver(2, 10);
        assertThat(history.deletedTo()).isEqualTo(20);
    }

    @Test
    void copyOfAnOlderCopyKnowsNoLaterDeletions() {
        long known = history.deletedAt(2);
        history.deletedTo(20);
        history.replaced(2, known);
        assertThat(history.deletedAt(2)).isEqualTo(10);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the log starts at a batch, 5, 5, 5, 5",
        "the log starts inside a lost batch, 3, 3, 5, 5",
        "the log starts inside the history, 0, 5, 5, 1",
        "nobody deleted up to the log start, 5, 4, 5, 1"
    })
    void historySkipsOnlyDeletedOffsetsAfterALoss(String what, long logStart, long deletedBelow, long base, long end) {
        expose(0, 0, 1);
        expose(0, 1, 5);
        history.mayDelete(deletedBelow);
        history.givenUp(1, 1, 0);
        history.leaderSkips(logStart, base);
        assertThat(history.end()).as(what).isEqualTo(end);
    }

    @Test
    void historySkipsNothingWithoutALoss() {
        history.mayDelete(5);
        history.leaderSkips(5, 5);
        assertThat(history.end()).isZero();
    }

    @Test
    void deletionBeforeALossDoesNotCoverLaterRecords() {
        expose(0, 0, 1);
        expose(0, 1, 5);
        history.mayDelete(5);
        history.givenUp(1, 1, 0);
        expose(1, 1, 2);
        history.leaderSkips(5, 5);
        assertThat(history.end()).isEqualTo(2);
    }

    @Test
    void brokerOutsideIsrAndElrNeedNotKnowDeletions() {
        assertThat(history.deletedAt(3)).isZero();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the log is empty at its start, 3, true", "the log has the batch, 4, false"})
    void producerIsUnknownIfALossLeavesOnlyDeletedRecordsOfItsBatch(String what, long end, boolean accepted) {
        history.exposes(1, true, 0, new PartitionHistory.Batch(0, 4, 0, 7, 203, 0, 0, 3));
        history.mayDelete(3);
        history.givenUp(1, end, 0);

        Throwable refusal = catchThrowable(
                () -> history.exposes(1, true, 1, new PartitionHistory.Batch(end, end + 1, 1, 7, 203, 0, 17, 17)));

        assertThat(refusal == null).as("%s: %s", what, refusal).isEqualTo(accepted);
    }

    private void expose(int epoch, long base, long next) {
        history.exposes(1, true, epoch, new PartitionHistory.Batch(base, next, epoch, 7, -1, -1, -1, -1));
    }

    @Test
    void aFollowerMayDifferOnlyFromFillersThatItsLeaderHasSkippedAndDeleted() {
        PartitionHistory copy = new PartitionHistory(ID);
        MirroredRecords records = new MirroredRecords(null, "t", copy);
        records.source = new MirroredRecords(null, "t", new PartitionHistory(ID));
        records.source.highestStart = 3;
        copy.exposes(1, true, 9, MirroredRecords.batchAt(0, 0));
        PartitionHistory.Batch filler = new PartitionHistory.Batch(1, 3, 2, 0, -1, -1, -1, -1);
        records.originals(filler, ByteBuffer.allocate(0), 1).forEach(batch -> copy.exposes(1, true, 9, batch));
        copy.skippedTo = 2;

        copy.exposes(2, false, 9, MirroredRecords.batchAt(1, 1));

        assertThatThrownBy(() -> copy.exposes(2, false, 9, MirroredRecords.batchAt(0, 1)), "no filler")
                .hasMessageContaining("I13");
        assertThatThrownBy(() -> copy.exposes(2, false, 9, MirroredRecords.batchAt(2, 1)), "not deleted")
                .hasMessageContaining("I13");
        assertThatThrownBy(() -> copy.exposes(2, true, 9, MirroredRecords.batchAt(1, 1)), "a leader")
                .hasMessageContaining("I13");
    }
}
