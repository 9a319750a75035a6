package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.inquire;
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.NOT_COORDINATOR;
import static io.tidemark.model.metadata.ErrorCode.TRANSACTION_ABORTABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.model.UploadedOutcome;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a leader settles every open transaction for which it has no registration (T0.8, T3.4). */
@Tag("core")
class InquiryTest {
    private static final int MAX_TIMEOUT_MS = TransactionSettings.DEFAULTS.maxTimeoutMs();

    private final DrivenParticipant leader = new DrivenParticipant();

    private void findOpen(int epoch) {
        leader.open(epoch);
        leader.step(new ParticipantEvent.FoundOpen(PID));
    }

    private void finishOwnMarker() {
        leader.write(leader.ownMarkers.remove(0));
        leader.step(new ParticipantEvent.OwnMarkerDone(PID));
    }

    @Test
    void t3_4_batchesWaitUntilTheCoordinatorConfirmsTheOpenTransaction() {
        findOpen(5);
        long token = leader.batch(NEW, 5);
        assertThat(leader.released).isEmpty();
        assertThat(leader.answer(NONE)).isEqualTo(inquire(epoch(5), A));
        assertThat(leader.released).containsExactly(entry(token, NONE));
        assertThat(leader.questions).isEmpty();
    }

    @Test
    void tx24_transactionThatIsOverIsAbortedBeforeTheNextOneBegins() {
        leader.write(new Marker(epoch(5), COMMIT, 3, NEW, 1));
        findOpen(5);
        leader.batch(NEW, 6);
        leader.answer(new Answer(TRANSACTION_ABORTABLE, Producer.NONE, 4));
        assertThat(leader.ownMarkers).containsExactly(new Marker(epoch(5), ABORT, 3, OLD, Marker.NO_DECISION));
        assertThat(leader.questions).isEmpty();
        finishOwnMarker();
        assertThat(leader.answer(new Answer(NONE, epoch(6), 4))).isEqualTo(register(epoch(6), A));
        assertThat(leader.released.values()).containsExactly(NONE);
    }

    @Test
    void tx24_registeredBatchDoesNotJoinAnOpenTransactionOfAnotherEpoch() {
        leader.batch(NEW, 5);
        leader.answer(NONE);
        leader.open(5);
        long next = leader.batch(NEW, 6);
        leader.answer(NONE);
        assertThat(leader.core.admits(epoch(6))).isFalse();
        assertThat(leader.answer(TRANSACTION_ABORTABLE)).isEqualTo(inquire(epoch(5), A));
        leader.write(leader.ownMarkers.get(0));
        assertThat(leader.released).doesNotContainKey(next);
        leader.step(new ParticipantEvent.OwnMarkerDone(PID));
        assertThat(leader.released).containsEntry(next, NONE);
    }

    @Test
    void t3_4_markerVoidsTheInquiry() {
        findOpen(5);
        leader.write(new Marker(epoch(6), COMMIT, 0, NEW, 1));
        leader.answer(TRANSACTION_ABORTABLE);
        assertThat(leader.ownMarkers).isEmpty();
    }

    @Test
    void t3_4_onlyTheAnswerThatTheTransactionIsOverAbortsIt() {
        findOpen(5);
        leader.answer(ErrorCode.UNKNOWN_SERVER_ERROR);
        assertThat(leader.ownMarkers).isEmpty();
        leader.pass(20);
        assertThat(leader.questions).hasSize(1);
    }

    /** The leader epochs of a topic that was created again start at 0. */
    @Test
    void t3_4_coordinatorOfANewStateTopicSettlesTheTransaction() {
        leader.write(new Marker(epoch(5), COMMIT, 3, NEW, 1));
        findOpen(5);
        leader.answer(new Answer(TRANSACTION_ABORTABLE, Producer.NONE, 0));
        assertThat(leader.ownMarkers).hasSize(1);
    }

    @Test
    void t3_4_inquiryIsRepeatedAtLeastEverySecond() {
        findOpen(5);
        for (int pauseMs : List.of(20, 40, 80, 160, 320, 640, 1_000, 1_000)) {
            leader.answer(Answer.undecided(NOT_COORDINATOR));
            leader.pass(pauseMs - 1);
            assertThat(leader.questions).isEmpty();
            leader.pass(1);
        }
        assertThat(leader.questions).hasSize(1);
    }

    @Test
    void t3_4_failedAbortLeadsToANewInquiry() {
        findOpen(5);
        leader.answer(TRANSACTION_ABORTABLE);
        leader.step(new ParticipantEvent.OwnMarkerDone(PID));
        assertThat(leader.questions).isEmpty();
        leader.pass(20);
        leader.answer(TRANSACTION_ABORTABLE);
        assertThat(leader.ownMarkers).hasSize(2);
    }

    @Test
    void t0_8_transactionIsDoubtedAfterTheLongestTimeout() {
        leader.batch(NEW, 5);
        leader.pass(7);
        leader.answer(NONE);
        leader.open(5);
        for (int round = 0; round < 2; round++) {
            leader.pass(MAX_TIMEOUT_MS - 1);
            assertThat(leader.questions).isEmpty();
            leader.pass(1);
            assertThat(leader.answer(NONE)).isEqualTo(inquire(epoch(5), A));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "TRANSACTION_ABORTABLE", "NOT_COORDINATOR"})
    void tx20_producerWithoutRecordsIsForgotten(ErrorCode error) {
        leader.batch(OLD, 5, 0, 10);
        leader.answer(new Answer(error, Producer.NONE, error == NOT_COORDINATOR ? -1 : 0));
        leader.pass(MAX_TIMEOUT_MS);
        assertThat(leader.questions).isEmpty();
        assertThat(leader.core.admits(epoch(5))).isFalse();
        assertThat(leader.core.nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void m23_copiedTransactionIsAbortedWhateverTheCoordinatorSays() {
        leader.open(5);
        leader.step(new ParticipantEvent.FoundCopied(PID));
        leader.batch(OLD, 5);
        Marker commit = new Marker(epoch(5), COMMIT, 0, OLD, 1);

        // The first marker fails, as it does below the min ISR.
        leader.ownMarkers.clear();
        leader.step(new ParticipantEvent.OwnMarkerDone(PID));
        assertThat(leader.core.judge(commit, 0))
                .isEqualTo(new MarkerVerdict.Write(new Marker(epoch(5), ABORT, 0, OLD, 1)));
        leader.pass(TransactionSettings.DEFAULTS.maxRetryMs());
        assertThat(leader.questions).isEmpty();
        finishOwnMarker();

        leader.answer(NONE);
        leader.open(5);
        assertThat(leader.released).containsValue(NONE);
        assertThat(leader.core.judge(commit, 0)).isEqualTo(new MarkerVerdict.Write(commit));
    }

    /** The old client has begun its next transaction in the same epoch, and that one has the other outcome. */
    @ParameterizedTest
    @CsvSource({"COMMIT, false", "COMMIT, true", "ABORT, false", "ABORT, true"})
    void h8_uploadedTransactionGetsTheOutcomeOfTheStore(UploadedOutcome outcome, boolean copied) {
        boolean commit = outcome == UploadedOutcome.COMMIT;
        Marker next = new Marker(epoch(5), !commit, 0, OLD, 1);
        Marker restored = new Marker(epoch(5), commit, 0, false, Marker.NO_DECISION);
        leader.open(5);
        leader.step(new ParticipantEvent.FoundUploaded(PID));
        leader.step(copied ? new ParticipantEvent.FoundCopied(PID) : new ParticipantEvent.FoundOpen(PID));
        leader.batch(OLD, 5);
        assertThat(leader.storeReads).isOne();
        assertThat(leader.ownMarkers).isEmpty();
        assertThat(leader.core.judge(next, 0)).isInstanceOf(MarkerVerdict.Refused.class);
        assertThat(leader.core.judge(restored, 0)).isInstanceOf(MarkerVerdict.Refused.class);

        leader.step(new ParticipantEvent.StoreAnswered(PID, outcome));
        // The first marker fails, as it does below the min ISR.
        leader.step(new ParticipantEvent.OwnMarkerDone(PID));
        leader.pass(TransactionSettings.DEFAULTS.maxRetryMs());
        assertThat(leader.ownMarkers).containsExactly(restored, restored);
        assertThat(leader.core.judge(restored, 0)).isEqualTo(new MarkerVerdict.Write(restored));
        assertThat(leader.core.judge(next, 0)).isInstanceOf(MarkerVerdict.Refused.class);
        assertThat(leader.questions).isEmpty();
        assertThat(leader.released).isEmpty();

        finishOwnMarker();
        leader.answer(NONE);
        leader.open(5);
        assertThat(leader.released).containsValue(NONE);
        assertThat(leader.core.judge(next, 0)).isEqualTo(new MarkerVerdict.Write(next));
    }

    @Test
    void h8_coordinatorDecidesIfTheStoreHasNoRecordOfTheTransaction() {
        leader.open(5);
        leader.step(new ParticipantEvent.FoundUploaded(PID));
        leader.step(new ParticipantEvent.FoundOpen(PID));

        leader.step(new ParticipantEvent.StoreAnswered(PID, UploadedOutcome.NONE));

        assertThat(leader.answer(NONE)).isInstanceOf(Request.Inquire.class);
        assertThat(leader.ownMarkers).isEmpty();
    }
}
