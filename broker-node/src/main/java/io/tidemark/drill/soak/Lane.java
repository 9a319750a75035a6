package io.tidemark.drill.soak;

import io.tidemark.drill.soak.SoakTopic.Keeping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;

/**
 * One partition of a soak. Its only writer numbers the records from 0 and never gives one up, so the log must have
 * exactly these numbers in this order. Without transactions, each number is also the record's offset. Thread-safe.
 */
public final class Lane {
    /**
     * The writer waits while a reader is so many records behind. Retention by size keeps at least as many, so a slow
     * reader never excuses a missing record.
     */
    public static final int MOST_AHEAD = 400;

    private final SoakTopic topic;
    private final TopicPartition partition;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acked = new AtomicLong();
    private final Map<String, LongSupplier> readers = new ConcurrentHashMap<>();

    /** The number after the last record of each second, if retention goes by time. */
    private final NavigableMap<Long, Long> sentBySecond = new ConcurrentSkipListMap<>();

    private final Map<String, Place> places = new HashMap<>();

    /** A reader has waited for the record with this number since this time. */
    private record Place(long next, long sinceMs) {}

    private Lane(SoakTopic topic, int partition) {
        this.topic = topic;
        this.partition = new TopicPartition(topic.name(), partition);
    }

    public static List<Lane> of(SoakTopic topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new Lane(topic, partition))
                .toList();
    }

    public SoakTopic topic() {
        return topic;
    }

    public TopicPartition partition() {
        return partition;
    }

    /** False if transactions write the log, whose markers and aborted records take offsets too. */
    public boolean hasNumbersAsOffsets() {
        return topic.keeping() != Keeping.BY_SIZE_IN_TRANSACTIONS;
    }

    boolean isTable() {
        return topic.keeping() == Keeping.COMPACTED;
    }

    public byte[] key(long number) {
        return isTable() ? RecordContents.tableKey(number) : null;
    }

    public byte[] value(long number) {
        return isTable() && RecordContents.isTombstone(number)
                ? null
                : RecordContents.value(partition.toString().hashCode(), number, RecordContents.VALUE_BYTES);
    }

    /** Returns the number after the last record that may have reached a broker. */
    public long sent() {
        return sent.get();
    }

    /** Notes a record before it is sent with this timestamp. */
    public void sending(long number, long nowMs) {
        sent.accumulateAndGet(number + 1, Math::max);
        if (topic.keeping() == Keeping.BY_TIME) {
            sentBySecond.put(nowMs / 1_000, number + 1);
        }
    }

    /** Returns the number after the last acknowledged or committed record. */
    public long acked() {
        return acked.get();
    }

    public void acknowledge(long number) {
        acked.accumulateAndGet(number + 1, Math::max);
    }

    /** Adds a reader that must get every record. {@code next} gives the first number that it lacks. */
    public void addReader(String name, LongSupplier next) {
        readers.put(name, next);
    }

    /** True if the writer may send a further record. It waits for no reader of records that may have expired. */
    public boolean hasRoom(long nowMs) {
        long slowest = readers.values().stream()
                .mapToLong(next -> Math.max(next.getAsLong(), firstKept(nowMs)))
                .reduce(acked(), Math::min);
        return sent() - slowest < MOST_AHEAD;
    }

    /** True if each reader has got a record. */
    public boolean hasReachedAllReaders() {
        return readers.values().stream().allMatch(next -> next.getAsLong() > 0);
    }

    /** Describes the readers that lack acknowledged records which cannot have expired. */
    public List<String> readersBehind(long nowMs) {
        return readers.keySet().stream()
                .filter(reader -> Math.max(readers.get(reader).getAsLong(), firstKept(nowMs)) < acked())
                .map(this::describe)
                .toList();
    }

    /**
     * Describes the readers that have got no record for the patience of a soak, once for each such time. A writer that
     * stalls makes its readers stall. One thread calls this again and again while the writer runs.
     */
    public List<String> stalledReaders(long nowMs) {
        List<String> stalled = new ArrayList<>();
        readers.forEach((reader, next) -> {
            Place now = new Place(next.getAsLong(), nowMs);
            Place last = places.merge(reader, now, (old, same) -> old.next == now.next ? old : now);
            if (nowMs - last.sinceMs > Breach.PATIENCE_S * 1_000L) {
                stalled.add(describe(reader));
                places.put(reader, now);
            }
        });
        return stalled;
    }

    private String describe(String reader) {
        return reader + " stands at record " + readers.get(reader).getAsLong() + " of " + acked() + " in " + partition;
    }

    /** Returns the number below which retention may have deleted records by now; it can be negative. */
    private long firstKept(long nowMs) {
        Map.Entry<Long, Long> expired = sentBySecond.floorEntry((nowMs - SoakTopic.RETENTION_MS) / 1_000);
        return expired == null ? sent() - topic.keptRecords() : expired.getValue();
    }

    /** Returns those numbers of a range that neither retention nor compaction can have removed by now. */
    LongStream due(long from, long to, long nowMs) {
        return uncompacted(Math.max(from, firstKept(nowMs)), to);
    }

    /** Returns those numbers of a range that compaction cannot have removed. */
    LongStream uncompacted(long from, long to) {
        long written = sent();
        return LongStream.range(from, to)
                .filter(number -> !isTable() || !RecordContents.mayBeCompacted(number, written));
    }
}
