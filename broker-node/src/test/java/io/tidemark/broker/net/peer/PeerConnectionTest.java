package io.tidemark.broker.net.peer;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.net.ListenerSettings;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.NetSettings;
import io.tidemark.config.HostAddresses;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.node.MemoryBudget;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends requests to another broker: responses arrive with the memory of their records, and every failure ends the
 * connection.
 */
@Tag("cluster")
class PeerConnectionTest {
    private static final PeerSettings SETTINGS =
            new PeerSettings("peer", 2000, 10_000, 100 << 20, PeerSecurity.PLAINTEXT);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final NetServer server = new NetServer(NetSettings.defaults(2), failures::add);
    private final HostAddresses twoZones = new HostAddresses(PeerConnectionTest::zones);
    private final LoopHost loop = server.loops().get(0);

    @AfterEach
    void stop() {
        server.close();
        assertThat(failures).isEmpty();
    }

    private int serve(CallHandler handler) throws IOException {
        return server.bind(ListenerSettings.plaintext("L", "127.0.0.1", 0), handler);
    }

    private PeerConnection open(String host, int port, PeerSettings settings) {
        CompletableFuture<PeerConnection> opened = new CompletableFuture<>();
        loop.execute(() -> opened.complete(PeerConnection.open(loop, new Endpoint("L", host, port), settings)));
        return opened.join();
    }

    /** Collects outcomes, and retains the records of the responses. */
    private final class Outcome implements PeerCallback {
        final CompletableFuture<PeerResponse> response = new CompletableFuture<>();

        @Override
        public void answered(PeerResponse answer) {
            assertThat(loop.inLoop()).isTrue();
            answer.retainFrame();
            response.complete(answer);
        }

        @Override
        public void failed(Throwable cause) {
            response.completeExceptionally(cause);
        }

        Throwable cause() throws Exception {
            try {
                response.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                throw new AssertionError("was answered");
            } catch (ExecutionException e) {
                return e.getCause();
            }
        }
    }

    private Outcome send(PeerConnection connection) {
        Outcome outcome = new Outcome();
        FetchRequest request = new FetchRequest(
                new FetchRequestData().setMaxWaitMs(1).setClusterId(null), ApiKeys.FETCH.latestVersion());
        loop.execute(() -> connection.send(request, outcome));
        return outcome;
    }

    private static FetchResponse fetched(MemoryRecords records) {
        return FetchResponse.of(new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopicId(new Uuid(1, 1))
                        .setPartitions(List.of(new FetchResponseData.PartitionData()
                                .setPartitionIndex(0)
                                .setHighWatermark(1)
                                .setRecords(records))))));
    }

    private static MemoryRecords records(int bytes) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1L, null, new byte[bytes]));
    }

    @Test
    void answersComeInOrderWithTheirRecords() throws Exception {
        List<Call> calls = new CopyOnWriteArrayList<>();
        PeerConnection connection = open("127.0.0.1", serve(calls::add), SETTINGS);
        Outcome first = send(connection);
        Outcome second = send(connection);
        await().until(() -> calls.size() == 2);
        assertThat(calls.get(0).header().clientId()).isEqualTo("peer");
        calls.get(1).respond(fetched(records(2_000_000)));
        calls.get(0).respond(fetched(records(10)));
        check(first, records(10));
        check(second, records(2_000_000));
        assertThat(connection.usable()).isTrue();
        loop.execute(connection::close);
    }

    /** The fetches of many loops and leaders divide one share, and responses that exceed their portion take turns. */
    @Test
    void responsesOfManyConnectionsShareOneBudget() throws Exception {
        long share = MemoryBudget.ofProcess().replication();
        MemoryRecords batch = records((int) (share / 8));
        int port = serve(call -> call.respond(fetched(batch)));
        List<PeerConnection> connections = new ArrayList<>();
        long asked = CompletableFuture.supplyAsync(
                        () -> {
                            while (connections.size() < 12) {
                                connections.add(PeerConnection.open(
                                        loop,
                                        new Endpoint("L", "127.0.0.1", port),
                                        SETTINGS,
                                        server.memory().replication()));
                            }
                            connections.forEach(connection -> connection.portion(Integer.MAX_VALUE));
                            return connections.stream()
                                    .mapToLong(connection -> connection.portion(Integer.MAX_VALUE))
                                    .sum();
                        },
                        loop::execute)
                .join();
        assertThat(asked).isBetween(share / 4, share);

        List<Outcome> outcomes =
                new ArrayList<>(connections.stream().map(this::send).toList());
        await().until(() -> CompletableFuture.supplyAsync(
                        () -> connections.get(0).tight() && connections.get(0).portion(1 << 20) < 1 << 20,
                        loop::execute)
                .join());
        while (!outcomes.isEmpty()) {
            Outcome next = await().until(
                            () -> outcomes.stream()
                                    .filter(one -> one.response.isDone())
                                    .findAny(),
                            Optional::isPresent)
                    .orElseThrow();
            check(next, batch);
            outcomes.remove(next);
        }
        loop.execute(() -> connections.forEach(PeerConnection::close));
    }

    private static void check(Outcome outcome, MemoryRecords expected) throws Exception {
        PeerResponse response = outcome.response.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        MemoryRecords records = (MemoryRecords) ((FetchResponse) response.body())
                .data()
                .responses()
                .get(0)
                .partitions()
                .get(0)
                .records();
        assertThat(records).isEqualTo(expected);
        assertThat(records.buffer().isDirect()).isTrue();
        response.releaseFrame();
    }

    @Test
    void hostNameIsResolvedOffTheLoop() throws Exception {
        PeerConnection connection = open("localhost", serve(call -> call.respond(fetched(records(1)))), SETTINGS);
        check(send(connection), records(1));
        PeerConnection nowhere = open("no-such-host.invalid", 1, SETTINGS);
        assertThat(send(nowhere).cause()).isInstanceOf(UnknownHostException.class);
        assertThat(nowhere.usable()).isFalse();
    }

    @Test
    void refusedConnectionFailsPendingAndLaterRequests() throws Exception {
        PeerConnection connection = open("127.0.0.1", FreePorts.next(), SETTINGS);
        assertThat(send(connection).cause()).isInstanceOf(IOException.class);
        assertThat(connection.usable()).isFalse();
        assertThat(send(connection).cause()).isInstanceOf(IOException.class);
    }

    /** Opens a connection to a name with the addresses 127.0.0.2 and 127.0.0.1. */
    private PeerConnection openTwoZones(int port) {
        CompletableFuture<PeerConnection> opened = new CompletableFuture<>();
        loop.execute(() ->
                opened.complete(PeerConnection.open(loop, new Endpoint("L", "zones", port), SETTINGS, null, twoZones)));
        return opened.join();
    }

    @Test
    void secondAddressOfANameTakesTheRequestsIfTheFirstRefuses() throws Exception {
        int port = serve(call -> call.respond(fetched(records(10))));
        try (Socket deaf = new Socket()) {
            deaf.bind(new InetSocketAddress("127.0.0.2", port));
            check(send(openTwoZones(port)), records(10));
            try (Socket blocking = new HostAddresses(PeerConnectionTest::zones).connect("zones", port, 2_000)) {
                assertThat(blocking.getInetAddress().getHostAddress()).isEqualTo("127.0.0.1");
            }
        }
    }

    @Test
    void addressThatAcceptsButNeverAnswersComesLastNextTime() throws Exception {
        int port = serve(call -> call.respond(fetched(records(10))));
        server.bind(ListenerSettings.plaintext("M", "127.0.0.2", port), call -> call.closeConnection("test"));
        assertThat(send(openTwoZones(port)).cause()).isInstanceOf(IOException.class);
        for (int again = 0; again < 2; again++) {
            PeerConnection connection = openTwoZones(port);
            check(send(connection), records(10));
            loop.execute(connection::close);
        }
    }

    private static InetAddress[] zones(String name) throws UnknownHostException {
        return new InetAddress[] {InetAddress.getByName("127.0.0.2"), InetAddress.getByName("127.0.0.1")};
    }

    @Test
    void aClosedConnectionFailsEverythingPending() throws Exception {
        List<Call> calls = new CopyOnWriteArrayList<>();
        PeerConnection connection = open("127.0.0.1", serve(calls::add), SETTINGS);
        Outcome first = send(connection);
        Outcome second = send(connection);
        await().until(() -> calls.size() == 2);
        calls.get(0).closeConnection("test");
        assertThat(first.cause()).isInstanceOf(IOException.class);
        assertThat(second.cause()).isInstanceOf(IOException.class);
    }

    @Test
    void requestTimeoutEndsTheConnection() throws Exception {
        PeerConnection connection = open(
                "127.0.0.1", serve(call -> {}), new PeerSettings("peer", 2000, 50, 1 << 20, PeerSecurity.PLAINTEXT));
        assertThat(send(connection).cause())
                .hasMessageContaining("no answer to FETCH")
                .hasMessageContaining("50 ms");
        assertThat(connection.usable()).isFalse();
    }

    @Test
    void anUnreadableAnswerEndsTheConnection() throws Exception {
        try (ServerSocket impostor = new ServerSocket(0)) {
            PeerConnection connection = open("127.0.0.1", impostor.getLocalPort(), SETTINGS);
            Outcome outcome = send(connection);
            try (Socket accepted = impostor.accept()) {
                assertThat(accepted.getInputStream().read()).isZero(); // the request has come: its length begins
                accepted.getOutputStream().write(new byte[] {0, 0, 0, 6, 0, 0, 0, 0, 9, 9});
                assertThat(outcome.cause()).hasMessageContaining("not readable");
                assertThat(accepted.getInputStream().readAllBytes()).isNotEmpty(); // and ends: closed by us
            }
        }
    }
}
