package io.tidemark.broker.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** G1.56. */
@Tag("core")
class PaceTest {
    private static final long WORK = 1_600_000;

    private final Pace pace = new Pace();

    private long settled(boolean late) {
        IntStream.range(0, 1_000).forEach(slice -> pace.pauseAfter(WORK, late, false, 0));
        return pace.pauseAfter(WORK, late, false, 0);
    }

    @Test
    void lateLoopsLeaveTheCleanerATwentiethOrHalfIfItIsUrgent() {
        assertThat(settled(true)).isEqualTo(19 * WORK);
        assertThat(pace.pauseAfter(WORK, true, true, 0)).isEqualTo(WORK);
        assertThat(settled(false)).isEqualTo(WORK / 16);
    }

    @Test
    void limitOfBytesHoldsEvenIfItIsUrgent() {
        assertThat(pace.pauseAfter(WORK, false, true, 100 * WORK)).isEqualTo(99 * WORK);
    }
}
