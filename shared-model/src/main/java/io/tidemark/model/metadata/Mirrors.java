package io.tidemark.model.metadata;

import com.google.common.collect.Streams;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.MetadataRecord.SealOrdered;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * The part of the cluster image about mirrors: the mirrors, their topics, and who has sealed a topic. The mode of a topic
 * is in the {@link CopyState} of its partitions. Immutable, and the same instance until a record changes it.
 */
public final class Mirrors {
    static final Mirrors EMPTY =
            new Mirrors(PersistentHashMap.empty(), PersistentHashMap.empty(), PersistentHashMap.empty(), 0, 0);

    private final ImMap<String, Mirror> mirrors;
    private final ImMap<TopicId, MirroredTopic> topics;
    private final ImMap<TopicId, SealOrdered> seals;
    private final long digest;

    /** The sum of the digests of all {@link MirroredTopic#caughtUpEnds}, which a node of 0.5 leaves out. */
    private final long endsDigest;

    private Mirrors(
            ImMap<String, Mirror> mirrors,
            ImMap<TopicId, MirroredTopic> topics,
            ImMap<TopicId, SealOrdered> seals,
            long digest,
            long endsDigest) {
        this.mirrors = mirrors;
        this.topics = topics;
        this.seals = seals;
        this.digest = digest;
        this.endsDigest = endsDigest;
    }

    public boolean isEmpty() {
        return mirrors.isEmpty();
    }

    /** Returns the mirrors in the order of their names. */
    public List<Mirror> all() {
        return List.copyOf(new TreeMap<>(mirrors).values());
    }

    /** Returns the mirror with that name, or null. */
    public Mirror named(String name) {
        return mirrors.get(name);
    }

    /**
     * Returns the name of this local topic's mirror, the id of its source topic and its progress; null if no mirror has
     * the topic.
     */
    public MirroredTopic topic(TopicId id) {
        return topics.get(id);
    }

    /** Returns the mirror that has this local topic, or null. */
    public Mirror of(TopicId id) {
        MirroredTopic topic = topics.get(id);
        return topic == null ? null : mirrors.get(topic.mirror());
    }

    /** Returns the topics of a mirror, in the order of their ids. */
    public List<MirroredTopic> topicsOf(String mirror) {
        return Streams.stream(topics)
                .map(Map.Entry::getValue)
                .filter(topic -> topic.mirror().equals(mirror))
                .sorted(Comparator.comparing(MirroredTopic::id))
                .toList();
    }

    /** True if a mirror would copy a topic of this name, so that the name must stay free (M5). */
    public boolean reserves(String topic) {
        return all().stream().anyMatch(mirror -> !mirror.phase().switched() && mirror.matches(topic));
    }

    /** Returns the last order of another cluster's tool to seal or unseal the topic, or null. */
    public SealOrdered seal(TopicId id) {
        return seals.get(id);
    }

    /** Passes on the records from which this state can be built again. */
    public void asRecords(Consumer<MetadataRecord.OfMirror> out) {
        mirrors.forEach((name, mirror) -> out.accept(new MetadataRecord.MirrorSet(mirror)));
        topics.forEach((id, topic) -> out.accept(new MetadataRecord.TopicMirrored(topic)));
        seals.forEach((id, seal) -> out.accept(seal));
    }

    long digest(int level) {
        return digest + (level >= MetadataLevel.STAMPS ? endsDigest : 0);
    }

    Mirrors with(MetadataRecord.OfMirror record) {
        if (record instanceof MetadataRecord.MirrorSet set) {
            Mirror mirror = set.mirror();
            return new Mirrors(
                    mirrors.assoc(mirror.name(), mirror),
                    topics,
                    seals,
                    digest + StateDigest.of(mirror) - StateDigest.of(named(mirror.name())),
                    endsDigest);
        } else if (record instanceof MetadataRecord.TopicMirrored mirrored) {
            MirroredTopic topic = mirrored.topic();
            return new Mirrors(
                    mirrors,
                    topics.assoc(topic.id(), topic),
                    seals,
                    digest + StateDigest.of(topic) - StateDigest.of(topic(topic.id())),
                    endsDigest + StateDigest.ofEnds(topic) - StateDigest.ofEnds(topic(topic.id())));
        } else if (record instanceof SealOrdered seal) {
            return new Mirrors(
                    mirrors,
                    topics,
                    seals.assoc(seal.topicId(), seal),
                    digest + StateDigest.of(seal) - StateDigest.of(seal(seal.topicId())),
                    endsDigest);
        }
        String name = ((MetadataRecord.MirrorRemoved) record).name();
        ImMap<TopicId, MirroredTopic> others = topics;
        long rest = digest - StateDigest.of(named(name));
        long restOfEnds = endsDigest;
        for (MirroredTopic topic : topicsOf(name)) {
            others = others.without(topic.id());
            rest -= StateDigest.of(topic);
            restOfEnds -= StateDigest.ofEnds(topic);
        }
        return new Mirrors(mirrors.without(name), others, seals, rest, restOfEnds);
    }

    Mirrors without(TopicId id) {
        return topic(id) == null && seal(id) == null
                ? this
                : new Mirrors(
                        mirrors,
                        topics.without(id),
                        seals.without(id),
                        digest - StateDigest.of(topic(id)) - StateDigest.of(seal(id)),
                        endsDigest - StateDigest.ofEnds(topic(id)));
    }
}
