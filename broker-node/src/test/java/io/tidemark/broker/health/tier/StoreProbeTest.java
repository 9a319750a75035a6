package io.tidemark.broker.health.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class StoreProbeTest {
    private final List<CompletableFuture<Void>> calls = new ArrayList<>();
    private long nowMs = -2_000;
    private final StoreProbe probe = new StoreProbe(this::call, () -> nowMs);

    private CompletableFuture<Void> call() {
        calls.add(new CompletableFuture<>());
        return calls.getLast();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            probe.tick();
        }
    }

    @Test
    void anIdleBrokerSendsNoProbe() {
        pass(60);
        assertThat(calls).isEmpty();
        assertThat(probe.failure()).isEmpty();
    }

    @Test
    void aFrozenStoreGetsOneProbeAndFailsAfterFiveSeconds() {
        CompletableFuture<Void> verdict = probe.check();
        pass(4);
        assertThat(probe.check()).isNotDone();
        assertThat(probe.failure()).isEmpty();

        pass(1);
        assertThat(verdict).isDone();
        assertThat(probe.failure()).contains(new StoreProbe.Failure(5_000, "it does not answer"));

        calls.get(0).complete(null);
        pass(10);
        assertThat(probe.failure()).isEmpty();
        assertThat(calls).hasSize(1);
    }

    @Test
    void oneFailedProbeIsNoFailureOfTheStore() {
        CompletableFuture<Void> verdict = probe.check();
        calls.get(0).completeExceptionally(new IOException("status 503"));
        pass(1);
        calls.get(1).complete(null);

        assertThat(verdict).isDone();
        pass(10);
        assertThat(probe.failure()).isEmpty();
    }

    @Test
    void aLastingFailureHasTheReasonOfTheLastProbe() {
        probe.check();
        for (int i = 0; i < 6; i++) {
            calls.get(i).completeExceptionally(new IOException("refused " + i));
            pass(1);
        }
        assertThat(probe.failure()).contains(new StoreProbe.Failure(6_000, "refused 5"));
    }
}
