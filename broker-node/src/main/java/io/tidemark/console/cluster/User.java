package io.tidemark.console.cluster;

import io.tidemark.broker.net.Caller;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.console.http.Refusal;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.inspect.Sight;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The user of one API call. Handlers check and filter by its ACLs here before they show data that no Kafka request has
 * authorized. It also holds the metadata image from the call's start, so the call sees one state. Not thread-safe.
 */
public final class User implements Sight {
    private static final Comparator<TopicState> INTERNAL_LAST = Comparator.comparing(
                    (TopicState topic) -> Topic.isInternal(topic.name()))
            .thenComparing(TopicState::name);

    private final Caller caller;
    private final Rights rights;
    private final ClusterImage image;
    /** Caches, by topic, the user's right to describe it. */
    private final Map<String, Boolean> described = new HashMap<>();

    private long pauseMs;

    public User(Caller caller, Backend backend) {
        this.caller = caller;
        this.image = backend.image().get();
        AuthorizableRequestContext asking = caller.asking(ApiKeys.ENVELOPE);
        Decisions decisions = new Decisions();
        Rights granted = backend.authorization()
                .map(authorizer -> authorizer.rightsOf(asking, false, decisions))
                .orElse(Rights.ALL);
        this.rights = backend.audit().watching(granted, asking, decisions);
    }

    public Caller caller() {
        return caller;
    }

    public ClusterImage image() {
        return image;
    }

    /** The longest pause for which a quota has refused a request of this call; 0 if none has. */
    public long pauseMs() {
        return pauseMs;
    }

    void pauses(long ms) {
        pauseMs = Math.max(pauseMs, ms);
    }

    /** A filter: unlike {@link #need}, it leaves no line in the authorizer's log. */
    public boolean sees(ResourceType type, String name) {
        return rights.has(AclOperation.DESCRIBE, type, name);
    }

    /** True if the user has this right on the topic, so that a page should offer the action. */
    public boolean couldUse(AclOperation operation, String topic) {
        return has(operation, ResourceType.TOPIC, topic);
    }

    /** Like {@link #couldUse}, for any kind of resource. */
    public boolean has(AclOperation operation, ResourceType type, String name) {
        return rights.has(operation, type, name);
    }

    public boolean seesCluster() {
        return rights.hasOnCluster(AclOperation.DESCRIBE);
    }

    /** True if the user may read texts that can name any topic, group or transactional id. */
    public boolean seesEverything() {
        return rights.seesEverything(image);
    }

    @Override
    public boolean topic(String name) {
        return !rights.limited() || described.computeIfAbsent(name, first -> sees(ResourceType.TOPIC, name));
    }

    @Override
    public boolean settings(ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> rights.has(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, resource.name());
            case GROUP -> rights.has(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, resource.name());
            case BROKER, CLIENT_METRICS -> rights.hasOnCluster(AclOperation.DESCRIBE_CONFIGS);
            // The marks of owners are no settings, and name topics and users that this user may not know.
            case FILE -> !resource.equals(ConfigResource.OWNERS) && rights.hasOnCluster(AclOperation.DESCRIBE_CONFIGS);
        };
    }

    /** Returns the topics of that image that the user may describe, by name, and the internal ones last. */
    public List<TopicState> topicsOf(ClusterImage state) {
        return state.topics().values().stream()
                .filter(topic -> topic(topic.name()))
                .sorted(INTERNAL_LAST)
                .toList();
    }

    /** Returns the topics that {@link #topicsOf} leaves out, if the user may describe the cluster and so know of them. */
    public List<TopicState> hiddenIn(ClusterImage state) {
        return seesCluster()
                ? state.topics().values().stream()
                        .filter(topic -> !topic(topic.name()))
                        .toList()
                : List.of();
    }

    /** Throws a Refusal unless the user has the right. */
    public void need(AclOperation operation, ResourceType type, String name) {
        if (!rights.may(operation, type, name)) {
            throw new Refusal(
                    403,
                    caller.principal() + " needs the right " + SecurityUtils.operationName(operation) + " on the "
                            + type.name().toLowerCase(Locale.ROOT) + (type == ResourceType.CLUSTER ? "" : " " + name));
        }
    }

    public void needOnCluster(AclOperation operation) {
        need(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    /** The right is checked first, so that a refusal does not reveal whether the topic exists. */
    public TopicState needTopic(AclOperation operation, String name) {
        need(operation, ResourceType.TOPIC, name);
        TopicState topic = image.topic(name);
        if (topic == null) {
            throw new Refusal(404, "the topic " + name + " does not exist");
        }
        return topic;
    }
}
