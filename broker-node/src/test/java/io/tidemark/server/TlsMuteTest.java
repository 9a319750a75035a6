package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.RawClient;
import io.tidemark.config.SecurityProtocol;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** U5.5, X20: a mute holds on a TLS listener too, although the TLS handler may ask for reads by itself. */
@Tag("cluster")
class TlsMuteTest {
    private static final ProduceRequest PRODUCE = new ProduceRequest(new ProduceRequestData(), (short) 12);

    @TempDir
    Path directory;

    private static byte[] requests(RawClient client, int count) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            bytes.writeBytes(client.frame(PRODUCE));
        }
        return bytes.toByteArray();
    }

    @Test
    void mutedClientThatGoesOnSendingIsNotRead() throws IOException {
        TlsFiles files = new TlsFiles(directory);
        AtomicLong sent = new AtomicLong();
        CompletableFuture<Void> sending;
        RawClient client;
        // The listener closes first: a TLS socket cannot be closed while a write blocks.
        try (OneListener listener = new OneListener(SecurityProtocol.SSL, files.server())) {
            listener.records = call -> {
                call.mute(3_600_000);
                call.respondEmpty();
            };
            client = files.connect(listener.port, null);
            byte[] many = requests(client, 2000);
            sending = CompletableFuture.runAsync(() -> {
                try {
                    while (sent.get() < 100 << 20) {
                        client.send(many);
                        sent.addAndGet(many.length);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            await().atMost(BrokerCluster.PATIENCE).until(() -> !listener.calls.isEmpty());
            AtomicLong seen = new AtomicLong();
            await().during(Duration.ofMillis(500))
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> seen.getAndSet(sent.get()) == sent.get());
            assertThat(sending).as("the client is blocked").isNotDone();
            assertThat(listener.calls).hasSize(1);
        }
        await().until(sending::isCompletedExceptionally);
        client.close();
    }

    @Test
    void heldRequestsOfAClosedConnectionAreHandedOverInOrder() throws IOException {
        TlsFiles files = new TlsFiles(directory);
        List<Integer> handled = new CopyOnWriteArrayList<>();
        try (OneListener listener = new OneListener(SecurityProtocol.SSL, files.server())) {
            listener.records = call -> {
                handled.add(call.header().correlationId());
                if (handled.size() % 1000 == 1) {
                    call.mute(300);
                }
                call.respondEmpty();
            };
            try (RawClient client = files.connect(listener.port, null)) {
                listener.seen(client); // also reads the session tickets, which would make the close a reset
                client.send(requests(client, 2000));
            }
            await().until(() -> listener.server.connectionCount() == 0);
            assertThat(handled).isEqualTo(IntStream.rangeClosed(1, 2000).boxed().toList());
        }
    }
}
