package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Bytes;
import io.tidemark.node.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Limits of the number of connections, of their idle time, and of the memory of their frames. */
@Tag("cluster")
class AdmissionTest {
    private static final int FOREVER = Integer.MAX_VALUE;
    private static final ApiVersionsRequest PING = new ApiVersionsRequest.Builder().build();

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<RawClient> clients = new ArrayList<>();
    /** Requests without a response, collected once {@link #hold} is set. */
    private final List<Call> held = new CopyOnWriteArrayList<>();

    private volatile boolean hold;
    private NetServer server;

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        if (server != null) {
            server.close();
        }
        assertThat(failures).isEmpty();
    }

    private int serve(ConnectionSettings limits) throws IOException {
        return serve(new NetServer(new NetSettings(2, 100 << 20, 128, 16 << 20), limits, failures::add), "CLIENTS");
    }

    private int serve(NetServer started, String listener) throws IOException {
        server = started;
        return server.bind(ListenerSettings.plaintext(listener, "127.0.0.1", 0), call -> {
            if (hold) {
                call.retainFrame();
                held.add(call);
            } else {
                call.respond(new ApiVersionsResponse(new ApiVersionsResponseData()));
            }
        });
    }

    private RawClient connect(int port) throws IOException {
        RawClient client = new RawClient(port);
        clients.add(client);
        return client;
    }

    private void isServed(RawClient client) throws IOException {
        assertThat(client.call(PING)).isInstanceOf(ApiVersionsResponse.class);
        // A loop notes the time of use after it has sent the response. The next client must not overtake that.
        server.loops().forEach(loop -> loop.eventLoop().submit(() -> {}).syncUninterruptibly());
    }

    private static ConnectionSettings limits(int max, int maxPerAddress, int perSecond, long maxIdleMs) {
        return new ConnectionSettings(
                max, maxPerAddress, Map.of(), perSecond, Map.of(), Map.of(), maxIdleMs, "BROKERS");
    }

    @Test
    void connectionAboveTheLimitWaitsUntilAnotherCloses() throws IOException {
        int port = serve(limits(3, FOREVER, FOREVER, -1));
        for (int i = 0; i < 3; i++) {
            isServed(connect(port));
        }
        RawClient fourth = connect(port); // connected by the kernel, not accepted yet
        fourth.send(PING);
        RawClient fifth = connect(port);
        fifth.send(PING);
        isServed(clients.get(0));
        assertThat(server.connectionCount()).isEqualTo(3);
        clients.get(1).close();
        assertThat(fourth.receive(PING, 0)).isInstanceOf(ApiVersionsResponse.class);
        assertThat(server.connectionCount()).isEqualTo(3);
        fourth.close();
        assertThat(fifth.receive(PING, 0)).isInstanceOf(ApiVersionsResponse.class);
    }

    @Test
    void brokerMayExceedTheLimitAndReplacesTheMostIdleClient() throws IOException {
        int port = serve(limits(2, FOREVER, FOREVER, -1));
        int brokers = serve(server, "BROKERS");
        RawClient silent = connect(port);
        isServed(silent);
        RawClient busy = connect(port);
        isServed(busy);
        isServed(connect(brokers));
        assertThat(silent.closedByPeer()).isTrue();
        isServed(busy);
    }

    /** Logs need the file descriptors, and an idle client can simply reconnect. */
    @Test
    void mostIdleConnectionsCloseWhenDescriptorsRunOut() throws Exception {
        int port = serve(limits(FOREVER, FOREVER, FOREVER, -1));
        // This client is silent longest, but it waits for a response and must stay.
        hold = true;
        RawClient waiting = connect(port);
        waiting.send(PING);
        await().until(() -> held.size() == 1);
        hold = false;
        List<RawClient> silent = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            silent.add(connect(port));
            isServed(silent.get(i));
        }
        server.room(6);
        // A new client is served as soon as another connection has become idle and is closed.
        for (int i = 0; i < 10; i++) {
            isServed(connect(port));
        }
        assertThat(server.connectionCount()).isLessThanOrEqualTo(6);
        for (RawClient client : silent) {
            assertThat(client.closedByPeer()).isTrue();
        }
        held.get(0).respond(new ApiVersionsResponse(new ApiVersionsResponseData()));
        assertThat(waiting.receive(PING, 0)).isInstanceOf(ApiVersionsResponse.class);
    }

    @Test
    void connectionAboveTheLimitOfItsAddressIsClosed() throws IOException {
        int port = serve(limits(FOREVER, 2, FOREVER, -1));
        isServed(connect(port));
        isServed(connect(port));
        assertThat(connect(port).closedByPeer()).isTrue();
        isServed(clients.get(0));
        clients.get(1).close();
        await().until(() -> server.connectionCount() == 1);
        await().untilAsserted(() -> isServed(connect(port)));
    }

    @Test
    void addressCanHaveItsOwnLimit() throws IOException {
        int port = serve(new ConnectionSettings(
                FOREVER, 0, Map.of(InetAddress.getByName("127.0.0.1"), 1), FOREVER, Map.of(), Map.of(), -1, "BROKERS"));
        isServed(connect(port));
        assertThat(connect(port).closedByPeer()).isTrue();
    }

    @Test
    void fullListenerDoesNotBlockAnother() throws IOException {
        int port = serve(new ConnectionSettings(
                FOREVER, FOREVER, Map.of(), FOREVER, Map.of("CLIENTS", 1), Map.of(), -1, "BROKERS"));
        int other = serve(server, "OTHERS");
        RawClient first = connect(port);
        isServed(first);
        RawClient second = connect(port);
        second.send(PING);
        isServed(connect(other));
        isServed(connect(other));
        assertThat(server.connectionCount()).isEqualTo(3);
        first.close();
        assertThat(second.receive(PING, 0)).isInstanceOf(ApiVersionsResponse.class);
    }

    @Test
    void changedLimitsApplyAtOnceAndKeepOpenConnections() throws IOException {
        int port = serve(limits(2, FOREVER, FOREVER, -1));
        isServed(connect(port));
        isServed(connect(port));
        RawClient waiting = connect(port);
        waiting.send(PING);
        isServed(clients.get(0));
        assertThat(server.connectionCount()).isEqualTo(2);
        server.limits(limits(3, FOREVER, FOREVER, -1));
        assertThat(waiting.receive(PING, 0)).isInstanceOf(ApiVersionsResponse.class);
        server.limits(limits(FOREVER, 1, FOREVER, -1));
        assertThat(connect(port).closedByPeer()).isTrue();
        for (int i = 0; i < 3; i++) {
            isServed(clients.get(i));
        }
    }

    @Test
    void connectionsAreAcceptedAtTheConfiguredRate() throws IOException {
        int port = serve(limits(FOREVER, FOREVER, 20, -1));
        long start = System.nanoTime();
        for (int i = 0; i < 40; i++) {
            isServed(connect(port));
        }
        // One second's worth of connections is accepted at once, the others at intervals of 50 ms. All are served in
        // the end.
        assertThat(System.nanoTime() - start).isGreaterThan(850_000_000L);
    }

    @Test
    void searchForIdleConnectionsIsRareWithoutALimit() {
        assertThat(NetServer.reviewMs(-1)).isEqualTo(5_000);
        assertThat(NetServer.reviewMs(600_000)).isEqualTo(5_000);
        assertThat(NetServer.reviewMs(1_000)).isEqualTo(250);
        assertThat(NetServer.reviewMs(0)).isEqualTo(50);
    }

    @Test
    void idleConnectionIsClosedUnlessItWaitsForAResponse() throws IOException {
        int port = serve(limits(FOREVER, FOREVER, FOREVER, 1_000));
        RawClient silent = connect(port);
        RawClient halfway = connect(port);
        halfway.send(new byte[] {0, 0});
        hold = true;
        RawClient waiting = connect(port);
        waiting.send(PING);
        await().until(() -> held.size() == 1);
        assertThat(silent.closedByPeer()).isTrue();
        assertThat(halfway.closedByPeer()).isTrue();
        await().until(() -> server.connectionCount() == 1);
        // The idle time of another connection passes too, while the first still waits.
        RawClient later = connect(port);
        assertThat(later.closedByPeer()).isTrue();
        held.get(0).respond(new ApiVersionsResponse(new ApiVersionsResponseData()));
        assertThat(waiting.receive(PING, 0)).isInstanceOf(ApiVersionsResponse.class);
        assertThat(waiting.closedByPeer()).isTrue();
    }

    @Test
    void requestWaitsUntilThereIsMemoryForIt() throws Exception {
        NetSettings settings = new NetSettings(2, 100 << 20, 128, 16 << 20);
        int port = serve(
                new NetServer(
                        settings,
                        ConnectionSettings.UNLIMITED,
                        new NetworkMemory(MemoryBudget.ofProcess(), settings.loops(), 12 << 20),
                        failures::add),
                "CLIENTS");
        hold = true;
        byte[] large = largeRequest(3 << 20);
        List<Thread> senders = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            RawClient client = connect(port);
            Thread sender = new Thread(() -> {
                try {
                    client.send(large);
                } catch (IOException e) {
                    failures.add(e);
                }
            });
            sender.start();
            senders.add(sender);
        }
        // Some requests are accepted and held, and one more exceeds the limit. The others cannot be read completely.
        await().until(() -> !held.isEmpty());
        await().until(() -> server.memory().requests().exhausted());
        assertThat(held.size()).isLessThanOrEqualTo(5);
        assertThat(server.memory().requests().used()).isLessThanOrEqualTo((12 << 20) + 6 * (4 << 10));
        for (int answered = 0; answered < 6; answered++) {
            int next = answered;
            await().until(() -> held.size() > next);
            held.get(answered).respond(new ApiVersionsResponse(new ApiVersionsResponseData()));
            held.get(answered).releaseFrame();
        }
        for (Thread sender : senders) {
            sender.join();
        }
        for (RawClient client : clients) {
            assertThat(client.receive()).isNotEmpty();
        }
        await().until(() -> server.memory().requests().used() == 0);
        assertThat(server.connectionCount()).isEqualTo(6);
    }

    @Test
    void largeRequestBehindAnUnansweredOneGivesWayWhenMemoryIsExhausted() throws Exception {
        int port = serveOnOneLoop(ConnectionSettings.UNLIMITED, 1);
        RawClient patient = largeRequestBehindAnUnansweredOne(port);
        await().until(() -> server.memory().requests().used() == 0); // it alone exceeds the limit
        connect(port).send(largeRequest(10 << 10));
        await().until(() -> server.memory().requests().exhausted());

        reviewAnHourLater();

        connect(port).send(largeRequest(10 << 10));
        await().until(() -> held.size() >= 2);
        assertThat(patient.closedByPeer()).isTrue();
    }

    @Test
    void largeRequestBehindAnUnansweredOneDoesNotKeepAClosedConnection() throws Exception {
        int port = serveOnOneLoop(limits(FOREVER, FOREVER, FOREVER, 60_000), 100 << 20);
        RawClient client = largeRequestBehindAnUnansweredOne(port);
        reviewAnHourLater();
        assertThat(held.get(0).connectionOpen()).isTrue();

        client.close();

        await().until(() -> {
            reviewAnHourLater();
            return server.connectionCount() == 0 && server.memory().requests().used() == 0;
        });
    }

    private int serveOnOneLoop(ConnectionSettings limits, long frameBytes) throws IOException {
        return serve(
                new NetServer(
                        NetSettings.defaults(1),
                        limits,
                        new NetworkMemory(MemoryBudget.ofProcess(), 1, frameBytes),
                        failures::add),
                "CLIENTS");
    }

    /** The first request stands for a fetch with a long wait, which keeps no memory. */
    private RawClient largeRequestBehindAnUnansweredOne(int port) throws Exception {
        hold = true;
        RawClient client = connect(port);
        client.send(Bytes.concat(client.frame(PING), largeRequest(10 << 10)));
        await().until(() -> held.size() == 1);
        held.get(0).releaseFrame();
        return client;
    }

    private void reviewAnHourLater() throws Exception {
        LoopHost loop = server.loops().get(0);
        loop.eventLoop()
                .submit(() -> server.closeIdle(loop, System.nanoTime() + TimeUnit.HOURS.toNanos(1)))
                .get();
    }

    /** An ApiVersions request with an unknown tagged field of that size. */
    private static byte[] largeRequest(int size) {
        ByteBuffer request = ByteBuffer.allocate(size + 100);
        request.putShort((short) 18)
                .putShort((short) 3)
                .putInt(0)
                .putShort((short) -1)
                .put((byte) 0);
        request.put((byte) 2).put((byte) 'c').put((byte) 2).put((byte) '1');
        request.put((byte) 1).put((byte) 99);
        org.apache.kafka.common.utils.internals.ByteUtils.writeUnsignedVarint(size, request);
        request.position(request.position() + size);
        return RawClient.frame(request.flip());
    }
}
