package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.init;
import static io.tidemark.broker.core.transaction.Samples.inquire;
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.Samples.verify;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_ABORT;
import static io.tidemark.broker.core.transaction.TransactionState.EMPTY;
import static io.tidemark.broker.core.transaction.TransactionState.ONGOING;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_ABORT;
import static io.tidemark.model.metadata.ErrorCode.CONCURRENT_TRANSACTIONS;
import static io.tidemark.model.metadata.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.PRODUCER_FENCED;
import static io.tidemark.model.metadata.ErrorCode.TRANSACTION_ABORTABLE;
import static io.tidemark.model.metadata.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how partitions join a transaction, and the coordinator's answers to their leaders (T2.9 to T2.11, T3.4). */
@Tag("core")
class AddPartitionsTest {
    private final DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(5)));

    @Test
    void t2_9_producerIdIsCheckedBeforeTheEpoch() {
        Producer stranger = Producer.first(PID + 1);
        for (Request request : List.of(
                add(stranger, A), register(stranger, A), verify(stranger, A), new Request.Verify("x", epoch(5), A))) {
            assertThat(coordinator.call(request).error()).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        }
        for (Request request : List.of(add(epoch(4), A), register(epoch(6), A), verify(epoch(4), A))) {
            assertThat(coordinator.call(request).error()).isEqualTo(PRODUCER_FENCED);
        }
        assertThat(coordinator.state()).isEqualTo(EMPTY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void t2_9_transactionStartsWithItsFirstPartition(boolean newClient) {
        coordinator.pass(10);
        long token = coordinator.send(add(newClient, epoch(5), A));
        assertThat(coordinator.answer(token)).isNull();
        coordinator.pass(20);
        assertThat(coordinator.call(add(newClient, epoch(5), B)).error()).isEqualTo(NONE);
        assertThat(coordinator.transaction().partitions()).containsExactlyInAnyOrder(A, B);
        assertThat(coordinator.transaction().startedMs()).isEqualTo(DrivenCoordinator.WALL_AT_START_MS + 10);
        assertThat(coordinator.transaction().updatedMs()).isEqualTo(DrivenCoordinator.WALL_AT_START_MS + 30);
    }

    @Test
    void t2_9_unknownPartitionAddsNothing() {
        coordinator.delete(B);
        for (Request request : List.of(add(epoch(5), A, B), register(epoch(5), A, B), inquire(epoch(5), B))) {
            assertThat(coordinator.call(request)).isEqualTo(Answer.undecided(UNKNOWN_TOPIC_OR_PARTITION));
        }
        assertThat(coordinator.state()).isEqualTo(EMPTY);
    }

    @Test
    void t2_10_yesToALeaderWaitsForTheRecordAndWritesNone() {
        coordinator.send(add(epoch(5), A));
        int records = coordinator.log.size();
        long early = coordinator.send(verify(epoch(5), A));
        assertThat(coordinator.answer(early)).isNull();
        coordinator.replicate();
        assertThat(coordinator.answer(early).error()).isEqualTo(NONE);
        for (Request request : List.of(verify(epoch(5), A), register(epoch(5), A), inquire(epoch(5), A))) {
            assertThat(coordinator.answer(coordinator.send(request))).isEqualTo(new Answer(NONE, epoch(5), 0));
        }
        assertThat(coordinator.log).hasSize(records);
    }

    @Test
    void tx4_partitionThatAnOldClientHasNotAddedIsRefused() {
        assertThat(coordinator.call(verify(epoch(5), B)).error()).isEqualTo(TRANSACTION_ABORTABLE);
        coordinator.call(add(epoch(5), A));
        assertThat(coordinator.call(verify(epoch(5), B)).error()).isEqualTo(TRANSACTION_ABORTABLE);
        assertThat(coordinator.transaction().partitions()).containsExactly(A);
    }

    @ParameterizedTest
    @CsvSource({"false, TRANSACTION_ABORTABLE", "true, PRODUCER_FENCED"})
    void tx3_lateBatchOfAnEndingTransactionIsNotRegistered(boolean newClient, ErrorCode error) {
        coordinator.call(add(newClient, epoch(5), A));
        coordinator.call(end(newClient, epoch(5), ABORT));
        Request question = newClient ? register(epoch(5), A) : verify(epoch(5), A);
        assertThat(coordinator.callAndSettle(question).error()).isEqualTo(error);
        assertThat(coordinator.state()).isEqualTo(COMPLETE_ABORT);
    }

    @Test
    void t2_11_tx16_additionsOfOneTurnShareARecord() {
        coordinator.sendTogether(
                register(epoch(5), A), new Request.Init("other", Producer.NONE, 1, 1), register(epoch(5), B));
        assertThat(coordinator.log).extracting(StateRecord::id).containsExactly(ID, ID, "other");
        assertThat(coordinator.log.get(1).transaction().partitions()).containsExactlyInAnyOrder(A, B);
        coordinator.replicate();
        assertThat(coordinator.unanswered()).isZero();
    }

    @Test
    void t2_11_decisionHasARecordOfItsOwn() {
        coordinator.sendTogether(register(epoch(5), A), end(NEW, epoch(5), ABORT));
        assertThat(coordinator.log)
                .extracting(record -> record.transaction().state())
                .containsExactly(EMPTY, ONGOING, PREPARE_ABORT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void t0_3_tx15_nextTransactionNeedsOneReplicationAfterTheMarkers(boolean newClient) {
        coordinator.call(add(newClient, epoch(5), A));
        Producer next = coordinator.call(end(newClient, epoch(5), COMMIT)).producer();
        long token = coordinator.send(add(newClient, next, B));
        coordinator.answerMarker(A, NONE);
        assertThat(coordinator.answer(token)).isNull();
        coordinator.replicate();
        assertThat(coordinator.answer(token).error()).isEqualTo(NONE);
        assertThat(coordinator.transaction().partitions()).containsExactly(B);
    }

    @ParameterizedTest
    @CsvSource({"false, 5000", "true, 100"})
    void t0_2_clientWaitsFiveSecondsAndALeaderATenthOfOne(boolean newClient, int patienceMs) {
        coordinator.call(add(newClient, epoch(5), A));
        Producer next = coordinator.call(end(newClient, epoch(5), COMMIT)).producer();
        long first = coordinator.send(add(newClient, next, B));
        coordinator.pass(patienceMs - 1);
        long second = coordinator.send(init(next));
        assertThat(coordinator.answer(first)).isNull();
        coordinator.pass(1);
        assertThat(coordinator.answer(first)).isEqualTo(Answer.undecided(CONCURRENT_TRANSACTIONS));
        assertThat(coordinator.answer(second)).isNull();
        assertThat(coordinator.call(register(next, B))).isEqualTo(Answer.undecided(CONCURRENT_TRANSACTIONS));
    }

    /** The open transaction has epoch 5 and partition a. */
    @ParameterizedTest
    @CsvSource({
        "true,  5, a, NONE,                  1",
        "true,  5, b, NONE,                  2",
        "true,  4, a, TRANSACTION_ABORTABLE, 1",
        "false, 5, a, NONE,                  1",
        "false, 5, b, TRANSACTION_ABORTABLE, 1",
        "false, 4, a, TRANSACTION_ABORTABLE, 1"
    })
    void t3_4_inquiryAddsOnlyTheLostRegistrationOfANewClient(
            boolean newClient, int asked, String topic, ErrorCode error, int partitions) {
        coordinator.call(add(newClient, epoch(5), A));
        assertThat(coordinator.call(inquire(epoch(asked), topic.equals("a") ? A : B)))
                .extracting(Answer::error, Answer::coordinatorEpoch)
                .containsExactly(error, 0);
        assertThat(coordinator.transaction().partitions()).hasSize(partitions);
    }

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void t3_4_transactionIsOverOnlyAfterItsMarkers(boolean newClient) {
        coordinator.call(add(newClient, epoch(5), A));
        coordinator.call(end(newClient, epoch(5), COMMIT));
        assertThat(coordinator.call(inquire(epoch(5), A))).isNull();
        coordinator.settle();
        assertThat(coordinator.call(inquire(epoch(5), A)).error()).isEqualTo(TRANSACTION_ABORTABLE);
    }
}
