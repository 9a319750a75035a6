package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.files.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyRpcProxy;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches the syncs of real controllers with the JDK's flight recorder. */
@Tag("cluster")
class QuorumSyncTest {
    @TempDir
    private Path folder;

    private interface Step {
        void take() throws IOException;
    }

    @Test
    void newLogFilesReceivedSnapshotsAndVotesAreSynced() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(
                folder, 3, id -> new ScriptedDecisions(), QuorumRpc.GRPC, NodeClock.SYSTEM, QuorumFaultTest.PURGING)) {
            int leader = quorum.leader().nodeId();
            int away = quorum.follower().nodeId();
            long missed = quorum.leader().endIndex();
            quorum.kill(away);
            assertThat(syncedBy(() -> purgeBeyond(missed + 1, quorum)))
                    .as("new log files")
                    .contains(group(quorum, leader).resolve("current"));

            Path group = group(quorum, away);
            assertThat(syncedBy(() -> {
                        quorum.startNode(away);
                        quorum.converged();
                    }))
                    .as("a received snapshot")
                    .anyMatch(path -> path.startsWith(group.resolve("tmp"))
                            && path.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .anyMatch(path -> path.getParent().equals(group.resolve("tmp")))
                    .contains(group);

            onlyVotesAreSynced(quorum, leader, away);
        }
    }

    @Test
    void votesAreSyncedWithNettyToo() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(
                folder, 3, id -> new ScriptedDecisions(), QuorumRpc.NETTY, NodeClock.SYSTEM, QuorumFaultTest.PURGING)) {
            onlyVotesAreSynced(
                    quorum, quorum.leader().nodeId(), quorum.follower().nodeId());
        }
    }

    /** A pre-vote changes no file, and a sync on a busy disk can take longer than a candidate waits. */
    private void onlyVotesAreSynced(QuorumHarness quorum, int candidate, int voter) throws IOException {
        quorum.converged();
        quorum.servers().stream()
                .map(QuorumServer::nodeId)
                .filter(id -> id != voter)
                .forEach(quorum::kill);
        Path current = group(quorum, voter).resolve("current");
        assertThat(syncedBy(() -> askForVote(quorum, candidate, voter, false)))
                .as("a vote")
                .contains(current);
        assertThat(syncedBy(() -> askForVote(quorum, candidate, voter, true)))
                .as("a pre-vote")
                .doesNotContain(current);
    }

    private static void purgeBeyond(long index, QuorumHarness quorum) throws IOException {
        try (HarnessClient client = new HarnessClient(quorum)) {
            for (int i = 0; i < 60; i++) {
                client.submit(new QuorumCommand.AllocateProducerIds(1, 1));
            }
        }
        for (QuorumServer server : quorum.servers()) {
            Awaitility.await("a purged log").atMost(QuorumHarness.PATIENCE).until(() -> {
                server.takeSnapshot();
                return server.division().getRaftLog().getStartIndex() > index;
            });
        }
    }

    private static void askForVote(QuorumHarness quorum, int candidate, int voter, boolean preVote) throws IOException {
        QuorumServer server = quorum.server(voter);
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(PreVote.header(
                        server.division(), RatisProperties.peerId(candidate), RatisProperties.peerId(voter)))
                .setCandidateTerm(server.status().term() + 1)
                // A candidate that lacks a received snapshot is refused before anything is stored.
                .setCandidateLastEntry(TermIndex.valueOf(server.status().term(), Integer.MAX_VALUE)
                        .toProto())
                .setPreVote(preVote)
                .build();
        if (quorum.rpc() == QuorumRpc.NETTY) {
            sendWithNetty(server.division().getPeer(), request);
        } else {
            sendWithGrpc(server.division().getPeer(), request);
        }
    }

    private static void sendWithNetty(RaftPeer to, RequestVoteRequestProto request) throws IOException {
        try (NettyRpcProxy.PeerMap peers = new NettyRpcProxy.PeerMap("test", new RaftProperties())) {
            peers.addRaftPeers(List.of(to));
            peers.getProxy(to.getId())
                    .send(
                            request.getServerRequest(),
                            RaftNettyServerRequestProto.newBuilder()
                                    .setRequestVoteRequest(request)
                                    .build());
        }
    }

    private static void sendWithGrpc(RaftPeer to, RequestVoteRequestProto request) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(to.getAddress()).usePlaintext().build();
        try {
            RaftServerProtocolServiceGrpc.newBlockingStub(channel).requestVote(request);
        } finally {
            channel.shutdownNow();
        }
    }

    private static Path group(QuorumHarness quorum, int id) {
        return QuorumStorage.root(quorum.directory(id))
                .resolve(Uuids.quorumGroup(quorum.clusterId()).toString());
    }

    private List<Path> syncedBy(Step step) throws IOException {
        Path file = folder.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            // Java's recorder pools repeated paths, and only a thread that has recorded before resets that pool for
            // a new recording. Without this sync, one on a new thread could be recorded without its path.
            Folders.sync(folder);
            step.take();
            recording.dump(file);
        }
        return RecordingFile.readAllEvents(file).stream()
                .map(event -> Objects.requireNonNullElse(event.getString("path"), "/not-recorded"))
                .map(Path::of)
                .toList();
    }
}
