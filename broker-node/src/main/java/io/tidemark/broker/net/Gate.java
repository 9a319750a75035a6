package io.tidemark.broker.net;

import com.google.common.base.Throwables;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.tidemark.broker.security.login.Login;
import io.tidemark.broker.security.login.Remote;
import io.tidemark.tls.NodeName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;

/**
 * Authenticates one connection of a secured listener, by its certificate or by a login, and lets only ApiVersions
 * through until then (U1.5, U2.3). All state is confined to the event loop.
 */
final class Gate extends ChannelInboundHandlerAdapter {
    /** An estimate of the memory of one TLS engine with its buffers. */
    private static final int ENGINE_BYTES = 48 << 10;

    /** An estimate of the number of copies that a SASL mechanism makes of a frame. */
    private static final int LOGIN_COPIES = 4;

    /** A client repeats ApiVersions only to find a version that the broker knows. */
    private static final int MAX_EARLY_REQUESTS = 8;

    private final ListenerSecurity listener;
    private final Guarded connection;
    private final Strangers strangers;

    private ChannelHandlerContext context;
    private InetAddress address;

    private boolean handshaking;

    /** Bytes of the frames of a login, which its mechanism may keep. */
    private int loginBytes;

    private ScheduledFuture<?> deadline;
    private Identity identity;

    /** True once the client may send any request. A controller never may (U4.6). */
    private boolean admitted;

    private int earlyRequests;

    /** Null without SASL, and until the end of the TLS handshake. */
    private LoginSteps login;

    Gate(ListenerSecurity listener, Guarded connection, Strangers strangers) {
        this.listener = listener;
        this.connection = connection;
        this.strangers = strangers;
        this.identity = Identity.anonymous(listener.values.kafkaProtocol());
    }

    /** Adds the handlers that come before the connection's own. */
    void install(Channel channel, LoopHost host) {
        if (encrypted()) {
            channel.config()
                    .setRecvByteBufAllocator(
                            new TlsReads(host.memory(), host.memory().requests()));
            channel.pipeline().addLast(new TlsHello(listener.tls, host.handshakes()), new TlsWriter(host.memory()));
        }
        channel.pipeline().addLast(this);
    }

    boolean encrypted() {
        return listener.tls != null;
    }

    Identity identity() {
        return identity;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        address = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
        ctx.fireChannelActive();
        if (!encrypted() && listener.logins == null) {
            name(new PlaintextAuthenticationContext(address, listener.values.name()));
            return;
        }
        strangers.add(ctx.channel());
        connection.limitRequests(listener.values.integer("sasl.server.max.receive.size"));
        if (encrypted()) {
            handshaking = true;
            deadline = context.executor()
                    .schedule(this::handshakeOverdue, listener.deadlines.handshakeMs(), TimeUnit.MILLISECONDS);
        } else {
            awaitLogin(null, listener.deadlines.loginMs());
        }
    }

    private void handshakeOverdue() {
        TlsHello hello = context.pipeline().get(TlsHello.class);
        if (listener.interBroker && hello != null && hello.silent()) {
            context.close(); // the idle connection of an active controller without a certificate (U4.6)
        } else {
            refuse("the TLS handshake has not ended within " + listener.deadlines.handshakeMs() + " ms");
        }
    }

    private void awaitLogin(SSLSession session, long leftMs) {
        Remote remote = new Remote(address.getHostAddress(), address, Optional.ofNullable(session));
        login = new LoginSteps(listener, context, connection, listener.logins.login(remote), this::loggedIn);
        deadline = context.executor().schedule(this::loginOverdue, leftMs, TimeUnit.MILLISECONDS);
    }

    private void loginOverdue() {
        if (listener.interBroker && !login.begun()) {
            context.close(); // the active controller's idle connection, which it opens again (U4.6)
        } else {
            refuse("the client has not logged in within " + listener.deadlines.loginMs() + " ms");
        }
    }

    private void loggedIn(KafkaPrincipal principal) {
        admit(principal, -1);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ctx.fireChannelRead(message);
        countMemory();
    }

    private void countMemory() {
        if (deadline != null) {
            int engine = encrypted() ? ENGINE_BYTES : 0;
            strangers.holds(context.channel(), engine + connection.unfinishedBytes() + LOGIN_COPIES * loginBytes);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof Expelled expelled) {
            connection.close(Login.printable(expelled.reason()));
        } else if (event instanceof TlsHello.Holds hello) {
            strangers.holds(ctx.channel(), hello.bytes() + (hello.engine() ? ENGINE_BYTES : 0));
        } else if (event instanceof SslHandshakeCompletionEvent handshake && handshaking) {
            handshaking = false;
            if (handshake.isSuccess()) {
                secured(ctx.pipeline().get(SslHandler.class).engine().getSession());
            } else if (!(handshake.cause() instanceof ClosedChannelException)) {
                refuse(TlsEngines.inWords(handshake.cause()));
            }
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void secured(SSLSession session) {
        long usedMs = listener.deadlines.handshakeMs() - deadline.getDelay(TimeUnit.MILLISECONDS);
        deadline.cancel(false);
        if (!listener.tls.peers().watch(context.channel(), session)) {
            return;
        }
        if (listener.logins != null) {
            awaitLogin(session, listener.deadlines.loginMs() - usedMs);
            return;
        }
        NodeName node = listener.node(session);
        if (node == null || node.role() == NodeName.Role.OPERATOR) {
            name(new SslAuthenticationContext(session, address, listener.values.name()));
        } else if (node.role() == NodeName.Role.BROKER) {
            admit(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, node.toString()), node.id());
        } else {
            strangers.remove(context.channel());
        }
    }

    private void name(AuthenticationContext client) {
        try {
            admit(listener.principals.of(client), -1);
        } catch (RuntimeException e) {
            refuse("the client has no principal (ssl.principal.mapping.rules, principal.builder.class): "
                    + Throwables.getRootCause(e).getMessage());
        }
    }

    private void admit(KafkaPrincipal principal, int peerBroker) {
        identity = new Identity(Objects.requireNonNull(principal), identity.protocol(), peerBroker);
        admitted = true;
        stopWaiting();
        listener.counts.count(LoginCounts.Kind.SUCCEEDED);
        if (login == null) {
            listener.noteLogin(principal, address, null, identity.protocol().name);
        }
        connection.limitRequests(Integer.MAX_VALUE);
    }

    private void refuse(String reason) {
        listener.noteLogin(null, address, null, reason);
        listener.counts.count(LoginCounts.Kind.FAILED);
        connection.close(Login.printable(reason));
    }

    /**
     * True if the frame is a request for the broker; false if it was a step of a login, which the gate answers. Throws
     * if the client must not send it. Does not release the frame.
     */
    boolean passes(ByteBuf frame) throws InvalidFrameException {
        short key = frame.readableBytes() < Short.BYTES ? -1 : frame.getShort(frame.readerIndex());
        if (login != null && login.takes(key, frame)) {
            loginBytes += admitted ? 0 : frame.readableBytes();
            countMemory();
            return false;
        }
        if (admitted) {
            return true;
        }
        if (key == ApiKeys.API_VERSIONS.id && (login == null || earlyRequests++ < MAX_EARLY_REQUESTS)) {
            return true;
        }
        listener.counts.count(LoginCounts.Kind.FAILED);
        listener.noteLogin(null, address, null, "the client sends a request without a login");
        if (key == ApiKeys.API_VERSIONS.id) {
            throw new InvalidFrameException(
                    "the client asks for ApiVersions more than " + MAX_EARLY_REQUESTS + " times without a login");
        }
        String api = ApiKeys.hasId(key) ? ApiKeys.forId(key).toString() : "an unknown request";
        throw new InvalidFrameException(
                login == null
                        ? "the client sends " + api + ", but a controller's certificate may only ask for ApiVersions"
                        : "the client sends " + api + " without a login; its security.protocol=" + identity.protocol()
                                + " is missing");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof InvalidFrameException) {
            refuse(cause.getMessage());
        } else if (cause instanceof DecoderException && cause.getCause() instanceof SSLException tls) {
            connection.close("TLS failed: " + Login.printable(String.valueOf(tls.getMessage())));
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopWaiting();
        if (login != null) {
            login.end();
        }
        ctx.fireChannelInactive();
    }

    private void stopWaiting() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
            strangers.remove(context.channel());
        }
    }
}
