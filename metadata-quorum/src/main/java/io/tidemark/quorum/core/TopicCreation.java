package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.MetadataRecord.PartitionCreated;
import io.tidemark.model.metadata.MetadataRecord.TopicCreated;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand.CreateTopics;
import io.tidemark.model.metadata.QuorumCommand.NewTopic;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Topics;
import io.tidemark.model.metadata.Requester;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.core.StatelessChecks.TopicRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Creates topics, each as a whole or not at all. The records are the topic, its configuration and its partitions, in
 * that order (R7.80), so that the partitions start with the requested min ISR. Lives for one command.
 */
final class TopicCreation {
    private final ClusterImage image;
    private final ControllerSettings settings;
    private final Seeded ids;
    private final ReplicaPlacement placement;
    private final TopicNameRules names = new TopicNameRules();
    private final List<MetadataRecord> records;
    private final HeapRoom room;

    /** The settings of each topic that this command creates. */
    private final Map<TopicId, TopicWishes> created = new HashMap<>();

    /** @param records receives the records of the new topics */
    TopicCreation(ClusterImage image, DecideContext context, List<MetadataRecord> records) {
        Seeded chance = new Seeded(context.random());
        this.records = records;
        this.image = image;
        this.room = new HeapRoom(image);
        this.settings = context.settings();
        this.ids = chance.split();
        this.placement = ReplicaPlacement.over(image, context.full(), chance.split());
    }

    static Decision decide(ClusterImage image, CreateTopics command, DecideContext context) {
        TopicCreation creation = new TopicCreation(image, context, new ArrayList<>());
        List<TopicRows.Row> rows = TopicRows.of(command, context.settings());
        List<Topics.Result> results = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            NewTopic topic = command.topics().get(i);
            Problem problem = rows.get(i).problem();
            if (problem == null) {
                problem = creation.problem(topic);
            }
            results.add(problem != null ? problem.row(topic.name(), TopicId.ZERO) : creation.create(topic, command));
        }
        return Decision.of(
                command.validateOnly() ? List.of() : creation.records,
                new QuorumReply.Topics(results),
                Causes.client("CreateTopics", command.client()));
    }

    private Problem problem(NewTopic topic) {
        if (image.topic(topic.name()) != null) {
            return new Problem(ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + topic.name() + "' already exists.");
        }
        String other = names.collision(image, topic.name());
        if (other != null) {
            return new Problem(
                    ErrorCode.INVALID_TOPIC_EXCEPTION, "topic " + topic.name() + " collides with topic " + other);
        }
        return problemInCluster(topic);
    }

    /** Checks a topic that a restore creates hidden. Another topic may have its name. */
    Problem problemOfCopy(NewTopic topic) {
        Problem problem = TopicRows.problem(topic);
        return problem != null ? problem : problemInCluster(topic);
    }

    private Problem problemInCluster(NewTopic topic) {
        Problem unprotected = ProtectionRules.problem(image, topic.name(), Map.of(), topic.configs());
        if (unprotected != null) {
            return unprotected;
        }
        Problem ofTier = TierRules.problem(image, topic.name(), Map.of(), topic.configs());
        if (ofTier != null) {
            return ofTier;
        }
        Problem ofRacks = RackChecks.ofValues(image, Map.of(), topic.configs());
        if (ofRacks != null) {
            return ofRacks;
        }
        TopicWishes wishes = TopicWishes.of(image, topic.configs());
        return topic.assignment().isEmpty()
                ? placement.problem(replicationFactor(topic), wishes, topic.name() + "-0")
                : ReplicaLists.problem(image, topic.assignment(), topic.name(), 0, wishes);
    }

    /** Checks whether a topic that exists can get more partitions. {@code name} is the one that its users know. */
    Problem placementProblem(TopicState topic, String name, int replicationFactor) {
        return placement.problem(
                replicationFactor,
                TopicWishes.of(image, topic),
                name + "-" + topic.partitions().size());
    }

    private Topics.Result create(NewTopic topic, CreateTopics command) {
        TopicId id = unusedId();
        int first = records.size();
        addTopic(topic.name(), id, topic.configs());
        int count = TopicRows.count(topic, settings);
        int replicationFactor = replicationFactor(topic);
        boolean grows = topic.assignment().isEmpty() && topic.replicationFactor() == -1 && growsFrom(replicationFactor);
        placed(id, List.of(), count, replicationFactor, topic.assignment())
                .forEach(state ->
                        records.add(new PartitionCreated(grows ? state.withPlacing(PlacementChoice.GROWING) : state)));
        if (image.level() >= MetadataLevel.OWNERS) {
            Ownership.ofNewTopic(Requester.parse(command.client()), topic.name(), id)
                    .ifPresent(records::add);
        }
        // Groups, transactions and queues must be able to begin in a cluster that is full.
        Problem full = PartitionGrowth.INTERNAL.contains(topic.name()) ? null : room.admit(records, first);
        if (full != null) {
            return new Problem(full.error(), "topic " + topic.name() + " does not fit: " + full.message())
                    .row(topic.name(), TopicId.ZERO);
        }
        names.claim(topic.name());
        return new Topics.Result(
                topic.name(), command.validateOnly() ? TopicId.ZERO : id, count, replicationFactor, ErrorCode.NONE, "");
    }

    /** True if a topic whose creator names no number of replicas gets more than these as brokers join (R7.134). */
    boolean growsFrom(int replicas) {
        return image.level() >= MetadataLevel.SAFE_REPLICAS
                && replicas < DefaultReplicas.FULL
                && settings.chosenReplicas(image).isEmpty();
    }

    /** Adds the records of a topic that precede its partitions. */
    void addTopic(String name, TopicId id, Map<String, String> configs) {
        records.add(new TopicCreated(name, id));
        created.put(id, TopicWishes.of(image, configs));
        new TreeMap<>(configs)
                .forEach((key, value) -> records.add(
                        new ConfigSet(ConfigResource.topic(name), key, TopicConfigRules.stored(key, value))));
    }

    /** Returns the first states of {@code count} partitions that follow the present ones. The assignment may be empty. */
    List<PartitionState> placed(
            TopicId id,
            List<PartitionState> present,
            int count,
            int replicationFactor,
            List<List<Integer>> assignment) {
        List<PartitionState> states = new ArrayList<>();
        TopicState existing = image.anyTopic(id);
        TopicWishes wishes = existing == null ? created.get(id) : TopicWishes.of(image, existing);
        placement.beginTopic(present, count);
        for (int i = 0; i < count; i++) {
            List<Integer> replicas = assignment.isEmpty()
                    ? placement.next(replicationFactor, wishes)
                    : placement.chosen(assignment.get(i));
            states.add(ReplicaLists.firstState(
                    image, new PartitionId(id, present.size() + i), replicas, !assignment.isEmpty(), wishes));
        }
        return states;
    }

    private int replicationFactor(NewTopic topic) {
        if (!topic.assignment().isEmpty()) {
            return topic.assignment().get(0).size();
        }
        return topic.replicationFactor() == -1 ? settings.replicasIn(image) : topic.replicationFactor();
    }

    TopicId unusedId() {
        TopicId id = ids.topicId();
        while (image.anyTopic(id) != null) {
            id = ids.topicId();
        }
        return id;
    }
}
