package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.net.Call;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Handles CreatePartitions at any broker: increases the number of partitions of topics to a new total. */
final class CreatePartitionsHandler implements ApiHandler {
    private final Supplier<ClusterImage> image;
    private final QuorumRequest quorum;

    CreatePartitionsHandler(Supplier<ClusterImage> image, QuorumRequest quorum) {
        this.image = image;
        this.quorum = quorum;
    }

    @Override
    public void handle(Call call) {
        CreatePartitionsRequestData request = ((CreatePartitionsRequest) call.body()).data();
        TopicChange<QuorumCommand.Growth> change = new TopicChange<>();
        Set<String> repeated = TopicChange.repeated(
                request.topics().stream().map(CreatePartitionsTopic::name).toList());
        Set<String> told = new HashSet<>();
        long added = 0;
        for (CreatePartitionsTopic topic : request.topics()) {
            if (!told.add(topic.name())) {
                continue; // a repeated name is refused once
            }
            List<List<Integer>> assignment = topic.assignments() == null
                    ? List.of()
                    : topic.assignments().stream()
                            .map(CreatePartitionsAssignment::brokerIds)
                            .toList();
            if (!call.rights().may(AclOperation.ALTER, ResourceType.TOPIC, topic.name())) {
                refuse(change, topic, Errors.TOPIC_AUTHORIZATION_FAILED, null);
            } else if (repeated.contains(topic.name())) {
                refuse(change, topic, Errors.INVALID_REQUEST, "the request names the topic twice");
            } else if (!Topic.isValid(topic.name())) {
                refuse(change, topic, Errors.UNKNOWN_TOPIC_OR_PARTITION, "invalid topic name");
            } else if (Topic.isInternal(topic.name())) {
                refuse(
                        change,
                        topic,
                        Errors.INVALID_PARTITIONS,
                        topic.name()
                                + " keeps its number of partitions: with more of them, groups and transactional ids"
                                + " would be looked up in partitions that do not hold their state. To spread the load,"
                                + " reassign its partitions"); // T2.1
            } else if (topic.count() <= 0) {
                refuse(change, topic, Errors.INVALID_PARTITIONS, "the new number of partitions must be positive");
            } else if (topic.assignments() != null
                    && (assignment.isEmpty() || !assignment.stream().allMatch(Replicas::legal))) {
                refuse(
                        change,
                        topic,
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "an added partition has no replicas, or a replica twice");
            } else {
                added += Math.max(0, topic.count() - existing(topic.name()));
                change.ask(
                        topic.name(), TopicId.ZERO, new QuorumCommand.Growth(topic.name(), topic.count(), assignment));
            }
        }
        if (added > TopicChange.MAX_PER_REQUEST) {
            change.refuseAll(
                    Errors.POLICY_VIOLATION,
                    "the request adds " + added + " partitions; " + TopicChange.MAX_PER_REQUEST
                            + " are allowed per request: add them in several requests");
        }
        if (!request.validateOnly()) {
            change.charge(call.allowance(), this::created);
        }
        String client = QuorumRequest.requester(call);
        change.submit(
                quorum,
                request.timeoutMs(),
                topics -> new QuorumCommand.CreatePartitions(topics, request.validateOnly(), client),
                outcomes -> call.respond(response(outcomes)));
    }

    /** Returns how many partitions the controllers will create: none if the topic does not exist. */
    private long created(QuorumCommand.Growth growth) {
        int existing = existing(growth.name());
        return existing == 0 ? 0 : Math.max(0, growth.count() - existing);
    }

    private int existing(String name) {
        TopicState topic = image.get().topic(name);
        return topic == null ? 0 : topic.partitions().size();
    }

    private static void refuse(
            TopicChange<QuorumCommand.Growth> change, CreatePartitionsTopic topic, Errors error, String message) {
        change.refuse(topic.name(), TopicId.ZERO, error, message);
    }

    private static CreatePartitionsResponse response(List<TopicChange.Outcome> outcomes) {
        CreatePartitionsResponseData response = new CreatePartitionsResponseData();
        for (TopicChange.Outcome outcome : outcomes) {
            response.results()
                    .add(new CreatePartitionsTopicResult()
                            .setName(outcome.name())
                            .setErrorCode(outcome.error().code())
                            .setErrorMessage(outcome.message()));
        }
        return new CreatePartitionsResponse(response);
    }
}
