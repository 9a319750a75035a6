package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.TIMEOUT_MS;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.TransactionState.ONGOING;
import static io.tidemark.model.metadata.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.PRODUCER_FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a delayed request of an old client does not act on a later transaction (T0.10, TX2). */
@Tag("core")
class LateRequestTest {
    private final DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(5)));

    private ErrorCode addBy(long connection) {
        return coordinator
                .call(new Request.Add(ID, epoch(5), List.of(A), connection))
                .error();
    }

    private ErrorCode commitBy(long connection) {
        return coordinator
                .callAndSettle(new Request.End(ID, epoch(5), COMMIT, OLD, connection))
                .error();
    }

    /** Connections up to 10 were open at the election. A minus marks a request that must be refused. */
    @ParameterizedTest
    @ValueSource(strings = {"11 11 13 13", "-10 10 10 11", "13 -12 13 -12 12", "-3 -4 -3 3 -4", "-3 11 -3", "-3 3 -4"})
    void t0_10_connectionCountsIfItIsCurrentOrNewOrSpeaksTwice(String connections) {
        coordinator.newestConnection = 10;
        coordinator.elect();
        for (String word : connections.split(" ", -1)) {
            long connection = Long.parseLong(word);
            ErrorCode expected = connection < 0 ? COORDINATOR_NOT_AVAILABLE : NONE;
            assertThat(addBy(Math.abs(connection))).as(word).isEqualTo(expected);
        }
    }

    @Test
    void t0_10_fencedProducerDoesNotDisturbTheOrder() {
        addBy(2);
        assertThat(coordinator
                        .call(new Request.End(ID, epoch(4), COMMIT, OLD, 1))
                        .error())
                .isEqualTo(PRODUCER_FENCED);
        coordinator.call(new Request.End(ID, epoch(4), COMMIT, OLD, 3));
        assertThat(addBy(2)).isEqualTo(NONE);
    }

    @Test
    void t0_10_connectionOfInitProducerIdCountsAtOnce() {
        addBy(2);
        coordinator.callAndSettle(new Request.Init(ID, Producer.NONE, TIMEOUT_MS, 1));
        assertThat(coordinator
                        .call(new Request.Add(ID, epoch(7), List.of(A), 1))
                        .error())
                .isEqualTo(NONE);
    }

    @Test
    void t0_10_newClientMayUseAnyConnection() {
        coordinator.newestConnection = 10;
        coordinator.elect();
        assertThat(coordinator.call(end(NEW, epoch(5), ABORT)).error()).isEqualTo(NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tx2_lateEndTxnDoesNotEndTheNextTransaction(boolean afterAnElection) {
        addBy(1);
        commitBy(2);
        addBy(2);
        if (afterAnElection) {
            coordinator.newestConnection = 2;
            coordinator.elect();
        }
        assertThat(commitBy(1)).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(coordinator.state()).isEqualTo(ONGOING);
    }

    @Test
    void tx2_waitingRequestIsLateOnceItsRetryHasArrived() {
        addBy(1);
        coordinator.call(new Request.End(ID, epoch(5), COMMIT, OLD, 1));
        long abandoned = coordinator.send(new Request.Add(ID, epoch(5), List.of(B), 1));
        long retry = coordinator.send(new Request.Add(ID, epoch(5), List.of(B), 2));
        coordinator.settle();
        assertThat(coordinator.answer(abandoned).error()).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(coordinator.answer(retry).error()).isEqualTo(NONE);
    }
}
