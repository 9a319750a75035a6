package io.tidemark.broker.security.access;

import com.google.common.base.Ascii;
import io.tidemark.broker.security.access.AuditEvent.Kind;
import io.tidemark.broker.security.access.AuditEvent.Who;
import io.tidemark.model.metadata.OwnResource.Standing;
import io.tidemark.model.metadata.TopicState;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The rights of one request at a broker with an {@link AuditLog}. Every handler asks for rights, so this class sees each refusal,
 * and the first time that a connection reads or writes a resource with an API.
 */
record AuditedRights(Rights rights, AuditLog log, AuthorizableRequestContext request, Decisions connection)
        implements Rights {
    @Override
    public boolean may(AclOperation operation, ResourceType type, String name) {
        return noted(rights.may(operation, type, name), operation, type, name);
    }

    @Override
    public boolean mayOnCluster(AclOperation operation) {
        return may(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    @Override
    public boolean mayRead(TopicState topic) {
        return noted(rights.mayRead(topic), AclOperation.READ, ResourceType.TOPIC, topic.name());
    }

    @Override
    public boolean mayWrite(TopicState topic) {
        return noted(rights.mayWrite(topic), AclOperation.WRITE, ResourceType.TOPIC, topic.name());
    }

    @Override
    public CompletableFuture<Boolean> mayWriteAnyTopic() {
        return rights.mayWriteAnyTopic()
                .thenApply(allowed -> allowed || noted(false, AclOperation.WRITE, ResourceType.TOPIC, "*"));
    }

    private boolean noted(boolean allowed, AclOperation operation, ResourceType type, String name) {
        // A check by the console reads nothing yet, and the request that follows it has its own line.
        boolean uses = request.requestType() != ApiKeys.ENVELOPE.id
                        && (operation == AclOperation.READ || operation == AclOperation.WRITE)
                || operation == AclOperation.CLUSTER_ACTION;
        if (!allowed || (uses && connection.isFirstUse(request.requestType(), type, name))) {
            String resource = type == ResourceType.CLUSTER ? "cluster" : Ascii.toLowerCase(type.name()) + ":" + name;
            log.add(new AuditEvent(
                    allowed ? Kind.ACCESS : Kind.REFUSAL,
                    who(),
                    action(),
                    resource,
                    operation.name(),
                    allowed ? AuditEvent.OK : AuditEvent.DENIED));
        }
        return allowed;
    }

    @Override
    public void noteChange(String resource, String detail, Set<Errors> errors) {
        Kind kind = request.requestType() == ApiKeys.OFFSET_COMMIT.id ? Kind.OFFSETS : Kind.CHANGE;
        log.add(AuditEvent.ofChange(kind, who(), action(), resource, detail, errors));
    }

    private Who who() {
        return Who.of(request.principal(), request.clientAddress(), request.clientId());
    }

    private String action() {
        return ApiKeys.forId(request.requestType()).name;
    }

    @Override
    public boolean has(AclOperation operation, ResourceType type, String name) {
        return rights.has(operation, type, name);
    }

    @Override
    public boolean hasOnCluster(AclOperation operation) {
        return rights.hasOnCluster(operation);
    }

    @Override
    public long version() {
        return rights.version();
    }

    @Override
    public boolean limited() {
        return rights.limited();
    }

    @Override
    public Standing standing() {
        return rights.standing();
    }
}
