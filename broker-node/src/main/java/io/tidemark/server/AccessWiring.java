package io.tidemark.server;

import io.tidemark.broker.net.Caller;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.Listener;
import io.tidemark.model.metadata.ClusterImage;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Runs the authorizer that the configuration of a broker names (U3.1), and the audit log. */
final class AccessWiring implements Part {
    private final BrokerContext broker;
    private final Optional<Authorization> authorization;
    private final AuditLog audit;

    AccessWiring(BrokerContext broker) throws IOException {
        this.broker = broker;
        this.authorization = open(broker.config(), broker.node().clusterId());
        this.audit = broker.config().audited() ? AuditLog.open(broker.id()) : AuditLog.OFF;
    }

    @Override
    public void register(Registry registry) {
        registry.apis().authorization(authorization).audit(audit);
        if (audit.enabled()) {
            registry.jobs().every(60_000, "count what the audit log has omitted", audit::endMinute);
        }
    }

    /** Waits for the authorizer. Throws IOException if it fails, or if no administrator can log in. */
    @Override
    public void start() throws IOException, InterruptedException {
        if (authorization.isPresent()) {
            authorization.get().awaitStart();
        }
        BrokerConfig config = broker.config();
        Optional<String> lockedOut = WayIn.problem(
                config.security(),
                config.listeners().bound(),
                broker.image().get().access());
        if (lockedOut.isPresent()) {
            throw new IOException(lockedOut.get());
        }
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        authorization.ifPresent(rights -> rights.follow(image.access().acls()));
    }

    @Override
    public void close() {
        authorization.ifPresent(Authorization::close);
        audit.close();
    }

    boolean mayReplicate(Caller caller) {
        return authorization
                .map(rights -> rights.rightsOf(caller.asking(ApiKeys.FETCH), false, new Decisions())
                        .hasOnCluster(AclOperation.CLUSTER_ACTION))
                .orElse(true);
    }

    AuditLog audit() {
        return audit;
    }

    /** Returns nothing if no authorizer is set. */
    Optional<Authorization> authorization() {
        return authorization;
    }

    /** Returns nothing if no authorizer is set. Throws IOException if the class cannot be loaded or started. */
    static Optional<Authorization> open(BrokerConfig config, String clusterId) throws IOException {
        String name = config.security().authorizer().orElse(null);
        if (name == null) {
            return Optional.empty();
        }
        Authorizer authorizer = load(name);
        Server server = new Server(
                new ClusterResource(clusterId),
                config.nodeId(),
                config.listeners().bound().stream().map(AccessWiring::endpoint).toList(),
                endpoint(config.listeners().interBroker()),
                List.of());
        try {
            return Optional.of(new Authorization(authorizer, config.security().values(), server));
        } catch (RuntimeException e) {
            throw new IOException(
                    Authorization.KEY + ": " + name + " refuses its configuration; check its keys, such as super.users"
                            + " (User:a;User:b): " + e.getMessage(),
                    e);
        }
    }

    private static Authorizer load(String name) throws IOException {
        try {
            return Utils.newInstance(find(name));
        } catch (RuntimeException | LinkageError e) {
            throw unloadable(name, e);
        }
    }

    /** Returns the class of an authorizer. Throws IOException if there is none of that name. */
    static Class<? extends Authorizer> find(String name) throws IOException {
        try {
            return Utils.loadClass(name, Authorizer.class);
        } catch (ClassNotFoundException | RuntimeException | LinkageError e) {
            throw unloadable(name, e);
        }
    }

    private static IOException unloadable(String name, Throwable cause) {
        return new IOException(
                Authorization.KEY + ": cannot load " + name + " as an authorizer (" + cause + "); put its jar on the"
                        + " class path, or use " + StandardAuthorizer.class.getName(),
                cause);
    }

    private static Endpoint endpoint(Listener listener) {
        SecurityProtocol protocol = SecurityProtocol.forName(listener.protocol().name());
        return new Endpoint(listener.name(), protocol, listener.host(), listener.port());
    }

    private record Server(
            ClusterResource clusterResource,
            int brokerId,
            Collection<Endpoint> endpoints,
            Endpoint interBrokerEndpoint,
            Collection<String> earlyStartListeners)
            implements AuthorizerServerInfo {}
}
