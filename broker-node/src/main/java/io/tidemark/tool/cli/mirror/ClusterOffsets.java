package io.tidemark.tool.cli.mirror;

import io.tidemark.common.client.NotYet;
import io.tidemark.common.client.groups.GroupReading;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.tool.mirror.MirrorCluster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * The offsets of all kinds of groups in one cluster, as the commands use them.
 *
 * @param drained the offsets of share groups that have no record left to finish in their partition
 * @param problems a sentence for the groups and brokers that could not be read
 */
record ClusterOffsets(
        Map<MirrorCluster.Reader, Long> offsets, Set<MirrorCluster.Reader> drained, List<String> problems) {
    static ClusterOffsets of(GroupReading reading) {
        Map<MirrorCluster.Reader, Long> offsets = new HashMap<>();
        Set<MirrorCluster.Reader> drained = new HashSet<>();
        Map<String, String> failed = new TreeMap<>();
        for (GroupReading.Group group : reading.groups()) {
            for (GroupReading.Offset one : group.offsets()) {
                MirrorCluster.Reader reader = new MirrorCluster.Reader(group.id(), group.share(), one.partition());
                if (one.error() != Errors.NONE) {
                    failed.put(group.id(), one.partition() + ": " + one.error().message());
                    continue;
                }
                offsets.put(reader, one.offset());
                if (one.lag() == 0) {
                    drained.add(reader);
                }
            }
        }
        return new ClusterOffsets(
                offsets,
                drained,
                Stream.concat(
                                reading.problems().stream(),
                                MirrorStatus.ofGroups(failed).stream().map("offsets of "::concat))
                        .map("cannot read the "::concat)
                        .toList());
    }

    /** Throws RetriableException if a group is missing. */
    ClusterOffsets complete() {
        NotYet.expectNone(problems);
        return this;
    }
}
