package io.tidemark.broker.controllers.link;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.NodeRole;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.SecurityConfig;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.ScriptedDecisions;
import io.tidemark.tls.NodeIdentity;
import java.io.DataInputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller answers heartbeats without Ratis, and still refuses them whenever Ratis would (B5). */
@Tag("cluster")
class GrpcTransportTest {
    @TempDir
    private Path folder;

    /** One connection to a controller. */
    private static final class Line implements Transport.Listener, AutoCloseable {
        private final EventLoop thread = new NioEventLoopGroup(1).next();
        private final RaftClientRequest.Builder requests;
        private final Transport.Wire wire;
        private volatile CompletableFuture<RaftClientReply> answer = new CompletableFuture<>();

        Line(QuorumVoter to, String clusterId, Optional<NodeIdentity> identity) {
            LinkSettings settings = new LinkSettings("broker-1", List.of(to), clusterId, QuorumRpc.GRPC, 250, identity);
            wire = new GrpcTransport(settings, thread, thread).connect(to, this);
            requests = RaftClientRequest.newBuilder()
                    .setClientId(ClientId.randomId())
                    .setServerId(QuorumCaller.peerId(to))
                    .setGroupId(RaftGroupId.valueOf(Uuids.quorumGroup(clusterId)));
        }

        RaftClientReply beat(int broker) throws Exception {
            byte[] heartbeat = QueryCodec.encode(new QuorumQuery.Heartbeat(broker, Long.MAX_VALUE, -1, true, true));
            return ask(RaftClientRequest.readRequestType(true), heartbeat);
        }

        QuorumQuery.PollAnswer poll(long index) throws Exception {
            byte[] poll = QueryCodec.encode(new QuorumQuery.Poll(index, 0, 1 << 20));
            return QueryCodec.decodePoll(ask(RaftClientRequest.staleReadRequestType(0), poll)
                    .getMessage()
                    .getContent()
                    .toByteArray());
        }

        private RaftClientReply ask(RaftClientRequest.Type type, byte[] query) throws Exception {
            RaftClientRequest request = requests.setType(type)
                    .setCallId(QuorumCaller.newCall())
                    .setMessage(Message.valueOf(ByteString.copyFrom(query)))
                    .build();
            answer = new CompletableFuture<>();
            thread.execute(() -> wire.send(request));
            RaftClientReply reply = answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(reply.getCallId()).isEqualTo(request.getCallId());
            return reply;
        }

        long termOfAnswer(int broker) throws Exception {
            return QueryCodec.decodeHeartbeat(
                            beat(broker).getMessage().getContent().toByteArray())
                    .term();
        }

        @Override
        public void answered(RaftClientReply reply) {
            answer.complete(reply);
        }

        @Override
        public void failed(Throwable cause) {
            answer.completeExceptionally(cause);
        }

        @Override
        public void close() {
            thread.execute(wire::close);
            thread.shutdownGracefully();
        }
    }

    private static QuorumVoter active(QuorumHarness quorum) {
        int id = quorum.leader().nodeId();
        return quorum.voters().stream()
                .filter(voter -> voter.id() == id)
                .findAny()
                .orElseThrow();
    }

    @Test
    void controllerThatLostItsMajorityRefusesHeartbeatsAndAnswersPolls() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(folder, 1, id -> new ScriptedDecisions());
                Line line = new Line(active(quorum), quorum.clusterId(), Optional.empty())) {
            QuorumServer first = quorum.leader();
            assertThat(line.termOfAnswer(1)).isPositive();

            int second = quorum.another().id();
            quorum.join(second);
            quorum.kill(second);
            Awaitility.await("the loss of the majority").atMost(PATIENCE).until(() -> !first.leads());

            assertThat(line.beat(1).getException()).isInstanceOf(NotLeaderException.class);
            QuorumQuery.PollAnswer all = line.poll(0);
            assertThat(all.entries()).isNotEmpty();
            assertThat(line.poll(all.nextIndex()).nextIndex()).isGreaterThanOrEqualTo(all.nextIndex());
        }
    }

    @Test
    void heartbeatSpeaksOnlyForTheBrokerOfTheCertificate() throws Exception {
        try (TestNodes nodes = new TestNodes(folder);
                QuorumHarness quorum = QuorumHarness.secured(folder, 1, nodes, Map.of());
                NodeIdentity identity = NodeIdentity.ofNode(
                                new SecurityConfig(
                                        nodes.keys(nodes.issuer().issue("broker-1")), Optional.of("CONTROLLER")),
                                1,
                                Set.of(NodeRole.BROKER))
                        .orElseThrow();
                Line line = new Line(active(quorum), quorum.clusterId(), Optional.of(identity))) {
            assertThat(line.termOfAnswer(1)).isPositive();
            assertThatThrownBy(() -> line.beat(2)).hasStackTraceContaining("only the certificate of node 2");
        }
    }

    /** A broker of 0.4 offers to send heartbeats as frames of their own, and does so only if the offer comes back. */
    @Test
    void controllerIgnoresTheOfferOfFramesAndKeepsTheConnection() throws Exception {
        int settings = 4;
        int ping = 6;
        int offer = 0xf7;
        try (QuorumHarness quorum = new QuorumHarness(folder, 1, id -> new ScriptedDecisions());
                Socket socket = new Socket(active(quorum).host(), active(quorum).port())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            OutputStream out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            out.write(frameOfZeros(settings, 0));
            out.write(frameOfZeros(offer, 8));
            out.write(frameOfZeros(ping, 8));

            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (int type = -1; type != ping; ) {
                int lengthAndType = in.readInt();
                type = lengthAndType & 0xff;
                assertThat(type).isNotEqualTo(offer);
                in.skipNBytes(5 + (lengthAndType >>> 8));
            }
        }
    }

    private static byte[] frameOfZeros(int type, int length) {
        return ByteBuffer.allocate(9 + length).putInt(length << 8 | type).array();
    }

    @Test
    void brokerOfAnotherClusterIsRefused() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(folder, 1, id -> new ScriptedDecisions());
                Line line = new Line(active(quorum), "BBBBBBBBBBBBBBBBBBBBBA", Optional.empty())) {
            assertThatThrownBy(() -> line.beat(1)).hasCauseInstanceOf(GroupMismatchException.class);
        }
    }
}
