package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.TIMEOUT_MS;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.init;
import static io.tidemark.broker.core.transaction.Samples.inquire;
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.Samples.verify;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_ABORT;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_COMMIT;
import static io.tidemark.broker.core.transaction.TransactionState.ONGOING;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_ABORT;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_COMMIT;
import static io.tidemark.model.metadata.ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
import static io.tidemark.model.metadata.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.NOT_COORDINATOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.transaction.CoordinatorEffect.SendMarker;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks loading, the end of a leader epoch, and the answers of a deposed coordinator (T2.23 to T2.25, T2.28). */
@Tag("core")
class CoordinatorChangeTest {
    private final DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(5)));

    @Test
    void t2_23_nothingHappensBeforeTheLoadedRecordsAreReplicated() {
        coordinator.send(register(epoch(5), A));
        coordinator.elect();
        coordinator.pass(TIMEOUT_MS);
        assertThat(coordinator.answer(coordinator.send(register(epoch(5), A))))
                .isEqualTo(Answer.undecided(COORDINATOR_LOAD_IN_PROGRESS));
        assertThat(coordinator.state()).isEqualTo(ONGOING);
        coordinator.replicate();
        coordinator.pass(0);
        assertThat(coordinator.state()).isEqualTo(PREPARE_ABORT);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void t2_24_tx7_eachSuccessorSendsAllMarkersAgain(int acknowledged) {
        coordinator.call(register(epoch(5), A, B));
        coordinator.call(end(NEW, epoch(5), COMMIT));
        for (int successor = 1; successor <= 2; successor++) {
            List.of(A, B).subList(0, acknowledged).forEach(partition -> coordinator.answerMarker(partition, NONE));
            coordinator.electWithoutTail();
            coordinator.replicate();
            assertThat(coordinator.markers)
                    .hasSize(2)
                    .extracting(SendMarker::marker)
                    .containsOnly(new Marker(epoch(6), COMMIT, successor, NEW, 2));
        }
        coordinator.settle();
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }

    /**
     * Until then the predecessor may return with its unreplicated Complete record. It would begin the next transaction
     * without a marker that fences those of this coordinator.
     */
    @Test
    void t2_24_tx5_loadedMarkersWaitUntilARecordOfThisEpochIsReplicated() {
        coordinator.call(add(epoch(5), A));
        coordinator.call(end(OLD, epoch(5), COMMIT));
        coordinator.answerMarker(A, NONE);
        coordinator.electWithoutTail();
        assertThat(coordinator.markers).isEmpty();
        coordinator.replicate();
        assertThat(coordinator.markers).hasSize(1);
    }

    /** B26: a leader that gives way would have to set that record aside. */
    @Test
    void t2_24_successorWritesNothingBeforeItsIsrReachesMinIsr() {
        coordinator.call(add(epoch(5), A));
        coordinator.call(end(OLD, epoch(5), COMMIT));
        coordinator.writable(false);
        coordinator.electWithoutTail();
        coordinator.replicate();
        assertThat(coordinator.markers).isEmpty();
        coordinator.writable(true);
        coordinator.replicate();
        assertThat(coordinator.markers).hasSize(1);
    }

    @Test
    void t2_25_waitingRequestsFailAtTheEndOfTheEpoch() {
        coordinator.call(add(epoch(5), A));
        long held = coordinator.send(end(OLD, epoch(5), COMMIT));
        long waiting = coordinator.send(add(epoch(5), B));
        coordinator.elect();
        assertThat(List.of(coordinator.answer(held), coordinator.answer(waiting)))
                .containsOnly(Answer.undecided(NOT_COORDINATOR));
    }

    @Test
    void t2_25_answerToAMarkerOfAnEarlierEpochIsIgnored() {
        coordinator.call(add(epoch(5), A));
        coordinator.call(end(OLD, epoch(5), COMMIT));
        SendMarker earlier = coordinator.markers.get(0);
        coordinator.elect();
        coordinator.replicate();
        coordinator.turn(new CoordinatorEvent.MarkerAnswered(earlier, NONE));
        assertThat(coordinator.state()).isEqualTo(PREPARE_COMMIT);
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, true", "false, true, true", "false, false, false"})
    void tx8_unreplicatedCommitCountsIfItSurvivesOrIsRepeated(boolean survives, boolean repeated, boolean commits) {
        coordinator.call(register(epoch(5), A));
        long token = coordinator.send(end(NEW, epoch(5), COMMIT));
        if (survives) {
            coordinator.elect();
        } else {
            coordinator.electWithoutTail();
        }
        assertThat(coordinator.answer(token).error()).isEqualTo(NOT_COORDINATOR);
        assertThat(coordinator.markers).isEmpty();
        coordinator.replicate();
        if (repeated) {
            assertThat(coordinator.call(end(NEW, epoch(5), COMMIT))).isEqualTo(new Answer(NONE, epoch(6), 1));
        }
        coordinator.pass(TIMEOUT_MS);
        coordinator.settle();
        assertThat(coordinator.state()).isEqualTo(commits ? COMPLETE_COMMIT : COMPLETE_ABORT);
    }

    @Test
    void t0_1_decisionOutlastsATimeBelowMinIsr() {
        coordinator.call(register(epoch(5), A));
        long token = coordinator.send(end(NEW, epoch(5), COMMIT));
        coordinator.writable(false);
        assertThat(coordinator.answer(token)).isEqualTo(Answer.undecided(COORDINATOR_NOT_AVAILABLE));
        coordinator.writable(true);
        coordinator.settle();
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }

    @Test
    void t2_28_answerWithoutARecordWaitsForATombstone() {
        coordinator.call(add(epoch(5), A));
        coordinator.callAndSettle(end(OLD, epoch(5), COMMIT));
        for (Request request :
                List.of(end(OLD, epoch(5), COMMIT), end(OLD, epoch(5), ABORT), init(epoch(4)), inquire(epoch(5), A))) {
            int offset = coordinator.log.size();
            long token = coordinator.send(request);
            assertThat(coordinator.answer(token)).as("%s", request).isNull();
            assertThat(coordinator.log).last().isEqualTo(new StateRecord(offset, "", null));
            coordinator.replicate();
            assertThat(coordinator.answer(token).coordinatorEpoch()).isZero();
        }
    }

    /** The successor may have ended the transaction, and would then know nothing of the client's next one. */
    @Test
    void t2_28_deposedCoordinatorDoesNotConfirmThePartitionsOfAnOldClient() {
        coordinator.call(add(epoch(5), A));
        long token = coordinator.send(add(epoch(5), A));
        assertThat(coordinator.answer(token)).isNull();
        coordinator.replicate();
        assertThat(coordinator.answer(token).error()).isEqualTo(NONE);
    }

    @Test
    void t2_28_anyRecordOfTheTurnReplacesTheTombstone() {
        coordinator.sendTogether(register(epoch(5), A), verify(epoch(5), B), verify(epoch(4), B));
        assertThat(coordinator.log).extracting(StateRecord::id).containsExactly(ID, ID);
        assertThat(coordinator.unanswered()).isEqualTo(3);
    }
}
