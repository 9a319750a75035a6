package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thread that waits for a disk uses no CPU, but it has no time for further loops. */
@Tag("cluster")
class BlockedThreadTest {
    @Test
    void threadThatIsBlockedGetsNoFurtherLoops() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        try (NetServer server = new NetServer(new NetSettings(2, 1, 1 << 20, 128, 1 << 20), failure -> {})) {
            server.threads().step(true).join();
            server.loops().get(0).execute(() -> {
                blocked.complete(null);
                disk.join();
            });
            blocked.join();

            for (int i = 0; i < 100 * ThreadDemand.QUIET_SAMPLES; i++) {
                server.threads().adapt();
            }
            int threads = server.threads().inUse();
            disk.complete(null);

            assertThat(threads).isEqualTo(2);
        }
    }
}
