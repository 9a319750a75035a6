package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ProducerVerdict;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A later batch of an unknown producer must not overtake its first one, which may have been refused (R5.36). */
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
        assertThat(sendsBack(7, 20, LATER))
                .as("it would overtake the batch that was sent back")
                .isTrue();
        assertThat(sendsBack(8, 10, LATER)).isFalse();

        overtaking.refused(LATER);

        assertThat(sendsBack(9, 10, LATER + 1)).isTrue();
    }

    @Test
    void noProducerIsShutOutByMany() {
        for (int producer = 0; producer < Overtaking.MOST_PRODUCERS; producer++) {
            assertThat(sendsBack(producer, 1, 1)).isTrue();
        }

        assertThat(sendsBack(Overtaking.MOST_PRODUCERS, 1, 1)).isFalse();
        assertThat(sendsBack(0, 2, 1)).isTrue();
        overtaking.refused(LATER);
        assertThat(sendsBack(Overtaking.MOST_PRODUCERS, 1, LATER + 1))
                .as("the others have expired")
                .isTrue();
    }

    @Test
    void aFullDiskCountsAsARefusal() {
        World world = new World(1, 1).with(1, "0..9@0", 10);
        world.publish(world.state(1, 4, 1, List.of(1)));
        Node leader = world.at(1);
        long nowMs = world.now + 2 * LATER;

        leader.step(nowMs, new ReplicaEvent.ProduceRefused());
        leader.step(
                nowMs,
                new ReplicaEvent.ProduceRequested(
                        1, (short) -1, Long.MAX_VALUE, 1, new ProducerVerdict.Midway(7, (short) 0, 1)));

        assertThat(leader.answers.get(1L).message()).isEqualTo(Overtaking.SEND_AGAIN);
    }
}
