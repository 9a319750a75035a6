package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc.RaftClientProtocolServiceImplBase;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Speaks a controller's protocol, answers as late as the test wants, and counts what it receives. */
final class SlowController implements AutoCloseable {
    static final long NEVER = Long.MAX_VALUE;

    /** @param connection counts from 1 */
    record Received(int connection, boolean write) {}

    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger requests = new AtomicInteger();
    final AtomicInteger writes = new AtomicInteger();

    volatile int connectionOfLastWrite;

    /** If false, it answers as during an election. */
    volatile boolean active = true;

    volatile ToLongFunction<Received> delayMs = request -> 0;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(Threads.daemon("slow"));
    private final int id;
    private final Server server;

    SlowController(int id) throws IOException {
        this.id = id;
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new RaftClientProtocolServiceImplBase() {
                    @Override
                    public StreamObserver<RaftClientRequestProto> unordered(
                            StreamObserver<RaftClientReplyProto> answers) {
                        return new Requests(connections.incrementAndGet(), answers);
                    }
                })
                .build()
                .start();
    }

    QuorumVoter voter() {
        return QuorumVoter.parseList(id + "@127.0.0.1:" + server.getPort()).get(0);
    }

    private final class Requests implements StreamObserver<RaftClientRequestProto> {
        private final int connection;
        private final StreamObserver<RaftClientReplyProto> answers;

        Requests(int connection, StreamObserver<RaftClientReplyProto> answers) {
            this.connection = connection;
            this.answers = answers;
        }

        @Override
        public void onNext(RaftClientRequestProto request) {
            long delay = delayMs.applyAsLong(new Received(connection, request.hasWrite()));
            requests.incrementAndGet();
            if (request.hasWrite()) {
                writes.incrementAndGet();
                connectionOfLastWrite = connection;
            }
            if (delay != NEVER) {
                thread.schedule(() -> answers.onNext(answer(request)), delay, TimeUnit.MILLISECONDS);
            }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
            thread.execute(answers::onCompleted);
        }
    }

    private RaftClientReplyProto answer(RaftClientRequestProto proto) {
        RaftClientRequest request = ClientProtoUtils.toRaftClientRequest(proto);
        RaftClientReply.Builder reply = RaftClientReply.newBuilder().setRequest(request);
        if (active) {
            reply.setSuccess().setMessage(Message.valueOf(ByteString.copyFrom(content(proto))));
        } else {
            reply.setException(new NotLeaderException(
                    RaftGroupMemberId.valueOf(request.getServerId(), request.getRaftGroupId()), null, List.of()));
        }
        return ClientProtoUtils.toRaftClientReplyProto(reply.build());
    }

    private static byte[] content(RaftClientRequestProto request) {
        return request.hasWrite()
                ? CommandCodec.encode(new QuorumReply.Answer(7, new QuorumReply.Done()))
                : QueryCodec.encode(new QuorumQuery.HeartbeatAnswer(ErrorCode.NONE, 1, true, false, false, 7, 0));
    }

    @Override
    public void close() {
        server.shutdownNow();
        thread.shutdownNow();
    }
}
