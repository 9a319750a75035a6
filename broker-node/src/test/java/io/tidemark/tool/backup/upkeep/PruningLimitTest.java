package io.tidemark.tool.backup.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No wrong clock makes backups expire (W8). */
@Tag("core")
class PruningLimitTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final long NOW = 1_000 * DAY;

    /** Two days of hourly backups, up to now. */
    private final List<Long> times = new ArrayList<>(LongStream.rangeClosed(-48, 0)
            .map(hour -> NOW + hour * HOUR)
            .boxed()
            .toList());

    @Test
    void regularBackupsExpireOnTime() {
        assertThat(Pruner.limitMs(times, NOW, DAY)).isEqualTo(NOW - DAY);
        assertThat(Pruner.limitMs(times, NOW + HOUR / 2, DAY)).isEqualTo(NOW + HOUR / 2 - DAY);
    }

    @Test
    void clockOfThePruningMachineCountsAsOnePauseAtMost() {
        assertThat(Pruner.limitMs(times, NOW + 8 * DAY, DAY)).isBetween(NOW - DAY, NOW - DAY + 2 * HOUR);
    }

    @Test
    void jumpOfTheClockThatAlsoDatesTheBackupsCountsAsOnePause() {
        times.addAll(List.of(NOW + 8 * DAY + HOUR, NOW + 8 * DAY + 2 * HOUR));
        assertThat(Pruner.limitMs(times, NOW + 8 * DAY + 2 * HOUR, DAY)).isBetween(NOW - DAY, NOW - DAY + 3 * HOUR);
    }

    @Test
    void backupThatWasDatedTooEarlyStays() {
        times.addAll(List.of(NOW - 8 * DAY, NOW + 2 * HOUR));
        assertThat(Pruner.limitMs(times, NOW + 2 * HOUR, DAY)).isLessThanOrEqualTo(NOW - 8 * DAY);
    }

    @Test
    void nightsOfAScheduleCountInFull() {
        List<Long> byDay = LongStream.rangeClosed(-10 * 24, 0)
                .filter(hour -> Math.floorMod(hour, 24) < 8)
                .mapToObj(hour -> NOW + hour * HOUR)
                .toList();
        assertThat(Pruner.limitMs(byDay, NOW, 7 * DAY)).isEqualTo(NOW - 7 * DAY);
    }
}
