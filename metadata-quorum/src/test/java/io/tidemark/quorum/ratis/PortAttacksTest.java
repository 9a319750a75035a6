package io.tidemark.quorum.ratis;

import static org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.getInstallSnapshotMethod;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.TestNodes;
import io.tidemark.tls.Certificates;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attacks on a controller's port that a valid certificate does not stop. The controller decides after each one. */
@Tag("cluster")
class PortAttacksTest {
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int END_OF_HEADERS = 4;
    private static final int CANCEL = 8;

    private static TestNodes nodes;
    private static QuorumHarness quorum;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        nodes = new TestNodes(folder);
        quorum = QuorumHarness.secured(folder, 2, nodes, Map.of());
    }

    @AfterEach
    void controllerStillDecides() throws IOException {
        quorum.leader();
        try (HarnessClient client = new HarnessClient(quorum, Optional.of(nodes.identity("operator-a")))) {
            assertThat(client.submit(new QuorumCommand.NoOp()).error()).isEqualTo(ErrorCode.NONE);
        }
        assertThat(quorum.failures()).isEmpty();
    }

    @AfterAll
    static void stop() {
        quorum.close();
        nodes.close();
    }

    private static int port() {
        return quorum.voters().get(0).port();
    }

    /** X5: the attacker speaks HTTP/2 itself, since the transport's client would obey the limits. */
    @Test
    void connectionThatResetsStreamsWithoutEndIsClosed() throws IOException {
        Certificates own = nodes.certificates("broker-1");
        try (SSLSocket socket = (SSLSocket) own.context().getSocketFactory().createSocket(TestNodes.HOST, port())) {
            SSLParameters parameters = own.parameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(30_000);
            ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
            bytes.put("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            frame(bytes, SETTINGS, 0, 0, new byte[0]);
            for (int i = 0; i < 201; i++) {
                frame(bytes, HEADERS, END_OF_HEADERS, 2 * i + 1, headers());
                frame(bytes, RESET, 0, 2 * i + 1, new byte[] {0, 0, 0, CANCEL});
            }
            socket.getOutputStream().write(bytes.array(), 0, bytes.position());
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                    .contains("too_many_rststreams");
        }
    }

    private static void frame(ByteBuffer to, int type, int flags, int stream, byte[] content) {
        to.putInt(content.length << 8 | type).put((byte) flags).putInt(stream).put(content);
    }

    /** Returns the headers of a call as literals of HPACK, each a zero and two texts behind their lengths. */
    private static byte[] headers() {
        String path = "/" + RaftClientProtocolServiceGrpc.getUnorderedMethod().getFullMethodName();
        StringBuilder block = new StringBuilder();
        for (List<String> header : List.of(
                List.of(":method", "POST"),
                List.of(":scheme", "https"),
                List.of(":authority", TestNodes.HOST),
                List.of(":path", path),
                List.of("content-type", "application/grpc"),
                List.of("te", "trailers"))) {
            block.append('\0');
            header.forEach(text -> block.append((char) text.length()).append(text));
        }
        return block.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** X5. */
    @Test
    void handshakesThatStopHoldNoThread() throws IOException {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                stalled.add(new Socket(TestNodes.HOST, port()));
                stalled.get(i).getOutputStream().write(new byte[] {0x16, 3, 3, 0x10, 0, 1});
            }
            controllerStillDecides();
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    /** X8: a leader of a later term announces a snapshot far ahead, and sends none or a part of it. */
    @Test
    void emptyOrCutSnapshotIsRefused() throws InterruptedException {
        FileChunkProto half = FileChunkProto.newBuilder()
                .setFilename("sm/snapshot.9_9000")
                .setData(ByteString.copyFromUtf8("half"))
                .build();
        SnapshotChunkProto empty = SnapshotChunkProto.newBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .setTermIndex(TermIndexProto.newBuilder().setTerm(9).setIndex(9_000))
                .setTotalSize(8)
                .setDone(true)
                .build();
        InstallSnapshotRequestProto bare = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(PortMessages.to(quorum, 101).fromController(102))
                .setLeaderTerm(9)
                .build();
        List<InstallSnapshotRequestProto> requests = new ArrayList<>(List.of(bare));
        for (SnapshotChunkProto.Builder part : List.of(
                empty.toBuilder(),
                empty.toBuilder()
                        .setTotalSize(0)
                        .addFileChunks(half.toBuilder().clearData().setDone(true)),
                empty.toBuilder().setTotalSize(4).addFileChunks(half),
                empty.toBuilder().addFileChunks(half.toBuilder().setDone(true)))) {
            requests.add(bare.toBuilder().setSnapshotChunk(part).build());
        }
        try (PortCaller caller = new PortCaller(quorum.voters().get(0), nodes.certificates("controller-102"))) {
            for (InstallSnapshotRequestProto request : requests) {
                assertThat(caller.send(getInstallSnapshotMethod(), request).getDescription())
                        .endsWith("the snapshot is empty or cut");
            }
            // Ratis itself finds a wrong digest.
            SnapshotChunkProto.Builder damaged = empty.toBuilder()
                    .setTotalSize(4)
                    .addFileChunks(half.toBuilder().setDone(true).setFileDigest(ByteString.copyFrom(new byte[16])));
            Status status = caller.send(
                    getInstallSnapshotMethod(),
                    bare.toBuilder().setSnapshotChunk(damaged).build());
            assertThat(status.getDescription()).contains("MD5 mismatch");
        }
    }

    /** X8. */
    @Test
    void snapshotCannotBeWrittenOutsideItsDirectory() throws InterruptedException {
        String uuid = UUID.randomUUID().toString();
        try (PortCaller caller = new PortCaller(quorum.voters().get(0), nodes.certificates("controller-102"))) {
            for (List<String> idAndFile : List.of(
                    List.of(uuid + "/../../..", "sm/planted"),
                    List.of(uuid, "sm/../../planted"),
                    List.of(uuid, "/planted"))) {
                InstallSnapshotRequestProto request = InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(PortMessages.to(quorum, 101).fromController(102))
                        .setLeaderTerm(9)
                        .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                                .setRequestId(idAndFile.get(0))
                                .setTermIndex(
                                        TermIndexProto.newBuilder().setTerm(9).setIndex(9_000))
                                .addFileChunks(FileChunkProto.newBuilder()
                                        .setFilename(idAndFile.get(1))
                                        .setData(ByteString.copyFromUtf8("planted"))))
                        .build();
                assertThat(caller.send(getInstallSnapshotMethod(), request).getDescription())
                        .endsWith("outside the data directory");
            }
        }
    }
}
