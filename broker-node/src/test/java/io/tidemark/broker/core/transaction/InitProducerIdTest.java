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
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.Samples.verify;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_COMMIT;
import static io.tidemark.broker.core.transaction.TransactionState.EMPTY;
import static io.tidemark.broker.core.transaction.TransactionState.ONGOING;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_COMMIT;
import static io.tidemark.model.metadata.ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
import static io.tidemark.model.metadata.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.PRODUCER_FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.transaction.CoordinatorEffect.SendMarker;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks InitProducerId, the fencing of older incarnations and the end of a producer id's epochs (T2.3 to T2.8). */
@Tag("core")
class InitProducerIdTest {
    private static final Producer NEXT = Producer.first(DrivenCoordinator.FIRST_FREE_ID);
    private static final Producer LAST = epoch(32766);

    /** Replaces a producer id that still has epochs. Epoch 0 would tell Flink that the transactional id is unused. */
    private static final Producer REPLACEMENT = NEXT.next();

    private final DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(5)));

    @ParameterizedTest
    @CsvSource({"0, INVALID_TRANSACTION_TIMEOUT", "1, NONE", "900000, NONE", "900001, INVALID_TRANSACTION_TIMEOUT"})
    void t2_3_timeoutMustBeWithinItsLimits(int timeoutMs, ErrorCode error) {
        assertThat(coordinator
                        .call(new Request.Init(ID, Producer.NONE, timeoutMs, 1))
                        .error())
                .isEqualTo(error);
        assertThat(coordinator.transaction().timeoutMs()).isEqualTo(error == NONE ? timeoutMs : TIMEOUT_MS);
    }

    @Test
    void t2_4_eachUnknownIdGetsAProducerIdOfItsOwn() {
        DrivenCoordinator blank = new DrivenCoordinator();
        assertThat(blank.call(init(Producer.NONE)).producer()).isEqualTo(NEXT);
        assertThat(blank.state()).isEqualTo(EMPTY);
        assertThat(blank.call(new Request.Init("other", epoch(3), TIMEOUT_MS, 1))
                        .producer())
                .isEqualTo(Producer.first(NEXT.id() + 1));
    }

    @Test
    void t2_4_requestWaitsFiveSecondsForAProducerId() {
        DrivenCoordinator blank = new DrivenCoordinator();
        blank.grantsIds = false;
        long first = blank.send(init(Producer.NONE));
        blank.pass(5_000);
        assertThat(blank.answer(first)).isEqualTo(Answer.undecided(COORDINATOR_LOAD_IN_PROGRESS));
        long second = blank.send(init(Producer.NONE));
        blank.turn(new CoordinatorEvent.ProducerIdGranted(42));
        blank.replicate();
        assertThat(blank.answer(second).producer()).isEqualTo(Producer.first(42));
    }

    @ParameterizedTest
    @CsvSource({"-1, -1, 6", "7, 5, 6", "7, 4, -1", "7, 6, -1", "8, 5, -1"})
    void t2_5_t2_6_onlyTheCurrentProducerOrANewOneGetsTheNextEpoch(long id, short named, int given) {
        Answer expected = given < 0 ? new Answer(PRODUCER_FENCED, Producer.NONE, 0) : new Answer(NONE, epoch(given), 0);
        assertThat(coordinator.call(init(new Producer(id, named)))).isEqualTo(expected);
    }

    @Test
    void t2_6_olderIncarnationCannotPassAsARetry() {
        coordinator.call(init(epoch(5)));
        coordinator.call(init(Producer.NONE));
        assertThat(coordinator.call(init(epoch(5))).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(coordinator.call(init(epoch(6))).error()).isEqualTo(PRODUCER_FENCED);
    }

    @Test
    void t2_6_lateRetryDoesNotAbortTheNextTransaction() {
        coordinator.call(init(epoch(5)));
        coordinator.call(add(epoch(6), A));
        assertThat(coordinator.call(init(epoch(5))).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void t2_7_openTransactionIsAbortedWithinOneRequest(boolean newClient, boolean named) {
        coordinator.call(add(newClient, epoch(5), A));
        long token = coordinator.send(init(named ? epoch(5) : Producer.NONE));
        coordinator.replicate();
        assertThat(coordinator.answer(token)).isNull();
        assertThat(coordinator.answerMarker(A, NONE).marker()).isEqualTo(new Marker(epoch(6), ABORT, 0, newClient, 2));
        coordinator.replicate();
        assertThat(coordinator.answer(token).producer()).isEqualTo(epoch(7));
        assertThat(coordinator.state()).isEqualTo(EMPTY);
        assertThat(coordinator.said).singleElement().asString().contains(ID, "same transactional id");
    }

    @Test
    void t2_7_decidedCommitIsCompletedFirst() {
        coordinator.call(add(epoch(5), A));
        coordinator.call(end(OLD, epoch(5), COMMIT));
        assertThat(coordinator.callAndSettle(init(Producer.NONE)).producer()).isEqualTo(epoch(6));
        assertThat(coordinator.log)
                .extracting(record -> record.transaction().state())
                .endsWith(PREPARE_COMMIT, COMPLETE_COMMIT, EMPTY);
    }

    @Test
    void tx11_fencingBelowMinIsrUsesNoEpoch() {
        coordinator.call(add(epoch(5), A));
        coordinator.writable(false);
        int records = coordinator.log.size();
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(coordinator.call(init(Producer.NONE))).isEqualTo(Answer.undecided(COORDINATOR_NOT_AVAILABLE));
        }
        assertThat(coordinator.log).hasSize(records);
        coordinator.writable(true);
        assertThat(coordinator.callAndSettle(init(Producer.NONE)).producer()).isEqualTo(epoch(7));
    }

    @Test
    void t2_8_markersOfTheLastEpochHaveTheOldProducerId() {
        DrivenCoordinator exhausted = new DrivenCoordinator(stored(LAST));
        exhausted.call(register(LAST, A));
        assertThat(exhausted.call(end(NEW, LAST, COMMIT)).producer()).isEqualTo(NEXT);
        assertThat(exhausted.transaction().nextProducerId()).isEqualTo(NEXT.id());
        long next = exhausted.send(register(NEXT, B));
        assertThat(exhausted.answerMarker(A, NONE).marker().producer()).isEqualTo(epoch(32767));
        exhausted.replicate();
        assertThat(exhausted.answer(next).error()).isEqualTo(NONE);
        assertThat(exhausted.transaction().producer()).isEqualTo(NEXT);
        assertThat(exhausted.transaction().partitions()).containsExactly(B);
        assertThat(exhausted.call(new Request.Inquire(LAST, A)).error()).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
    }

    /** Each request is repeated at a new coordinator, before and after the markers. Given epoch 0 is a new id's. */
    @ParameterizedTest
    @CsvSource({
        "commit,  32765, 32766",
        "commit,  32766, 0",
        "abort,   32765, 32766",
        "abort,   32766, 0",
        "timeout, 32765, 32766",
        "timeout, 32766, 0",
        "fence,   32764, 32766",
        "fence,   32765, 0",
        "fence, 32766, 0"
    })
    void tx12_lastEpochsLeadToAUsableProducer(String how, int from, int given) {
        DrivenCoordinator exhausted = new DrivenCoordinator(stored(epoch(from)));
        exhausted.call(register(epoch(from), A));
        exhausted.pass(how.equals("timeout") ? TIMEOUT_MS : 0);
        Request request = how.equals("fence") ? init(epoch(from)) : end(NEW, epoch(from), how.equals("commit"));
        Producer expected = given == 0 ? NEXT : epoch(given);

        exhausted.call(request);
        exhausted.elect();
        assertThat(exhausted.callAndSettle(request).producer()).isEqualTo(expected);
        exhausted.elect();
        assertThat(exhausted.callAndSettle(request).producer()).isEqualTo(expected);
        assertThat(exhausted.call(register(expected, A)).error()).isEqualTo(NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void tx12_newIncarnationFencesTheLastEpoch(boolean newClient) {
        DrivenCoordinator exhausted = new DrivenCoordinator(stored(LAST));
        exhausted.call(add(newClient, LAST, A));
        assertThat(exhausted.callAndSettle(init(Producer.NONE)).producer()).isEqualTo(NEXT);
        for (Request request : List.of(init(LAST), add(newClient, LAST, A), end(newClient, LAST, ABORT))) {
            assertThat(exhausted.call(request).error()).isEqualTo(PRODUCER_FENCED);
        }
    }

    @Test
    void tx12_epochOfTheLastMarkersIsNoClients() {
        DrivenCoordinator exhausted = new DrivenCoordinator(stored(epoch(32767)));
        assertThat(exhausted.call(add(epoch(32767), A)).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(exhausted.call(end(NEW, epoch(32767), ABORT)).error()).isEqualTo(PRODUCER_FENCED);
    }

    @Test
    void tx13_retryAtTheNextCoordinatorGetsTheSameAnswer() {
        assertThat(coordinator.call(init(epoch(5))).producer()).isEqualTo(epoch(6));
        coordinator.elect();
        assertThat(coordinator.call(init(epoch(5)))).isEqualTo(new Answer(NONE, epoch(6), 1));
    }

    @Test
    void tx25_clientThatBecomesNewStartsWithoutPartitions() {
        coordinator.call(add(epoch(5), A));
        coordinator.call(end(OLD, epoch(5), COMMIT));
        assertThat(coordinator.callAndSettle(init(epoch(5))).producer()).isEqualTo(epoch(6));
        coordinator.call(register(epoch(6), B));
        coordinator.call(end(NEW, epoch(6), COMMIT));
        assertThat(coordinator.markers).extracting(SendMarker::partition).containsExactly(B);
        assertThat(coordinator.markers.get(0).marker().version()).isEqualTo((byte) 2);
    }

    /** The older incarnation pauses before its transaction, within it, and after its decision. */
    @ParameterizedTest
    @CsvSource({"false, 0", "false, 1", "false, 2", "true, 0", "true, 1", "true, 2"})
    void tx26_olderIncarnationIsFencedAtEveryStep(boolean newClient, int steps) {
        List<Request> script = List.of(add(newClient, epoch(5), A), end(newClient, epoch(5), COMMIT));
        script.subList(0, steps).forEach(coordinator::call);
        Producer younger = coordinator.callAndSettle(init(Producer.NONE)).producer();
        Transaction before = coordinator.transaction();
        for (int older = 5; older < younger.epoch(); older++) {
            for (Request request : List.of(
                    init(epoch(older)),
                    add(newClient, epoch(older), A),
                    verify(epoch(older), A),
                    end(newClient, epoch(older), COMMIT),
                    end(newClient, epoch(older), ABORT))) {
                assertThat(coordinator.call(request).error()).as("%s", request).isEqualTo(PRODUCER_FENCED);
            }
        }
        assertThat(coordinator.transaction()).isEqualTo(before);
    }

    @Test
    void tx26_fencedNewClientDoesNotLearnTheEpochOfItsAbort() {
        coordinator.call(register(epoch(5), A));
        coordinator.call(init(Producer.NONE));
        assertThat(coordinator.call(end(NEW, epoch(5), ABORT)).error()).isEqualTo(PRODUCER_FENCED);
    }

    /** A partition that knows the lost epoch would take the first batch of its second holder for a repetition. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void t2_29_epochThatAnUncleanElectionHasLostIsNotGivenAgain(boolean open, boolean changesAgain) {
        if (open) {
            coordinator.call(register(epoch(5), A));
        }
        int kept = coordinator.log.size();
        Producer lost = coordinator.callAndSettle(init(Producer.NONE)).producer();
        coordinator.electUncleanly(kept);
        if (changesAgain) {
            coordinator.pass(TIMEOUT_MS);
            coordinator.replicate();
            coordinator.elect();
        }

        assertThat(coordinator.callAndSettle(init(Producer.NONE)).producer()).isEqualTo(REPLACEMENT);
        assertThat(coordinator.call(register(lost, A)).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(coordinator.call(init(Producer.NONE)).producer()).isEqualTo(REPLACEMENT.next());
    }

    @Test
    void t2_29_runningProducerKeepsItsIdUntilItAsksForAnEpoch() {
        coordinator.electUncleanly(coordinator.log.size());
        assertThat(coordinator.call(register(epoch(5), A)).error()).isEqualTo(NONE);
        assertThat(coordinator.callAndSettle(init(epoch(5))).producer()).isEqualTo(REPLACEMENT);
        coordinator.elect();
        assertThat(coordinator.call(init(epoch(5))).producer()).as("a retry").isEqualTo(REPLACEMENT);
    }

    /** Each coordinator loads only the last record of the id, as it does after compaction. */
    @Test
    void t2_29_producerIdIsReplacedOnceForEachLoss() {
        coordinator.electUncleanly(coordinator.log.size());
        for (int epoch = 1; epoch < 20; epoch++) {
            coordinator.elect();
            assertThat(coordinator.callAndSettle(init(Producer.NONE)).producer())
                    .isEqualTo(new Producer(NEXT.id(), (short) epoch));
        }

        coordinator.electUncleanly(coordinator.log.size());

        assertThat(coordinator.call(init(Producer.NONE)).producer().id()).isNotEqualTo(NEXT.id());
    }

    /**
     * The loss makes a fenced producer the holder again. The end of its transaction would give it its successor's
     * epoch.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void t2_29_newClientGetsNoLostEpochAtTheEndOfATransaction(boolean commit) {
        int kept = coordinator.log.size();
        assertThat(coordinator.callAndSettle(init(Producer.NONE)).producer()).isEqualTo(epoch(6));
        coordinator.electUncleanly(kept);
        coordinator.call(register(epoch(5), A));

        assertThat(coordinator.callAndSettle(end(NEW, epoch(5), commit)).producer())
                .isEqualTo(NEXT);

        coordinator.elect();
        assertThat(coordinator.call(end(NEW, epoch(5), commit)).producer())
                .as("a retry")
                .isEqualTo(NEXT);
        coordinator.call(register(NEXT, A));
        assertThat(coordinator.call(end(NEW, NEXT, commit)).producer()).isEqualTo(NEXT.next());
    }

    /** A timeout raises the epoch without a new producer id, and the client learns that epoch when it aborts. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void t2_29_newClientGetsNoLostEpochAfterATimeout(boolean markersWritten) {
        int kept = coordinator.log.size();
        assertThat(coordinator.callAndSettle(init(Producer.NONE)).producer()).isEqualTo(epoch(6));
        coordinator.electUncleanly(kept);
        coordinator.call(register(epoch(5), A));
        coordinator.pass(TIMEOUT_MS);
        if (markersWritten) {
            coordinator.settle();
        }

        assertThat(coordinator.callAndSettle(end(NEW, epoch(5), ABORT)).producer())
                .isEqualTo(NEXT);

        coordinator.elect();
        assertThat(coordinator.call(end(NEW, epoch(5), ABORT)).producer())
                .as("a retry")
                .isEqualTo(NEXT);
        assertThat(coordinator.call(register(NEXT, A)).error()).isEqualTo(NONE);
    }

    /** A restart of the whole cluster is such an election. Programs catch PRODUCER_FENCED to learn of a successor. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void t2_29_replacedProducerStaysFencedWhenItsSuccessorWrites(boolean changesAgain) {
        coordinator.electUncleanly(coordinator.log.size());
        coordinator.callAndSettle(init(Producer.NONE));
        coordinator.call(register(REPLACEMENT, A));
        if (changesAgain) {
            coordinator.elect();
        }

        assertThat(coordinator.call(register(epoch(5), A)).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(coordinator.call(end(NEW, epoch(5), ABORT)).error()).isEqualTo(PRODUCER_FENCED);
    }

    @Test
    void m21_producerIdFromAnEarlierLevelIsReplacedOnceAndFenced() {
        coordinator.turn(new CoordinatorEvent.ProducerIdGranted(NEXT.id() - 1));
        Request restart = new Request.Init(ID, Producer.NONE, TIMEOUT_MS, 1, NEXT.id(), true);
        assertThat(coordinator.call(restart).producer()).isEqualTo(REPLACEMENT);
        assertThat(coordinator.call(init(epoch(5))).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(coordinator.call(restart).producer()).isEqualTo(REPLACEMENT.next());
    }
}
