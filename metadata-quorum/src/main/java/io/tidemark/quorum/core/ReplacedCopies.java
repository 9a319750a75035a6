package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder.SourceTopic;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the topics that a rewind or a rejoin has renamed, so that their new copies get the replicas and the settings which no
 * source provides, such as the tier and the racks (M18). Lives for one command.
 */
final class ReplacedCopies {
    /** The replication factor and the local settings that the renamed {@code topic} leaves to its new copy. */
    record Legacy(String topic, int replicas, Map<String, String> configs) {
        private static final Legacy NONE = new Legacy("", 0, Map.of());

        /** Adds the remedy to a reason why the copy cannot be created, because one of these settings may be the cause. */
        Problem explain(Problem problem) {
            return problem == null || configs.isEmpty()
                    ? problem
                    : new Problem(
                            problem.error(),
                            problem.message() + "; the new copy takes " + String.join(", ", configs.keySet()) + " from "
                                    + topic + ", so change such a setting there");
        }
    }

    private final ClusterImage image;
    private final Mirror mirror;

    /** By former name; null until a copy is created. */
    private Map<String, TopicState> renamed;

    ReplacedCopies(ClusterImage image, Mirror mirror) {
        this.image = image;
        this.mirror = mirror;
    }

    Legacy legacyOf(SourceTopic source) {
        TopicState topic = renamed().get(source.name());
        if (topic == null) {
            return Legacy.NONE;
        }
        return new Legacy(
                topic.name(),
                DefaultReplicas.allowed(image, topic.partition(0).targetReplicas()),
                mirror.settings().inherited(image.configs(ConfigResource.topic(topic.name())), source));
    }

    private Map<String, TopicState> renamed() {
        if (renamed == null) {
            renamed = new HashMap<>();
            for (Deletion deletion : image.undo().deletions()) {
                TopicState topic = image.topic(deletion.topicId());
                if (topic != null && topic.name().contains(MirrorScope.BEFORE_REWIND)) {
                    renamed.put(deletion.name(), topic);
                }
            }
        }
        return renamed;
    }
}
