package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.QuorumRpc;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.SegmentFile;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that no controller takes its state from a damaged snapshot, and that it gets the state elsewhere. */
@Tag("cluster")
class SnapshotDamageTest {
    private static final String RETENTION = "900000000";
    private static final int ONLY = 101;

    @TempDir
    private Path folder;

    private QuorumHarness quorum;
    /** Of the controller that was started last. */
    private QuorumSettings settings;
    /** Null unless the quorum has TLS. */
    private TestNodes nodes;

    private interface Damage {
        void to(Path snapshot) throws IOException;
    }

    @AfterEach
    void nothingFailed() {
        quorum.close();
        if (nodes != null) {
            nodes.close();
        }
        assertThat(quorum.failures()).isEmpty();
    }

    @Test
    void damagedSnapshotIsRebuiltFromTheOwnFiles() throws Exception {
        start(1);
        List<Damage> damages = List.of(
                SnapshotDamageTest::flipABit,
                snapshot -> Files.write(snapshot, new byte[0]),
                snapshot -> Files.write(KeyframeFile.digestOf(snapshot), new byte[] {-1, -2}),
                snapshot -> Files.delete(KeyframeFile.digestOf(snapshot)),
                Files::delete);
        writeAndPurge();
        writeAndPurge();
        long producerIds = quorum.converged().nextProducerId();
        quorum.kill(ONLY);
        Path snapshot = latest(ONLY);
        SnapshotStore store = new SnapshotStore(snapshot.getParent());
        AppliedState sound = store.load();
        for (Damage damage : damages) {
            damage.to(snapshot);
            SnapshotRepair.run(settings);
            AppliedState rebuilt = store.load();
            assertThat(rebuilt.index()).isEqualTo(sound.index());
            assertThat(rebuilt.term()).isEqualTo(sound.term());
            assertThat(rebuilt.image().digest()).isEqualTo(sound.image().digest());
        }
        flipABit(snapshot);
        quorum.startNode(ONLY);
        assertSound(ONLY);

        quorum.kill(ONLY);
        empty(snapshot.getParent());
        quorum.startNode(ONLY);
        assertThat(quorum.leader().image().nextProducerId()).isEqualTo(producerIds);
        assertSound(ONLY);
    }

    @Test
    void onlyControllerWithoutAnotherCopyNamesTheFileAndTheRemedy() throws Exception {
        start(1);
        writeAndPurge();
        quorum.kill(ONLY);
        Path snapshot = damageEveryCopy(ONLY);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> quorum.startNode(ONLY))
                    .isInstanceOf(DirectoryException.class)
                    .hasMessageContainingAll(
                            snapshot.toString(), "is damaged", "Restore", "docs/operating/controllers.md");
        }
        assertThat(snapshot).exists();
    }

    @Test
    void stateComesFromAnotherControllerIfTheOwnFilesLackIt() throws Exception {
        nodes = QuorumHarness.RPC == QuorumRpc.GRPC ? new TestNodes(folder) : null;
        start(3);
        writeAndPurge();
        int damaged = quorum.follower().nodeId();
        int down = quorum.leader().nodeId();
        quorum.kill(damaged);
        quorum.kill(down);
        damageEveryCopy(damaged);
        // The repair needs no majority, and restores it.
        quorum.startNode(damaged);
        write();
        assertSound(damaged);

        quorum.startNode(down);
        quorum.kill(damaged);
        damageEveryCopy(damaged);
        writeAndPurge();
        writeAndPurge();
        for (QuorumServer other : quorum.servers()) {
            empty(quorum.directory(other.nodeId()).resolve(NodeFiles.HISTORY));
        }
        // No other controller has the state of that time, so the damaged one joins like a new one.
        quorum.startNode(damaged);
        assertSound(damaged);
        assertThat(quorum.leader().members().voters()).hasSize(3);
    }

    @Test
    void activeControllerReplacesADamagedSnapshotThatAFollowerNeeds() throws Exception {
        start(3);
        int away = quorum.follower().nodeId();
        quorum.kill(away);
        writeAndPurge();
        for (QuorumServer server : quorum.servers()) {
            flipABit(latest(server.nodeId()));
        }
        quorum.startNode(away);
        assertSound(away);
    }

    @Test
    void onlyControllerDoesNotStartWithoutTheEndOfItsLog() throws Exception {
        start(1);
        writeAndPurge();
        write();
        quorum.kill(ONLY);
        List<SegmentFile> log = logFiles(ONLY);
        assertThat(log).hasSizeGreaterThan(1);
        for (int newest = log.size() - 1; newest >= 0; newest--) {
            Files.delete(log.get(newest).path());
            assertThatThrownBy(() -> quorum.startNode(ONLY))
                    .isInstanceOf(DirectoryException.class)
                    .hasMessageContainingAll("has lost the end of its log", "Restore");
        }
    }

    @Test
    void controllerThatHasLostItsLogButNotItsSnapshotJoinsLikeANewOne() throws Exception {
        start(3);
        writeAndPurge();
        write();
        quorum.converged();
        int forgetful = quorum.follower().nodeId();
        quorum.kill(forgetful);
        for (SegmentFile file : logFiles(forgetful)) {
            Files.delete(file.path());
        }
        quorum.startNode(forgetful);
        assertThat(quorum.directory(forgetful).resolve(QuorumStorage.SET_ASIDE)).exists();
        assertSound(forgetful);
        assertThat(quorum.leader().members().voters()).hasSize(3);
    }

    private List<SegmentFile> logFiles(int id) throws IOException {
        return NodeFiles.scan(quorum.directory(id)).segments().stream()
                .filter(file -> file.path().getParent().endsWith(NodeFiles.CURRENT))
                .toList();
    }

    private void start(int controllers) throws IOException {
        quorum = new QuorumHarness(
                folder,
                controllers,
                id -> new ScriptedDecisions(),
                QuorumHarness.RPC,
                NodeClock.SYSTEM,
                this::adjusted);
        QuorumCommand.NewTopic topic =
                new QuorumCommand.NewTopic("orders", 1, 1, List.of(), Map.of("retention.ms", RETENTION));
        try (HarnessClient client = new HarnessClient(quorum, identity(ONLY))) {
            client.submit(new QuorumCommand.CreateTopics(List.of(topic), false, "me"));
        }
    }

    private QuorumSettings adjusted(QuorumSettings usual) {
        settings = QuorumHarness.securing(id -> new QuorumSettings.Security(identity(id), Map.of()))
                .apply(QuorumFaultTest.PURGING.apply(usual));
        return settings;
    }

    private Optional<NodeIdentity> identity(int id) {
        return Optional.ofNullable(nodes).map(issuer -> issuer.controller(id));
    }

    /** Fills more than one log file. */
    private void write() throws IOException {
        Map<String, String> large = Map.of("filler", "x".repeat(2_500));
        try (HarnessClient client = new HarnessClient(quorum, identity(ONLY))) {
            for (int i = 0; i < 4; i++) {
                QuorumCommand.NewTopic topic = new QuorumCommand.NewTopic(Uuids.random(), 1, 1, List.of(), large);
                client.submit(new QuorumCommand.CreateTopics(List.of(topic), false, "me"));
                quorum.order(new QuorumCommand.AllocateProducerIds(1, 1));
            }
        }
    }

    private void writeAndPurge() throws IOException {
        long before = quorum.leader().endIndex();
        write();
        quorum.converged();
        for (QuorumServer server : quorum.servers()) {
            Awaitility.await("a purged log").atMost(QuorumHarness.PATIENCE).until(() -> {
                server.takeSnapshot();
                return server.division().getRaftLog().getStartIndex() > before + 1;
            });
        }
    }

    private void assertSound(int id) {
        quorum.converged();
        assertThat(quorum.server(id).image().configs(ConfigResource.topic("orders")))
                .containsEntry("retention.ms", RETENTION);
    }

    private Path latest(int id) throws IOException {
        List<KeyframeFile> snapshots = NodeFiles.scan(quorum.directory(id)).keyframes();
        return snapshots.getLast().path();
    }

    /** Returns the latest snapshot. */
    private Path damageEveryCopy(int id) throws IOException {
        empty(quorum.directory(id).resolve(NodeFiles.HISTORY));
        for (KeyframeFile snapshot : NodeFiles.scan(quorum.directory(id)).keyframes()) {
            flipABit(snapshot.path());
        }
        return latest(id);
    }

    /** Turns the retention into 100000000, which leaves the snapshot readable. */
    private static void flipABit(Path snapshot) throws IOException {
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(RETENTION)] ^= 8;
        Files.write(snapshot, bytes);
    }

    private static void empty(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }
}
