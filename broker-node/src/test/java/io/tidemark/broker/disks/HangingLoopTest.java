package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.ConnectionSettings;
import io.tidemark.broker.net.RawClient;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.server.OneListener;
import io.tidemark.server.TlsFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener turns clients away while its only event loop hangs (D5). The drill disk-freezes uses a real disk. */
@Tag("cluster")
class HangingLoopTest {
    private static final int ANY = Integer.MAX_VALUE;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsAreTurnedAwayUntilTheLoopRunsAgain(boolean tls, @TempDir Path directory) throws Exception {
        TlsFiles files = new TlsFiles(directory);
        CompletableFuture<Void> frozen = new CompletableFuture<>();
        CompletableFuture<Void> thaw = new CompletableFuture<>();
        try (OneListener listener = tls
                        ? new OneListener(SecurityProtocol.SSL, files.server())
                        : new OneListener(SecurityProtocol.PLAINTEXT, Map.of());
                RawClient served = tls ? files.connect(listener.port, null) : new RawClient(listener.port)) {
            listener.server.limits(new ConnectionSettings(2, ANY, Map.of(), ANY, Map.of(), Map.of(), -1, "OTHER"));
            listener.seen(served);
            listener.server.loops().get(0).execute(() -> {
                frozen.complete(null);
                thaw.join();
            });
            frozen.join();
            served.send(OneListener.metadata());
            try (RawClient accepted = new RawClient(listener.port);
                    RawClient inBacklog = new RawClient(listener.port)) {
                await().until(() -> listener.server.connectionsByListener().get(OneListener.NAME) == 2);

                listener.server.turnClientsAway(true);
                assertThat(served.closedByPeer()).isTrue();
                assertThat(accepted.closedByPeer()).isTrue();
                assertThat(inBacklog.closedByPeer()).isTrue();
                try (RawClient late = new RawClient(listener.port)) {
                    assertThat(late.closedByPeer()).isTrue();
                }
            } finally {
                thaw.complete(null);
            }

            listener.server.turnClientsAway(false);
            await().until(() -> listener.server.connectionsByListener().get(OneListener.NAME) == 0);
            try (RawClient again = tls ? files.connect(listener.port, null) : new RawClient(listener.port)) {
                assertThat(listener.seen(again).encrypted()).isEqualTo(tls);
            }
        }
    }
}
