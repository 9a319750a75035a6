package io.tidemark.broker.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class CopyQuotaTest {

    @Test
    void uploadWaitsUntilEarlierOnesArePaidForAndIdleTimeSavesOneSecond() {
        CopyQuota quota = new CopyQuota();
        quota.elapsed(3_600_000, 100);
        assertThat(quota.admit(500)).isDone();
        CompletableFuture<Void> second = quota.admit(500);
        quota.elapsed(3_000, 100);
        assertThat(second).isNotDone();
        quota.elapsed(1_000, 100);
        assertThat(second).isDone();
        assertThat(quota.throttledMs()).isEqualTo(4_000);
    }
}
