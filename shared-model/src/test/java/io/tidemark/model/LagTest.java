package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how a group's lag and its margin to retention follow from the first unread record. */
@Tag("core")
class LagTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            # the log starts at 10, is stable up to 18 and ends at 20; it is 1000 ms now
            behind,                   12, 12,  400,  8, 0, 600, false
            behind aborted records,   12, 15,  400,  5, 0, 600, false
            only a marker is left,    19, 20,   -1,  0, 0,   0, false
            beyond the end,           25, 25,   -1,  0, 0,   0, false
            below the start,           4, 10,  400, 10, 6, 600, false
            at an open transaction,   18, 18,  400,  2, 0, 600, true
            a record from the future, 12, 12, 5000,  8, 0,   0, false
            a record without a time,  12, 12,   -1,  8, 0,   0, false
            """)
    void followsFromTheFirstUnreadRecord(
            String name, long committed, long first, long timeMs, long records, long lost, long ageMs, boolean held) {
        assertThat(Lag.of(committed, new Lag.Bounds(10, 18, 20), new Lag.Unread(first, timeMs), 1_000))
                .isEqualTo(new Lag(records, lost, ageMs, held));
    }

    @Test
    void marginIsNeverNegative() {
        Lag lag = new Lag(1, 0, 600, false);
        assertThat(lag.marginMs(1_000)).hasValue(400);
        assertThat(lag.marginMs(100)).hasValue(0);
        assertThat(lag.marginMs(-1)).isEmpty();
    }
}
