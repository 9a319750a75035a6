package io.tidemark.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.tidemark.broker.net.TlsEngines;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Inspects the first byte of a connection to a console with TLS. For a handshake it replaces itself with the TLS
 * handler; a browser that speaks plain HTTP gets a hint to use https.
 */
final class TlsStart extends ByteToMessageDecoder {
    private static final byte HANDSHAKE_RECORD = 0x16;
    private static final String HINT =
            "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
                    + "This console speaks TLS: begin its address with https://\n";

    private final TlsEngines engines;

    TlsStart(TlsEngines engines) {
        this.engines = engines;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf first, List<Object> out) {
        if (first.getByte(first.readerIndex()) == HANDSHAKE_RECORD) {
            InetSocketAddress from = (InetSocketAddress) context.channel().remoteAddress();
            context.pipeline()
                    .replace(
                            this,
                            "tls",
                            engines.accept(context.channel(), from.getHostString(), from.getPort(), first));
        } else {
            first.skipBytes(first.readableBytes());
            context.writeAndFlush(Unpooled.copiedBuffer(HINT, UTF_8)).addListener(ChannelFutureListener.CLOSE);
        }
    }
}
