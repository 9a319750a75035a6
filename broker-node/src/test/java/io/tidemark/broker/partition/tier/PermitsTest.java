package io.tidemark.broker.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class PermitsTest {
    private final Permits permits = new Permits(Runnable::run, 10);

    @Test
    void oversizedCallerRunsAloneAndIsNotOvertaken() {
        assertThat(permits.take(4)).isDone();
        CompletableFuture<Void> large = permits.take(11);
        CompletableFuture<Void> small = permits.take(1);
        assertThat(large).isNotDone();
        permits.release(4);
        assertThat(large).isDone();
        assertThat(small).isNotDone();
        permits.release(11);
        assertThat(small).isDone();
    }

    @Test
    void callerThatKeepsItsPlaceComesFirst() {
        assertThat(permits.take(10)).isDone();
        CompletableFuture<Void> waiting = permits.take(1);
        CompletableFuture<Void> next = permits.takeNext();
        assertThat(next).isNotDone();
        permits.release(1);
        assertThat(next).isDone();
        assertThat(waiting).isNotDone();
    }

    @Test
    void failedTaskReturnsItsPermits() {
        assertThat(permits.with(10, () -> CompletableFuture.failedFuture(new IOException())))
                .isCompletedExceptionally();
        assertThat(permits.exhausted()).isFalse();
    }
}
