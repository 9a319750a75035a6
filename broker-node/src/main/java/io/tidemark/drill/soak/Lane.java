package io.tidemark.drill.soak;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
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
    /** The writer waits while so many records lack their acknowledgement, or while a queue lacks so many. */
    public static final int MOST_AHEAD = 400;

    private final SoakTopic topic;
    private final TopicPartition partition;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acked = new AtomicLong();
    private final Map<String, LongSupplier> readers = new ConcurrentHashMap<>();

    /** The number after the last record of each second, if retention goes by time. */
    private final NavigableMap<Long, Long> sentBySecond = new ConcurrentSkipListMap<>();

    private final WrittenOffsets offsets = new WrittenOffsets();
    /** The numbers for which a loop has written no result, because retention had deleted its input. */
    private final RangeSet<Long> omitted = TreeRangeSet.create();

    private volatile LongSupplier awaited = () -> Long.MAX_VALUE;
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
        offsets.sending();
        if (topic.keeping() == Keeping.BY_TIME) {
            sentBySecond.put(nowMs / 1_000, number + 1);
        }
    }

    /** Notes the offset of a record in a transaction. */
    public void written(long number, long offset) {
        offsets.written(number, offset);
    }

    /** Returns how many numbers the writer has left out. */
    public long omitted() {
        synchronized (omitted) {
            return omitted.asRanges().stream()
                    .mapToLong(some -> some.upperEndpoint() - some.lowerEndpoint())
                    .sum();
        }
    }

    /** Notes that the writer has left these numbers out for a proven reason. */
    public void omit(long from, long to) {
        synchronized (omitted) {
            omitted.add(Range.closedOpen(from, Math.max(from, to)));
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

    /**
     * Makes the writer wait for a reader that cannot tell when retention has overtaken it. Retention by size keeps more than
     * that reader can lack.
     */
    public void waitFor(LongSupplier next) {
        awaited = next;
    }

    /** True if the writer may send a further record. */
    public boolean hasRoom() {
        return sent() - Math.min(acked(), awaited.getAsLong()) < MOST_AHEAD;
    }

    /** True if each reader has got a record. */
    public boolean hasReachedAllReaders() {
        return readers.values().stream().allMatch(next -> next.getAsLong() > 0);
    }

    /** Describes the readers that lack acknowledged records. */
    public List<String> readersBehind() {
        return readers.keySet().stream()
                .filter(reader -> readers.get(reader).getAsLong() < acked())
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

    /**
     * Returns the number below which a log start offset proves records to be deleted by retention. It proves nothing for a
     * record that retention must still keep.
     */
    public long deletedBelow(long logStart, long nowMs) {
        if (!hasNumbersAsOffsets()) {
            return offsets.below(Math.min(logStart, offsets.mostEnd() - topic.keptOffsets()));
        }
        Map.Entry<Long, Long> expired = sentBySecond.floorEntry((nowMs - SoakTopic.RETENTION_MS) / 1_000);
        return Math.min(logStart, expired == null ? sent() - topic.keptOffsets() : expired.getValue());
    }

    /** Returns the number after the last acknowledged record below an offset. */
    long confirmedBelow(long offset) {
        return Math.min(acked(), hasNumbersAsOffsets() ? offset : offsets.below(offset));
    }

    /** Returns those numbers of a range that were written, and that compaction cannot have removed. */
    LongStream due(long from, long to) {
        long written = sent();
        RangeSet<Long> never;
        synchronized (omitted) {
            never = ImmutableRangeSet.copyOf(omitted);
        }
        return LongStream.range(from, to)
                .filter(number -> !never.contains(number))
                .filter(number -> !isTable() || !RecordContents.mayBeCompacted(number, written));
    }
}
