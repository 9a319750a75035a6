package io.tidemark.broker.sim;

import com.google.common.collect.Maps;
import io.tidemark.broker.core.mirror.driver.GroupCommit;
import io.tidemark.broker.core.mirror.driver.SourceCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks the group offsets that a driver copies (MI5). The metadata of each offset names the output that it depends on. */
final class MirroredOffsets {
    /** The offset that each partition had reached when the group committed, and that time. */
    private record Output(Map<MirroredRecords, Long> ends, long atMicros) {
        /** Returns the end of that partition's part, as far as no loss has taken it since. */
        long end(MirroredRecords log) {
            return Math.min(ends.getOrDefault(log, 0L), log.history.losses().keptSince(atMicros));
        }
    }

    private final MirrorWork work;
    /** By their names. */
    private final Map<String, Output> outputs = new HashMap<>();

    MirroredOffsets(MirrorWork work) {
        this.work = work;
    }

    /** Notes all exposed records of these partitions as output, and returns its name. */
    String outputOf(List<MirroredRecords> partitions) {
        String name = "output " + outputs.size();
        outputs.put(
                name,
                new Output(
                        Maps.toMap(partitions, log -> log.history.end()),
                        work.first.queue().now()));
        return name;
    }

    /** Receives each offset that the copy's coordinator takes. */
    void copied(TidemarkSide side, MirroredRecords log, GroupCommit.Row row) {
        work.saw("offset copied", log.toString(), row.offset());
        if (row.offset() > reached(log)) {
            throw log.breach("MI5", "ends at " + reached(log) + ", and gets " + row);
        }
        Output output = outputs.getOrDefault(row.metadata(), new Output(Map.of(), 0));
        for (MirroredRecords other : work.partitions(side)) {
            if (other.source != null
                    && reached(other) < output.end(other.source)
                    && !other.hasStopped
                    && !other.source.mayLose()
                    && other.source.leaked.isEmpty()
                    && work.partitions(work.source).contains(other.source)) {
                throw other.breach(
                        "MI5",
                        "ends at " + reached(other) + " of " + output.end(other.source) + ", but the group gets "
                                + row);
            }
        }
    }

    /** M13: the fillers for records that the source has deleted count too, although no check may see them exposed. */
    private static long reached(MirroredRecords log) {
        return Math.max(log.highestEnd, log.history.skippedTo);
    }

    /** Returns how the group's offset in a copy falls short of that one at the source; null if it does not. */
    static String lack(Side side, MirroredRecords log, SourceCluster.Offset original) {
        SourceCluster.Offset found = side.group().get(log.history.id());
        return original == null || (found != null && found.offset() >= Math.min(original.offset(), log.history.end()))
                ? null
                : "has the group at " + found + ", and its source at " + original;
    }
}
