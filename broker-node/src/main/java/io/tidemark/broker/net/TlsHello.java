package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * Waits for the first TLS message of a client, then starts TLS when a slot is free (U1.7). A client that stalls
 * therefore costs neither an engine nor a slot. The slot is free again once the server has computed its answer.
 */
final class TlsHello extends ChannelDuplexHandler {
    /** An event that reports the memory of the connection: the bytes that it has buffered, or an engine. */
    record Holds(int bytes, boolean engine) {}

    private static final int HANDSHAKE_RECORD = 0x1603;

    /** Type and version of the record, then its length in two bytes. */
    private static final int RECORD_HEADER = 5;

    /** Type of the message, then its length in three bytes. */
    private static final int MESSAGE_HEADER = 4;

    private static final int MAX_RECORD = 16 << 10;
    private static final int MAX_HELLO = 32 << 10;

    private final TlsEngines engines;
    private final HandshakeSlots slots;

    /** Null once TLS has started. */
    private ByteBuf received = Unpooled.buffer(0);

    /** The position of the next TLS record in {@link #received}. */
    private int nextRecord;

    /** The bytes of the first message in the records before {@link #nextRecord}. */
    private int messageBytes;

    private boolean queued;
    private boolean hasSlot;

    TlsHello(TlsEngines engines, HandshakeSlots slots) {
        this.engines = engines;
        this.slots = slots;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws InvalidFrameException {
        if (received == null) {
            ctx.fireChannelRead(message);
            return;
        }
        ByteBuf bytes = (ByteBuf) message;
        received.writeBytes(bytes);
        bytes.release();
        ctx.fireUserEventTriggered(new Holds(received.capacity(), false));
        if (!queued && hasHello()) {
            queued = true;
            ctx.channel().config().setAutoRead(false);
            // A timer runs after the loop has polled its sockets, so requests are served between two handshakes.
            slots.take(() -> ctx.executor().schedule(() -> start(ctx), 1, TimeUnit.NANOSECONDS));
        }
    }

    private boolean hasHello() throws InvalidFrameException {
        int have = received.readableBytes();
        if (have >= Short.BYTES && received.getShort(0) != HANDSHAKE_RECORD) {
            throw new InvalidFrameException("the client speaks plain to this TLS listener; its security.protocol=SSL or"
                    + " SASL_SSL is missing");
        }
        if (have < RECORD_HEADER + MESSAGE_HEADER) {
            return false;
        }
        if (helloBytes() > MAX_HELLO) {
            throw new InvalidFrameException("the client's first TLS message claims " + helloBytes() + " bytes");
        }
        while (messageBytes < helloBytes() && have >= nextRecord + RECORD_HEADER) {
            int length = received.getUnsignedShort(nextRecord + RECORD_HEADER - Short.BYTES);
            if (length < MESSAGE_HEADER || length > MAX_RECORD) {
                throw new InvalidFrameException(
                        "a TLS record of the client's first message claims " + length + " bytes");
            }
            if (have < nextRecord + RECORD_HEADER + length) {
                return false;
            }
            nextRecord += RECORD_HEADER + length;
            messageBytes += length;
        }
        return messageBytes >= helloBytes();
    }

    /** True if the client has not sent a byte. */
    boolean silent() {
        return received != null && !received.isReadable();
    }

    private int helloBytes() {
        return MESSAGE_HEADER + received.getUnsignedMedium(RECORD_HEADER + 1);
    }

    private void start(ChannelHandlerContext ctx) {
        hasSlot = true;
        if (!ctx.channel().isActive()) {
            release();
            return;
        }
        ByteBuf first = received;
        received = null;
        try {
            InetSocketAddress from = (InetSocketAddress) ctx.channel().remoteAddress();
            ctx.pipeline()
                    .addAfter(
                            ctx.name(),
                            null,
                            engines.accept(ctx.channel(), from.getHostString(), from.getPort(), first));
        } catch (RuntimeException e) {
            ctx.fireExceptionCaught(e);
            return;
        }
        ctx.channel().config().setAutoRead(true);
        ctx.fireUserEventTriggered(new Holds(0, true));
        ctx.fireChannelRead(first);
        ctx.fireChannelReadComplete();
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ctx.write(message, promise);
        if (((ByteBuf) message).isReadable() && !ctx.isRemoved()) {
            ctx.pipeline().remove(this);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        release();
    }

    private void release() {
        if (hasSlot) {
            hasSlot = false;
            slots.release();
        }
    }
}
