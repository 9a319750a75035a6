package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.MirrorStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the partitions in which one group would resume at another record here than at the source, and words the
 * warnings (M36).
 */
final class GroupWarnings {
    private final String group;
    private final List<String> repeating = new ArrayList<>();
    private final List<String> lowered = new ArrayList<>();
    private long repeats;

    GroupWarnings(String group) {
        this.group = group;
    }

    /**
     * @param wanted the offset at which the group stands at the source
     * @param limit the offset up to which both clusters have the same records
     * @param finished the most records beyond the wanted offset that the group has finished
     */
    void add(SourceCluster.Offset offset, long wanted, long limit, long finished) {
        if (wanted > limit) {
            lowered.add(name(offset) + " from " + wanted + " to " + limit);
        } else if (finished > 0) {
            repeating.add(name(offset));
            repeats += finished;
        }
    }

    private static String name(SourceCluster.Offset offset) {
        return offset.topic() + "-" + offset.partition();
    }

    List<String> sentences() {
        List<String> lines = new ArrayList<>();
        if (repeats > 0) {
            lines.add("the share group " + group + " may get up to " + Quantities.count(repeats, "finished record")
                    + " again, in "
                    + MirrorStatus.some(repeating.stream().sorted().toList())
                    + "; the source tells which records are finished only when the group has none left");
        }
        if (!lowered.isEmpty()) {
            lines.add(
                    "the group " + group + " is beyond the end of a copied log, so its offset was lowered to that end: "
                            + String.join(", ", lowered.stream().sorted().toList())
                            + "; it goes on there, whatever its auto.offset.reset says");
        }
        return lines;
    }
}
