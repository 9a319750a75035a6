package io.tidemark.broker.sim;

import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks, for {@link RestoreChecks}, the batches that clients could see (exposed batches) and that a leader lacks after
 * its disk was restored from a snapshot. It decides which of them a replica must set aside before truncating (B27).
 */
final class MissingRecords {
    /** A replica as it last was before it truncated these batches. */
    private record Holder(LogContent content, long highWatermark) {
        boolean has(PartitionHistory.Batch batch) {
            return batch.equals(content.at(batch.base()));
        }
    }

    final int leader;
    final long from;
    final List<PartitionHistory.Batch> batches;
    private final List<PartitionHistory.Batch> writtenByLeader;
    private final Map<Integer, Holder> holders = new HashMap<>();

    MissingRecords(PartitionHistory history, int leader, long from) {
        this.leader = leader;
        this.from = from;
        this.batches = history.exposed(from, history.end());
        this.writtenByLeader = new ArrayList<>(batches.stream()
                .filter(batch -> history.leaderOf(batch.epoch()) == leader)
                .toList());
    }

    /** Takes over what is known from the time of an earlier short leader. */
    void follows(MissingRecords earlier) {
        holders.putAll(earlier.holders);
        earlier.writtenByLeader.stream()
                .filter(batch -> batches.contains(batch) && !writtenByLeader.contains(batch))
                .forEach(writtenByLeader::add);
    }

    /** True if a replica has some of these batches below its high watermark. */
    boolean knownAsCommitted() {
        return holders.values().stream().anyMatch(holder -> holder.highWatermark > from);
    }

    /** Receives a replica after each turn. */
    void seen(int broker, LogContent content, long highWatermark) {
        Holder holder = new Holder(content, highWatermark);
        if (batches.stream().anyMatch(holder::has)) {
            holders.put(broker, holder);
        }
    }

    /**
     * True if a replica with this batch can tell that the leader has lost records.
     *
     * @param elections those that the metadata remembers; no replica knows the writers of earlier epochs
     */
    boolean mustBeKept(PartitionHistory.Batch batch, LeaderHistory elections) {
        return holders.values().stream()
                .anyMatch(holder -> holder.has(batch)
                        && (holder.highWatermark > from
                                || writtenByLeader.stream()
                                        .filter(own -> elections.leaderOf(own.epoch()) != PartitionState.NO_LEADER)
                                        .anyMatch(holder::has)));
    }
}
