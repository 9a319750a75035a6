package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.HashedRows;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Handles CreateTopics at any broker. */
final class CreateTopicsHandler implements ApiHandler {
    private static final int DEFAULT = -1;

    private final Supplier<ClusterImage> image;
    private final QuorumRequest quorum;
    private final TopicConfigs topicConfigs;
    private final int defaultPartitions;

    CreateTopicsHandler(
            Supplier<ClusterImage> image, QuorumRequest quorum, TopicConfigs topicConfigs, int defaultPartitions) {
        this.image = image;
        this.quorum = quorum;
        this.topicConfigs = topicConfigs;
        this.defaultPartitions = defaultPartitions;
    }

    @Override
    public void handle(Call call) {
        CreateTopicsRequestData request = ((CreateTopicsRequest) call.body()).data();
        TopicChange<QuorumCommand.NewTopic> change = new TopicChange<>();
        Map<String, Map<String, String>> configs = new HashMap<>();
        long partitions = 0;
        Set<String> repeated = TopicChange.repeated(
                request.topics().stream().map(CreatableTopic::name).toList());
        for (CreatableTopic topic : request.topics()) {
            if (configs.containsKey(topic.name())) {
                continue; // a repeated name is refused once
            }
            Map<String, String> own = configs(topic);
            configs.put(topic.name(), own);
            if (!mayCreate(call.rights(), topic.name())) {
                change.refuse(
                        topic.name(),
                        TopicId.ZERO,
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        "Authorization failed: the client needs CREATE on the topic or on the cluster.");
                continue;
            }
            Refusal refusal = repeated.contains(topic.name())
                    ? new Refusal(Errors.INVALID_REQUEST, "the request names the topic twice")
                    : refusal(topic, own, topicConfigs, image.get());
            if (refusal != null) {
                change.refuse(topic.name(), TopicId.ZERO, refusal.error(), refusal.message());
            } else {
                partitions += partitions(topic);
                TopicConfigs.toPin(own, () -> topicConfigs.ofCluster(image.get()))
                        .forEach(own::putIfAbsent);
                change.ask(topic.name(), TopicId.ZERO, newTopic(topic, own));
            }
        }
        if (partitions > TopicChange.MAX_PER_REQUEST) {
            change.refuseAll(
                    Errors.POLICY_VIOLATION,
                    "the request asks for " + partitions + " partitions; " + TopicChange.MAX_PER_REQUEST
                            + " are allowed per request: split it, or create the topics with fewer partitions and add the others later");
        }
        if (!request.validateOnly()) {
            change.charge(call.allowance(), this::created);
        }
        String client = QuorumRequest.requester(call);
        change.submit(
                quorum,
                request.timeoutMs(),
                topics -> new QuorumCommand.CreateTopics(topics, request.validateOnly(), client),
                outcomes -> call.respond(response(outcomes, configs, call.rights())));
    }

    static boolean mayCreate(Rights rights, String topic) {
        return rights.hasOnCluster(AclOperation.CREATE) || rights.may(AclOperation.CREATE, ResourceType.TOPIC, topic);
    }

    record Refusal(Errors error, String message) {}

    /** Returns the requested configuration. The last value of a repeated key is used. */
    static Map<String, String> configs(CreatableTopic topic) {
        Map<String, String> configs = new HashMap<>();
        topic.configs().forEach(config -> configs.put(config.name(), config.value()));
        return configs;
    }

    static Refusal refusal(CreatableTopic topic, Map<String, String> configs, TopicConfigs rules, ClusterImage image) {
        try {
            Topic.validate(topic.name());
        } catch (InvalidTopicException e) {
            return new Refusal(Errors.INVALID_TOPIC_EXCEPTION, e.getMessage());
        }
        if (topic.name().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            return new Refusal(Errors.INVALID_REQUEST, "this name is reserved");
        }
        if (!topic.assignments().isEmpty()) {
            Refusal refusal = assignmentRefusal(topic);
            if (refusal != null) {
                return refusal;
            }
        } else if (topic.numPartitions() == 0 || topic.numPartitions() < DEFAULT) {
            return new Refusal(
                    Errors.INVALID_PARTITIONS, "Number of partitions was set to an invalid non-positive value.");
        } else if (topic.replicationFactor() == 0 || topic.replicationFactor() < DEFAULT) {
            return new Refusal(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be larger than 0, or -1 to use the default value.");
        }
        String problem = rules.problem(topic.name(), Map.of(), configs, image);
        return problem == null ? null : new Refusal(Errors.INVALID_CONFIG, problem);
    }

    private static Refusal assignmentRefusal(CreatableTopic topic) {
        if (topic.numPartitions() != DEFAULT || topic.replicationFactor() != DEFAULT) {
            return new Refusal(
                    Errors.INVALID_REQUEST,
                    "with an assignment, the number of partitions and the replication factor must be -1");
        }
        Set<Integer> numbers = new HashSet<>();
        for (CreatableReplicaAssignment assignment : topic.assignments()) {
            if (!numbers.add(assignment.partitionIndex())
                    || assignment.partitionIndex() < 0
                    || assignment.partitionIndex() >= topic.assignments().size()) {
                return new Refusal(
                        Errors.INVALID_REPLICA_ASSIGNMENT, "partitions must be numbered 0, 1, ... without a gap");
            }
            if (!Replicas.legal(assignment.brokerIds())) {
                return new Refusal(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "partition " + assignment.partitionIndex() + " has no replicas, or a replica twice");
            }
        }
        return null;
    }

    private long partitions(CreatableTopic topic) {
        if (!topic.assignments().isEmpty()) {
            return topic.assignments().size();
        }
        return topic.numPartitions() == DEFAULT ? defaultPartitions : topic.numPartitions();
    }

    /** Returns how many partitions the controllers will create for the topic: none if it exists. */
    private long created(QuorumCommand.NewTopic topic) {
        if (image.get().topic(topic.name()) != null) {
            return 0;
        } else if (!topic.assignment().isEmpty()) {
            return topic.assignment().size();
        }
        return topic.partitions() == DEFAULT ? defaultPartitions : topic.partitions();
    }

    static QuorumCommand.NewTopic newTopic(CreatableTopic topic, Map<String, String> configs) {
        List<CreatableReplicaAssignment> sorted = new ArrayList<>();
        topic.assignments().forEach(sorted::add);
        sorted.sort((a, b) -> Integer.compare(a.partitionIndex(), b.partitionIndex()));
        List<List<Integer>> replicas =
                sorted.stream().map(CreatableReplicaAssignment::brokerIds).toList();
        return new QuorumCommand.NewTopic(
                topic.name(), topic.numPartitions(), topic.replicationFactor(), replicas, configs);
    }

    private CreateTopicsResponse response(
            List<TopicChange.Outcome> outcomes, Map<String, Map<String, String>> configs, Rights rights) {
        CreateTopicsResponseData response = new CreateTopicsResponseData()
                .setTopics(new CreatableTopicResultCollection(HashedRows.roomFor(outcomes.size())));
        for (TopicChange.Outcome outcome : outcomes) {
            CreatableTopicResult result = new CreatableTopicResult()
                    .setName(outcome.name())
                    .setTopicId(KafkaIds.uuid(outcome.topicId()))
                    .setErrorCode(outcome.error().code())
                    .setErrorMessage(outcome.message());
            if (outcome.error() == Errors.NONE
                    && !rights.has(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, outcome.name())) {
                result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            } else if (outcome.error() == Errors.NONE) {
                result.setNumPartitions(outcome.partitions()).setReplicationFactor((short) outcome.replicationFactor());
                for (TopicConfigs.Value value :
                        topicConfigs.effective(configs.get(outcome.name()), outcome.replicationFactor(), image.get())) {
                    result.configs()
                            .add(new CreatableTopicConfigs()
                                    .setName(value.key())
                                    .setValue(value.effective())
                                    .setConfigSource(value.source().id()));
                }
            }
            response.topics().add(result);
        }
        return new CreateTopicsResponse(response);
    }
}
