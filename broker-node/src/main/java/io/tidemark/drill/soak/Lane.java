package io.tidemark.drill.soak;

import io.tidemark.drill.soak.SoakTopic.Keeping;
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

    boolean isTable() {
        return topic.keeping() == Keeping.COMPACTED;
    }

    public byte[] key(long number) {
        return isTable() ? Contents.tableKey(number) : null;
    }

    public byte[] value(long number) {
        return isTable() && Contents.isTombstone(number)
                ? null
                : Contents.value(partition.toString().hashCode(), number, Contents.VALUE_BYTES);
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

    /** True if the writer may send a further record. */
    public boolean hasRoom() {
        return sent() - acked() < MOST_AHEAD
                && readers.values().stream().allMatch(next -> sent() - next.getAsLong() < MOST_AHEAD);
    }

    /** Describes the readers that lack acknowledged records. */
    public List<String> readersBehind() {
        return readers.entrySet().stream()
                .filter(reader -> reader.getValue().getAsLong() < acked())
                .map(reader -> reader.getKey() + " is at record "
                        + reader.getValue().getAsLong() + " of " + acked() + " in " + partition)
                .toList();
    }

    /** Returns those numbers of a range that neither retention nor compaction can have removed by now. */
    LongStream due(long from, long to, long nowMs) {
        long written = sent();
        Map.Entry<Long, Long> expired = sentBySecond.floorEntry((nowMs - SoakTopic.RETENTION_MS) / 1_000);
        long kept = expired == null ? written - topic.keptRecords() : expired.getValue();
        return LongStream.range(Math.max(from, kept), to)
                .filter(number -> !isTable() || !Contents.mayBeCompacted(number, written));
    }
}
