package io.tidemark.tool.mirror;

import com.google.common.collect.Maps;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * A plan that lets stopped partitions follow their source again (M18). It deletes no record: a leader sets aside the
 * records that it truncates, and a topic that is copied again from its start stays under another name.
 *
 * @param version that of the mirror when the plan was made
 * @param truncations the partitions that are truncated
 * @param anew the topics that are renamed
 */
public record Rewind(long version, List<MirrorProgress> truncations, List<String> anew) {
    /** Plans for the chosen ones among the stopped partitions, and changes nothing. */
    public static Rewind plan(MirrorHandle local, Predicate<MirrorProgress> chosen) throws IOException {
        return of(local, local.patience.get(local::reported).values(), chosen);
    }

    static Rewind of(MirrorHandle local, Collection<MirrorProgress> rows, Predicate<MirrorProgress> chosen) {
        List<MirrorProgress> stopped =
                rows.stream().filter(MirrorProgress::stopped).filter(chosen).toList();
        Set<String> anew = stopped.stream()
                .filter(row -> row.stop().anew())
                .map(MirrorProgress::topic)
                .collect(Collectors.toCollection(TreeSet::new));
        return new Rewind(
                local.version(),
                stopped.stream()
                        .filter(row -> row.stop().cutAt() >= 0 && !anew.contains(row.topic()))
                        .toList(),
                List.copyOf(anew));
    }

    public boolean isEmpty() {
        return truncations.isEmpty() && anew.isEmpty();
    }

    /** Lowers the offsets of groups first, because after the order no later run would know the truncation offsets. */
    public void run(MirrorHandle local) throws IOException {
        if (!truncations.isEmpty()) {
            Map<TopicPartition, Long> limits = truncations.stream()
                    .collect(Collectors.toMap(
                            MirrorHandle::partitionOf, row -> row.stop().cutAt()));
            lowerOffsets(local, reader -> limits.getOrDefault(reader.partition(), Long.MAX_VALUE));
        }
        if (!isEmpty()) {
            local.require(local.give(new MirrorOrder.Rewind(
                    local.name,
                    version,
                    truncations.stream()
                            .map(row -> new MirrorOrder.CutBack(
                                    row.topic(), row.partition(), row.stop().cutAt()))
                            .toList(),
                    anew)));
        }
    }

    static void lowerOffsets(MirrorHandle local, ToLongFunction<MirrorCluster.Reader> limit) throws IOException {
        try {
            local.patience.until(() -> {
                Map<MirrorCluster.Reader, Long> ahead = Maps.filterEntries(
                        local.cluster.groupOffsets(), at -> at.getValue() > limit.applyAsLong(at.getKey()));
                local.cluster.commit(Maps.toMap(ahead.keySet(), limit::applyAsLong));
            });
        } catch (MirrorException e) {
            throw new MirrorException(
                    "groups must be set back before records are set aside, and that has failed: " + e.getMessage());
        }
    }
}
