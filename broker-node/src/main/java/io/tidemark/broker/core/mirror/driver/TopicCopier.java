package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.SourceTopic;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.model.metadata.UnsetTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Creates the copies of source topics, and keeps their partitions, replicas, settings and leader epochs in line (M5, M6, M11). */
final class TopicCopier {
    private final SourceCluster source;
    /**
     * By topic, the reason why it could not be created or changed like its source. Only a round that also copies
     * settings tries to create it again.
     */
    private final Map<String, String> refused = new TreeMap<>();
    /** The topics by each setting, as KEY=VALUE, that this cluster does not accept. */
    private final Map<String, Set<String>> skipped = new TreeMap<>();

    TopicCopier(SourceCluster source) {
        this.source = source;
    }

    /** True if the source has a topic that the driver has not yet tried to copy. */
    boolean seesNew(SyncRound round, SourceSnapshot snapshot) {
        return snapshot.topics().keySet().stream().anyMatch(name -> !round.has(name) && !refused.containsKey(name));
    }

    /**
     * @param thorough true to read the settings too
     * @param mayCreate false while a new topic would be visible without its ACLs
     */
    void follow(SyncRound round, SourceSnapshot snapshot, boolean thorough, boolean mayCreate) {
        Mirror mirror = round.mirror();
        Map<String, Map<String, String>> settings = Map.of();
        if (thorough) {
            refused.clear();
            skipped.clear();
            settings = readSettings(round, snapshot.topics().keySet());
        }
        List<SourceTopic> changed = new ArrayList<>();
        for (var entry : snapshot.topics().entrySet()) {
            String name = entry.getKey();
            TopicState copy = round.copyOf(name, entry.getValue());
            ClusterImage image = round.local().image();
            Map<String, String> own = new TreeMap<>(image.configs(ConfigResource.topic(name)));
            SourceTopic topic =
                    described(round, name, entry.getValue(), copy == null, settings.getOrDefault(name, own));
            if (copy != null) {
                if (topic.gainsOn(copy)
                        || (topic.partitions() > copy.partitions().size() && !refused.containsKey(name))
                        || (thorough && hasOtherReplicas(topic, image.mirrors().topic(copy.id())))
                        || !mirror.settings().followed(topic, image, copy).equals(own)) {
                    changed.add(topic);
                }
            } else if (thorough && !round.has(name)) {
                if (round.local().image().topic(name) != null) {
                    refused.put(
                            name,
                            "a local topic has this name; delete it, or leave it out with 'tidemark mirror drop "
                                    + mirror.name() + " " + name + "'");
                } else if (mayCreate && settings.containsKey(name)) {
                    changed.add(topic);
                }
            }
        }
        round.order(changed, some -> new MirrorOrder.Follow(mirror.name(), mirror.version(), some))
                .forEach((topic, reason) -> refused.put(topic.name(), reason));
    }

    private static boolean hasOtherReplicas(SourceTopic topic, MirroredTopic mirrored) {
        return mirrored != null
                && topic.replicas() > 0
                && topic.replicas() != mirrored.matched().replicas();
    }

    /** A copy never loses a replica, so it must not follow a number that a reassignment has raised for a while. */
    private static SourceTopic described(
            SyncRound round, String name, SourceCluster.Topic topic, boolean isNew, Map<String, String> settings) {
        int epoch = topic.ends().stream().mapToInt(EpochAndOffset::epoch).reduce(0, Math::max);
        boolean told = round.local().image().level() >= MetadataLevel.SOURCE_REPLICAS && (isNew || topic.settled());
        int replicas = told ? topic.replicas() : 0;
        return new SourceTopic(name, topic.id().toString(), topic.ends().size(), epoch, settings, replicas);
    }

    private Map<String, Map<String, String>> readSettings(SyncRound round, Set<String> topics) {
        Map<String, SourceCluster.Settings> found = source.settings(topics);
        Map<String, String> defaults = round.local().topicDefaults();
        Set<String> unequal = Set.copyOf(round.local().unequalDefaults());
        Map<String, Boolean> accepted = new HashMap<>();
        Map<String, Map<String, String>> copied = new HashMap<>();
        for (String topic : topics) {
            if (!found.containsKey(topic)) {
                refused.put(topic, source.leftOut().getOrDefault(topic, "the source does not show its settings"));
                continue;
            }
            copied.put(topic, new TreeMap<>());
            wanted(found.get(topic), defaults, unequal, round.mirror().settings())
                    .forEach((key, value) -> {
                        String setting = key + "=" + value;
                        if (accepted.computeIfAbsent(
                                setting,
                                first -> round.local().accepts(ConfigResource.Type.TOPIC, Map.of(key, value)))) {
                            copied.get(topic).put(key, value);
                        } else {
                            skipped.computeIfAbsent(setting, first -> new TreeSet<>())
                                    .add(topic);
                        }
                    });
        }
        return copied;
    }

    /** Selects the topic's own settings, its min ISR, and those for which the default of a local broker differs. */
    private static Map<String, String> wanted(
            SourceCluster.Settings topic, Map<String, String> defaults, Set<String> unequal, Mirror.Settings mirror) {
        Map<String, String> values = new TreeMap<>(topic.values());
        // Kafka shows log.retention.hours=-1 as -3600000 ms, which a topic cannot have.
        values.computeIfPresent(UnsetTimes.RETENTION, (key, value) -> value.startsWith("-") ? "-1" : value);
        values.entrySet()
                .removeIf(one -> !topic.own().contains(one.getKey())
                        && !unequal.contains(one.getKey())
                        && defaultServes(one.getKey(), one.getValue(), defaults.get(one.getKey())));
        values.keySet().removeIf(key -> mirror.isLocal(key, Map.of()) && !key.equals(Protection.KEY));
        values.compute(ClusterImage.MIN_ISR_KEY, (key, none) -> topic.values().get(key));
        return values;
    }

    /** A copy must know exactly how long its source keeps tombstones (M20), but it follows the source's log start anyway. */
    private static boolean defaultServes(String key, String ofSource, String here) {
        return here == null
                || here.equals(ofSource)
                || key.equals(UnsetTimes.RETENTION) && UnsetTimes.staysUnset(key, ofSource, here);
    }

    List<String> problems() {
        return refused.entrySet().stream()
                .map(one -> "topic " + one.getKey() + ": " + one.getValue())
                .toList();
    }

    List<String> notes() {
        return skipped.entrySet().stream()
                .map(one -> one.getKey() + " is not copied, because this cluster has no such key or value: "
                        + MirrorStatus.some(one.getValue()))
                .toList();
    }
}
