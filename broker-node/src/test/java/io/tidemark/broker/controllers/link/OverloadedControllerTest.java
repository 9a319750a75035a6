package io.tidemark.broker.controllers.link;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery.Heartbeat;
import io.tidemark.model.metadata.QuorumReply.Answer;
import io.tidemark.node.Uuids;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker does not add to the load of a controller that is late, and gets its requests through (B5). */
@Tag("long")
class OverloadedControllerTest {
    private static final int TIMEOUT_MS = 500;
    private static final int INTERVAL_MS = 50;
    private static final QuorumCommand COMMAND = new QuorumCommand.NoOp();

    private final AtomicInteger beats = new AtomicInteger();
    private SlowController controller;
    private QuorumLink link;

    @BeforeEach
    void start() throws IOException {
        controller = new SlowController(101);
    }

    @AfterEach
    void stop() {
        link.close();
        controller.close();
    }

    private static LinkSettings settings(SlowController... controllers) {
        List<QuorumVoter> voters =
                Stream.of(controllers).map(SlowController::voter).toList();
        return new LinkSettings(
                "broker-1",
                voters,
                Uuids.random(),
                QuorumRpc.GRPC,
                30_000,
                TIMEOUT_MS,
                INTERVAL_MS,
                1_000,
                Optional.empty());
    }

    private void sendHeartbeats() {
        link.heartbeats(() -> new Heartbeat(1, 1, 1, false, false), (answer, sent) -> beats.incrementAndGet());
    }

    /** Returns how many connections that took: the first may seem dead while the classes are loaded. */
    private int linkWithHeartbeats(SlowController... controllers) {
        link = new QuorumLink(settings(controllers));
        sendHeartbeats();
        await().atMost(PATIENCE).until(() -> beats.get() > 0);
        assertThat(link.submit(COMMAND)).succeedsWithin(PATIENCE);
        return controller.connections.get();
    }

    /** Each refused heartbeat is retried. The retries must not add up with the regular heartbeats that follow. */
    @Test
    void heartbeatsDoNotMultiplyDuringAnElection() {
        controller.active = false;
        controller.delayMs = request -> INTERVAL_MS;
        link = new QuorumLink(settings(controller));
        long start = System.nanoTime();
        sendHeartbeats();
        await().atMost(PATIENCE).until(() -> controller.requests.get() >= 150);

        int requests = controller.requests.get();
        long intervals = Duration.ofNanos(System.nanoTime() - start).toMillis() / INTERVAL_MS;
        assertThat(requests).as("a regular one and a retry").isLessThan((int) (3 * intervals));
        assertThat(controller.connections).as("a refusal closes none").hasValueLessThan(5);
    }

    @Test
    void commandGetsThroughAlthoughEveryAnswerIsLaterThanTheTimeout() {
        controller.delayMs = request -> 3 * TIMEOUT_MS;
        link = new QuorumLink(settings(controller));

        assertThat(link.submit(COMMAND)).succeedsWithin(PATIENCE);
        assertThat(controller.writes).hasValue(1);
    }

    /** A change of an ISR is sent once, and the controller's disk is busy. */
    @Test
    void singleAttemptWaitsForASlowCommitWhileHeartbeatsAreAnswered() {
        int connections = linkWithHeartbeats(controller);
        controller.delayMs = request -> request.write() ? 3 * TIMEOUT_MS : 0;

        assertThat(link.attempt(COMMAND)).succeedsWithin(PATIENCE);
        assertThat(controller.connections).hasValue(connections);
    }

    /** Ratis can leave the retry of a call unanswered for good. */
    @Test
    void callThatIsNeverAnsweredHarmsNoOther() {
        int connections = linkWithHeartbeats(controller);
        controller.delayMs = request -> request.write() ? SlowController.NEVER : 0;
        CompletableFuture<Answer> stuck = link.submit(COMMAND).toCompletableFuture();
        await().atMost(PATIENCE).until(() -> controller.writes.get() == 2);
        controller.delayMs = request -> request.write() ? TIMEOUT_MS / 2 : 0;

        for (int i = 0; i < 6; i++) {
            assertThat(link.attempt(COMMAND)).succeedsWithin(PATIENCE);
        }
        assertThat(stuck).isNotDone();
        assertThat(controller.writes).as("none is sent twice").hasValue(8);
        assertThat(controller.connections).hasValue(connections);
    }

    /** A firewall has forgotten the idle connection of the commands. */
    @Test
    void silentConnectionIsReplaced() {
        int connections = linkWithHeartbeats(controller);
        int forgotten = controller.connectionOfLastWrite;
        controller.delayMs = request -> request.connection() == forgotten ? SlowController.NEVER : 0;

        assertThat(link.submit(COMMAND)).succeedsWithin(PATIENCE);
        assertThat(controller.connections).hasValue(connections + 1);
    }

    @Test
    void commandLeavesAPausedControllerForTheNextOne() throws IOException {
        try (SlowController next = new SlowController(102)) {
            next.active = false;
            linkWithHeartbeats(controller, next);
            controller.delayMs = request -> SlowController.NEVER;
            next.active = true;

            assertThat(link.submit(COMMAND)).succeedsWithin(PATIENCE);
            assertThat(next.writes).hasValue(1);
        }
    }
}
