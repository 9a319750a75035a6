package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState.Mode;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.TopicState;
import java.util.Map;
import java.util.Optional;

/** Refuses the requests of clients that would make a copied or sealed topic differ from its counterpart (M15). */
final class MirroredTopicRules {
    private MirroredTopicRules() {}

    /**
     * Returns null for a writable topic.
     *
     * @param deed the words that follow "cannot" in the message
     */
    static Problem unlessWritable(ClusterImage image, TopicState topic, String deed) {
        if (topic.mode() == Mode.WRITABLE) {
            return null;
        }
        String reason = topic.copied()
                ? " is a copy of the mirror " + image.mirrors().of(topic.id()).name() + ", and cannot " + deed
                        + "; change it at the source, switch the mirror, or use 'tidemark mirror drop'"
                : " is sealed for the switch of a mirror, and cannot " + deed
                        + "; complete or undo that switch, or use 'tidemark mirror unseal' if the other cluster is gone";
        return new Problem(ErrorCode.POLICY_VIOLATION, "the topic " + topic.name() + reason);
    }

    /** Returns null if the settings may change like that. */
    static Problem problem(
            ClusterImage image, TopicState topic, Map<String, String> before, Map<String, String> after) {
        if (!topic.copied()) {
            return null;
        }
        Mirror.Settings settings = image.mirrors().of(topic.id()).settings();
        return ConfigChanges.differing(before, after).stream()
                .filter(key -> !settings.isLocal(key, after))
                .findFirst()
                .map(key -> unlessWritable(image, topic, "get another " + key))
                .orElse(null);
    }

    /** Returns the record that keeps a mirror from changing the min ISR that a user sets, also if the value stays (M6). */
    static Optional<MetadataRecord> minIsrSetByUser(ClusterImage image, TopicState topic) {
        return Optional.ofNullable(image.mirrors().topic(topic.id()))
                .filter(mirrored -> mirrored.matched().minIsr())
                .map(mirrored -> new MetadataRecord.TopicMirrored(mirrored.withMatched(
                        new MirroredTopic.Matched(mirrored.matched().replicas(), false))));
    }
}
