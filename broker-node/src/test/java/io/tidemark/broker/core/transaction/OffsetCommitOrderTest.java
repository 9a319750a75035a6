package io.tidemark.broker.core.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** T5.6. The group coordinator was elected when connection 10 was the newest. */
@Tag("core")
class OffsetCommitOrderTest {
    private static final Producer PRODUCER = new Producer(7, (short) 3);

    private final OffsetCommitOrder order = new OffsetCommitOrder(10);

    @Test
    void tx2_offsetCommitIsLateOnceItsRetryHasArrived() {
        assertThat(order.isLate(PRODUCER, 11)).isFalse();
        assertThat(order.isLate(PRODUCER, 12)).isFalse();

        assertThat(order.isLate(PRODUCER, 11)).isTrue();
        assertThat(order.isLate(PRODUCER, 12)).isFalse();
    }

    @Test
    void connectionFromBeforeTheElectionCountsWhenItSpeaksAgain() {
        assertThat(order.isLate(PRODUCER, 10)).isTrue();
        assertThat(order.isLate(PRODUCER, 10)).isFalse();
    }

    @Test
    void fencedProducerDoesNotChangeTheOrderOfItsSuccessor() {
        order.isLate(PRODUCER, 13);
        order.isLate(new Producer(7, (short) 2), 11);
        order.isLate(new Producer(7, (short) 2), 11);

        assertThat(order.isLate(PRODUCER, 12)).isTrue();
    }

    @Test
    void offsetCommitOfAForgottenProducerIsStillLate() {
        order.isLate(PRODUCER, 12);
        for (int other = 0; other < OffsetCommitOrder.MOST_PRODUCERS; other++) {
            order.isLate(new Producer(100 + other, (short) 0), 13);
        }

        assertThat(order.isLate(PRODUCER, 11)).isTrue();
    }
}
