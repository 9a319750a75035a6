package io.tidemark.broker.security.access;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.config.SecurityConfig;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.OwnResource.Standing;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the authorizer of this broker from its start to its end (U3.1). Thread-safe. */
public final class Authorization implements AutoCloseable {
    public static final String KEY = "authorizer.class.name";

    private static final Logger LOG = LoggerFactory.getLogger(Authorization.class);

    private static final int MAX_WAITING_SEARCHES = 10_000;

    private final Authorizer authorizer;
    private final SecurityConfig security;
    private final Metrics metrics = new Metrics();
    private final UsedRights used = new UsedRights();
    private final Plugin<Authorizer> plugin;

    /** Null if the authorizer does not take its ACLs from the metadata. */
    private final AclFeed feed;

    /** Only Kafka's own class is known to decide by principal, address and ACLs alone. */
    private final boolean versioned;

    private final AtomicLong changes = new AtomicLong();
    private final CompletableFuture<Void> started;

    /** Runs the questions that look at all ACLs, which take milliseconds. */
    private final ExecutorService searches;

    private final RateLimiter failureLines = RateLimiter.create(1);

    /** @param authorizer a new instance; this object configures, starts and closes it */
    public Authorization(Authorizer authorizer, Map<String, String> config, AuthorizerServerInfo server) {
        this.authorizer = authorizer;
        this.security = new SecurityConfig(config, Optional.empty());
        authorizer.configure(config);
        this.plugin = Plugin.wrapInstance(authorizer, metrics, KEY);
        this.feed = authorizer instanceof ClusterMetadataAuthorizer fed ? new AclFeed(fed) : null;
        this.versioned = authorizer.getClass() == StandardAuthorizer.class;
        this.started = CompletableFuture.allOf(authorizer.start(server).values().stream()
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new));
        this.searches = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING_SEARCHES),
                Threads.daemon("broker-" + server.brokerId() + "-authorizer"));
    }

    /** The authorizer in the form that Kafka's group coordinator takes. */
    public Plugin<Authorizer> plugin() {
        return plugin;
    }

    /**
     * Applies the ACLs of the next cluster image. Called on the thread that publishes the metadata, before the image
     * becomes visible: a client that learns of a change must find it in force.
     */
    public void follow(Map<UUID, Acl> acls) {
        if (feed != null && feed.follow(acls)) {
            changes.incrementAndGet();
        }
    }

    /** Blocks until the authorizer can decide for every client. Throws IOException if it has failed to start. */
    public void awaitStart() throws IOException, InterruptedException {
        try {
            started.get();
        } catch (ExecutionException e) {
            throw new IOException(KEY + ": " + authorizer.getClass().getName() + " did not start: " + e.getCause(), e);
        }
    }

    /** True once the authorizer can decide for every client. A plug-in may need longer than the first metadata. */
    public boolean hasStarted() {
        return started.isDone() && !started.isCompletedExceptionally();
    }

    /**
     * Returns the rights of a request.
     *
     * @param peerBroker true if the client has shown a broker's certificate on the inter-broker listener (U4.5)
     * @param decisions those of the request's connection
     */
    public Rights rightsOf(AuthorizableRequestContext request, boolean peerBroker, Decisions decisions) {
        return new RequestRights(this, request, peerBroker, decisions);
    }

    public UsedRights used() {
        return used;
    }

    Standing standingOf(String principal) {
        return new Standing(principal, security.superUsers().contains(principal), security.allowsEveryone());
    }

    long version() {
        return versioned ? changes.get() : Rights.UNVERSIONED;
    }

    boolean allows(AuthorizableRequestContext request, Action action) {
        try {
            return authorizer.authorize(request, List.of(action)).get(0) == AuthorizationResult.ALLOWED;
        } catch (RuntimeException e) {
            return failed(request, e);
        }
    }

    CompletableFuture<Boolean> allowsOnAnyTopic(AuthorizableRequestContext request, AclOperation operation) {
        try {
            return CompletableFuture.supplyAsync(() -> search(request, operation), searches);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private boolean search(AuthorizableRequestContext request, AclOperation operation) {
        try {
            return authorizer.authorizeByResourceType(request, operation, ResourceType.TOPIC)
                    == AuthorizationResult.ALLOWED;
        } catch (RuntimeException e) {
            return failed(request, e);
        }
    }

    private boolean failed(AuthorizableRequestContext request, RuntimeException failure) {
        if (!(failure instanceof AuthorizerNotReadyException) && failureLines.tryAcquire()) {
            LOG.error("the authorizer ({}) failed, so a request of {} is refused", KEY, request.principal(), failure);
        }
        return false;
    }

    @Override
    public void close() {
        searches.shutdownNow();
        try {
            authorizer.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the authorizer ({}) failed to close", KEY, e);
        }
        metrics.close();
    }
}
