package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Validation threads end when they are idle, and their native memory must not outlast them. */
@Tag("cluster")
class ThreadScratchTest {
    @Test
    void endingValidationThreadFreesItsTool() {
        CompletableFuture<Integer> freed = new CompletableFuture<>();
        ThreadScratch<Integer> scratch = new ThreadScratch<>(100, ByteBuffer::capacity, freed::complete);
        try (RequestWorkers workers = new RequestWorkers(1)) {
            workers.batches().execute(scratch::get);
        }
        assertThat(freed).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(100);
    }
}
