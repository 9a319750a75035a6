package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A connection changes between two event loops: its requests keep their order, and its end frees its memory. */
@Tag("cluster")
class MovingConnectionTest {
    private static final FetchRequest FETCH = new FetchRequest(new FetchRequestData(), (short) 17);
    private static final int REQUESTS = 200;

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<Integer> answeredOn = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> targetGoesOn = new CompletableFuture<>();
    private NetServer server;
    private int port;

    @AfterEach
    void nothingIsLeft() {
        targetGoesOn.complete(null);
        try {
            await().untilAsserted(() -> {
                assertThat(server.connectionCount()).isZero();
                assertThat(server.memory().requests().used()).isZero();
            });
        } finally {
            server.close();
        }
        assertThat(failures).isEmpty();
    }

    private RawClient serve(int threads, CallHandler handler) throws IOException {
        server = new NetServer(new NetSettings(2, threads, 1 << 20, 128, 1 << 20), failures::add);
        port = server.bind(ListenerSettings.plaintext("L", "127.0.0.1", 0), handler);
        return new RawClient(port);
    }

    private void answerOnTheOtherLoop(Call call) {
        Runnable answer = () -> {
            answeredOn.add(server.loops().get(call.loopIndex()).inLoop() ? call.loopIndex() : -1);
            call.respond(FetchResponse.of(new FetchResponseData()));
        };
        if (!call.moveTo(1 - call.loopIndex(), answer)) {
            answer.run();
        }
    }

    private static void sendTogether(RawClient client, int count) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            bytes.writeBytes(client.frame(FETCH));
        }
        client.send(bytes.toByteArray());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void requestsBehindAMoveAreAnsweredInOrderOnTheNewLoop(int threads) throws IOException {
        try (RawClient client = serve(threads, this::answerOnTheOtherLoop)) {
            sendTogether(client, REQUESTS);

            for (int i = 0; i < REQUESTS; i++) {
                client.receive(FETCH, i);
            }
            assertThat(answeredOn).hasSize(REQUESTS).startsWith(1).doesNotContain(-1);
        }
    }

    @Test
    void connectionMovesWhileItsLoopsChangeTheirThreads() throws IOException {
        try (RawClient client = serve(1, this::answerOnTheOtherLoop)) {
            for (int i = 0; i < REQUESTS; i++) {
                client.send(FETCH);
                CompletableFuture<Void> change = server.threads().step(i % 2 == 0);
                client.receive(FETCH, i);
                change.join();
            }
            assertThat(answeredOn).contains(0, 1).doesNotContain(-1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void brokerClosesTheConnectionBeforeItHasLeft(int threads) throws IOException {
        try (RawClient client = serve(threads, call -> {
            answerOnTheOtherLoop(call);
            call.closeConnection("the test ends it");
        })) {
            sendTogether(client, 3);

            assertThat(client.closedByPeer()).isTrue();
            assertThat(answeredOn).isEmpty();
        }
    }

    @Test
    void clientClosesTheConnectionBetweenTheLoops() throws IOException {
        stuckBetweenTheLoops().close();
    }

    @Test
    void clientIsTurnedAwayBetweenTheLoops() throws IOException {
        try (RawClient client = stuckBetweenTheLoops()) {
            server.turnClientsAway(true);

            assertThat(client.closedByPeer()).isTrue();
        }
    }

    /** Returns a client whose connection has left loop 0, and waits for loop 1. */
    private RawClient stuckBetweenTheLoops() throws IOException {
        CompletableFuture<Call> moving = new CompletableFuture<>();
        RawClient client = serve(2, call -> {
            moving.complete(call);
            answerOnTheOtherLoop(call);
        });
        server.loops().get(1).execute(targetGoesOn::join);
        sendTogether(client, 3);
        await().until(() -> moving.isDone() && moving.join().loopIndex() == 1);
        return client;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void clientsCloseAtAnyMomentOfAMove(int threads) throws IOException {
        serve(threads, this::answerOnTheOtherLoop).close();
        for (int i = 0; i < REQUESTS; i++) {
            try (RawClient client = new RawClient(port)) {
                client.call(FETCH);
                sendTogether(client, 1 + i % 3);
            }
        }
    }
}
