package io.tidemark.broker.security.access;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource.Standing;
import io.tidemark.model.metadata.TopicState;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Answers what the client of one request may do. The methods whose names begin with "may" are for resources that the
 * client has asked for: the audit log records their answers. Those that begin with "has" are for filters and for
 * alternatives, where a refusal is no attempt of the client. No method throws: a failed authorizer refuses.
 */
public interface Rights {
    /** The rights of every client of a broker without an authorizer. */
    Rights ALL = new FixedRights(true);

    Rights NONE = new FixedRights(false);

    /** The {@link #version} of an authorizer whose answers may change at any time. */
    long UNVERSIONED = -1;

    /** May be called on any thread. */
    boolean may(AclOperation operation, ResourceType type, String name);

    /** May be called on any thread. */
    boolean has(AclOperation operation, ResourceType type, String name);

    boolean mayOnCluster(AclOperation operation);

    boolean hasOnCluster(AclOperation operation);

    /** Remembers a permission for the connection (U3.3). Called on the connection's loop only. */
    boolean mayRead(TopicState topic);

    /** Remembers a permission for the connection (U3.3). Called on the connection's loop only. */
    boolean mayWrite(TopicState topic);

    /**
     * Completes with true if the client may write to at least one topic, on any thread. Fails if too many such
     * questions wait. Called on the thread of the handler only.
     */
    CompletableFuture<Boolean> mayWriteAnyTopic();

    /** Returns a number that changes whenever an answer may have changed, or {@link #UNVERSIONED}. */
    long version();

    /** False if this broker has no authorizer, so that every answer is true. */
    boolean limited();

    /** Tells the audit log, if there is one, the outcome of a change that the request has asked for. Any thread may call. */
    default void noteChange(String resource, String detail, Set<Errors> errors) {}

    /** Returns who the client is for the authorizer. */
    default Standing standing() {
        return Standing.NO_AUTHORIZER;
    }

    /** True if the client may describe all topics, groups and transactional ids, and so read texts that name any. */
    default boolean seesEverything(ClusterImage image) {
        Set<ResourceType> named = EnumSet.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);
        return !limited()
                || named.stream().allMatch(type -> has(AclOperation.DESCRIBE, type, Acl.WILDCARD))
                        && image.topics().values().stream()
                                .allMatch(topic -> has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                        && image.access().acls().values().stream()
                                .filter(acl -> named.contains(ResourceType.fromCode(acl.resourceType())))
                                .allMatch(acl -> has(
                                        AclOperation.DESCRIBE, ResourceType.fromCode(acl.resourceType()), acl.name()));
    }
}
