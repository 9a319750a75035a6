package io.tidemark.broker.core.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each offset has one byte, and the age of a unit counts from its end offset. The time is 100. */
@Tag("core")
class LeaderViewTest {
    static final RetentionLimit NEVER = new RetentionLimit(-1, -1);
    static final TierLimits LIMITS = new TierLimits(1, 30, 5, 1_000, 1, 1, 3, 1_000, 1_000, 1_000);

    /** The store has the offsets up to 40, and the disk those from 20 to 85, in segments of 10. */
    static final class Log {
        long remoteEnd = 40;
        long logStart;
        long localStart = 20;
        long decided = 85;
        long undamaged = Long.MAX_VALUE;
        long lostTo;
        long completeFrom;
        long compactedTo;
        long retentionLimit = 85;
        long nowMs = 100;
        boolean uploads = true;
        RetentionLimit lag = new RetentionLimit(0, -1);
        RetentionLimit local = NEVER;
        RetentionLimit retention = NEVER;
        List<RetentionUnit> segments = tens(20, 80);

        LeaderView view() {
            return new LeaderView(
                    new TierPointer(
                            7, "m7", 0, remoteEnd, 20, 0, remoteEnd, 10, remoteEnd, Settlement.NONE, compactedTo),
                    new LeaderView.Policy(uploads, lag, local, retention),
                    new LeaderView.Offsets(
                            logStart, localStart, decided, undamaged, lostTo, retentionLimit, completeFrom),
                    segments,
                    65,
                    nowMs);
        }
    }

    private final Log log = new Log();

    private static List<RetentionUnit> tens(long from, long to) {
        return LongStream.range(from / 10, to / 10)
                .mapToObj(i -> new RetentionUnit(10 * i, 10 * i + 10, 10, 10 * i + 10))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 40", "20, 0, 40", "21, 0, 20", "40, 0, 20", "30, 30, 40"})
    void disksKeepTheRecordsOfAMissingObject(long missingTo, long logStart, long localStart) {
        log.local = new RetentionLimit(0, 0);
        log.logStart = logStart;
        log.lostTo = 40;
        TierSchedule schedule = new TierSchedule(LIMITS);
        schedule.missingTo(missingTo);
        assertThat(schedule.releasable(log.view(), 40)).isEqualTo(localStart);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            at most three segments        | 40 | 0  | 85 | 99 | 0  | -1 | 40 | 70
            a segment is there in part    | 45 | 0  | 85 | 99 | 0  | -1 | 40 | 70
            deleted records stay out      | 40 | 63 | 85 | 99 | 0  | -1 | 60 | 80
            an open transaction           | 40 | 0  | 59 | 99 | 0  | -1 | 40 | 50
            damage                        | 40 | 0  | 85 | 60 | 0  | -1 | 40 | 60
            a lag by age                  | 40 | 0  | 85 | 99 | 45 | -1 | 40 | 50
            a lag by size that ends first | 40 | 0  | 85 | 99 | 45 | 25 | 40 | 60
            an endless lag                | 40 | 0  | 85 | 99 | -1 | -1 | 0  | 0
            """)
    void roundTakesTheSegmentsThatAreDue(
            String name,
            long remoteEnd,
            long logStart,
            long decided,
            long undamaged,
            long lagMs,
            long lagBytes,
            long from,
            long to) {
        log.remoteEnd = remoteEnd;
        log.logStart = logStart;
        log.decided = decided;
        log.undamaged = undamaged;
        log.lag = new RetentionLimit(lagMs, lagBytes);
        assertThat(log.view().uploads(LIMITS)).as(name).isEqualTo(tens(from, to));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            no limit                     | -1 | -1 | 100 | 20 | 0  | 20
            by age                       | 65 | -1 | 100 | 20 | 0  | 30
            by size                      | -1 | 55 | 100 | 20 | 0  | 30
            never beyond the remote end  | 0  | 0  | 100 | 20 | 0  | 40
            a wrong clock                | 0  | -1 | -1  | 20 | 0  | 20
            the leader has started over  | -1 | -1 | 100 | 40 | 0  | 40
            no replica has a whole copy  | -1 | -1 | 100 | 20 | 30 | 30
            """)
    void localStartFollowsLocalRetention(
            String name, long ms, long bytes, long nowMs, long onDisk, long lostTo, long expected) {
        log.local = new RetentionLimit(ms, bytes);
        log.nowMs = nowMs;
        log.localStart = onDisk;
        log.lostTo = lostTo;
        assertThat(log.view().localStart(40)).as(name).isEqualTo(expected);
    }

    @Test
    void segmentsFromTheFutureOrWithoutTimestampsLeaveTheDisks() {
        log.local = new RetentionLimit(50, -1);
        log.segments = List.of(new RetentionUnit(20, 30, 10, Long.MAX_VALUE), new RetentionUnit(30, 40, 10, -1));
        assertThat(log.view().localStart(40)).isEqualTo(40);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            by age                            | 75 | -1 | 40 | 100 | 85 | 20
            by size                           | -1 | 65 | 40 | 100 | 85 | 20
            one byte short                    | -1 | 66 | 40 | 100 | 85 | 10
            unknown objects stay              | 65 | -1 | 10 | 100 | 85 | 10
            unknown objects expire together   | 55 | -1 | 0  | 100 | 85 | 40
            the disk alone has enough         | -1 | 45 | 0  | 100 | 85 | 40
            a wrong clock                     | 0  | -1 | 40 | -1  | 85 | 0
            retention rests                   | 0  | 0  | 40 | 100 | 0  | 0
            """)
    void retentionCountsBothTiers(
            String name, long ms, long bytes, long knownTo, long nowMs, long limit, long expected) {
        log.retention = new RetentionLimit(ms, bytes);
        log.nowMs = nowMs;
        log.retentionLimit = limit;
        assertThat(log.view().expiredTo(tens(0, knownTo))).as(name).isEqualTo(expected);
    }

    @Test
    void retentionNeverLeavesLessThanItsSizeHoweverTheTiersOverlap() {
        for (log.remoteEnd = 20; log.remoteEnd <= 85; log.remoteEnd++) {
            for (int closedTo = 20; closedTo <= 80; closedTo += 10) {
                log.segments = tens(20, closedTo);
                for (int bytes = 0; bytes <= 85; bytes++) {
                    log.retention = new RetentionLimit(-1, bytes);
                    assertThat(85 - log.view().expiredTo(tens(0, log.remoteEnd)))
                            .isGreaterThanOrEqualTo(bytes);
                }
            }
        }
    }

    @Test
    void deletedRecordsAreNoGap() {
        log.localStart = 50;
        assertThat(log.view().hasGap()).isTrue();
        log.logStart = 50;
        assertThat(log.view().hasGap()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            within one segment           | 20 | 30 | 0  | 0  | 0  | 85 | true
            across segments              | 25 | 38 | 0  | 0  | 0  | 85 | true
            partly gone from the disk    | 15 | 30 | 0  | 0  | 0  | 85 | false
            deleted by retention         | 20 | 30 | 30 | 0  | 0  | 85 | false
            compacted on the disk        | 20 | 30 | 0  | 21 | 0  | 85 | false
            compacted in the store       | 20 | 30 | 0  | 0  | 21 | 85 | false
            a transaction lacks its end  | 20 | 30 | 0  | 0  | 0  | 29 | false
            its segment is still open    | 70 | 82 | 0  | 0  | 0  | 85 | false
            """)
    void lostObjectIsUploadedAgainOnlyFromTheSameRecords(
            String name,
            long first,
            long end,
            long logStart,
            long completeFrom,
            long compactedTo,
            long decided,
            boolean expected) {
        log.logStart = logStart;
        log.completeFrom = completeFrom;
        log.compactedTo = compactedTo;
        log.decided = decided;

        assertThat(log.view().canUploadAgain(new RetentionUnit(first, end, 1, 1)))
                .as(name)
                .isEqualTo(expected);
    }

    /** G2.20. The objects end at 10, 20, 30 and 40, and the third one arrived at the time 90. */
    @ParameterizedTest
    @CsvSource({"true, 99, 20", "true, 19, 10", "true, 0, 0", "false, 99, 40"})
    void anUnsetRetentionSparesNewAndUnreadObjects(boolean unset, long unreadFrom, long expiredTo) {
        log.retention = new RetentionLimit(50, -1, unset, unreadFrom);
        List<RetentionUnit> objects = new ArrayList<>(tens(0, 40));
        objects.set(2, new RetentionUnit(20, 30, 10, 30, 90));
        assertThat(log.view().expiredTo(objects)).isEqualTo(expiredTo);
    }
}
