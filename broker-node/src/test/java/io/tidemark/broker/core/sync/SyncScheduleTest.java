package io.tidemark.broker.core.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When logs are synced in the background, and at what cost (G2.9). */
@Tag("core")
class SyncScheduleTest {
    private static final long RUN_MS = 400_000;

    /** The key 0 has the first place in the period, and the key 1 the 25th of 40. */
    @ParameterizedTest
    @CsvSource({
        // bound, key, written, due
        "5000, 0,     0, 4000",
        "5000, 0,  3999, 4000",
        "5000, 0,  4000, 8000",
        "5000, 0, -4001, -4000",
        "5000, 1,     0, 2400",
        "5000, 1,  2400, 6400",
        "1000, 1,     0,  480",
        "   1, 1,     7,    8",
        "2147483647, 0, 0, 1717986917"
    })
    void logIsDueAtItsNextPlace(long boundMs, int key, long writtenMs, long dueMs) {
        SyncSchedule<String> schedule = new SyncSchedule<>(boundMs, 1, 1);
        schedule.add("log", key, writtenMs);

        assertThat(schedule.nextDeadlineMs()).isEqualTo(dueMs);
        assertThat(schedule.take(dueMs - 1)).isNull();
        assertThat(schedule.take(dueMs)).isEqualTo("log");
        assertThat(schedule.nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
    }

    /** The logs are those of one loop and disk. All are first written at the same moment, and then without a pause. */
    @ParameterizedTest
    @CsvSource({
        // logs, loops, disks, ms for a sync, oldest write at most, syncs a second at most
        "   1, 1, 1,  900,  5000,   1",
        "  48, 1, 1,    5,  5000,  12",
        "  48, 1, 1,  250,  5000,  12",
        "1000, 1, 1,    5,  5000, 250",
        " 125, 8, 1,    5,  5000,  32",
        " 250, 2, 4,    5,  5000,  63",
        // Too many logs.
        "9000, 1, 1,    5, 37000, 251",
        "1125, 8, 1,    5, 37000,  32",
        // A slow disk.
        "1000, 1, 1,   40, 10500, 100",
        "  48, 1, 1, 1000, 14000,   4"
    })
    void timeGrowsRatherThanCost(int logs, int loops, int disks, long syncMs, long oldestMs, long perSecond) {
        record Sync(int log, long beganMs, long writtenMs) {}
        SyncSchedule<Integer> schedule = new SyncSchedule<>(5_000, loops, disks);
        long[] writtenMs = new long[logs];
        for (int log = 0; log < logs; log++) {
            schedule.add(log, log * loops, 0);
        }
        ArrayDeque<Sync> running = new ArrayDeque<>();
        long syncs = 0;
        long longestMs = 0;
        for (long nowMs = 0; nowMs <= RUN_MS; nowMs++) {
            while (!running.isEmpty() && running.element().beganMs() + syncMs <= nowMs) {
                Sync done = running.remove();
                longestMs = Math.max(longestMs, nowMs - done.writtenMs());
                schedule.ended();
                schedule.add(done.log(), done.log() * loops, done.beganMs());
            }
            for (Integer log = schedule.take(nowMs); log != null; log = schedule.take(nowMs)) {
                schedule.began(nowMs);
                running.add(new Sync(log, nowMs, writtenMs[log]));
                writtenMs[log] = nowMs;
                syncs++;
            }
        }
        assertThat(syncs).isLessThanOrEqualTo(perSecond * (RUN_MS / 1_000 + 1));
        assertThat(longestMs).isLessThanOrEqualTo(oldestMs);
        assertThat(Arrays.stream(writtenMs).min().orElseThrow())
                .as("no log is left out")
                .isGreaterThanOrEqualTo(RUN_MS - oldestMs);
    }

    @Test
    void partitionsThatAreWrittenTogetherAreSpreadOverThePeriod() {
        SyncSchedule<Integer> schedule = new SyncSchedule<>(5_000, 1, 1);
        for (int log = 0; log < 48; log++) {
            schedule.add(log, 12_345 + log, 0);
        }
        Map<Long, Integer> due = new HashMap<>();
        for (int log = 0; log < 48; log++) {
            due.merge(schedule.nextDeadlineMs(), 1, Integer::sum);
            schedule.take(4_000);
        }
        assertThat(due.values()).allMatch(count -> count <= 2);
    }

    @Test
    void hangingSyncsStopTheScheduleUntilOneEnds() {
        SyncSchedule<Integer> schedule = new SyncSchedule<>(5_000, 1, 1);
        for (int log = 0; log < 10; log++) {
            schedule.add(log, 0, log * 4_000L);
        }
        for (int log = 0; log < SyncSchedule.MOST_RUNNING; log++) {
            assertThat(schedule.take(60_000)).isEqualTo(log);
            schedule.began(60_000);
        }
        assertThat(schedule.nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(schedule.take(600_000)).isNull();

        schedule.ended();
        assertThat(schedule.take(600_000)).isEqualTo(SyncSchedule.MOST_RUNNING);
    }
}
