package io.tidemark.model.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The description of {@link OwnResource#MIRROR}: the part of one broker's image on which the mirror tool decides its orders.
 *
 * @param level the metadata level, which the tool of release 0.5 checks
 * @param topics also those without a mirror, in the order of their names
 */
public record MirrorView(int level, List<Mirror> mirrors, List<Topic> topics) {
    /**
     * A local topic. The lists go by partition.
     *
     * @param mirror empty without a mirror; for this and the next three values see {@link MirroredTopic}
     * @param sealedBy the name in the last {@link MirrorOrder.Seal} for the topic, or empty; {@code sealVersion} is its version
     */
    public record Topic(
            String name,
            String id,
            CopyState.Mode mode,
            String mirror,
            String sourceId,
            long caughtUpMs,
            List<Long> forks,
            List<Integer> leaderEpochs,
            List<Integer> firstOwnEpochs,
            String sealedBy,
            long sealVersion) {
        /** Returns the sum of the partitions' leader epochs, which grows whenever one of them begins a new epoch. */
        public long epochSum() {
            return leaderEpochs.stream().mapToLong(Integer::longValue).sum();
        }
    }

    /** @param visible true for the names of the topics that the reader may see */
    public static MirrorView of(ClusterImage image, Predicate<String> visible) {
        return new MirrorView(
                image.level(),
                image.mirrors().all(),
                image.topics().values().stream()
                        .filter(topic -> visible.test(topic.name()))
                        .map(topic -> topic(topic, image.mirrors()))
                        .sorted(Comparator.comparing(Topic::name))
                        .toList());
    }

    private static Topic topic(TopicState topic, Mirrors mirrors) {
        MirroredTopic mirrored = mirrors.topic(topic.id());
        MetadataRecord.SealOrdered seal = mirrors.seal(topic.id());
        return new Topic(
                topic.name(),
                topic.id().toString(),
                topic.mode(),
                mirrored == null ? "" : mirrored.mirror(),
                mirrored == null ? "" : mirrored.sourceId().toString(),
                mirrored == null ? 0 : mirrored.caughtUpMs(),
                mirrored == null ? List.of() : mirrored.forks(),
                topic.partitions().stream().map(PartitionState::leaderEpoch).toList(),
                topic.partitions().stream()
                        .map(state -> state.copy().firstOwnEpoch())
                        .toList(),
                seal == null ? "" : seal.by(),
                seal == null ? 0 : seal.version());
    }

    /** Returns the mirror with that name, or null. */
    public Mirror named(String name) {
        return mirrors.stream()
                .filter(mirror -> mirror.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    public List<Topic> topicsOf(String mirror) {
        return topics.stream().filter(topic -> topic.mirror().equals(mirror)).toList();
    }
}
