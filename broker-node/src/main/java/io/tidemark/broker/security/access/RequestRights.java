package io.tidemark.broker.security.access;

import io.tidemark.model.metadata.OwnResource.Standing;
import io.tidemark.model.metadata.TopicState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Asks the authorizer about the client of one request, unless its connection remembers the answer. */
final class RequestRights implements Rights {
    /** The client chooses how many resources it names, and each line of the authorizer's log is written on an event loop. */
    static final int MAX_LOGGED_REFUSALS = 100;

    private final Authorization authorization;
    private final AuthorizableRequestContext request;
    private final boolean peerBroker;
    private final Decisions decisions;
    private final AtomicInteger refusals = new AtomicInteger();

    RequestRights(
            Authorization authorization, AuthorizableRequestContext request, boolean peerBroker, Decisions decisions) {
        this.authorization = authorization;
        this.request = request;
        this.peerBroker = peerBroker;
        this.decisions = decisions;
    }

    @Override
    public boolean may(AclOperation operation, ResourceType type, String name) {
        boolean allowed = ask(operation, type, name, true, refusals.get() < MAX_LOGGED_REFUSALS);
        if (!allowed) {
            refusals.incrementAndGet();
        } else if (decisions.rights != null && !peerBroker) {
            decisions.rights.note(authorization.used(), request, operation, type, name);
        }
        return allowed;
    }

    @Override
    public boolean has(AclOperation operation, ResourceType type, String name) {
        return ask(operation, type, name, false, false);
    }

    @Override
    public boolean mayOnCluster(AclOperation operation) {
        return may(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    @Override
    public boolean hasOnCluster(AclOperation operation) {
        return has(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    private boolean ask(AclOperation operation, ResourceType type, String name, boolean logAllowed, boolean logDenied) {
        if (peerBroker && operation == AclOperation.CLUSTER_ACTION) {
            return true; // U4.5
        }
        if (name == null) {
            return false;
        }
        ResourcePattern resource = new ResourcePattern(type, name, PatternType.LITERAL);
        return authorization.allows(request, new Action(operation, resource, 1, logAllowed, logDenied));
    }

    @Override
    public boolean mayRead(TopicState topic) {
        return remembered(AclOperation.READ, topic);
    }

    @Override
    public boolean mayWrite(TopicState topic) {
        return remembered(AclOperation.WRITE, topic);
    }

    /** Reads the version first: a decision that races with a change of ACLs then belongs to the older version. */
    private boolean remembered(AclOperation operation, TopicState topic) {
        if (decisions.at(version()).allowed(operation, topic.name())) {
            return true;
        }
        boolean allowed = may(operation, ResourceType.TOPIC, topic.name());
        if (allowed) {
            decisions.allow(operation, topic.name());
        }
        return allowed;
    }

    @Override
    public CompletableFuture<Boolean> mayWriteAnyTopic() {
        CompletableFuture<Boolean> answer = decisions.at(version()).writesAnyTopic();
        if (answer == null) {
            answer = authorization.allowsOnAnyTopic(request, AclOperation.WRITE);
            decisions.writesAnyTopic(answer);
        }
        return answer;
    }

    @Override
    public long version() {
        return authorization.version();
    }

    @Override
    public boolean limited() {
        return true;
    }

    @Override
    public Standing standing() {
        return authorization.standingOf(request.principal().toString());
    }
}
