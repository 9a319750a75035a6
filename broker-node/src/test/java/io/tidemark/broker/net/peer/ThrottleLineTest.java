package io.tidemark.broker.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Throttled partitions fetch in turn: they reach the rate, share it evenly, and cause no burst (R4.23). */
@Tag("core")
class ThrottleLineTest {
    private static final int MOST_BYTES = 1 << 20;

    private record Answer(long atMs, int partition, int bytes) {}

    private final ReplicationQuota quota = new ReplicationQuotas().follower();
    private final Set<Integer> freed = new HashSet<>();
    private final Deque<Integer> ready = new ArrayDeque<>();
    private final ThrottleLine<Integer> line =
            new ThrottleLine<>(quota, MOST_BYTES, n -> !freed.contains(n), ready::add);

    @ParameterizedTest
    @CsvSource({"1, 10, 1", "1, 10, 40", "20, 1, 1", "20, 30, 2", "20, 100, 30", "100, 400, 1"})
    void partitionsShareTheRateWithoutBursts(int partitions, long megabytesPerSecond, int roundTripMs) {
        quota.rate(megabytesPerSecond * 1_000_000);
        IntStream.range(0, partitions).forEach(ready::add);
        Deque<Answer> underWay = new ArrayDeque<>();
        long[] received = new long[partitions];
        for (long nowMs = 0; nowMs < 60_000; nowMs++) {
            while (!underWay.isEmpty() && underWay.peek().atMs() <= nowMs) {
                Answer answer = underWay.remove();
                quota.moved(answer.bytes(), nowMs);
                received[answer.partition()] += answer.bytes();
                ready.add(answer.partition());
            }
            line.advance(nowMs);
            int before = underWay.size();
            for (Integer partition = ready.poll(); partition != null; partition = ready.poll()) {
                if (line.admits(partition, nowMs)) {
                    underWay.add(new Answer(nowMs + roundTripMs, partition, quota.portion(MOST_BYTES, nowMs)));
                }
            }
            assertThat(underWay.size() - before).as("fetches at once").isLessThanOrEqualTo(1);
        }
        double share = 60.0 * quota.rate() / partitions;
        LongStream.of(received).forEach(bytes -> assertThat(bytes / share).isBetween(0.95, 1.05));
    }

    @Test
    void waitEndsWhenTheQuotaNoLongerApplies() {
        quota.rate(0);
        IntStream.range(0, 4).forEach(n -> assertThat(line.admits(n, 0)).isFalse());
        line.remove(0);
        freed.add(2);
        assertThat(line.nextDeadlineMs(0)).isEqualTo(500);
        line.advance(500);
        assertThat(ready).containsExactly(2);

        quota.rate(ReplicationQuota.UNLIMITED);
        line.advance(1_000);
        assertThat(ready).containsExactly(2, 1, 3);
        assertThat(line.nextDeadlineMs(1_000)).isEqualTo(Long.MAX_VALUE);
    }
}
