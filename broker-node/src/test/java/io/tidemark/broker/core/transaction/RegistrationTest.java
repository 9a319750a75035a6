package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.broker.core.transaction.Samples.verify;
import static io.tidemark.model.metadata.ErrorCode.CONCURRENT_TRANSACTIONS;
import static io.tidemark.model.metadata.ErrorCode.INVALID_PRODUCER_EPOCH;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.NOT_COORDINATOR;
import static io.tidemark.model.metadata.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static io.tidemark.model.metadata.ErrorCode.PRODUCER_FENCED;
import static io.tidemark.model.metadata.ErrorCode.TRANSACTION_ABORTABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a leader admits a batch only if the coordinator has the partition (T3.1 to T3.3, T3.5). */
@Tag("core")
class RegistrationTest {
    private final DrivenParticipant leader = new DrivenParticipant();

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void t3_3_tx16_waitingBatchesShareOneQuestion(boolean newClient) {
        for (int sequence = 0; sequence < 5; sequence++) {
            leader.batch(newClient, 5, sequence, 30_000);
        }
        assertThat(leader.released).isEmpty();
        assertThat(leader.core.admits(epoch(5))).isFalse();
        assertThat(leader.answer(NONE)).isEqualTo(newClient ? register(epoch(5), A) : verify(epoch(5), A));
        assertThat(leader.released.keySet()).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(leader.released.values()).containsOnly(NONE);
        assertThat(leader.questions).isEmpty();
        assertThat(leader.core.admits(epoch(5))).isTrue();
        assertThat(leader.core.admits(epoch(6))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 5", "false, 6", "true, 6"})
    void t3_2_markerEndsTheRegistration(boolean newClient, int markerEpoch) {
        leader.batch(newClient, 5);
        leader.answer(NONE);
        leader.open(5);
        leader.write(new Marker(epoch(markerEpoch), ABORT, 0, newClient, 1));
        assertThat(leader.core.admits(epoch(5))).isFalse();
        assertThat(leader.core.admits(epoch(6))).isFalse();
    }

    @Test
    void t3_2_tx3_markerVoidsTheAnswerOnItsWay() {
        long late = leader.batch(OLD, 5);
        leader.write(new Marker(epoch(5), ABORT, 0, OLD, 1));
        leader.answer(NONE);
        assertThat(leader.released).isEmpty();
        leader.answer(TRANSACTION_ABORTABLE);
        assertThat(leader.released).containsExactly(entry(late, TRANSACTION_ABORTABLE));
    }

    @Test
    void t3_2_tx15_markerOfTheTransactionBeforeKeepsTheQuestionOfANewClient() {
        leader.batch(NEW, 5);
        leader.answer(NONE);
        leader.open(5);
        long next = leader.batch(NEW, 6);
        leader.write(new Marker(epoch(6), COMMIT, 0, NEW, 1));
        leader.answer(NONE);
        assertThat(leader.released).containsEntry(next, NONE);
        assertThat(leader.questions).isEmpty();
    }

    @Test
    void t3_2_tx3_yesOfADeposedCoordinatorDoesNotCount() {
        leader.write(new Marker(epoch(5), ABORT, 1, OLD, 1));
        leader.batch(OLD, 5);
        leader.answer(new Answer(NONE, epoch(5), 0));
        assertThat(leader.released).isEmpty();
        leader.pass(20);
        leader.answer(new Answer(NONE, epoch(5), 1));
        assertThat(leader.released.values()).containsExactly(NONE);
    }

    @Test
    void t3_1_tx14_batchThatAMarkerHasFencedWaitsNoLonger() {
        long fenced = leader.batch(NEW, 5);
        leader.write(new Marker(epoch(6), ABORT, 0, NEW, 1));
        assertThat(leader.released).containsExactly(entry(fenced, INVALID_PRODUCER_EPOCH));
        leader.answer(NONE);
        assertThat(leader.core.admits(epoch(5))).isFalse();
    }

    /** Otherwise the next batch, which need not wait, would overtake the one behind the late batch. */
    @Test
    void t3_3_tx3_lateBatchDoesNotHoldUpThoseOfTheNextTransaction() {
        long first = leader.batch(NEW, 6);
        long late = leader.batch(NEW, 5);
        long second = leader.batch(NEW, 6);
        leader.answer(NONE);
        assertThat(leader.released)
                .containsExactly(entry(first, NONE), entry(late, INVALID_PRODUCER_EPOCH), entry(second, NONE));
    }

    @ParameterizedTest
    @CsvSource({
        "TRANSACTION_ABORTABLE,       TRANSACTION_ABORTABLE",
        "PRODUCER_FENCED,             INVALID_PRODUCER_EPOCH",
        "INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING"
    })
    void t3_5_tx4_refusalReachesTheProducer(ErrorCode ofCoordinator, ErrorCode toProducer) {
        long token = leader.batch(OLD, 5);
        leader.answer(ofCoordinator);
        assertThat(leader.released).containsExactly(entry(token, toProducer));
        assertThat(leader.core.admits(epoch(5))).isFalse();
    }

    @Test
    void t3_3_refusalSaysNothingAboutABatchThatCameAfterTheQuestion() {
        long late = leader.batch(OLD, 5);
        long next = leader.batch(OLD, 5);
        leader.answer(TRANSACTION_ABORTABLE);
        leader.answer(NONE);
        assertThat(leader.released).containsExactly(entry(late, TRANSACTION_ABORTABLE), entry(next, NONE));
    }

    @Test
    void t3_3_refusalSaysNothingAboutAnotherEpoch() {
        long late = leader.batch(NEW, 5);
        long next = leader.batch(NEW, 6);
        leader.answer(Answer.undecided(NOT_COORDINATOR));
        leader.pass(20);
        leader.answer(PRODUCER_FENCED);
        assertThat(leader.answer(NONE)).isEqualTo(register(epoch(6), A));
        assertThat(leader.released).containsExactly(entry(late, INVALID_PRODUCER_EPOCH), entry(next, NONE));
    }

    @Test
    void t3_3_undecidedQuestionIsRepeatedAfterAPauseOrAMarker() {
        leader.batch(NEW, 6);
        for (int pauseMs : List.of(20, 40, 80, 100, 100)) {
            leader.answer(Answer.undecided(CONCURRENT_TRANSACTIONS));
            leader.pass(pauseMs - 1);
            assertThat(leader.questions).isEmpty();
            leader.pass(1);
        }
        leader.answer(Answer.undecided(CONCURRENT_TRANSACTIONS));
        leader.write(new Marker(epoch(6), COMMIT, 0, NEW, 1));
        assertThat(leader.questions).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "true,  CONCURRENT_TRANSACTIONS,      30000, 5000, CONCURRENT_TRANSACTIONS",
        "false, CONCURRENT_TRANSACTIONS,      30000, 5000, NOT_ENOUGH_REPLICAS",
        "true,  COORDINATOR_LOAD_IN_PROGRESS, 30000, 5000, NOT_ENOUGH_REPLICAS",
        "true,  NOT_COORDINATOR,              700,   700,  NOT_ENOUGH_REPLICAS"
    })
    void t0_2_t3_5_allWaitingBatchesFailAtTheFirstDeadline(
            boolean newClient, ErrorCode ofCoordinator, int timeoutMs, int waitsMs, ErrorCode toProducer) {
        leader.batch(newClient, 5, 0, timeoutMs);
        leader.answer(Answer.undecided(ofCoordinator));
        leader.pass(waitsMs - 1);
        leader.batch(newClient, 5, 1, timeoutMs);
        assertThat(leader.released).isEmpty();
        leader.pass(1);
        assertThat(leader.released.values()).containsExactly(toProducer, toProducer);
    }

    @Test
    void t3_2_waitingBatchesFailAtTheEndOfTheLeaderEpoch() {
        leader.batch(NEW, 5);
        leader.step(new ParticipantEvent.Resigned());
        assertThat(leader.released.values()).containsExactly(NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void t3_1_unknownProducerStartsAtZeroOnlyIfItIsANewClient() {
        leader.batch(OLD, 5, 3, 30_000);
        leader.answer(NONE);
        assertThat(leader.core.checkFirst(epoch(5), OLD, 3)).isEqualTo(ProducerVerdict.FRESH);
        assertThat(leader.core.checkFirst(epoch(5), NEW, 0)).isEqualTo(ProducerVerdict.FRESH);
        assertThat(leader.core.checkFirst(epoch(5), NEW, 3))
                .isEqualTo(new ProducerVerdict.OutOfOrderSequence(PID, 0, 3));
    }

    @Test
    void t3_1_oldClientDoesNotStartBehindABatchThatHasWaitedInVain() {
        leader.batch(OLD, 5, 3, 10);
        leader.answer(Answer.undecided(NOT_COORDINATOR));
        leader.pass(1_000);
        leader.batch(OLD, 5, 4, 30_000);
        leader.answer(NONE);
        assertThat(leader.core.checkFirst(epoch(5), OLD, 4))
                .isEqualTo(new ProducerVerdict.OutOfOrderSequence(PID, 3, 4));
    }
}
