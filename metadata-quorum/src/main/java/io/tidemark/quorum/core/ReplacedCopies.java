package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the topics that a rewind or a rejoin has renamed, so that their new copies get the replicas and the settings which no
 * source provides, such as the tier and the racks (M18). Lives for one command.
 */
final class ReplacedCopies {
    /** The replication factor and the local settings that a renamed topic leaves to its new copy. */
    record Legacy(int replicas, Map<String, String> configs) {
        private static final Legacy NONE = new Legacy(0, Map.of());

        /** Returns the settings that the copy gets besides those from its source. Of two min ISRs, the higher one counts. */
        Map<String, String> configsBeside(Map<String, String> ofSource) {
            String key = ClusterImage.MIN_ISR_KEY;
            Map<String, String> kept = new TreeMap<>(configs);
            if (kept.containsKey(key)
                    && Integer.parseInt(kept.get(key)) <= Integer.parseInt(ofSource.getOrDefault(key, "1"))) {
                kept.remove(key);
            }
            return kept;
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

    Legacy legacyOf(String name) {
        TopicState topic = renamed().get(name);
        if (topic == null) {
            return Legacy.NONE;
        }
        Map<String, String> configs = image.configs(ConfigResource.topic(topic.name()));
        Map<String, String> local = new TreeMap<>(configs);
        local.keySet().removeIf(key -> !mirror.settings().isLocal(key, configs) || !isLasting(key));
        return new Legacy(DefaultReplicas.allowed(image, topic.partition(0).targetReplicas()), local);
    }

    /** Throttles name the old replicas, and the user has lifted the protection only to allow the new copy. */
    private static boolean isLasting(String key) {
        return !key.endsWith(".throttled.replicas") && !key.equals(Protection.KEY);
    }

    private Map<String, TopicState> renamed() {
        if (renamed == null) {
            renamed = new HashMap<>();
            for (Deletion deletion : image.undo().deletions()) {
                TopicState topic = image.topic(deletion.topicId());
                if (topic != null
                        && topic.name().contains(MirrorScope.BEFORE_REWIND)
                        && deletion.timeMs() >= mirror.sinceMs()) {
                    renamed.put(deletion.name(), topic);
                }
            }
        }
        return renamed;
    }
}
