package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.tidemark.broker.security.login.Login;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.broker.security.login.UsedPassword;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Runs the logins of one accepted connection: each step on another thread while the connection is not read (U2.2), and
 * a further login before a session ends (U2.4). All state is confined to the event loop.
 *
 * <pre>
 * state     SaslHandshake                           any other frame
 * NEW       a step; RUNNING                         not taken
 * RUNNING   a step; RUNNING, IN or the end          the same
 * IN        a step if the session can be renewed    not taken; the end if the session has expired
 * </pre>
 */
final class LoginSteps {
    private static final long RENEWALS_APART_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Kerberos needs the most steps, four. A refused token would let a client try others without end. */
    private static final int MAX_STEPS = 10;

    /** Longest time in which a connection whose password has ended gets the answers to its earlier requests. */
    private static final long LAST_ANSWERS_MS = 2_000;

    /** The position of the client id's length in a request. A parsed header does not tell null from an empty id. */
    private static final int CLIENT_ID_AT = 8;

    private enum State {
        NEW,
        RUNNING,
        IN
    }

    private final ListenerSecurity listener;
    private final ChannelHandlerContext context;
    private final Guarded connection;
    private final Login login;
    private final InetAddress address;
    private final Consumer<KafkaPrincipal> loggedIn;

    private State state = State.NEW;
    private String mechanism;
    private String client;
    private int steps;

    /** True if the client uses the brokers' listener, and sends the client id null, as brokers do. */
    private boolean likeABroker;

    /** As of {@link System#nanoTime}; null if the session never ends. */
    private Long sessionEnd;

    /** When the last renewal began; null before the first. */
    private Long renewalStart;

    private Future<?> renewalDeadline;

    /** @param loggedIn receives the principal of the first login; a renewal cannot change it */
    LoginSteps(
            ListenerSecurity listener,
            ChannelHandlerContext context,
            Guarded connection,
            Login login,
            Consumer<KafkaPrincipal> loggedIn) {
        this.listener = listener;
        this.context = context;
        this.connection = connection;
        this.login = login;
        this.address = ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
        this.loggedIn = loggedIn;
    }

    boolean begun() {
        return state != State.NEW;
    }

    /** True if the frame belongs to a login, whose step then runs. Throws if the connection must end. */
    boolean takes(short apiKey, ByteBuf frame) throws InvalidFrameException {
        if (state == State.RUNNING) {
            byte[] bytes = copy(frame);
            run(() -> login.next(bytes));
            return true;
        }
        if (apiKey == ApiKeys.SASL_HANDSHAKE.id && (state == State.NEW || mayRenew())) {
            begin(frame);
            return true;
        }
        if (sessionEnd != null && System.nanoTime() - sessionEnd > 0) {
            listener.counts.count(LoginCounts.Kind.EXPIRED);
            throw new InvalidFrameException("the session has expired (connections.max.reauth.ms, or the life of the"
                    + " token), and the client has not logged in again");
        }
        return false;
    }

    private byte[] copy(ByteBuf frame) throws InvalidFrameException {
        if (++steps > MAX_STEPS || frame.readableBytes() > listener.values.integer("sasl.server.max.receive.size")) {
            listener.counts.count(LoginCounts.Kind.FAILED);
            throw new InvalidFrameException("the login has more than " + MAX_STEPS + " steps, or a step that exceeds"
                    + " sasl.server.max.receive.size");
        }
        return ByteBufUtil.getBytes(frame);
    }

    private boolean mayRenew() {
        return sessionEnd != null && (renewalStart == null || System.nanoTime() - renewalStart >= RENEWALS_APART_NANOS);
    }

    private void begin(ByteBuf frame) throws InvalidFrameException {
        if (!listener.knowsUsers.getAsBoolean()) {
            throw new InvalidFrameException(
                    "this broker has no metadata yet to check a login with; the client retries");
        }
        steps = 0;
        byte[] bytes = copy(frame);
        RequestParser.Parsed parsed = RequestParser.parse(ByteBuffer.wrap(bytes));
        SaslHandshakeRequest request = (SaslHandshakeRequest) parsed.body();
        client = Login.printable(String.valueOf(parsed.header().clientId()));
        likeABroker = listener.interBroker && ByteBuffer.wrap(bytes).getShort(CLIENT_ID_AT) < 0;
        mechanism = Login.printable(request.data().mechanism());
        if (state == State.IN) {
            renewalStart = System.nanoTime();
        }
        state = State.RUNNING;
        run(() -> login.begin(bytes));
    }

    private void run(Supplier<Login.Step> step) {
        connection.holdRequests(() -> {
            // The time in which this broker answers earlier requests is not the client's.
            if (renewalStart != null && steps == 1) {
                renewalDeadline = context.executor()
                        .schedule(
                                () -> connection.close("the client has not completed its further login in time"),
                                listener.deadlines.loginMs(),
                                TimeUnit.MILLISECONDS);
            }
            try {
                Logins.STEPS.execute(() -> {
                    if (context.channel().isActive()) {
                        Login.Step result = step.get();
                        context.executor().execute(() -> stepped(result));
                    }
                });
            } catch (RejectedExecutionException e) {
                connection.close("too many logins are waiting; the client retries");
            }
        });
    }

    private void stepped(Login.Step step) {
        if (!context.channel().isActive()) {
            return;
        }
        if (step.send().length > 0) {
            context.writeAndFlush(Unpooled.wrappedBuffer(step.send()));
        }
        if (step instanceof Login.Failed failed) {
            fail(failed.reason());
            return;
        }
        if (step instanceof Login.Succeeded succeeded) {
            note(succeeded.principal(), mechanism);
            state = State.IN;
            sessionEnd = succeeded.renewNanos();
            if (renewalStart == null) {
                loggedIn.accept(succeeded.principal());
            } else {
                renewalDeadline.cancel(false);
                listener.counts.renewed(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - renewalStart));
            }
        }
        connection.resumeRequests();
        if (step instanceof Login.Succeeded succeeded
                && succeeded.password() != null
                && context.channel().isActive()) {
            watch(succeeded.password(), succeeded.principal());
        }
    }

    private void watch(UsedPassword password, KafkaPrincipal principal) {
        Caller asBroker = likeABroker
                ? new Caller(principal, address, listener.values.name(), listener.values.kafkaProtocol())
                : null;
        listener.passwords.watch(
                this,
                new PasswordWatch.Session(
                        password, asBroker, () -> context.executor().execute(() -> expel(password))));
    }

    /** Takes no further request, but answers the earlier ones: one of them may have changed the password. */
    private void expel(UsedPassword password) {
        String reason = Login.printable("the password of " + password.user() + " was replaced or deleted");
        connection.holdRequests(
                () -> connection.refuse(reason, listener.values.integer("connection.failed.authentication.delay.ms")));
        context.executor().schedule(() -> connection.close(reason), LAST_ANSWERS_MS, TimeUnit.MILLISECONDS);
    }

    /** Nothing more is read, and the connection closes after a delay (U1.9). */
    private void fail(String reason) {
        note(null, mechanism + ": " + reason);
        listener.counts.count(renewalStart == null ? LoginCounts.Kind.FAILED : LoginCounts.Kind.RENEWAL_FAILED);
        connection.refuse(
                "the login with " + mechanism + " failed: " + reason,
                listener.values.integer("connection.failed.authentication.delay.ms"));
    }

    private void note(KafkaPrincipal principal, String detail) {
        listener.noteLogin(principal, address, client, detail);
    }

    /** Called when the connection has ended. */
    void end() {
        listener.passwords.forget(this);
        if (renewalDeadline != null) {
            renewalDeadline.cancel(false);
        }
        try {
            Logins.STEPS.execute(login::close);
        } catch (RejectedExecutionException e) {
            // The garbage collector frees the state instead.
        }
    }
}
