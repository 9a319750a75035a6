package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ProducerVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R5.36 */
@Tag("core")
class OvertakingTest {
    private static final long LATER = Overtaking.POSSIBLE_FOR_MS;

    private final Overtaking overtaking = new Overtaking(0);

    private boolean sendsBack(long producerId, int sequence, long nowMs) {
        return overtaking.sendsBack(new ProducerVerdict.Midway(producerId, (short) 0, sequence), nowMs);
    }

    @Test
    void aForgottenProducerGoesOnWithItsFirstRetry() {
        assertThat(sendsBack(7, 10, 1)).isTrue();
        assertThat(sendsBack(7, 20, 1)).isTrue();
        assertThat(sendsBack(8, 10, 1)).isTrue();

        assertThat(sendsBack(7, 10, 2)).isFalse();
    }

    @Test
    void aCalmLeaderAppendsAtOnceUntilItRefusesABatch() {
        assertThat(sendsBack(7, 10, LATER - 1)).isTrue();
        assertThat(sendsBack(8, 10, LATER)).isFalse();

        overtaking.refused(LATER);

        assertThat(sendsBack(9, 10, LATER + 1)).isTrue();
    }

    @Test
    void noProducerIsShutOutByMany() {
        for (int producer = 0; producer < Overtaking.MOST_BATCHES; producer++) {
            assertThat(sendsBack(producer, 1, 1)).isTrue();
        }

        assertThat(sendsBack(Overtaking.MOST_BATCHES, 1, 1)).isFalse();
        assertThat(sendsBack(0, 1, 1)).isFalse();
    }
}
