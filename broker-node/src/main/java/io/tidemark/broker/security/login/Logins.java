package io.tidemark.broker.security.login;

import com.google.common.base.Throwables;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.node.Threads;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.SaslChannelBuilder;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.authenticator.SaslServerAuthenticator;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Creates the logins of one listener, or those of this broker at that listener of other brokers or at the source of a
 * mirror. This is the only class that creates Kafka's internal authenticators (U2.1). Thread-safe.
 */
public final class Logins implements AutoCloseable {
    private static final int THREADS = 4;
    private static final int MAX_WAITING = 1_000;

    /**
     * Runs the steps of logins, which may wait for a Kerberos server or for keys from the web (U2.2). Throws
     * RejectedExecutionException if too many are waiting.
     */
    public static final Executor STEPS = pool("login");

    /** The same for this broker's own logins, so that a flood of clients does not stop replication. */
    public static final Executor OWN_STEPS = pool("peer-login");

    private final ListenerValues listener;
    private final Principals principals;
    private final ScramUsers users;
    private final Builder builder;
    private final ThreadLocal<Order> orders = new ThreadLocal<>();

    /** @param ownMechanism null for the server's half */
    private Logins(ListenerValues listener, Principals principals, ScramUsers users, String ownMechanism) {
        this.listener = listener;
        this.principals = principals;
        this.users = users;
        Map<String, Object> values = LoginRules.values(listener, ownMechanism == null);
        // Brokers know each other's logins by the client id null (U2.13).
        values.remove("client.id");
        ListenerName name = ListenerName.normalised(listener.name());
        Map<String, JaasContext> contexts = new HashMap<>();
        for (String mechanism : ownMechanism == null ? listener.mechanisms() : List.of(ownMechanism)) {
            contexts.put(mechanism, JaasContext.loadServerContext(name, mechanism, values));
        }
        this.builder = new Builder(contexts, name, ownMechanism, users);
        builder.configure(values);
    }

    private Logins(Map<String, ?> client) {
        this.listener = null;
        this.principals = null;
        this.users = null;
        String mechanism = (String) client.get("sasl.mechanism");
        this.builder = new Builder(Map.of(mechanism, JaasContext.loadClientContext(client)), null, mechanism, null);
        builder.configure(client);
    }

    /**
     * Returns the logins of this broker at another cluster. Blocks and throws like {@link #ofClients}.
     *
     * @param client the typed values of a Kafka client
     */
    public static Logins atSource(Map<String, ?> client) {
        LoginRules.restrictModules();
        return new Logins(client);
    }

    /**
     * Returns the logins of a listener's clients. Blocks. Throws IllegalArgumentException or KafkaException if the
     * listener's keys cannot be used.
     *
     * @param access returns the newest users
     */
    public static Logins ofClients(ListenerValues listener, Principals principals, Supplier<AccessState> access) {
        LoginProvider.install();
        return new Logins(listener, principals, new ScramUsers(access), null);
    }

    /** Returns the logins of this broker at other brokers (U4.5). Blocks and throws like {@link #ofClients}. */
    public static Logins ofThisBroker(ListenerValues listener) {
        String mechanism = listener.text("sasl.mechanism.inter.broker.protocol");
        if (!listener.mechanisms().contains(mechanism)) {
            throw new IllegalArgumentException("sasl.mechanism.inter.broker.protocol = " + mechanism
                    + " must be one of sasl.enabled.mechanisms " + listener.mechanisms());
        }
        return new Logins(listener, null, null, mechanism);
    }

    private static Executor pool(String name) {
        return new ThreadPoolExecutor(
                THREADS,
                THREADS,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                Threads.numberedDaemons(name));
    }

    /** Returns the key that the user should check if this broker's own login fails. */
    public String ownKey() {
        return listener == null ? "sasl.jaas.config" : "sasl.mechanism.inter.broker.protocol";
    }

    /** Explains why keys of TLS or of logins cannot be used, without a secret. */
    public static String inWords(RuntimeException failure) {
        String reason = String.valueOf(
                (failure instanceof IllegalArgumentException ? failure : Throwables.getRootCause(failure))
                        .getMessage());
        // Kafka's parser quotes the word at which it stops, and that may be a password.
        return reason.contains("in JAAS config")
                ? "sasl.jaas.config is not valid; expected: MODULE required name=\"value\" ...;"
                : reason;
    }

    /** Returns a login that has not begun. */
    public Login login(Remote remote) {
        return new Login(remote, (transport, login) -> create(new Order(remote, transport, login)));
    }

    private Authenticator create(Order order) {
        SelectionKey key = order.transport.selectionKey();
        // Kafka's builder hands out an authenticator only inside a channel, so the hooks below take it from there.
        orders.set(order);
        try {
            builder.buildChannel(order.remote.host(), key, Integer.MAX_VALUE, MemoryPool.NONE, null);
            return order.made;
        } finally {
            orders.remove();
        }
    }

    @Override
    public void close() {
        builder.close();
    }

    /** Carries one connection through Kafka's builder, and its authenticator back. */
    private static final class Order {
        private final Remote remote;
        private final MemoryTransport transport;
        private final Login login;
        private Authenticator made;

        Order(Remote remote, MemoryTransport transport, Login login) {
            this.remote = remote;
            this.transport = transport;
            this.login = login;
        }
    }

    /** Sees only plain bytes, since TLS ends before the frames. ApiVersions never reaches its authenticators. */
    private final class Builder extends SaslChannelBuilder {
        Builder(Map<String, JaasContext> contexts, ListenerName name, String ownMechanism, ScramUsers credentials) {
            super(
                    ownMechanism == null ? ConnectionMode.SERVER : ConnectionMode.CLIENT,
                    contexts,
                    SecurityProtocol.SASL_PLAINTEXT,
                    name,
                    false,
                    ownMechanism,
                    credentials,
                    null,
                    null,
                    Time.SYSTEM,
                    new LogContext(),
                    version -> null);
        }

        @Override
        protected TransportLayer buildTransportLayer(
                String id, SelectionKey key, SocketChannel channel, ChannelMetadataRegistry registry) {
            return orders.get().transport;
        }

        @Override
        protected SaslServerAuthenticator buildServerAuthenticator(
                Map<String, ?> values,
                Map<String, AuthenticateCallbackHandler> handlers,
                String id,
                TransportLayer transport,
                Map<String, Subject> subjects,
                Map<String, Long> sessionMs,
                ChannelMetadataRegistry registry) {
            Order order = orders.get();
            Map<String, Object> own = new HashMap<>(values);
            own.put(LoginProvider.KEY, users);
            own.put("principal.builder.class", SaslPrincipal.class);
            own.put(SaslPrincipal.KEY, (SaslPrincipal.Naming) server -> {
                order.login.proved(server);
                return principals.of(new SaslAuthenticationContext(
                        server,
                        listener.kafkaProtocol(),
                        order.remote.address(),
                        listener.name(),
                        order.remote.session()));
            });
            Map<String, AuthenticateCallbackHandler> noting = new HashMap<>(handlers);
            noting.replaceAll((mechanism, handler) -> new NamedUser(handler, order.login::named));
            SaslServerAuthenticator made =
                    super.buildServerAuthenticator(own, noting, id, transport, subjects, sessionMs, registry);
            order.made = made;
            return made;
        }

        @Override
        protected SaslClientAuthenticator buildClientAuthenticator(
                Map<String, ?> values,
                AuthenticateCallbackHandler handler,
                String id,
                String host,
                String service,
                TransportLayer transport,
                Subject subject) {
            SaslClientAuthenticator made =
                    super.buildClientAuthenticator(values, handler, id, host, service, transport, subject);
            orders.get().made = made;
            return made;
        }
    }
}
