package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Copies responses into buffers for TLS, which cannot send a file region (U1.8). The next buffer is filled only when
 * the last one has reached the socket, so a slow client holds one buffer, however large its responses are. While
 * slow clients hold the whole share of the broker's memory, further buffers have the size of one TLS record.
 */
final class TlsWriter extends ChannelOutboundHandlerAdapter {
    private static final int BUFFER_BYTES = 256 << 10;
    /** Other sockets get their turn after this many full buffers, even if the client keeps up (X22). */
    private static final int BUFFERS_AT_A_TIME = 16;

    /** @param content a ByteBuf or a SliceRegion */
    private record Part(Object content, int bytes, ChannelPromise promise) {}

    private final NetworkMemory memory;
    private final ArrayDeque<Part> parts = new ArrayDeque<>();

    /** The promises of the parts that end in the buffer that is being sent. */
    private final ArrayDeque<ChannelPromise> sending = new ArrayDeque<>();

    /** Bytes of the first part that have been copied. */
    private int copied;

    private long queuedBytes;
    private boolean busy;
    private boolean filling;

    /** The bytes of the share that the buffer which is being sent has reserved. */
    private int reserved;

    TlsWriter(NetworkMemory memory) {
        this.memory = memory;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        int bytes = message instanceof ByteBuf buffer ? buffer.readableBytes() : (int) ((SliceRegion) message).count();
        parts.add(new Part(message, bytes, promise));
        queuedBytes += bytes;
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (filling) {
            return; // a completed promise has led here; the loop below continues anyway
        }
        filling = true;
        try {
            for (int buffers = 0; !busy && !parts.isEmpty(); buffers++) {
                if (buffers == BUFFERS_AT_A_TIME) {
                    ctx.executor().schedule(() -> flush(ctx), 0, TimeUnit.NANOSECONDS);
                    return;
                }
                ByteBuf buffer = fill(ctx);
                busy = true;
                ctx.writeAndFlush(buffer).addListener((ChannelFuture result) -> sent(ctx, result));
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            memory.shortage().explains(e, "encrypt a response");
            drop(e);
            ctx.close();
        } finally {
            filling = false;
        }
    }

    private ByteBuf fill(ChannelHandlerContext ctx) throws IOException {
        int size = (int) Math.min(BUFFER_BYTES, queuedBytes);
        if (size > TlsReads.RECORD_BYTES) {
            reserved = memory.tls().tryReserve(size) ? size : 0;
            size = Math.max(reserved, TlsReads.RECORD_BYTES);
        }
        ByteBuf buffer = ctx.alloc().directBuffer(size, size);
        try {
            do {
                copy(parts.peek(), buffer);
            } while (buffer.isWritable());
            return buffer;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            buffer.release();
            throw e;
        }
    }

    private void copy(Part part, ByteBuf into) throws IOException {
        int count = Math.min(part.bytes - copied, into.writableBytes());
        if (part.content instanceof ByteBuf buffer) {
            into.writeBytes(buffer, count);
        } else {
            ((SliceRegion) part.content).source().appendTo(into, copied, count);
        }
        copied += count;
        queuedBytes -= count;
        if (copied == part.bytes) {
            copied = 0;
            sending.add(parts.poll().promise);
            ReferenceCountUtil.release(part.content);
        }
    }

    private void sent(ChannelHandlerContext ctx, ChannelFuture result) {
        releaseShare();
        if (!result.isSuccess()) {
            memory.shortage().explains(result.cause(), "encrypt a response");
            drop(result.cause());
            ctx.close();
            return;
        }
        for (ChannelPromise promise = sending.poll(); promise != null; promise = sending.poll()) {
            promise.trySuccess();
        }
        busy = false;
        flush(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        drop(new ClosedChannelException());
    }

    private void releaseShare() {
        if (reserved > 0) {
            memory.tls().release(reserved);
            reserved = 0;
        }
    }

    private void drop(Throwable cause) {
        releaseShare();
        busy = true;
        for (Part part = parts.poll(); part != null; part = parts.poll()) {
            ReferenceCountUtil.release(part.content);
            sending.add(part.promise);
        }
        for (ChannelPromise promise = sending.poll(); promise != null; promise = sending.poll()) {
            promise.tryFailure(cause);
        }
    }
}
