package io.tidemark.broker.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class LeaderSessionTest {
    private static final PartitionId A = new PartitionId(new TopicId(7, 7), 0);
    private static final PartitionId B = new PartitionId(new TopicId(7, 7), 1);

    private final LeaderSession session = new LeaderSession();

    private static FetchPosition at(int leaderEpoch, long offset) {
        return new FetchPosition(1, leaderEpoch, offset, leaderEpoch, 0, 0);
    }

    private void open() {
        session.tell(A, at(1, 5), false);
        session.sent(false);
        session.answered(42);
    }

    @Test
    void openingRequestDoesNotWaitAndMustBeAnsweredFirst() {
        session.tell(A, at(1, 5), false);
        assertThat(session.epoch()).isZero();
        assertThat(session.maxWaitMs(500, 2, 0)).isZero();
        session.sent(false);
        assertThat(session.established()).isFalse();
        session.answered(42);
        assertThat(session.established()).isTrue();
        assertThat(session.epoch()).isEqualTo(1);
        assertThat(session.maxWaitMs(500, 2, 0)).isEqualTo(500);
    }

    @Test
    void withoutASessionEveryRequestIsFullAndWaits() {
        session.tell(A, at(1, 5), false);
        session.sent(false);
        session.answered(0);
        assertThat(session.epoch()).isZero();
        assertThat(session.isEmpty()).isTrue();
        session.tell(A, at(1, 5), false);
        assertThat(session.maxWaitMs(500, 1, 0)).isEqualTo(500);
    }

    @Test
    void withoutASessionARequestThatLacksAPartitionWaitsOnlyAsLongAsNoRecordsHaveCome() {
        open();
        session.answered(0);
        session.tell(A, at(1, 5), false);
        assertThat(session.maxWaitMs(500, 2, 0)).isEqualTo(5);
        assertThat(session.maxWaitMs(500, 2, 40)).isEqualTo(40);
        assertThat(session.maxWaitMs(500, 2, 60_000)).isEqualTo(500);
    }

    @Test
    void eachOfTwoRequestsInFlightHasTheNextEpoch() {
        open();
        session.sent(false);
        assertThat(session.epoch()).isEqualTo(2);
        session.sent(false);
        assertThat(session.epoch()).isEqualTo(3);
        session.answered(42);
        session.answered(42);
        assertThat(session.epoch()).isEqualTo(3);
    }

    @Test
    void answerIsMatchedWithThePositionInItsOwnRequest() {
        open();
        session.tell(A, at(1, 6), false);
        session.sent(false);
        // The same leader has a new epoch: the answer to the first request must not be taken for one to the second
        // (R6.10).
        session.tell(A, at(2, 6), true);
        session.tell(B, at(2, 0), true);
        session.sent(true);
        assertThat(session.asked(A)).isEqualTo(at(1, 6));
        session.answered(42);
        assertThat(session.asked(A)).isEqualTo(at(2, 6));
        assertThat(session.asked(B)).isEqualTo(at(2, 0));
    }

    @Test
    void answerFromBeforeAPartitionReturnedIsIgnored() {
        open();
        session.tell(A, at(1, 6), false);
        session.sent(false);
        // Another broker leads for a moment, then the same one again in a later epoch, while the first request still
        // waits.
        session.leave(A);
        session.tell(A, at(3, 6), true);
        session.sent(true);
        assertThat(session.asked(A)).as("for the answer to the first request").isNull();
        session.answered(42);
        assertThat(session.asked(A)).isEqualTo(at(3, 6));
    }

    @Test
    void removedPartitionIsForgottenOnceUnlessItReturns() {
        open();
        session.tell(B, at(1, 0), false);
        session.leave(A);
        session.leave(B);
        session.tell(B, at(1, 0), false);
        assertThat(session.takeLeaving()).containsExactly(A);
        assertThat(session.takeLeaving()).isEmpty();
        session.leave(A);
        assertThat(session.takeLeaving()).isEmpty();
    }

    @Test
    void newSessionStartsEmptyWithItsOwnGeneration() {
        open();
        int generation = session.generation();
        session.leave(A);
        session.startOver();
        assertThat(session.generation()).isNotEqualTo(generation);
        assertThat(session.epoch()).isZero();
        assertThat(session.knows(A, at(1, 5))).isFalse();
        assertThat(session.takeLeaving()).isEmpty();
    }

    @Test
    void eachOfManyAnswersIsMatchedWithThePositionThatHeldForItsRequest() {
        open();
        session.sent(false);
        session.sent(true);
        session.tell(A, at(1, 6), true);
        session.sent(true);
        session.sent(true);
        session.tell(A, at(1, 7), true);
        session.sent(true);

        for (long offset : new long[] {5, 5, 6, 6, 7}) {
            assertThat(session.asked(A)).isEqualTo(at(1, offset));
            session.answered(42);
        }
    }
}
