package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.init;
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_ABORT;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_COMMIT;
import static io.tidemark.broker.core.transaction.TransactionState.EMPTY;
import static io.tidemark.broker.core.transaction.TransactionState.ONGOING;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_ABORT;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_COMMIT;
import static io.tidemark.model.metadata.ErrorCode.CONCURRENT_TRANSACTIONS;
import static io.tidemark.model.metadata.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.PRODUCER_FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the answers to EndTxn (T2.12, T2.13). */
@Tag("core")
class EndTxnTest {
    private static final int E = 5;

    /** Returns a coordinator that a client of this kind has brought into this state with epoch {@link #E}. */
    private static DrivenCoordinator in(TransactionState state, boolean newClient) {
        if (state == EMPTY) {
            DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(E - 1)));
            coordinator.call(init(epoch(E - 1)));
            return coordinator;
        }
        Producer producer = epoch(newClient && state.decided() ? E - 1 : E);
        DrivenCoordinator coordinator = new DrivenCoordinator(stored(producer));
        coordinator.call(add(newClient, producer, A));
        if (state.decided()) {
            coordinator.call(end(newClient, producer, state.commits()));
        }
        if (state.idle()) {
            coordinator.settle();
        }
        return coordinator;
    }

    /** Returns the cell of the table: "waits", "ends" or the error, and after success the epoch minus {@link #E}. */
    private static String cell(TransactionState state, boolean newClient, int epoch, boolean commit) {
        DrivenCoordinator coordinator = in(state, newClient);
        Transaction before = coordinator.transaction();
        assertThat(before.state()).isEqualTo(state);
        assertThat(before.producer()).isEqualTo(epoch(E));
        int records = coordinator.log.size();
        Answer answer = coordinator.call(end(newClient, epoch(epoch), commit));
        if (answer == null || coordinator.transaction().equals(before)) {
            assertThat(coordinator.transaction()).isEqualTo(before);
            if (answer != null && answer.error() == NONE) {
                assertThat(answer.producer()).isEqualTo(epoch(E));
            }
            return answer == null ? "waits" : answer.error().name();
        }
        Transaction prepared = coordinator.log.get(records).transaction();
        assertThat(prepared.state()).isEqualTo(commit ? PREPARE_COMMIT : PREPARE_ABORT);
        assertThat(prepared.partitions()).isEqualTo(before.partitions());
        assertThat(answer).isEqualTo(new Answer(NONE, prepared.producer(), 0));
        return "ends +" + (answer.producer().epoch() - E);
    }

    @ParameterizedTest
    @CsvSource({
        "EMPTY,           INVALID_TXN_STATE, INVALID_TXN_STATE",
        "ONGOING,         ends +0,           ends +0",
        "PREPARE_COMMIT,  waits,             INVALID_TXN_STATE",
        "PREPARE_ABORT,   INVALID_TXN_STATE, waits",
        "COMPLETE_COMMIT, NONE,              INVALID_TXN_STATE",
        "COMPLETE_ABORT,  INVALID_TXN_STATE, NONE"
    })
    void t2_12_oldClient(TransactionState state, String commit, String abort) {
        assertThat(cell(state, OLD, E, COMMIT)).isEqualTo(commit);
        assertThat(cell(state, OLD, E, ABORT)).isEqualTo(abort);
    }

    @ParameterizedTest
    @CsvSource({
        "EMPTY,           INVALID_TXN_STATE,       ends +1",
        "ONGOING,         ends +1,                 ends +1",
        "PREPARE_COMMIT,  CONCURRENT_TRANSACTIONS, waits",
        "PREPARE_ABORT,   CONCURRENT_TRANSACTIONS, waits",
        "COMPLETE_COMMIT, INVALID_TXN_STATE,       ends +1",
        "COMPLETE_ABORT,  INVALID_TXN_STATE,       ends +1"
    })
    void t2_12_newClient(TransactionState state, String commit, String abort) {
        assertThat(cell(state, NEW, E, COMMIT)).isEqualTo(commit);
        assertThat(cell(state, NEW, E, ABORT)).isEqualTo(abort);
    }

    @ParameterizedTest
    @CsvSource({
        "EMPTY,           PRODUCER_FENCED, PRODUCER_FENCED",
        "ONGOING,         PRODUCER_FENCED, PRODUCER_FENCED",
        "PREPARE_COMMIT,  NONE,            INVALID_TXN_STATE",
        "PREPARE_ABORT,   PRODUCER_FENCED, NONE",
        "COMPLETE_COMMIT, NONE,            INVALID_TXN_STATE",
        "COMPLETE_ABORT,  PRODUCER_FENCED, NONE"
    })
    void t2_12_retryOfANewClient(TransactionState state, String commit, String abort) {
        assertThat(cell(state, NEW, E - 1, COMMIT)).isEqualTo(commit);
        assertThat(cell(state, NEW, E - 1, ABORT)).isEqualTo(abort);
    }

    @ParameterizedTest
    @EnumSource(TransactionState.class)
    void t2_12_otherEpochsAreFenced(TransactionState state) {
        for (boolean commit : List.of(COMMIT, ABORT)) {
            assertThat(List.of(
                            cell(state, OLD, E - 1, commit),
                            cell(state, OLD, E + 1, commit),
                            cell(state, NEW, E - 2, commit),
                            cell(state, NEW, E + 1, commit)))
                    .containsOnly("PRODUCER_FENCED");
        }
    }

    @Test
    void t2_12_producerIdIsCheckedBeforeTheEpoch() {
        assertThat(new DrivenCoordinator().call(end(NEW, epoch(E), COMMIT)).error())
                .isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        for (Producer other : List.of(Producer.first(PID + 1), Producer.NONE)) {
            assertThat(in(COMPLETE_ABORT, OLD).call(end(NEW, other, ABORT)).error())
                    .isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        }
    }

    @Test
    void t2_13_answerAndMarkersWaitForThePrepareRecordOnly() {
        DrivenCoordinator coordinator = in(ONGOING, NEW);
        long token = coordinator.send(end(NEW, epoch(E), COMMIT));
        assertThat(coordinator.answer(token)).isNull();
        assertThat(coordinator.markers).isEmpty();
        coordinator.replicate();
        assertThat(coordinator.answer(token)).isEqualTo(new Answer(NONE, epoch(E + 1), 0));
        assertThat(coordinator.markers).hasSize(1);
    }

    @Test
    void t0_2_retryOfAnOldClientIsAnsweredAfterTheMarkers() {
        DrivenCoordinator coordinator = in(PREPARE_COMMIT, OLD);
        assertThat(coordinator.callAndSettle(end(OLD, epoch(E), COMMIT)).error())
                .isEqualTo(NONE);
    }

    /** Java's producer sends its batches only when this commit is answered, and then repeats the commit. */
    @ParameterizedTest
    @EnumSource(names = {"PREPARE_ABORT", "PREPARE_COMMIT"})
    void t2_12_commitThatOvertakesItsBatchesMayBeRepeated(TransactionState before) {
        DrivenCoordinator coordinator = in(before, NEW);
        assertThat(coordinator.callAndSettle(end(NEW, epoch(E), COMMIT)).error())
                .isEqualTo(CONCURRENT_TRANSACTIONS);

        coordinator.call(register(epoch(E), B));
        assertThat(coordinator.callAndSettle(end(NEW, epoch(E), COMMIT)).error())
                .isEqualTo(NONE);
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }

    /** Flink does this when it recovers from a checkpoint: a new producer has not yet learnt the protocol's level. */
    @Test
    void t2_12_oldRequestOnANewConnectionCommitsTheTransactionOfANewClient() {
        DrivenCoordinator coordinator = in(ONGOING, NEW);
        coordinator.elect();
        Request commit = new Request.End(Samples.ID, epoch(E), COMMIT, OLD, Long.MAX_VALUE);
        assertThat(coordinator.call(commit).error()).isEqualTo(NONE);
        Marker marker = coordinator.answerMarker(A, NONE).marker();
        assertThat(marker.commit()).isTrue();
        assertThat(marker.committedEpoch()).isEqualTo(E);
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }

    @Test
    void tx2_lateEndTxnOfANewClientIsFenced() {
        DrivenCoordinator coordinator = in(COMPLETE_COMMIT, NEW);
        coordinator.call(register(epoch(E), B));
        assertThat(coordinator.call(end(NEW, epoch(E - 1), COMMIT)).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
    }
}
