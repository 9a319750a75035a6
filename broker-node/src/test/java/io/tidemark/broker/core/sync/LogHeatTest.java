package io.tidemark.broker.core.sync;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class LogHeatTest {
    private static final long LEAST_BYTES = 8_000;
    private static final int LEAST_BATCH_BYTES = 100;

    private final LogHeat heat = new LogHeat();
    private long nowMs;
    private long directoryBytes;

    private boolean window(long ms, int bytes, int batches, long allBytes, long frameMicros) {
        nowMs += ms;
        directoryBytes += allBytes;
        if (heat.wrote(bytes, batches, nowMs)) {
            heat.judge(nowMs, directoryBytes, frameMicros, LEAST_BYTES, LEAST_BATCH_BYTES);
        }
        return heat.hot();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # was hot, ms, bytes, batches, bytes of the directory, frame in microseconds, is hot
            false, 1000, 8000, 80, 64000, 5000, true
            false, 1000, 7999,  1,  7999,    0, false
            false, 1000, 8000, 81,  8000,    0, false
            false, 1000, 8000,  1, 64001,    0, false
            false, 1000, 8000,  1,  8000, 5001, false
            false, 2000, 8000,  1,  8000,    0, false
            false,  999, 9000,  1,  9000,    0, false
            true,  1000, 4000, 40, 64000, 5000, true
            true,  1000, 3999,  1,  3999,    0, false
            true,  1000, 4000, 41,  4000,    0, false
            true,  1000, 4000,  1, 64001,    0, false
            true,  1000, 8000,  1,  8000, 5001, false
            true,   999,    1,  1, 64000,    0, true
            """)
    void logIsHotWithManyBytesInLargeBatchesOnAFastDisk(
            boolean wasHot, long ms, int bytes, int batches, long allBytes, long frameMicros, boolean hot) {
        window(0, 1, 1, 1, 0);
        assertThat(window(1_000, wasHot ? 8_000 : 1, 1, 8_000, 0)).isEqualTo(wasHot);

        assertThat(window(ms, bytes, batches, allBytes, frameMicros)).isEqualTo(hot);
    }

    @Test
    void firstWriteOnlyBeginsAWindow() {
        assertThat(window(1_000, 1_000_000, 1, 1_000_000, 0)).isFalse();
    }
}
