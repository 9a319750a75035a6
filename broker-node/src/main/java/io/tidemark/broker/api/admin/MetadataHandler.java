package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.ClusterView;
import io.tidemark.broker.api.HashedRows;
import io.tidemark.broker.api.Permissions;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles Metadata (R7.91): returns all topics, or topics by name or id, with the leaders that the client can reach. A
 * topic that is requested by name and does not exist is created if both the request and the broker allow it. The
 * response is UNKNOWN_TOPIC_OR_PARTITION in the meantime, which clients retry.
 */
final class MetadataHandler implements ApiHandler {
    private static final short FIRST_WITH_LISTENER_ERRORS = 6;
    private static final short FIRST_WITH_NULL_FOR_ALL = 1;
    private static final short FIRST_WITH_TOPIC_IDS = 10;
    private static final short FIRST_ASKING_BY_TOPIC_ID = 12;
    private static final short LAST_WITH_CLUSTER_OPERATIONS = 10;

    private final Supplier<ClusterImage> image;
    private final String clusterId;
    private final int brokerId;
    private final TopicAutoCreation autoCreation;

    MetadataHandler(Supplier<ClusterImage> image, String clusterId, int brokerId, TopicAutoCreation autoCreation) {
        this.image = image;
        this.clusterId = clusterId;
        this.brokerId = brokerId;
        this.autoCreation = autoCreation;
    }

    @Override
    public void handle(Call call) {
        MetadataRequest request = (MetadataRequest) call.body();
        ClusterView view = new ClusterView(image.get(), call.listenerName(), brokerId);
        short version = request.version();
        Rights rights = call.rights();
        int topics = request.isAllTopics()
                ? view.image().topics().size()
                : request.data().topics().size();
        MetadataResponseData response = new MetadataResponseData()
                .setTopics(new MetadataResponseTopicCollection(HashedRows.roomFor(topics)))
                .setClusterId(clusterId)
                .setControllerId(view.controllerId());
        for (BrokerState broker : view.aliveBrokers()) {
            response.brokers().add(broker(broker, view.endpoint(broker)));
        }
        if (request.isAllTopics()) {
            for (TopicState topic : view.image().topics().values()) {
                if (rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                    response.topics().add(topic(topic, view, request, rights));
                }
            }
        } else if (!addById(request, view, rights, response)) {
            addByName(call, request, view, response);
        }
        if (request.data().includeClusterAuthorizedOperations() && version <= LAST_WITH_CLUSTER_OPERATIONS) {
            response.setClusterAuthorizedOperations(Permissions.onCluster(rights));
        }
        call.respond(new MetadataResponse(response, version));
    }

    private static MetadataResponseBroker broker(BrokerState broker, Endpoint endpoint) {
        return new MetadataResponseBroker()
                .setNodeId(broker.id())
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setRack(broker.rack().isEmpty() ? null : broker.rack());
    }

    /**
     * Adds the topics that are requested by id. Returns false if the request contains no topic id, and so uses names.
     */
    private static boolean addById(
            MetadataRequest request, ClusterView view, Rights rights, MetadataResponseData response) {
        Set<Uuid> ids = new LinkedHashSet<>();
        for (MetadataRequestTopic topic : request.data().topics()) {
            boolean named = topic.name() != null;
            boolean identified = !topic.topicId().equals(Uuid.ZERO_UUID);
            if (request.version() >= FIRST_WITH_TOPIC_IDS
                    && request.version() < FIRST_ASKING_BY_TOPIC_ID
                    && (identified || !named)) {
                throw new InvalidRequestException("versions 10 and 11 do not support topic ids");
            }
            if (!named && !identified) {
                throw new InvalidRequestException("a topic needs a name or an id");
            }
            if (identified) {
                ids.add(topic.topicId());
            }
        }
        for (Uuid id : ids) {
            TopicState topic = view.image().topic(KafkaIds.topicId(id));
            if (topic == null) {
                response.topics().add(unknown(null, id, Errors.UNKNOWN_TOPIC_ID));
            } else if (rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                response.topics().add(topic(topic, view, request, rights));
            } else {
                response.topics().add(unknown(null, id, Errors.TOPIC_AUTHORIZATION_FAILED));
            }
        }
        return !ids.isEmpty();
    }

    private void addByName(Call call, MetadataRequest request, ClusterView view, MetadataResponseData response) {
        List<String> missing = new ArrayList<>();
        Set<String> names = new LinkedHashSet<>();
        request.data().topics().forEach(topic -> names.add(topic.name()));
        Rights rights = call.rights();
        boolean creates = request.allowAutoTopicCreation() && autoCreation.enabled();
        for (String name : names) {
            TopicState topic = view.image().topic(name);
            if (!rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name)
                    || (topic == null && creates && !CreateTopicsHandler.mayCreate(rights, name))) {
                response.topics()
                        .add(unknown(name, Uuid.ZERO_UUID, Errors.TOPIC_AUTHORIZATION_FAILED)
                                .setIsInternal(false));
            } else if (topic != null) {
                response.topics().add(topic(topic, view, request, rights));
            } else {
                boolean valid = Topic.isValid(name);
                // internal topics are created by the code that uses them, with their own settings, and copies by their
                // mirror
                if (valid && !Topic.isInternal(name) && !view.image().mirrors().reserves(name)) {
                    missing.add(name);
                }
                Errors error = valid ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION;
                if (creates && autoCreation.isForbidden(name)) {
                    error = Errors.POLICY_VIOLATION;
                }
                response.topics().add(withOperations(unknown(name, Uuid.ZERO_UUID, error), request, rights));
            }
        }
        if (!missing.isEmpty() && creates) {
            autoCreation.create(
                    missing, image.get().brokerFiles(), QuorumRequest.requester(call), call.allowance(), call.rights());
        }
    }

    private static MetadataResponseTopic unknown(String name, Uuid id, Errors error) {
        return new MetadataResponseTopic()
                .setName(name)
                .setTopicId(id)
                .setErrorCode(error.code())
                .setIsInternal(name != null && Topic.isInternal(name));
    }

    private static MetadataResponseTopic topic(
            TopicState topic, ClusterView view, MetadataRequest request, Rights rights) {
        MetadataResponseTopic result = new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(KafkaIds.uuid(topic.id()))
                .setIsInternal(Topic.isInternal(topic.name()))
                .setPartitions(new ArrayList<>(topic.partitions().size()));
        for (PartitionState partition : topic.partitions()) {
            result.partitions().add(partition(partition, view, request.version()));
        }
        return withOperations(result, request, rights);
    }

    /** ACLs apply to names, so a topic that does not exist has authorized operations too (U3.6). */
    private static MetadataResponseTopic withOperations(
            MetadataResponseTopic topic, MetadataRequest request, Rights rights) {
        return request.data().includeTopicAuthorizedOperations()
                ? topic.setTopicAuthorizedOperations(Permissions.onTopic(rights, topic.name()))
                : topic;
    }

    private static MetadataResponsePartition partition(PartitionState partition, ClusterView view, short version) {
        List<Integer> offline = view.offlineReplicas(partition);
        MetadataResponsePartition result = new MetadataResponsePartition()
                .setPartitionIndex(partition.id().partition())
                .setErrorCode(view.leaderError(partition, version >= FIRST_WITH_LISTENER_ERRORS)
                        .code())
                .setLeaderId(view.leader(partition))
                .setLeaderEpoch(partition.leaderEpoch())
                .setReplicaNodes(partition.replicas())
                .setIsrNodes(partition.isr())
                .setOfflineReplicas(offline);
        return version >= FIRST_WITH_NULL_FOR_ALL ? result : forOldest(result, offline);
    }

    /**
     * Version 0 has no list of offline replicas. Its response lists only reachable replicas, with an error if some are
     * not.
     */
    private static MetadataResponsePartition forOldest(MetadataResponsePartition partition, List<Integer> offline) {
        if (!offline.isEmpty() && partition.errorCode() == Errors.NONE.code()) {
            partition.setErrorCode(Errors.REPLICA_NOT_AVAILABLE.code());
        }
        return partition
                .setReplicaNodes(without(partition.replicaNodes(), offline))
                .setIsrNodes(without(partition.isrNodes(), offline));
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> offline) {
        List<Integer> rest = new ArrayList<>(replicas);
        rest.removeAll(offline);
        return rest;
    }
}
