package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Throttles on real sockets: muted connections (U5.5), and new connections that are held unread (U5.8). */
@Tag("cluster")
class MuteTest {
    private static final ApiVersionsRequest PING = new ApiVersionsRequest.Builder().build();
    private static final int FOR_EVER_MS = 3_600_000;
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final AtomicInteger handled = new AtomicInteger();
    private final NetServer server = new NetServer(
            NetSettings.defaults(1),
            new ConnectionSettings(NO_LIMIT, NO_LIMIT, Map.of(), NO_LIMIT, Map.of(), Map.of(), -1, "BROKERS"),
            failures::add);

    @AfterEach
    void stop() {
        server.close();
        assertThat(failures).isEmpty();
    }

    private int serve(String listener, CallHandler handler) throws IOException {
        return server.bind(ListenerSettings.plaintext(listener, "127.0.0.1", 0), call -> {
            handled.incrementAndGet();
            handler.handle(call);
        });
    }

    private static void pong(Call call) {
        call.respond(new ApiVersionsResponse(new ApiVersionsResponseData()));
    }

    private static CallHandler muting(int ms, CallHandler then) {
        return call -> {
            call.mute(ms);
            then.handle(call);
        };
    }

    private static byte[] pings(RawClient client, int count) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            bytes.writeBytes(client.frame(PING));
        }
        return bytes.toByteArray();
    }

    @Test
    void requestsThatWereReadTogetherWaitForEachMute() throws IOException {
        List<Long> times = new CopyOnWriteArrayList<>();
        try (RawClient client = new RawClient(serve("L", call -> {
            times.add(System.nanoTime());
            call.mute(200);
            call.mute(1); // a shorter throttle does not end a longer one
            pong(call);
        }))) {
            client.send(pings(client, 3));
            for (int i = 0; i < 3; i++) {
                client.receive(PING, i);
            }
        }
        for (int i = 1; i < 3; i++) {
            assertThat(TimeUnit.NANOSECONDS.toMillis(times.get(i) - times.get(i - 1)))
                    .isGreaterThanOrEqualTo(200);
        }
    }

    /** X20: the response leaves at once, and a client that goes on sending fills only the buffers of the kernel. */
    @Test
    void mutedClientThatGoesOnSendingIsNotRead() throws IOException {
        int port = serve("L", muting(FOR_EVER_MS, MuteTest::pong));
        try (RawClient other = new RawClient(port);
                SocketChannel client = SocketChannel.open(new InetSocketAddress("127.0.0.1", port))) {
            client.configureBlocking(false);
            ByteBuffer many = ByteBuffer.wrap(pings(other, 10_000));
            await().pollInterval(Duration.ofMillis(1))
                    .during(Duration.ofMillis(200))
                    .until(() -> client.write(many.hasRemaining() ? many : many.rewind()) == 0);
            await().until(() -> client.read(ByteBuffer.allocate(100)) > 0);
            assertThat(handled).hasValue(1);
            assertThat(server.memory().requests().used()).as("one read").isLessThanOrEqualTo(16 << 10);
            assertThat(other.call(PING)).isInstanceOf(ApiVersionsResponse.class);
        }
    }

    /** A producer with acks=0 closes its connection as soon as it has written its records. */
    @Test
    void heldRequestsOfAClosedConnectionAreHandedOverAtTheirPace() throws IOException {
        long start = System.nanoTime();
        try (RawClient client = new RawClient(serve("L", call -> {
            if (handled.get() % 1000 == 1) {
                call.mute(200);
            }
            call.respondEmpty();
        }))) {
            client.send(pings(client, 2500));
        }
        await().until(() -> handled.get() == 2500);
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).isGreaterThanOrEqualTo(600);
        await().until(() ->
                server.connectionCount() == 0 && server.memory().requests().used() == 0);
    }

    /** U5.8. */
    @Test
    void connectionAboveTheRateOfItsAddressIsHeldAndClosed() throws IOException {
        int clients = serve("CLIENTS", MuteTest::pong);
        int brokers = serve("BROKERS", MuteTest::pong);
        server.throttleAddresses(address -> 300);
        long start = System.nanoTime();
        try (RawClient client = new RawClient(clients);
                RawClient broker = new RawClient(brokers)) {
            client.send(PING);
            assertThat(client.closedByPeer()).isTrue();
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).isGreaterThanOrEqualTo(300);
            assertThat(handled).hasValue(0);
            assertThat(broker.call(PING)).isInstanceOf(ApiVersionsResponse.class);
        }
    }

    @Test
    void heldConnectionsAreBoundedAndEndWithTheListener() throws IOException {
        int port = serve("CLIENTS", MuteTest::pong);
        server.throttleAddresses(address -> FOR_EVER_MS);
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i <= HeldConnections.MOST; i++) {
                clients.add(new RawClient(port));
            }
            assertThat(clients.get(HeldConnections.MOST).closedByPeer()).isTrue();
            server.unbind();
            assertThat(clients.get(0).closedByPeer()).isTrue();
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }
}
