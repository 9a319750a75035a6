package io.tidemark.broker.security.login;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.ReauthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;

/**
 * The login of one connection, at either of its ends, and the repetitions of that login (U2.4). Each step may block, so
 * it runs on {@link Logins#STEPS}, one step at a time.
 */
public final class Login {
    private static final int MAX_LOGGED_CHARS = 300;

    /** The result of a step. */
    public sealed interface Step {
        /** Returns the frames to send, with their lengths; may be empty. */
        byte[] send();
    }

    /** The login needs another frame from the other end. */
    public record Continues(byte[] send) implements Step {}

    /**
     * The login has succeeded.
     *
     * @param principal at a server the client's, at a client null
     * @param renewNanos as of {@link System#nanoTime}: at a server the end of the session, at a client the time to log in
     *     again; null if the session never ends
     * @param password null unless a client has proved a SCRAM credential of the metadata
     */
    public record Succeeded(byte[] send, KafkaPrincipal principal, Long renewNanos, UsedPassword password)
            implements Step {}

    /**
     * The login has failed, and the connection must end.
     *
     * @param reason for the log: names the user if the client has given one, and never a secret
     */
    public record Failed(byte[] send, String reason) implements Step {}

    private interface Work {
        void run() throws IOException;
    }

    private final Remote remote;
    private final BiFunction<MemoryTransport, Login, Authenticator> authenticators;

    private MemoryTransport transport;
    private Authenticator authenticator;
    private boolean server;
    private String user;
    private UsedPassword password;

    Login(Remote remote, BiFunction<MemoryTransport, Login, Authenticator> authenticators) {
        this.remote = remote;
        this.authenticators = authenticators;
    }

    /**
     * Begins the login, or begins it again after it has succeeded.
     *
     * @param handshake at a server the client's SaslHandshake frame, at a client null
     */
    public synchronized Step begin(byte[] handshake) {
        server = handshake != null;
        return step(() -> {
            Authenticator previous = authenticator;
            transport = new MemoryTransport(remote);
            authenticator = authenticators.apply(transport, this);
            if (previous != null) {
                NetworkReceive received = handshake == null ? null : new NetworkReceive("", ByteBuffer.wrap(handshake));
                authenticator.reauthenticate(new ReauthenticationContext(previous, received, System.nanoTime()));
                return;
            }
            if (handshake != null) {
                transport.receive(handshake);
            }
            authenticator.authenticate();
        });
    }

    /** Evaluates the next frame of the other end, without its length. */
    public synchronized Step next(byte[] frame) {
        return step(() -> {
            transport.receive(frame);
            authenticator.authenticate();
        });
    }

    /** Called during a step, with the name that the client has given. */
    void named(String name) {
        user = name;
    }

    /** Called during the last step at a server. */
    void proved(SaslServer exchange) {
        password = exchange instanceof ScramServer scram ? scram.password() : null;
    }

    private Step step(Work work) {
        try {
            work.run();
            if (!authenticator.complete()) {
                return new Continues(transport.takeWritten());
            }
            Long end = authenticator.serverSessionExpirationTimeNanos();
            KafkaPrincipal principal = server ? authenticator.principal() : null;
            return new Succeeded(
                    transport.takeWritten(),
                    principal,
                    end != null ? end : authenticator.clientSessionReauthenticationTimeNanos(),
                    password);
        } catch (AuthenticationException e) {
            return new Failed(refusal(), reason(e));
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
            // Kafka's patterns for tokens recurse for each character.
            return new Failed(new byte[0], reason(e));
        }
    }

    /** Returns the answer that tells the client about its failure; empty if there is none. */
    private byte[] refusal() {
        try {
            if (authenticator == null) {
                return new byte[0];
            }
            authenticator.handleAuthenticationFailure();
            return transport.takeWritten();
        } catch (IOException e) {
            return new byte[0];
        }
    }

    private String reason(Throwable failure) {
        Throwable root = Throwables.getRootCause(failure);
        String why = root.getMessage() == null ? root.toString() : root.getMessage();
        return (user == null ? "" : "user '" + printable(user) + "': ") + printable(why);
    }

    /** Returns a client's text in a form that cannot forge or flood a log. */
    public static String printable(String text) {
        return Ascii.truncate(CharMatcher.javaIsoControl().replaceFrom(text, '?'), MAX_LOGGED_CHARS, "...");
    }

    /** Frees the state of the mechanism. Waits for a step that is running. */
    public synchronized void close() {
        Utils.closeQuietly(authenticator, "authenticator");
    }
}
