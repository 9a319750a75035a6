package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class StableOffsetWatchTest {
    private static final PartitionId ORDERS = new PartitionId(new TopicId(1, 2), 0);

    private long nowMs;
    private final StableOffsetWatch watch =
            new StableOffsetWatch(() -> new MonoTime(nowMs), hold -> "at " + hold.stableOffset());

    private void heldAt(long offset, long ms) {
        nowMs = ms;
        watch.saw(Map.of(
                ORDERS,
                new StableOffsetWatch.Held("orders-0", new StableOffsetHold(offset, 1, null), new MonoTime(ms))));
    }

    private long longestMs() {
        List<Number> values = new ArrayList<>();
        watch.collect(metric -> values.add(metric.value()));
        return values.get(0).longValue();
    }

    @Test
    void offsetThatStandsForFiveMinutesIsAWarningUntilTheTransactionEnds() {
        heldAt(7, 0);
        heldAt(7, 300_000);
        assertThat(watch.warnings()).isEmpty();
        heldAt(7, 315_000);
        assertThat(watch.warnings())
                .singleElement()
                .asString()
                .startsWith("orders-0: a transaction has blocked readers for 5")
                .contains(": at 7. See ");
        assertThat(longestMs()).isEqualTo(315_000);

        watch.saw(Map.of());
        assertThat(watch.warnings()).isEmpty();
        assertThat(longestMs()).isZero();
    }

    @Test
    void transactionsThatFollowEachOtherBlockNobody() {
        heldAt(7, 0);
        heldAt(8, 200_000);
        heldAt(9, 400_000);
        assertThat(watch.warnings()).isEmpty();
        assertThat(longestMs()).isZero();
    }
}
