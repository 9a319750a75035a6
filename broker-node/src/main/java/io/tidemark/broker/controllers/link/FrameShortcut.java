package io.tidemark.broker.controllers.link;

import io.tidemark.model.codec.QueryFrame;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionHandler;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Flags;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameListenerDecorator;

/**
 * Sends the heartbeats and polls of one gRPC connection as {@link QueryFrame}s, if its controller takes them. It makes
 * the offer after the first answer. Used on the thread of the socket only, except {@link #newSocket}.
 */
final class FrameShortcut {
    private final Transport.Listener listener;
    private volatile Channel socket;

    /** Null until the offer is made. */
    private ChannelHandlerContext connection;

    private boolean accepted;

    /** The last request that fits into a frame but went as a message; null before the first. */
    private RaftClientRequest lastMessage;

    /** True until {@link #lastMessage} is answered. A frame could overtake it. */
    private boolean awaited;

    FrameShortcut(Transport.Listener listener) {
        this.listener = listener;
    }

    /** Called by gRPC for each address of the controller that it tries. */
    Channel newSocket() {
        Channel created = new NioSocketChannel();
        socket = created;
        return created;
    }

    /** Returns false if the caller must send the request as a message. */
    boolean send(RaftClientRequest request) {
        byte[] content =
                request.isReadOnly() ? request.getMessage().getContent().toByteArray() : null;
        if (content == null || !QueryFrame.carries(content)) {
            return false;
        }
        if (!accepted || awaited) {
            lastMessage = request;
            awaited = true;
            return false;
        }
        write(new QueryFrame(request.getCallId(), content));
        return true;
    }

    /** Called with each answer that comes as a message. */
    void answered(long callId) {
        if (awaited && callId == lastMessage.getCallId()) {
            awaited = false;
            if (connection == null) {
                offer();
            }
        }
    }

    private void offer() {
        connection = socket.pipeline().context(Http2ConnectionHandler.class);
        // A socket that has just closed has no handlers.
        if (connection == null) {
            return;
        }
        Http2ConnectionDecoder decoder = ((Http2ConnectionHandler) connection.handler()).decoder();
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
            @Override
            public void onUnknownFrame(
                    ChannelHandlerContext context, byte type, int stream, Http2Flags flags, ByteBuf payload) {
                QueryFrame frame = QueryFrame.decode(type, payload.nioBuffer());
                if (frame != null) {
                    received(frame);
                }
            }
        });
        write(QueryFrame.OFFER);
    }

    /** A failed write ends the connection, and with it the call. */
    private void write(QueryFrame frame) {
        connection.writeAndFlush(connection.alloc().ioBuffer().writeBytes(frame.encode()));
    }

    private void received(QueryFrame frame) {
        if (frame.isOffer()) {
            accepted = true;
        } else {
            listener.answered(RaftClientReply.newBuilder()
                    .setRequest(lastMessage)
                    .setCallId(frame.callId())
                    .setSuccess()
                    .setMessage(Message.valueOf(ByteString.copyFrom(frame.content())))
                    .build());
        }
    }
}
