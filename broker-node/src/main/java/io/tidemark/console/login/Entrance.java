package io.tidemark.console.login;

import com.google.common.base.Strings;
import com.google.common.base.Ticker;
import com.google.common.collect.MapMaker;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.security.login.Login;
import io.tidemark.broker.security.login.Remote;
import io.tidemark.config.Listener;
import io.tidemark.config.OidcConfig;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.node.Complaints;
import io.tidemark.tls.NodeName;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Authenticates the console's users by the rules of one Kafka listener, so that they get the same principals as its
 * clients. With SASL, a user logs in once and then sends a session token. Otherwise the principal follows from the
 * connection, such as from its certificate. No password is kept.
 */
public final class Entrance {
    /** A JWT that is not encrypted has three parts, and the first is a JSON object in Base64. */
    private static final Pattern JWT = Pattern.compile("e[wy][^.]*\\.[^.]+\\.[^.]*");

    /** Either a user with a password, or an OAuth token. */
    record Credential(String user, String password, String token) {
        @Override
        public String toString() {
            return "a credential";
        }
    }

    private final Listener listener;
    private final Optional<ListenerSecurity> security;
    private final Supplier<AccessState> access;
    private final Sessions sessions = new Sessions(Ticker.systemTicker());
    private final FailedLogins failures = new FailedLogins(Ticker.systemTicker());
    private final Complaints complaints = new Complaints();

    /** The TLS sessions that have their line in the audit log. Without SASL, the handshake is the login. */
    private final Set<SSLSession> noted =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    /** @param security empty for a plain listener */
    public Entrance(Listener listener, Optional<ListenerSecurity> security, Supplier<AccessState> access) {
        this.listener = listener;
        this.security = security;
        this.access = access;
    }

    /** Returns nothing if the user has to log in first. */
    public Optional<Caller> caller(Request request) {
        Optional<KafkaPrincipal> principal = listener.protocol().logsIn()
                ? sessions.find(request.token())
                : Optional.of(
                        security.map(rules -> withoutLogin(rules, request)).orElse(KafkaPrincipal.ANONYMOUS));
        if (!listener.protocol().logsIn()) {
            request.tls().filter(noted::add).ifPresent(first -> note(request, principal.orElseThrow(), "TLS"));
        }
        return principal.map(known -> new Caller(
                known,
                request.address(),
                listener.name(),
                SecurityProtocol.forName(listener.protocol().name())));
    }

    /** Says why {@link #caller} has returned nothing. */
    public String whyNoSession(Request request) {
        return sessions.whyEnded(request.token());
    }

    private KafkaPrincipal withoutLogin(ListenerSecurity rules, Request request) {
        if (request.tls()
                .map(rules::node)
                .filter(node -> node.role() != NodeName.Role.OPERATOR)
                .isPresent()) {
            throw new Refusal(403, "the certificate is that of a node; use an operator's");
        }
        try {
            return Objects.requireNonNull(rules.principals()
                    .of(
                            request.tls().isPresent()
                                    ? new SslAuthenticationContext(
                                            request.tls().get(), request.address(), listener.name())
                                    : new PlaintextAuthenticationContext(request.address(), listener.name())));
        } catch (RuntimeException e) {
            throw new Refusal(
                    403, "the browser has no principal; see ssl.principal.mapping.rules and principal.builder.class");
        }
    }

    /** Returns "password", "token", both or none. */
    public List<String> methods() {
        return Stream.of("password", "token")
                .filter(method -> !mechanisms(method.equals("token")).isEmpty())
                .toList();
    }

    private List<String> mechanisms(boolean ofTokens) {
        return security.stream()
                .flatMap(rules -> rules.mechanisms().stream())
                .filter(name -> ofTokens
                        ? name.equals(SaslExchange.OAUTH)
                        : name.equals(SaslExchange.PLAIN) || ScramMechanism.isScram(name))
                .toList();
    }

    /** Says why nobody can log in over this connection; null if somebody can. */
    public String obstacle(Request request) {
        if (methods().isEmpty()) {
            return "the listener " + listener.name()
                    + " takes neither passwords nor tokens; name another one in console.listener";
        }
        return request.tls().isPresent() || request.address().isLoopbackAddress()
                ? null
                : "the password would cross the network unencrypted; use the tunnel of 'tidemark console', or a listener with SASL_SSL";
    }

    /** Returns the token of a new session. Blocks. Called one at a time, so that parallel guesses are slowed too. */
    public String logIn(Request request) {
        return logIn(request, request.json(Credential.class));
    }

    /** Throws a Refusal if no login may be tried over this connection, or from its address for now. */
    void admit(Request request) {
        if (obstacle(request) != null) {
            throw new Refusal(403, obstacle(request));
        }
        failures.admit(request.address());
    }

    String logIn(Request request, Credential given) {
        admit(request);
        boolean byToken = given.token() != null;
        String secret = byToken ? given.token().strip() : given.password();
        if (Strings.isNullOrEmpty(secret) || !byToken && Strings.isNullOrEmpty(given.user())) {
            throw Refusal.badInput("give a user and a password, or a token");
        }
        Remote browser = new Remote(request.address().getHostAddress(), request.address(), request.tls());
        String reason = "the listener has no such mechanism";
        for (String mechanism : mechanisms(byToken)) {
            BooleanSupplier unchanged = watch(mechanism, given.user());
            Login login =
                    security.flatMap(ListenerSecurity::logins).orElseThrow().login(browser);
            Login.Step step = SaslExchange.run(login, mechanism, given.user(), secret);
            if (step instanceof Login.Succeeded in) {
                BooleanSupplier inTime = () -> in.renewNanos() == null || System.nanoTime() - in.renewNanos() < 0;
                // The listener tolerates a skew of clocks, but the session of such a token would be over at once.
                if (byToken && !inTime.getAsBoolean()) {
                    failed(request, "the token has expired");
                    throw new Refusal(
                            401,
                            "the token has expired; if it is new, compare the clocks of its issuer and the broker");
                }
                note(request, in.principal(), mechanism);
                return sessions.begin(in.principal(), () -> unchanged.getAsBoolean() && inTime.getAsBoolean());
            }
            reason = ((Login.Failed) step).reason();
        }
        // The listener was asked first, since a validator of the operator's own may accept opaque tokens.
        if (byToken && !JWT.matcher(secret).matches()) {
            failed(request, "the token is no JWT: " + reason);
            throw new Refusal(
                    401,
                    "the token is not valid: it is no JWT; have the provider issue JWTs. For single sign-on, it may need"
                            + " audience=NAME in " + OidcConfig.PARAMETERS);
        }
        failed(request, reason);
        throw new Refusal(
                401,
                byToken
                        ? "the token is not valid: it has expired, or its signature, issuer or audience is not the one that the listener expects"
                        : "the user or the password is wrong");
    }

    /** Counts and logs a failed login. */
    void failed(Request request, String reason) {
        failures.failed(request.address());
        note(request, null, reason);
        complaints.log("a login at the console from " + request.address().getHostAddress() + " failed: " + reason);
    }

    private void note(Request request, KafkaPrincipal principal, String detail) {
        security.ifPresent(rules -> rules.noteLogin(principal, request.address(), Caller.CLIENT_ID, detail));
    }

    /** The result is true for as long as the user's SCRAM credential stays as it is now. */
    private BooleanSupplier watch(String mechanism, String user) {
        if (!ScramMechanism.isScram(mechanism)) {
            return () -> true;
        }
        ScramUser name =
                new ScramUser(user, ScramMechanism.forMechanismName(mechanism).type());
        ScramKeys keys = access.get().credentials().get(name);
        return () -> keys != null && keys.equals(access.get().credentials().get(name));
    }

    public void logOut(Request request) {
        sessions.end(request.token());
    }
}
