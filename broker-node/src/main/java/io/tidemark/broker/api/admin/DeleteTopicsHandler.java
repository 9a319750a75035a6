package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.HashedRows;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Handles DeleteTopics at any broker, by name or, from version 6 on, by id. */
final class DeleteTopicsHandler implements ApiHandler {
    private static final short FIRST_WITH_TOPIC_IDS = 6;
    /** Older clients do not know the error for a cluster in which topic deletion is disabled. */
    private static final short FIRST_WITH_DELETION_DISABLED = 3;

    private final Supplier<ClusterImage> image;
    private final QuorumRequest quorum;

    DeleteTopicsHandler(Supplier<ClusterImage> image, QuorumRequest quorum) {
        this.image = image;
        this.quorum = quorum;
    }

    @Override
    public void handle(Call call) {
        DeleteTopicsRequest request = (DeleteTopicsRequest) call.body();
        TopicChange<QuorumCommand.TopicRef> change = new TopicChange<>();
        List<QuorumCommand.TopicRef> topics = topics(request);
        Set<QuorumCommand.TopicRef> repeated = TopicChange.repeated(topics);
        boolean mayDeleteAll = call.rights().hasOnCluster(AclOperation.DELETE);
        // A repeated topic is refused once.
        for (QuorumCommand.TopicRef topic : new LinkedHashSet<>(topics)) {
            boolean named = !topic.name().isEmpty();
            boolean wellFormed = named == topic.topicId().isZero();
            Denial denied = wellFormed && !mayDeleteAll ? denial(topic, call.rights()) : null;
            if (!wellFormed) {
                refuse(change, topic, Errors.INVALID_REQUEST, "name a topic either by its name or by its id");
            } else if (denied != null) {
                change.refuse(denied.name(), topic.topicId(), denied.error(), null);
            } else if (repeated.contains(topic)) {
                refuse(change, topic, Errors.INVALID_REQUEST, "the request names the topic twice");
            } else if (named && !Topic.isValid(topic.name())) {
                refuse(change, topic, Errors.UNKNOWN_TOPIC_OR_PARTITION, "invalid topic name");
            } else {
                change.ask(topic.name(), topic.topicId(), topic);
            }
        }
        if (topics.size() > TopicChange.MAX_PER_REQUEST) {
            change.refuseAll(
                    Errors.POLICY_VIOLATION, TopicChange.MAX_PER_REQUEST + " topics can be deleted per request");
        }
        change.charge(call.allowance(), this::deleted);
        String client = QuorumRequest.requester(call);
        change.submit(
                quorum,
                request.data().timeoutMs(),
                refs -> new QuorumCommand.DeleteTopics(refs, client),
                outcomes -> call.respond(response(outcomes, request.version())));
    }

    /** Returns how many partitions the controllers will delete. */
    private long deleted(QuorumCommand.TopicRef named) {
        TopicState topic = find(named);
        return topic == null ? 0 : topic.partitions().size();
    }

    /** @param name of the topic, as far as the client may know it; otherwise empty */
    private record Denial(String name, Errors error) {}

    /**
     * Returns null if the client may delete the topic. An id that this broker does not know is not passed on: the
     * controllers may know it, and nobody would have checked its name.
     */
    private Denial denial(QuorumCommand.TopicRef asked, Rights rights) {
        TopicState topic = find(asked);
        if (asked.name().isEmpty() && topic == null) {
            return new Denial("", Errors.UNKNOWN_TOPIC_ID);
        }
        String name = topic == null ? asked.name() : topic.name();
        if (!rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
            return new Denial(asked.name(), Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        if (rights.may(AclOperation.DELETE, ResourceType.TOPIC, name)) {
            return null;
        }
        return new Denial(name, topic == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    private TopicState find(QuorumCommand.TopicRef asked) {
        return asked.name().isEmpty()
                ? image.get().topic(asked.topicId())
                : image.get().topic(asked.name());
    }

    private static List<QuorumCommand.TopicRef> topics(DeleteTopicsRequest request) {
        List<QuorumCommand.TopicRef> topics = new ArrayList<>();
        if (request.version() >= FIRST_WITH_TOPIC_IDS) {
            for (DeleteTopicState topic : request.data().topics()) {
                topics.add(new QuorumCommand.TopicRef(
                        topic.name() == null ? "" : topic.name(), KafkaIds.topicId(topic.topicId())));
            }
        } else {
            request.data().topicNames().forEach(name -> topics.add(new QuorumCommand.TopicRef(name, TopicId.ZERO)));
        }
        return topics;
    }

    private static void refuse(
            TopicChange<QuorumCommand.TopicRef> change, QuorumCommand.TopicRef topic, Errors error, String message) {
        change.refuse(topic.name(), topic.topicId(), error, message);
    }

    private static DeleteTopicsResponse response(List<TopicChange.Outcome> outcomes, short version) {
        DeleteTopicsResponseData response = new DeleteTopicsResponseData()
                .setResponses(new DeletableTopicResultCollection(HashedRows.roomFor(outcomes.size())));
        for (TopicChange.Outcome outcome : outcomes) {
            boolean nameless = outcome.name().isEmpty() && version >= FIRST_WITH_TOPIC_IDS;
            response.responses()
                    .add(new DeletableTopicResult()
                            .setName(nameless ? null : outcome.name())
                            .setTopicId(KafkaIds.uuid(outcome.topicId()))
                            .setErrorCode(error(outcome.error(), version).code())
                            .setErrorMessage(outcome.message()));
        }
        return new DeleteTopicsResponse(response);
    }

    private static Errors error(Errors error, short version) {
        return error == Errors.TOPIC_DELETION_DISABLED && version < FIRST_WITH_DELETION_DISABLED
                ? Errors.INVALID_REQUEST
                : error;
    }
}
