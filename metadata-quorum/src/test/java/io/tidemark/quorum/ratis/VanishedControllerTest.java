package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import io.tidemark.model.metadata.QuorumCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A controller vanishes: with its machine, which closes no connection, or as a process, whose connections end at once. */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
class VanishedControllerTest {
    @TempDir
    private Path folder;

    private final Map<Integer, Relay> relays = new HashMap<>();
    private QuorumHarness quorum;
    private boolean timersOfRatisRun = true;

    @BeforeEach
    void start() {
        quorum = new QuorumHarness(
                folder, 3, id -> new ScriptedDecisions(), QuorumRpc.GRPC, NodeClock.SYSTEM, this::behindRelay);
    }

    private QuorumSettings behindRelay(QuorumSettings usual) {
        relays.computeIfAbsent(usual.nodeId(), id -> new Relay(usual.self().port()));
        return new QuorumSettings(
                usual.nodeId(),
                usual.voters(),
                Relay.BEHIND,
                usual.clusterId(),
                usual.directory(),
                usual.rpc(),
                usual.electionTimeoutMinMs(),
                timersOfRatisRun ? usual.electionTimeoutMaxMs() : Integer.MAX_VALUE / 2,
                usual.snapshotIntervalMs(),
                usual.snapshotBytes(),
                usual.segmentBytes(),
                usual.keptEntries(),
                usual.noOpIntervalMs(),
                usual.history(),
                usual.security(),
                usual.rack());
    }

    @AfterEach
    void stop() throws IOException {
        for (Relay relay : relays.values()) {
            relay.close();
        }
        quorum.close();
        assertThat(quorum.failures()).isEmpty();
    }

    @Test
    void returnedControllerReceivesTheLog() throws IOException {
        int moved = quorum.follower().nodeId();
        vanish(moved);
        quorum.startNode(moved);
        assertThat(quorum.converged().nextProducerId()).isEqualTo(ScriptedDecisions.BLOCK);
    }

    @Test
    void returnedControllerIsAskedForItsVote() throws IOException {
        int candidate = quorum.leader().nodeId();
        int lost = quorum.follower().nodeId();
        int moved = relays.keySet().stream()
                .filter(id -> id != candidate && id != lost)
                .findFirst()
                .orElseThrow();
        try (QuorumAdmin admin = quorum.admin()) {
            admin.transfer(lost);
        }
        vanish(moved);
        quorum.kill(lost);
        // Its log is too short to win, and the candidate still has its old connection to it.
        quorum.startNode(moved);
        assertThat(quorum.leader().nodeId()).isEqualTo(candidate);
        assertThat(quorum.converged().nextProducerId()).isEqualTo(ScriptedDecisions.BLOCK);
    }

    /** In a rolling restart, the next active controller needs the one that has just returned for its majority. */
    @Test
    void followerHasNoOldConnectionToAReturnedFollower() throws IOException {
        int moved = quorum.follower().nodeId();
        QuorumServer leader = quorum.leader();
        QuorumServer other = quorum.servers().stream()
                .filter(server -> server != leader && server.nodeId() != moved)
                .findFirst()
                .orElseThrow();
        Runnable reachesIt = () -> Awaitility.await("an answer to the other follower")
                .atMost(Duration.ofSeconds(20))
                .ignoreExceptions()
                .until(() -> !PreVote.ask(
                        other.division(), RatisProperties.peerId(moved), TermIndexProto.getDefaultInstance()));
        reachesIt.run();
        vanish(moved);
        quorum.startNode(moved);
        reachesIt.run();
    }

    @Test
    void followerStandsForElectionAfterTheLeaderHasHungUp() {
        List<QuorumServer> followers = followersWithoutTimers();
        QuorumServer leader = quorum.leader();
        long term = termOf(leader);

        followers.forEach(follower -> relays.get(follower.nodeId()).silence());
        quorum.kill(leader.nodeId());
        followers.forEach(follower -> relays.get(follower.nodeId()).hangUp());

        Awaitility.await("a new term")
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> followers.stream().allMatch(follower -> termOf(follower) > term));
    }

    @Test
    void followerThatAloneHasLostTheLeaderBeginsNoTerm() throws IOException {
        QuorumServer cutOff = followersWithoutTimers().get(0);
        long term = termOf(cutOff);

        relays.get(cutOff.nodeId()).close();
        awaitIdleEntry();

        assertThat(termOf(cutOff)).isEqualTo(term);
    }

    /** The test holds the lock that an append holds while it changes the log (R7.104). */
    @Test
    void followerDoesNotStandForElectionDuringAnAppend() {
        List<QuorumServer> followers = followersWithoutTimers();
        QuorumServer first = followers.get(0);
        QuorumServer leader = quorum.leader();
        long term = termOf(leader);
        followers.forEach(follower -> relays.get(follower.nodeId()).silence());
        quorum.kill(leader.nodeId());

        // A follower that has granted a pre-vote refuses the next one for an election timeout, so this one waits
        // longer.
        try (Succession succession = new Succession(first.division(), first.peerCalls(), 3_000)) {
            synchronized (first.peerCalls()) {
                relays.get(followers.get(1).nodeId()).hangUp();
                succession.hungUp(RatisProperties.peerId(leader.nodeId()));
                Awaitility.await()
                        .atMost(QuorumHarness.PATIENCE)
                        .until(() -> waitsToStand(first) || termOf(first) > term);
                assertThat(termOf(first)).isEqualTo(term);
            }
            Awaitility.await("a new term").atMost(QuorumHarness.PATIENCE).until(() -> termOf(first) > term);
        }
    }

    private static boolean waitsToStand(QuorumServer follower) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread ->
                        thread.getKey().getName().startsWith("controller-" + follower.nodeId() + "-succession"))
                .flatMap(thread -> Stream.of(thread.getValue()))
                .anyMatch(frame -> frame.getMethodName().equals("stand"));
    }

    /** Restarts the followers such that only {@link Succession} lets them stand for election. */
    private List<QuorumServer> followersWithoutTimers() {
        int leader = quorum.leader().nodeId();
        List<Integer> others =
                relays.keySet().stream().filter(id -> id != leader).sorted().toList();
        timersOfRatisRun = false;
        for (int id : others) {
            quorum.kill(id);
            quorum.startNode(id);
            quorum.order(new QuorumCommand.AllocateProducerIds(1, 1));
            quorum.converged();
        }
        // The shorter timeout for the first election is over by then.
        awaitIdleEntry();
        QuorumServer active = quorum.leader();
        return quorum.servers().stream().filter(server -> server != active).toList();
    }

    /** A leader writes an empty entry after some seconds without others. */
    private void awaitIdleEntry() {
        long index = quorum.order(new QuorumCommand.AllocateProducerIds(1, 1)).index();
        Awaitility.await("an empty entry")
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> quorum.leader().image().tip() > index);
    }

    private static long termOf(QuorumServer server) {
        return server.division().getInfo().getCurrentTerm();
    }

    /** The other controllers commit an entry meanwhile. */
    private void vanish(int id) throws IOException {
        relays.get(id).silence();
        quorum.kill(id);
        try (HarnessClient client = new HarnessClient(quorum)) {
            client.submit(new QuorumCommand.AllocateProducerIds(1, 1));
        }
    }
}
