package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.QueryFrame;
import io.tidemark.node.Threads;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ClientMessageEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionHandler;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Flags;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameListenerDecorator;

/**
 * Turns each {@link QueryFrame} into a message of the call that carried its connection's first heartbeat or poll.
 * This is the outermost interceptor, so {@link PortGuard} and {@link Hangups} treat that message like any other. A
 * short answer returns as a frame. A long one and a refusal return as messages.
 */
final class FramedQueries implements ServerInterceptor {
    /** Frames have no flow control, so further ones are discarded while this many of a connection wait. */
    private static final int MOST_WAITING = 64;

    /** Far more than gRPC itself leaves unsent on a connection. */
    private static final int MOST_UNSENT_BYTES = 256 << 10;

    /** Longer than a poll waits, so that the next one finds its thread. */
    private static final int IDLE_THREAD_S = 5;

    /** The two ends that identify a connection. */
    private record Ends(SocketAddress remote, SocketAddress local) {}

    private final Map<Ends, Call<?, ?>> calls = new ConcurrentHashMap<>();

    /** A heartbeat may wait for a lock, which the threads of the sockets must not. Idle threads end by themselves. */
    private final Executor threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_THREAD_S,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Threads.daemon("framed-queries"));

    /** Called with each new connection, before it has read anything. */
    void accept(Http2ConnectionHandler connection) {
        Http2ConnectionDecoder decoder = connection.decoder();
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
            @Override
            public void onUnknownFrame(
                    ChannelHandlerContext context, byte type, int stream, Http2Flags flags, ByteBuf payload) {
                QueryFrame frame = QueryFrame.decode(type, payload.nioBuffer());
                Channel socket = context.channel();
                Call<?, ?> call = calls.get(new Ends(socket.remoteAddress(), socket.localAddress()));
                // A caller that does not read its answers gets no more.
                if (frame != null && call != null && socket.bytesBeforeWritable() < MOST_UNSENT_BYTES) {
                    call.received(context, frame);
                }
            }
        });
    }

    /** A failed write ends the connection, and with it the call. */
    private static void write(ChannelHandlerContext connection, QueryFrame frame) {
        connection.writeAndFlush(connection.alloc().ioBuffer().writeBytes(frame.encode()));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!RaftClientProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        Answers<Q, A> answers = new Answers<>(call);
        return new Call<>(answers, next.startCall(answers, headers));
    }

    /** Receives messages and frames. Its lock keeps gRPC's promise that a listener is called by one thread at a time. */
    private final class Call<Q, A> extends SimpleForwardingServerCallListener<Q> {
        private final Answers<Q, A> answers;
        private final Ends ends;
        private final Executor inOrder = MoreExecutors.newSequentialExecutor(threads);
        private final Semaphore places = new Semaphore(MOST_WAITING);

        /** The header of the first heartbeat or poll, which frames reuse. Null before it, and after the call. */
        private RaftRpcRequestProto first;

        Call(Answers<Q, A> answers, ServerCall.Listener<Q> next) {
            super(next);
            this.answers = answers;
            this.ends = new Ends(
                    answers.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                    answers.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        }

        @Override
        public synchronized void onMessage(Q message) {
            if (first == null
                    && message instanceof RaftClientRequestProto request
                    && !request.hasWrite()
                    && QueryFrame.carries(request.getMessage().getContent().toByteArray())) {
                first = request.getRpcRequest();
                calls.putIfAbsent(ends, this);
            }
            super.onMessage(message);
        }

        void received(ChannelHandlerContext connection, QueryFrame frame) {
            if (frame.isOffer()) {
                write(connection, frame);
            } else if (places.tryAcquire()) {
                inOrder.execute(() -> deliver(connection, frame));
            }
        }

        @SuppressWarnings("unchecked")
        private synchronized void deliver(ChannelHandlerContext connection, QueryFrame frame) {
            places.release();
            if (first != null) {
                answers.framed = new Framed(connection, frame.callId());
                answers.delivering = true;
                try {
                    super.onMessage((Q) message(frame));
                } finally {
                    answers.delivering = false;
                }
            }
        }

        private RaftClientRequestProto message(QueryFrame frame) {
            RaftClientRequestProto.Builder message = RaftClientRequestProto.newBuilder()
                    .setRpcRequest(first.toBuilder().setCallId(frame.callId()))
                    .setMessage(ClientMessageEntryProto.newBuilder().setContent(ByteString.copyFrom(frame.content())));
            if (frame.isPoll()) {
                message.setStaleRead(RaftClientRequest.staleReadRequestType(0).getStaleRead());
            } else {
                message.setRead(RaftClientRequest.readRequestType(true).getRead());
            }
            return message.build();
        }

        @Override
        public synchronized void onReady() {
            super.onReady();
        }

        @Override
        public synchronized void onHalfClose() {
            ended();
            super.onHalfClose();
        }

        @Override
        public synchronized void onComplete() {
            ended();
            super.onComplete();
        }

        @Override
        public synchronized void onCancel() {
            ended();
            super.onCancel();
        }

        private void ended() {
            first = null;
            calls.remove(ends, this);
        }
    }

    /** A request that came as a frame. */
    private record Framed(ChannelHandlerContext connection, long callId) {}

    private static final class Answers<Q, A> extends SimpleForwardingServerCall<Q, A> {
        /** The latest; null before the first. */
        private volatile Framed framed;

        /** True while a frame is passed on as a message. Guarded by the call's listener. */
        private boolean delivering;

        Answers(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A answer) {
            RaftClientReplyProto reply = (RaftClientReplyProto) answer;
            ByteString content = reply.getMessage().getContent();
            Framed request = framed;
            if (request != null
                    && request.callId() == reply.getRpcReply().getCallId()
                    && reply.getRpcReply().getSuccess()
                    && content.size() <= QueryFrame.MOST_BYTES) {
                write(request.connection(), new QueryFrame(request.callId(), content.toByteArray()));
            } else {
                super.sendMessage(answer);
            }
        }

        /** A frame has used none of the messages that gRPC may deliver, so it makes no room for one. */
        @Override
        public void request(int messages) {
            if (!delivering) {
                super.request(messages);
            }
        }
    }
}
