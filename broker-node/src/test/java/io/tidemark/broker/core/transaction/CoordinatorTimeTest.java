package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.TIMEOUT_MS;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.init;
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_ABORT;
import static io.tidemark.broker.core.transaction.TransactionState.ONGOING;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_ABORT;
import static io.tidemark.model.metadata.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.PRODUCER_FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the timeout of transactions and the expiry of transactional ids (T2.17 to T2.19). */
@Tag("core")
class CoordinatorTimeTest {
    private static final long EXPIRATION_MS = TransactionSettings.DEFAULTS.idExpirationMs();
    private static final long CHECK_MS = TransactionSettings.DEFAULTS.idExpirationCheckMs();

    private final DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(5)));

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void t0_13_t2_17_transactionIsAbortedAtItsOwnDeadline(boolean newClient) {
        coordinator.pass(123);
        coordinator.call(add(newClient, epoch(5), A));
        coordinator.pass(TIMEOUT_MS - 1);
        coordinator.call(add(newClient, epoch(5), B));
        coordinator.pass(0);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
        coordinator.pass(1);
        coordinator.replicate();
        assertThat(coordinator.answerMarker(B, NONE).marker()).isEqualTo(new Marker(epoch(6), ABORT, 0, newClient, 3));
        assertThat(coordinator.said).singleElement().asString().contains(ID, "transaction.timeout.ms");
    }

    @Test
    void b45_newIdIsRefusedAtTheLimitUntilOthersHaveExpired() {
        coordinator.settings = new TransactionSettings(TIMEOUT_MS, EXPIRATION_MS, CHECK_MS, 20, 100, 3);
        coordinator.elect();
        assertThat(start("counts twice".repeat(11), true)).isEqualTo(NONE);

        assertThat(start("new", true)).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(coordinator.said).singleElement().asString().contains("id new", "limit of transactional ids");
        assertThat(start(ID, false)).isEqualTo(NONE);

        coordinator.pass(EXPIRATION_MS + CHECK_MS);
        assertThat(coordinator.core.countedIds()).isZero();
        assertThat(start("new", false)).as("without room for a producer").isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(start("new", true)).isEqualTo(NONE);
    }

    private ErrorCode start(String id, boolean mayBeNew) {
        return coordinator
                .call(new Request.Init(id, Producer.NONE, TIMEOUT_MS, 1, 0, mayBeNew))
                .error();
    }

    @Test
    void t2_17_transactionsWithTheSameDeadlineAreAllAborted() {
        Producer other = coordinator
                .call(new Request.Init("other", Producer.NONE, TIMEOUT_MS, 1))
                .producer();
        coordinator.sendTogether(register(epoch(5), A), new Request.Register("other", other, List.of(A)));
        coordinator.pass(TIMEOUT_MS);
        assertThat(coordinator.state()).isEqualTo(PREPARE_ABORT);
        assertThat(coordinator.core.transaction("other").state()).isEqualTo(PREPARE_ABORT);
    }

    @Test
    void t2_17_nextTransactionHasItsOwnDeadline() {
        coordinator.call(add(epoch(5), A));
        coordinator.pass(TIMEOUT_MS - 1);
        coordinator.callAndSettle(end(OLD, epoch(5), COMMIT));
        coordinator.call(add(epoch(5), A));
        coordinator.pass(TIMEOUT_MS - 1);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
    }

    @Test
    void tx11_timeoutWaitsForMinIsr() {
        coordinator.call(add(epoch(5), A));
        coordinator.writable(false);
        coordinator.pass(2 * TIMEOUT_MS);
        coordinator.turn(new CoordinatorEvent.Tick());
        assertThat(coordinator.state()).isEqualTo(ONGOING);
        coordinator.writable(true);
        coordinator.pass(0);
        assertThat(coordinator.state()).isEqualTo(PREPARE_ABORT);
    }

    @ParameterizedTest
    @CsvSource({"false, PRODUCER_FENCED", "true, NONE"})
    void tx14_commitAfterTheTimeoutIsFencedAndANewClientMayAbort(boolean newClient, ErrorCode ofAbort) {
        coordinator.call(add(newClient, epoch(5), A));
        coordinator.pass(TIMEOUT_MS);
        for (TransactionState state : List.of(PREPARE_ABORT, COMPLETE_ABORT)) {
            assertThat(coordinator.state()).isEqualTo(state);
            assertThat(coordinator.call(end(newClient, epoch(5), COMMIT)).error())
                    .isEqualTo(PRODUCER_FENCED);
            assertThat(coordinator.call(add(newClient, epoch(5), B)).error()).isEqualTo(PRODUCER_FENCED);
            assertThat(coordinator.call(end(newClient, epoch(5), ABORT)).error())
                    .isEqualTo(ofAbort);
            coordinator.settle();
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 7", "32765, 0", "32766, 0"})
    void t2_17_oldClientGetsANewEpochAfterTheTimeout(int from, int given) {
        Producer expected = given == 0 ? Producer.first(DrivenCoordinator.FIRST_FREE_ID) : epoch(given);
        DrivenCoordinator late = new DrivenCoordinator(stored(epoch(from)));
        late.call(add(epoch(from), A));
        late.pass(TIMEOUT_MS);
        late.replicate();
        for (int attempt = 0; attempt < 2; attempt++) {
            late.elect();
            assertThat(late.callAndSettle(init(epoch(from))).producer()).isEqualTo(expected);
        }
        assertThat(late.call(add(expected, A)).error()).isEqualTo(NONE);
        assertThat(late.call(end(OLD, epoch(from), COMMIT)).error()).isNotEqualTo(NONE);
        assertThat(late.state()).isEqualTo(ONGOING);
    }

    @Test
    void t2_17_clientThatTimedOutStaysFencedByItsSuccessor() {
        coordinator.call(add(epoch(5), A));
        coordinator.pass(TIMEOUT_MS);
        Producer successor = coordinator.callAndSettle(init(Producer.NONE)).producer();
        assertThat(coordinator.call(init(epoch(5))).error()).isEqualTo(PRODUCER_FENCED);

        coordinator.call(add(successor, A));
        coordinator.pass(TIMEOUT_MS);
        assertThat(coordinator.callAndSettle(init(epoch(5))).error()).isEqualTo(PRODUCER_FENCED);
    }

    @ParameterizedTest
    @CsvSource({"10000, 50000", "70000, 0", "-10000, 60000"})
    void t2_19_successorGrantsTheRestOfTheTimeout(long wallClockMovesMs, long restMs) {
        coordinator.call(add(epoch(5), A));
        coordinator.wallMs += wallClockMovesMs;
        coordinator.elect();
        if (restMs > 0) {
            coordinator.pass(restMs - 1);
            assertThat(coordinator.state()).isEqualTo(ONGOING);
        }
        coordinator.pass(Math.min(restMs, 1));
        assertThat(coordinator.state()).isEqualTo(PREPARE_ABORT);
    }

    @Test
    void t2_19_jumpOfTheWallClockMovesNoDeadline() {
        coordinator.call(add(epoch(5), A));
        coordinator.wallMs += 10 * TIMEOUT_MS;
        coordinator.call(add(epoch(5), B));
        coordinator.pass(TIMEOUT_MS - 1);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
    }

    @Test
    void t2_18_unusedIdIsUnknownOnceItsTombstoneIsReplicated() {
        coordinator.pass(EXPIRATION_MS - CHECK_MS);
        coordinator.elect();
        coordinator.pass(CHECK_MS - 1);
        assertThat(coordinator.transaction()).isNotNull();
        coordinator.pass(1);
        assertThat(coordinator.log).last().isEqualTo(new StateRecord(1, ID, null));
        long token = coordinator.send(add(epoch(5), A));
        assertThat(coordinator.answer(token)).isNull();
        coordinator.replicate();
        assertThat(coordinator.answer(token).error()).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void t2_18_useRestartsTheExpiration() {
        coordinator.pass(1);
        coordinator.call(init(epoch(5)));
        coordinator.pass(EXPIRATION_MS);
        assertThat(coordinator.transaction()).isNotNull();
        coordinator.pass(CHECK_MS);
        assertThat(coordinator.transaction()).isNull();
    }

    @Test
    void t2_18_manyIdsExpireInSeveralTurns() {
        for (int id = 0; id < 10_000; id++) {
            coordinator.log.add(new StateRecord(id + 1, "id-" + id, stored(Producer.first(PID + 1 + id))));
        }
        coordinator.wallMs += EXPIRATION_MS;
        coordinator.elect();
        coordinator.replicate();
        coordinator.pass(CHECK_MS);
        assertThat(coordinator.log).hasSize(10_001 + 10_000);
        coordinator.pass(1);
        assertThat(coordinator.log).hasSize(10_001 + 10_001);
    }

    @ParameterizedTest
    @ValueSource(booleans = {OLD, NEW})
    void m27_sealedPartitionJoinsNoTransaction(boolean newClient) {
        coordinator.call(add(newClient, epoch(5), A));
        coordinator.seal(B);
        assertThat(coordinator.call(add(newClient, epoch(5), B)).error()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        coordinator.pass(1_000);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
        assertThat(coordinator.transaction().partitions()).containsExactly(A);
    }

    @Test
    void m27_transactionIsAbortedSoonAfterASealThatStays() {
        coordinator.call(register(epoch(5), A));
        coordinator.seal(A);
        coordinator.pass(200);
        coordinator.seal();
        coordinator.seal(A);
        coordinator.pass(299);
        coordinator.seal(A, B);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
        coordinator.pass(1);
        coordinator.settle();
        assertThat(coordinator.state()).isEqualTo(COMPLETE_ABORT);
        assertThat(coordinator.said).singleElement().asString().contains(ID, "sealed");
    }

    @Test
    void m27_sealedPartitionThatAnInquiryAddsEndsTheTransactionToo() {
        coordinator.call(register(epoch(5), A));
        coordinator.seal(B);
        coordinator.call(new Request.Inquire(epoch(5), B));
        coordinator.pass(1_000);
        assertThat(coordinator.state()).isEqualTo(PREPARE_ABORT);
    }
}
