package io.tidemark.broker.health;

import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * Explains what keeps the last stable offset of a replica below its high watermark (T0.15).
 *
 * @param open the number of open transactions
 * @param oldest the oldest of them; null if none is open, and markers wait for their replication
 */
public record StableOffsetHold(long stableOffset, int open, Oldest oldest) {
    /** @param lastWriteMs the timestamp of the transaction's last batch, which its producer has set */
    record Oldest(Producer producer, long firstOffset, long lastWriteMs) {}

    /** Called on the partition loop only. Returns null if nothing holds the offset, or the log cannot be asked now. */
    static StableOffsetHold of(PartitionHost host) {
        if (host.log() == null
                || host.paused()
                || host.stableOffset() >= host.replica().highWatermark()) {
            return null;
        }
        List<Oldest> open = new ArrayList<>();
        host.log()
                .producers()
                .forEachOpen((id, state) -> open.add(new Oldest(
                        new Producer(id, state.epoch()), state.openTransactionStart(), state.lastTimestamp())));
        boolean holds = !open.isEmpty() && open.get(0).firstOffset() <= host.stableOffset();
        return new StableOffsetHold(host.stableOffset(), open.size(), holds ? open.get(0) : null);
    }

    /** Returns null unless an open transaction holds the offset. Called on the partition loop only. */
    public static StableOffsetHold byTransaction(PartitionHost host) {
        StableOffsetHold hold = of(host);
        return hold == null || hold.oldest == null ? null : hold;
    }

    /** The producer of the oldest transaction, which must exist. */
    public long producerId() {
        return oldest.producer().id();
    }

    /** Names the oldest transaction, which must exist. */
    public String transaction() {
        return "the transaction of " + oldest.producer() + ", open since offset " + oldest.firstOffset();
    }

    /** @param coordinators returns the partition of a producer id's coordinator, or null */
    String words(LongFunction<PartitionState> coordinators, long wallClockMs) {
        String held = "the last stable offset is " + stableOffset + ", and read_committed consumers wait there for ";
        if (oldest == null) {
            return held + "the replication of a marker";
        }
        PartitionState coordinator = coordinators.apply(oldest.producer().id());
        return held + transaction()
                + ", last write " + ExplanationText.time(Math.max(0, wallClockMs - oldest.lastWriteMs())) + " ago"
                + (open > 1 ? " (" + open + " transactions are open)" : "") + "; " + place(coordinator);
    }

    private static String place(PartitionState coordinator) {
        if (coordinator == null) {
            return TransactionContext.TOPIC + " does not exist";
        }
        String name = TransactionContext.TOPIC + "-" + coordinator.id().partition();
        if (!coordinator.hasLeader()) {
            return "it has no coordinator, because " + name + " has no leader";
        }
        return "its coordinator is broker " + coordinator.leader()
                + (coordinator.underMinIsr() ? ", which cannot decide while " + name + " is below its min ISR" : "");
    }

    Map<String, Object> json() {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("stableOffset", stableOffset);
        row.put("openTransactions", open);
        if (oldest != null) {
            row.put("producerId", oldest.producer().id());
            row.put("producerEpoch", (int) oldest.producer().epoch());
            row.put("firstOffset", oldest.firstOffset());
            row.put("lastWriteTimestamp", oldest.lastWriteMs());
        }
        return row;
    }
}
