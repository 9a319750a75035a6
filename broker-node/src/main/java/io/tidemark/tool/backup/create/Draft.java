package io.tidemark.tool.backup.create;

import com.google.common.collect.Maps;
import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackRanges;
import io.tidemark.tool.backup.format.Summary;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Puts the next catalog together from the image, the copies and a cut, and judges whether the backup is complete and
 * atomic (W5). It has no I/O.
 *
 * @param copies the first partitions, or all, of topics that the image has
 * @param stale the reason for each copy that does not end at the cut
 * @param cut null for a partial catalog
 */
record Draft(ClusterImage image, Map<PartitionId, PartitionCopy> copies, Map<PartitionId, String> stale, Cut cut) {
    private static final int NAMED_PARTITIONS = 10;

    /**
     * @param excludedTopics the number of the image's topics that the user has left out
     * @param losses a sentence for each partition whose damaged records could not be copied anew
     */
    Summary summary(String id, String clusterId, long newBytes, int excludedTopics, Collection<String> losses) {
        boolean partial = cut == null;
        List<String> problems = new ArrayList<>(partial ? List.of() : cut.problems());
        problems.addAll(named(Maps.transformValues(stale, reason -> "not up to date, because " + reason)));
        problems.addAll(first(losses));
        if (!partial
                && copies.keySet().stream()
                        .anyMatch(one -> image.topic(one.topicId()).copied())) {
            problems.add(Summary.MIRRORED);
        }
        boolean complete = !partial
                && stale.isEmpty()
                && losses.isEmpty()
                && cut.unreadGroups().partitions().isEmpty();
        int topics = (int)
                copies.keySet().stream().map(PartitionId::topicId).distinct().count();
        return new Summary(
                id,
                clusterId,
                image.historyId(),
                partial ? image.timestampMs() : cut.timeMs(),
                partial,
                complete && problems.isEmpty(),
                complete,
                partial ? 0 : cut.heldMs(),
                topics,
                topics + excludedTopics,
                copies.size(),
                copies.values().stream()
                        .mapToLong(copy -> copy.pieces().bytes())
                        .sum(),
                newBytes,
                problems);
    }

    /** Names the partitions that retention has overtaken (W6), except those that the summary names for their losses. */
    List<String> warnings(Set<PartitionId> losses) {
        Map<PartitionId, String> missed = new HashMap<>();
        copies.forEach((id, copy) -> copy.missed().ifPresent(text -> missed.put(id, text)));
        missed.keySet().removeAll(losses);
        return named(missed);
    }

    private List<String> named(Map<PartitionId, String> texts) {
        return first(texts.entrySet().stream()
                .map(text -> image.topic(text.getKey().topicId()).name() + "-"
                        + text.getKey().partition() + ": " + text.getValue())
                .toList());
    }

    /** Shortens a list with a line for each partition. */
    private static List<String> first(Collection<String> lines) {
        Stream<String> first = lines.stream().sorted().limit(NAMED_PARTITIONS);
        int more = lines.size() - NAMED_PARTITIONS;
        return Stream.concat(
                        first, Stream.ofNullable(more > 0 ? "and " + Quantities.count(more, "more partition") : null))
                .toList();
    }

    Map<PartitionId, PackRanges> pieces() {
        return new HashMap<>(Maps.transformValues(copies, PartitionCopy::pieces));
    }

    /** @param last the last backup, which supplies the offsets that the cut could not read */
    Contents contents(Map<String, String> topicDefaults, Contents last) {
        Map<PartitionId, Map<String, Contents.GroupOffset>> offsets = cut == null ? Map.of() : offsets(last);
        Map<String, Contents.Topic> topics = new TreeMap<>();
        new TreeMap<>(copies).forEach((id, copy) -> {
            TopicState state = image.topic(id.topicId());
            Contents.Topic topic = topics.computeIfAbsent(
                    state.name(),
                    name -> new Contents.Topic(
                            name,
                            state.id().toString(),
                            state.partition(0).copy().foreign(),
                            state.partition(0).targetReplicas(),
                            new TreeMap<>(image.configs(ConfigResource.topic(name))),
                            new ArrayList<>(),
                            new ArrayList<>()));
            topic.partitions().add(copy.log(stale.getOrDefault(id, "")));
            for (Contents.GroupOffset offset :
                    offsets.getOrDefault(id, Map.of()).values()) {
                boolean ahead = (stale.containsKey(id) || cut.unreadGroups().include(offset.group()))
                        && offset.offset() > copy.end();
                topic.offsets()
                        .add(
                                ahead
                                        ? new Contents.GroupOffset(
                                                offset.group(),
                                                offset.share(),
                                                id.partition(),
                                                copy.end(),
                                                -1,
                                                offset.metadata())
                                        : offset);
            }
        });
        return Contents.of(image, topicDefaults, List.copyOf(topics.values()));
    }

    private Map<PartitionId, Map<String, Contents.GroupOffset>> offsets(Contents last) {
        Map<PartitionId, Map<String, Contents.GroupOffset>> all = new HashMap<>();
        BiConsumer<TopicId, Contents.GroupOffset> put = (topic, offset) -> all.computeIfAbsent(
                        new PartitionId(topic, offset.partition()), id -> new TreeMap<>())
                .put(offset.group(), offset);
        for (Contents.Topic topic : last.topics()) {
            topic.offsets().stream()
                    .filter(offset -> cut.unreadGroups().include(offset.group()))
                    .forEach(offset -> put.accept(TopicId.parse(topic.id()), offset));
        }
        for (Cut.GroupOffsets group : cut.offsets()) {
            for (Cut.Offset offset : group.partitions()) {
                put.accept(
                        group.topic(),
                        new Contents.GroupOffset(
                                group.group(),
                                group.share(),
                                offset.partition(),
                                offset.offset(),
                                offset.leaderEpoch(),
                                Objects.requireNonNullElse(offset.metadata(), "")));
            }
        }
        return all;
    }
}
