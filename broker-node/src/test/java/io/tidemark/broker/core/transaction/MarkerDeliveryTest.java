package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.B;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.register;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static io.tidemark.broker.core.transaction.TransactionState.COMPLETE_COMMIT;
import static io.tidemark.broker.core.transaction.TransactionState.PREPARE_COMMIT;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static io.tidemark.model.metadata.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.transaction.CoordinatorEffect.SendMarker;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a coordinator brings the markers of a decision to all partitions (T0.4, T2.14 to T2.16). */
@Tag("core")
class MarkerDeliveryTest {
    private final DrivenCoordinator coordinator = new DrivenCoordinator(stored(epoch(5)));

    private void commit(boolean newClient, TransactionPartition... partitions) {
        coordinator.call(add(newClient, epoch(5), partitions));
        coordinator.call(end(newClient, epoch(5), COMMIT));
    }

    @ParameterizedTest
    @CsvSource({"false, 5", "true, 6"})
    void t2_14_eachLeaderGetsTheMarker(boolean newClient, int markerEpoch) {
        commit(newClient, A, B);
        Marker marker = new Marker(epoch(markerEpoch), COMMIT, 0, newClient, 2);
        assertThat(coordinator.markers)
                .containsExactlyInAnyOrder(
                        new SendMarker(ID, A, new Leaders.Leader(1, 0), marker, false),
                        new SendMarker(ID, B, new Leaders.Leader(2, 0), marker, false));
    }

    @Test
    void t2_16_lastAcknowledgementWritesTheCompleteRecord() {
        commit(NEW, A, B);
        coordinator.answerMarker(A, NONE);
        assertThat(coordinator.state()).isEqualTo(PREPARE_COMMIT);
        coordinator.answerMarker(B, NONE);
        assertThat(coordinator.log.get(3).transaction().state()).isEqualTo(COMPLETE_COMMIT);
        assertThat(coordinator.transaction().partitions()).isEmpty();
        assertThat(coordinator.core.missingMarkers(ID)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "UNKNOWN_TOPIC_OR_PARTITION",
                "NOT_LEADER_OR_FOLLOWER",
                "NOT_ENOUGH_REPLICAS",
                "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
                "REQUEST_TIMED_OUT",
                "KAFKA_STORAGE_ERROR",
                "INVALID_PRODUCER_EPOCH",
                "TRANSACTION_COORDINATOR_FENCED"
            })
    void t2_15_everyErrorIsRetriedAfterAPauseThatDoubles(ErrorCode error) {
        commit(NEW, A);
        for (int pauseMs : List.of(50, 100, 200, 400, 800, 1_000, 1_000)) {
            coordinator.answerMarker(A, error);
            coordinator.writable(true);
            coordinator.pass(pauseMs - 1);
            assertThat(coordinator.markers).isEmpty();
            coordinator.pass(1);
            assertThat(coordinator.markers).extracting(SendMarker::retry).containsExactly(true);
        }
        assertThat(coordinator.core.missingMarkers(ID)).containsExactly(new MissingMarker(A, 1, error));
    }

    @Test
    void t2_15_tx9_newLeaderGetsTheMarkerAtOnce() {
        commit(NEW, A);
        coordinator.answerMarker(A, NOT_LEADER_OR_FOLLOWER);
        coordinator.leader(A, 3, 1);
        SendMarker sent = coordinator.answerMarker(A, NONE);
        assertThat(sent.leader()).isEqualTo(new Leaders.Leader(3, 1));
        assertThat(sent.retry()).isFalse();
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }

    @Test
    void t2_15_errorOfAFormerLeaderCausesNoRetry() {
        commit(NEW, A);
        coordinator.leader(A, 3, 1);
        coordinator.answerMarker(A, NOT_LEADER_OR_FOLLOWER);
        coordinator.pass(1_000);
        assertThat(coordinator.markers).hasSize(1);
    }

    /** The new leader does not know the decision offset, so its marker would end the next transaction. */
    @Test
    void tx5_transactionIsNotCompleteWhileAMarkerIsOnItsWayToANewLeader() {
        commit(OLD, A);
        coordinator.leader(A, 3, 1);
        assertThat(coordinator.answerMarker(A, NONE).leader().epoch()).isZero();
        assertThat(coordinator.state()).isEqualTo(PREPARE_COMMIT);
        coordinator.answerMarker(A, NONE);
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }

    @Test
    void tx5_lateAcknowledgementDoesNotCountForTheNextTransaction() {
        commit(OLD, A);
        SendMarker first = coordinator.answerMarker(A, NONE);
        commit(OLD, A);
        coordinator.turn(new CoordinatorEvent.MarkerAnswered(first, NONE));
        assertThat(coordinator.state()).isEqualTo(PREPARE_COMMIT);
    }

    @Test
    void tx1_markerWaitsForALeader() {
        coordinator.leader(A, -1, 1);
        commit(NEW, A, B);
        coordinator.settle();
        coordinator.pass(30L * 24 * 3_600_000);
        assertThat(coordinator.state()).isEqualTo(PREPARE_COMMIT);
        assertThat(coordinator.core.missingMarkers(ID)).containsExactly(new MissingMarker(A, -1, NONE));
        coordinator.leader(A, 1, 2);
        assertThat(coordinator.answerMarker(A, NONE).marker().commit()).isTrue();
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }

    @Test
    void tx10_topicThatIsCreatedAgainGetsNoMarker() {
        commit(NEW, A);
        coordinator.answerMarker(A, UNKNOWN_TOPIC_OR_PARTITION);
        coordinator.leader(new TransactionPartition(A.topic(), new PartitionId(new TopicId(9, 9), 0)), 1, 0);
        coordinator.delete(A);
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
        coordinator.pass(1_000);
        assertThat(coordinator.markers).isEmpty();
    }

    @Test
    void tx10_topicThatIsDeletedBeforeTheDecisionNeedsNoMarker() {
        coordinator.call(register(epoch(5), A));
        coordinator.delete(A);
        assertThat(coordinator.call(end(NEW, epoch(5), COMMIT)).error()).isEqualTo(NONE);
        assertThat(coordinator.state()).isEqualTo(COMPLETE_COMMIT);
    }
}
