package io.tidemark.tool.watch.judge;

import com.google.common.collect.Range;
import io.tidemark.common.watch.Sighting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Holds the batches that a partition has stored during a watch, as they were read back at its end. */
public final class StoredLog {
    /** Stands for a partition to which nobody was seen to write. */
    static final StoredLog UNREAD = new StoredLog(Long.MAX_VALUE, Long.MAX_VALUE, List.of());

    public enum Type {
        PLAIN,
        TRANSACTIONAL,
        COMMIT,
        ABORT
    }

    /**
     * @param to the offset after it
     * @param identities a hash for each record, odd if it comes from the key or header that the user has named; null if the
     *     records were not opened
     */
    public record Batch(
            long from,
            long to,
            int records,
            int leaderEpoch,
            long producerId,
            Type type,
            long timestampMs,
            long[] identities) {}

    /** @param marker null if it is open */
    record Transaction(List<Batch> batches, Batch marker) {
        boolean committed() {
            return marker != null && marker.type() == Type.COMMIT;
        }
    }

    private final long from;
    private final long logEnd;
    private final NavigableMap<Long, Batch> batches = new TreeMap<>();
    private final List<Transaction> transactions = new ArrayList<>();

    /** The batches that a consumer with read_committed gets, by their first offsets. */
    private final NavigableMap<Long, Batch> visible = new TreeMap<>();

    /**
     * @param from the first offset that was read
     * @param logEnd may lie behind the batches, which end at the high watermark
     */
    public StoredLog(long from, long logEnd, List<Batch> inOrder) {
        this.from = from;
        this.logEnd = logEnd;
        Map<Long, List<Batch>> open = new LinkedHashMap<>();
        for (Batch batch : inOrder) {
            batches.put(batch.from(), batch);
            if (batch.type() == Type.PLAIN) {
                visible.put(batch.from(), batch);
            } else if (batch.type() == Type.TRANSACTIONAL) {
                open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>()).add(batch);
            } else if (open.containsKey(batch.producerId())) {
                transactions.add(new Transaction(open.remove(batch.producerId()), batch));
            }
        }
        open.values().forEach(written -> transactions.add(new Transaction(written, null)));
        transactions.stream()
                .filter(Transaction::committed)
                .forEach(transaction -> transaction.batches().forEach(batch -> visible.put(batch.from(), batch)));
    }

    List<Transaction> transactions() {
        return transactions;
    }

    Collection<Batch> all() {
        return batches.values();
    }

    Collection<Batch> visible() {
        return visible.values();
    }

    /** True if the log has surely lost a batch that the broker had taken: it ends before, or has a later leader's there. */
    boolean hasLost(Sighting.Write write) {
        Map.Entry<Long, Batch> there = batches.floorEntry(write.offset());
        return write.offset() >= logEnd || there != null && there.getValue().leaderEpoch() > write.leaderEpoch();
    }

    /** Counts the visible records among these offsets. Each offset before those that were read counts as one. */
    long records(Range<Long> offsets) {
        long lower = offsets.lowerEndpoint();
        long upper = offsets.upperEndpoint();
        long count = Math.max(0, Math.min(upper, from) - lower);
        long first = Objects.requireNonNullElse(visible.floorKey(lower), lower);
        for (Batch batch : visible.subMap(first, upper).values()) {
            count += Math.clamp(Math.min(upper, batch.to()) - Math.max(lower, batch.from()), 0, batch.records());
        }
        return count;
    }

    /** False if the start of the log has passed one of these writes, as by retention. */
    boolean reachesBackTo(List<Seen<Sighting.Write>> writes) {
        return writes.stream().map(Seen::what).noneMatch(write -> write.offset() >= 0 && write.offset() < from);
    }

    /** True if each record that was stored is still there, and has its identity. */
    boolean isOpenBook() {
        long next = from;
        for (Batch batch : batches.values()) {
            boolean marker = batch.type() == Type.COMMIT || batch.type() == Type.ABORT;
            if (batch.from() > next
                    || !marker && (batch.identities() == null || batch.records() < batch.to() - batch.from())) {
                return false;
            }
            next = batch.to();
        }
        return true;
    }
}
