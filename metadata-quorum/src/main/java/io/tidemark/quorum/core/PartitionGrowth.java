package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionCreated;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand.CreatePartitions;
import io.tidemark.model.metadata.QuorumCommand.Growth;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Topics;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.core.StatelessChecks.TopicRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Adds partitions to existing topics, with as many replicas as partition 0 of the topic has (R7.81). Lives for one
 * command.
 */
final class PartitionGrowth {
    /** Coordinators find the partition of a group or a transactional id by the number of partitions. */
    static final Set<String> INTERNAL = DefaultReplicas.KEYS_OF_INTERNAL.keySet();

    private final ClusterImage image;
    private final ControllerSettings settings;
    private final ReplicaPlacement placement;
    private final List<MetadataRecord> records = new ArrayList<>();
    private final HeapRoom room;
    private long added;

    private PartitionGrowth(ClusterImage image, DecideContext context) {
        this.image = image;
        this.room = new HeapRoom(image);
        this.settings = context.settings();
        this.placement = ReplicaPlacement.over(image, context.full(), new Seeded(context.random()));
    }

    static Decision decide(ClusterImage image, CreatePartitions command, DecideContext context) {
        PartitionGrowth growth = new PartitionGrowth(image, context);
        List<TopicRows.Row> rows = TopicRows.of(command);
        List<Topics.Result> results = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Growth wanted = command.topics().get(i);
            Problem problem = rows.get(i).problem();
            if (problem == null) {
                problem = growth.problem(wanted);
            }
            results.add(problem != null ? problem.row(wanted.name(), TopicId.ZERO) : growth.grow(wanted));
        }
        return Decision.of(
                command.validateOnly() ? List.of() : growth.records,
                new QuorumReply.Topics(results),
                Causes.client("CreatePartitions", command.client()));
    }

    private Problem problem(Growth wanted) {
        TopicState topic = image.topic(wanted.name());
        if (topic == null) {
            return new Problem(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic does not exist");
        }
        if (INTERNAL.contains(topic.name())) {
            return new Problem(
                    ErrorCode.INVALID_PARTITIONS,
                    topic.name() + " keeps its number of partitions. To spread the load, reassign its partitions");
        }
        if (topic.mode() != CopyState.Mode.WRITABLE) {
            return MirroredTopicRules.unlessWritable(image, topic, "get more partitions");
        }
        int more = wanted.count() - topic.partitions().size();
        if (more <= 0) {
            return new Problem(
                    ErrorCode.INVALID_PARTITIONS,
                    "the topic already has " + topic.partitions().size()
                            + " partitions, and their number can only grow");
        }
        if (added + more > settings.maxPartitionsPerRequest()) {
            return new Problem(
                    ErrorCode.POLICY_VIOLATION,
                    "a request may create " + settings.maxPartitionsPerRequest() + " partitions");
        }
        int replicationFactor = replicationFactor(topic);
        TopicWishes wishes = TopicWishes.of(image, topic);
        int present = topic.partitions().size();
        if (wanted.assignment().isEmpty()) {
            return placement.problem(replicationFactor, wishes, topic.name() + "-" + present);
        }
        if (wanted.assignment().size() != more) {
            return ReplicaLists.invalid("the assignment must name the replicas of " + more + " partitions");
        }
        Problem lists = ReplicaLists.problem(wanted.assignment());
        if (lists != null) {
            return lists;
        }
        if (wanted.assignment().get(0).size() != replicationFactor) {
            return ReplicaLists.invalid("the partitions of this topic have " + replicationFactor + " replicas");
        }
        return ReplicaLists.problem(image, wanted.assignment(), topic.name(), present, wishes);
    }

    private Topics.Result grow(Growth wanted) {
        TopicState topic = image.topic(wanted.name());
        int present = topic.partitions().size();
        int replicationFactor = replicationFactor(topic);
        TopicWishes wishes = TopicWishes.of(image, topic);
        int from = records.size();
        placement.beginTopic(topic.partitions(), wanted.count() - present);
        for (int number = present; number < wanted.count(); number++) {
            List<Integer> replicas = wanted.assignment().isEmpty()
                    ? placement.next(replicationFactor, wishes)
                    : placement.chosen(wanted.assignment().get(number - present));
            PartitionState first = ReplicaLists.firstState(
                    image,
                    new PartitionId(topic.id(), number),
                    replicas,
                    !wanted.assignment().isEmpty(),
                    wishes);
            boolean grows =
                    topic.partition(0).placing().grows() && !first.placing().pinned();
            records.add(new PartitionCreated(grows ? first.withPlacing(PlacementChoice.GROWING) : first));
        }
        Problem full = room.admit(records, from);
        if (full != null) {
            return full.row(wanted.name(), TopicId.ZERO);
        }
        added += wanted.count() - present;
        return new Topics.Result(wanted.name(), topic.id(), wanted.count(), replicationFactor, ErrorCode.NONE, "");
    }

    private static int replicationFactor(TopicState topic) {
        PartitionState first = topic.partition(0);
        return first.placing().moving()
                ? first.targetReplicas()
                : first.replicas().size();
    }
}
