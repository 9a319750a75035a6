package io.tidemark.broker.net.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.IllegalReferenceCountException;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.broker.net.Expelled;
import io.tidemark.broker.net.FrameBudget;
import io.tidemark.broker.net.FrameReader;
import io.tidemark.broker.net.InvalidFrameException;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.MemoryShortage;
import io.tidemark.broker.net.MessageEncoder;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.ResponseMemory;
import io.tidemark.broker.net.TlsEngines;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.broker.security.login.Remote;
import io.tidemark.config.HostAddresses;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Connects to another broker once and sends requests in order. A connection that has ended is never reused: open a new
 * one. Every request gets exactly one outcome. Any failure (connect, timeout, unreadable response, close) ends the
 * connection and fails all its requests.
 *
 * <p>{@link #send} and {@link #close}: called on the event loop only. Requests made before the connection is
 * established are sent when it is.
 */
public final class PeerConnection implements PeerLink, LoopHost.Flushable {
    private static final Executor RESOLVERS =
            Executors.newCachedThreadPool(new DefaultThreadFactory("peer-resolver", true));

    private static final HostAddresses ADDRESSES = new HostAddresses();

    private final LoopHost host;
    private final HostAddresses addresses;
    private final Endpoint endpoint;
    private final PeerSettings settings;
    private final ResponseMemory memory;
    private final FrameReader reader;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    /** Encoded requests that wait until the connection is established. */
    private final ArrayDeque<Object> queued = new ArrayDeque<>();

    /** The address of the attempt in progress, or of the connection. Null while the name is resolved. */
    private InetSocketAddress remote;

    private Channel channel;
    /** Null without SASL. */
    private PeerLogin login;
    /** True while requests may be written: the connection is established, and no login is in progress. */
    private boolean connected;

    private boolean unflushed;
    private boolean timed;
    private boolean answered;
    private int correlationId;
    private long reads;
    private Throwable end;

    private record Pending(RequestHeader header, PeerCallback callback, MonoTime deadline) {}

    private PeerConnection(
            LoopHost host, Endpoint endpoint, PeerSettings settings, FrameBudget budget, HostAddresses addresses) {
        this.addresses = addresses;
        this.host = host;
        this.endpoint = endpoint;
        this.settings = settings;
        this.memory = new ResponseMemory(host, budget, settings.maxResponseBytes(), this::deliver);
        this.reader = memory.reader();
    }

    /**
     * Starts to connect, to one address of the host after the other; if all fail, the requests sent fail. Called on the
     * event loop only.
     */
    public static PeerConnection open(LoopHost host, Endpoint endpoint, PeerSettings settings) {
        return open(host, endpoint, settings, null);
    }

    /** Opens a connection that fetches records. Its responses count in {@code budget} until they are released. */
    public static PeerConnection open(LoopHost host, Endpoint endpoint, PeerSettings settings, FrameBudget budget) {
        return open(host, endpoint, settings, budget, ADDRESSES);
    }

    static PeerConnection open(
            LoopHost host, Endpoint endpoint, PeerSettings settings, FrameBudget budget, HostAddresses addresses) {
        PeerConnection connection = new PeerConnection(host, endpoint, settings, budget, addresses);
        if (NetUtil.isValidIpV4Address(endpoint.host()) || NetUtil.isValidIpV6Address(endpoint.host())) {
            connection.connect(List.of(new InetSocketAddress(endpoint.host(), endpoint.port())), null);
        } else {
            // Resolving a host name can take seconds, so it must not run on an event loop.
            RESOLVERS.execute(connection::resolve);
        }
        return connection;
    }

    private void resolve() {
        try {
            List<InetSocketAddress> all = addresses.of(endpoint.host(), endpoint.port());
            host.execute(() -> connect(all, null));
        } catch (UnknownHostException e) {
            host.execute(() -> fail(new UnknownHostException("the host name " + endpoint.host() + " is unknown")));
        } catch (IllegalArgumentException impossiblePort) {
            host.execute(() -> fail(impossiblePort));
        }
    }

    /** @param firstFailure that of an earlier address, or null */
    private void connect(List<InetSocketAddress> untried, Throwable firstFailure) {
        if (end != null) {
            return;
        }
        remote = untried.get(0);
        ChannelFuture connecting = new Bootstrap()
                .group(host.eventLoop())
                .channel(NetServer.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, settings.connectTimeoutMs())
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel created) {
                        TlsEngines tls = settings.security().tls();
                        created.config().setRecvByteBufAllocator(tls == null ? reader.allocator() : memory.tlsReads());
                        if (tls != null) {
                            created.pipeline().addLast(tls.connect(created, endpoint.host(), endpoint.port()));
                        }
                        created.pipeline().addLast(new Handler());
                    }
                })
                .connect(remote);
        channel = connecting.channel();
        connecting.addListener(result -> {
            if (result.isSuccess() || end != null) {
                return;
            }
            Throwable cause = firstFailure == null ? result.cause() : firstFailure;
            if (untried.size() == 1) {
                fail(cause);
            } else {
                addresses.failed(remote);
                connect(untried.subList(1, untried.size()), cause);
            }
        });
    }

    @Override
    public boolean usable() {
        return end == null;
    }

    @Override
    public long reads() {
        return memory.awaited() ? ++reads : reads;
    }

    @Override
    public int portion(int wanted) {
        return memory.portion(wanted);
    }

    @Override
    public boolean tight() {
        return memory.tight();
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    @Override
    public void send(AbstractRequest request, PeerCallback callback) {
        Throwable ended = end;
        if (ended != null) {
            host.execute(() -> callback.failed(ended));
            return;
        }
        ApiKeys key = request.apiKey();
        RequestHeader header = new RequestHeader(key, request.version(), settings.clientId(), correlationId++);
        List<Object> parts;
        try {
            parts = MessageEncoder.encode(
                    ByteBufAllocator.DEFAULT, header.data(), header.headerVersion(), request.data(), request.version());
        } catch (OutOfMemoryError e) {
            host.execute(() -> {
                fail(e);
                callback.failed(end);
            });
            return;
        }
        if (login != null && pending.isEmpty() && login.due()) {
            connected = false;
            login.begin();
        }
        pending.add(new Pending(header, callback, LoopHost.now().plus(settings.requestTimeoutMs())));
        if (connected) {
            write(parts);
        } else {
            queued.addAll(parts);
        }
        watch();
    }

    private void write(Iterable<Object> parts) {
        parts.forEach(channel::write);
        if (!unflushed) {
            unflushed = true;
            host.written(this);
        }
    }

    @Override
    public void flush() {
        unflushed = false;
        channel.flush();
    }

    @Override
    public void close() {
        fail(new IOException("the connection to " + endpoint.host() + ":" + endpoint.port() + " was closed here"));
    }

    /** Starts the timer for the oldest request; it runs only while a request is pending. */
    private void watch() {
        if (timed || pending.isEmpty()) {
            return;
        }
        timed = true;
        long delay = Math.max(1, pending.peekFirst().deadline().since(LoopHost.now()));
        host.eventLoop()
                .schedule(
                        () -> {
                            timed = false;
                            Pending oldest = pending.peekFirst();
                            if (oldest != null && oldest.deadline().compareTo(LoopHost.now()) <= 0) {
                                fail(new IOException(
                                        "no answer to " + oldest.header().apiKey() + " from "
                                                + endpoint.host() + ":" + endpoint.port() + " within "
                                                + settings.requestTimeoutMs() + " ms"));
                            }
                            watch();
                        },
                        delay,
                        TimeUnit.MILLISECONDS);
    }

    private void fail(Throwable cause) {
        if (end != null) {
            return;
        }
        MemoryShortage shortage = host.memory().shortage();
        end = shortage.explains(cause, "talk to " + endpoint.host() + ":" + endpoint.port())
                ? new IOException(
                        "the receiving broker is short of memory outside its heap; " + shortage.remedy(), cause)
                : cause;
        memory.close();
        if (remote != null && !answered) {
            // A load balancer without a broker behind it accepts connections, too.
            addresses.failed(remote);
        }
        queued.forEach(ReferenceCountUtil::release);
        queued.clear();
        if (channel != null) {
            channel.close();
        }
        while (!pending.isEmpty()) {
            pending.pollFirst().callback().failed(end);
        }
        host.wake();
    }

    /** Passes on the complete responses. The channel does not read while the next one waits for memory. */
    private void deliver() {
        try {
            ByteBuf frame = reader.next();
            while (frame != null) {
                answer(frame);
                frame = end == null ? reader.next() : null;
            }
        } catch (InvalidFrameException | RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
        memory.awaitIfRefused();
        channel.config().setAutoRead(!memory.awaited());
    }

    private void answer(ByteBuf frame) throws InvalidFrameException {
        try {
            if (login != null && !connected) {
                login.received(frame);
                return;
            }
            Pending oldest = pending.peekFirst();
            if (oldest == null) {
                throw new InvalidFrameException("a response without a request");
            }
            AbstractResponse body = parse(frame.nioBuffer(), oldest.header());
            pending.pollFirst();
            answered = true;
            oldest.callback().answered(new Response(body, frame));
        } finally {
            frame.release();
        }
    }

    private static AbstractResponse parse(ByteBuffer frame, RequestHeader header) throws InvalidFrameException {
        try {
            return AbstractResponse.parseResponse(frame, header);
        } catch (RuntimeException e) {
            throw new InvalidFrameException(
                    "an answer to " + header.apiKey() + " is not readable: " + e.getMessage(), e);
        }
    }

    private void established() {
        connected = true;
        if (!queued.isEmpty()) {
            write(List.copyOf(queued));
            queued.clear();
        }
    }

    private final class Handler extends ChannelInboundHandlerAdapter {
        private boolean accepted;

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            accepted = true;
            Logins logins = settings.security().logins();
            if (logins == null) {
                established();
                return;
            }
            InetAddress address = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
            login = new PeerLogin(
                    logins,
                    new Remote(endpoint.host(), address, Optional.empty()),
                    ctx.channel(),
                    PeerConnection.this::established,
                    PeerConnection.this::fail);
            login.begin();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            reads++;
            boolean plain = settings.security().tls() == null;
            if (plain) {
                host.readStarts(); // TLS may deliver bytes outside a read
            }
            if (end != null) {
                ReferenceCountUtil.release(message);
                return;
            }
            if (plain) {
                reader.received((ByteBuf) message);
            } else {
                reader.receivedDecrypted((ByteBuf) message);
            }
            if (!memory.awaited()) {
                deliver();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            String peer = endpoint.host() + ":" + endpoint.port() + ": ";
            if (!accepted) {
                // TLS also reports the end of an attempt to connect that has failed.
                return;
            }
            if (event instanceof Expelled expelled) {
                fail(new IOException(peer + expelled.reason()));
            } else if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
                fail(new IOException(peer + TlsEngines.inWords(handshake.cause())));
            } else if (event instanceof SslHandshakeCompletionEvent) {
                SslHandler tls = ctx.pipeline().get(SslHandler.class);
                settings.security()
                        .tls()
                        .peers()
                        .watch(ctx.channel(), tls.engine().getSession());
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            host.readComplete();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            reader.close();
            fail(new IOException("the connection to " + endpoint.host() + ":" + endpoint.port() + " was closed"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            fail(cause);
        }
    }

    private record Response(AbstractResponse body, ByteBuf frame) implements PeerResponse {
        @Override
        public void retainFrame() {
            try {
                frame.retain();
            } catch (IllegalReferenceCountException e) {
                throw new IllegalStateException("the frame is gone", e);
            }
        }

        @Override
        public void releaseFrame() {
            try {
                frame.release();
            } catch (IllegalReferenceCountException e) {
                throw new IllegalStateException("the frame was released more often than retained", e);
            }
        }

        @Override
        public int heldBytes() {
            return frame.unwrap() == null ? frame.capacity() : frame.unwrap().capacity();
        }
    }
}
