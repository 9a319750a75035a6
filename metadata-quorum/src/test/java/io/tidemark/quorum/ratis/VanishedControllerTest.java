package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import io.tidemark.model.metadata.QuorumCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A controller's machine vanishes without closing its connections, and the controller returns on another one. */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
class VanishedControllerTest {
    @TempDir
    private Path folder;

    private final Map<Integer, Relay> relays = new HashMap<>();
    private QuorumHarness quorum;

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
                usual.electionTimeoutMaxMs(),
                usual.snapshotIntervalMs(),
                usual.snapshotBytes(),
                usual.segmentBytes(),
                usual.keptEntries(),
                usual.noOpIntervalMs(),
                usual.history(),
                usual.bootstrapConfigs(),
                usual.security());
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

    /** The other controllers commit an entry meanwhile. */
    private void vanish(int id) throws IOException {
        relays.get(id).silence();
        quorum.kill(id);
        try (HarnessClient client = new HarnessClient(quorum)) {
            client.submit(new QuorumCommand.AllocateProducerIds(1, 1));
        }
    }
}
