package io.tidemark.broker.controllers.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a broker sends heartbeats to other controllers than the one it takes for the active one. */
@Tag("core")
class LeaderSilenceTest {
    private static final long INTERVAL = 250;
    private final LeaderSilence silence = new LeaderSilence(INTERVAL);
    private MonoTime now = new MonoTime(-5_000);

    private boolean beatAfter(long ms) {
        now = now.plus(ms);
        return silence.beat(now);
    }

    @Test
    void otherControllersAreAskedAfterTwoUnansweredHeartbeats() {
        assertThat(beatAfter(0)).isFalse();
        assertThat(beatAfter(INTERVAL)).as("one is out").isFalse();
        assertThat(beatAfter(INTERVAL + 3)).as("two are").isTrue();
        assertThat(beatAfter(INTERVAL)).as("and they still are").isTrue();
        silence.answered();
        assertThat(beatAfter(INTERVAL)).isFalse();
        assertThat(beatAfter(INTERVAL)).isFalse();
    }

    /** After a garbage collection or on a busy machine, the answer may have arrived but not been read. */
    @Test
    void delayOfThisBrokerDoesNotCountAsSilence() {
        beatAfter(0);
        assertThat(beatAfter(INTERVAL + 9_000)).isFalse();
        assertThat(beatAfter(INTERVAL + 9_000))
                .as("late again, but two are out now")
                .isTrue();
    }
}
