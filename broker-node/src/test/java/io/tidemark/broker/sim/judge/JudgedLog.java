package io.tidemark.broker.sim.judge;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.tidemark.broker.sim.judge.Judge.Content;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/**
 * What the clients know of one partition, and the {@link Judge}'s rules for it. A restore or a mirror also brings
 * records that were sent to another log. Some client must have sent those to a partition of this number, but this log
 * does not promise them.
 */
public final class JudgedLog {
    /** The size of the marker that follows a transaction's batches, which retention counts too. */
    private static final int MARKER_BYTES = 78;

    /** The settings that the operator has given the topic. A retention of -1 has no limit. */
    public record Settings(boolean compacted, long retentionBytes, long retentionMs) {}

    final String topic;

    private final String name;
    private final Settings settings;

    /**
     * The records that were sent to this partition of any topic, each with its transaction or null. Equal tombstones of
     * one millisecond can have several, and then show the outcome of none.
     */
    private final SetMultimap<Content, JudgedTransaction> origins;

    /** The records that were sent to this log, each as often as it may be stored. */
    private final Multiset<Content> sent = HashMultiset.create();

    /** The records that were acknowledged or read, by offset. */
    private final TreeMap<Long, Content> known = new TreeMap<>();

    /** The size of each acknowledged batch, by its first offset. */
    private final TreeMap<Long, Integer> acknowledgedBytes = new TreeMap<>();

    /** The offsets that the workers of each queue have finished. */
    private final Map<String, Set<Long>> finished = new TreeMap<>();

    /** Each pass over the whole log in the end. A mirrored log has one for each cluster. */
    private final List<List<Delivery>> lastReads = new ArrayList<>();

    /** This log, and those from which a mirror may copy into it. Their bytes and their deletions reach it too. */
    private List<JudgedLog> feeding = List.of(this);

    private long sentBytes;
    private long deletedBelow;
    private long deletedUpToMs = -1;

    JudgedLog(String topic, int partition, Settings settings, SetMultimap<Content, JudgedTransaction> origins) {
        this.topic = topic;
        this.name = topic + "-" + partition;
        this.settings = settings;
        this.origins = origins;
    }

    // ---- what clients do ----

    /**
     * Notes a batch that is about to be sent. An idempotent producer does so once, and another one for each attempt.
     *
     * @param transaction null if the batch has none
     */
    public void sent(MemoryRecords batch, JudgedTransaction transaction) {
        for (Record record : batch.records()) {
            sent.add(Content.of(record));
            origins.put(Content.of(record), transaction);
        }
        sentBytes += batch.sizeInBytes() + (transaction == null ? 0 : MARKER_BYTES);
    }

    /** Notes that a batch was acknowledged to a producer with acks=all. */
    public void acknowledged(MemoryRecords batch, long firstOffset) {
        long offset = firstOffset;
        for (Record record : batch.records()) {
            isAt(offset++, Content.of(record));
        }
        acknowledgedBytes.put(firstOffset, batch.sizeInBytes());
    }

    /** Notes the answer to a fetch with {@code read_uncommitted}. */
    public void receivedUncommitted(long fetchOffset, MemoryRecords records) {
        Delivery.of(fetchOffset, records, List.of()).forEach(this::saw);
    }

    /** Notes the answer to a fetch with {@code read_committed}, and returns its records. */
    public List<Delivery> received(long fetchOffset, MemoryRecords records, List<AbortedTransaction> aborted) {
        List<Delivery> deliveries = Delivery.of(fetchOffset, records, aborted);
        for (Delivery one : deliveries) {
            saw(one);
            if (origins.get(one.content()).size() > 1) {
                continue;
            }
            JudgedTransaction transaction = Iterables.getOnlyElement(origins.get(one.content()));
            require(transaction != null || !one.aborted(), one.offset(), one.content(), "is dropped as aborted");
            // A restore aborts the transactions that were open in its backup, so only their own log shows an abort.
            if (transaction != null && (!one.aborted() || sent.contains(one.content()))) {
                transaction.ended(!one.aborted(), "offset " + one.offset() + " of " + name + " shows");
            }
        }
        return deliveries;
    }

    /** Notes that a mirror may copy each of these logs into this one, which is one of them. The list may grow. */
    public void isMirroredWith(List<JudgedLog> logs) {
        feeding = logs;
    }

    /** Notes a request to delete the records below that offset. */
    public void deletesBelow(long offset) {
        deletedBelow = Math.max(deletedBelow, offset);
    }

    /** Notes a request to delete records that were sent up to that time, as turning the cold tier off is. */
    public void deletesUpTo(long timeMs) {
        deletedUpToMs = Math.max(deletedUpToMs, timeMs);
    }

    /** Notes that a queue works on this log, from its first record on. */
    public void subscribed(String queue) {
        finished.putIfAbsent(queue, new HashSet<>());
    }

    /** Notes that a worker is about to accept or to reject the record at that offset. */
    public void finishes(String queue, long offset) {
        finished.get(queue).add(offset);
    }

    /**
     * Notes all that a consumer with {@code read_committed} has received in the end, from the log's start to its end.
     */
    public void readWhole(List<Delivery> records) {
        lastReads.add(records);
    }

    private void saw(Delivery one) {
        require(origins.containsKey(one.content()), one.offset(), one.content(), "was never sent to this partition");
        isAt(one.offset(), one.content());
    }

    private void isAt(long offset, Content content) {
        Content before = known.putIfAbsent(offset, content);
        if (before != null && !before.equals(content)) {
            require(false, offset, content, "has replaced " + before);
        }
    }

    // ---- the verdict ----

    boolean wasRead() {
        return !lastReads.isEmpty();
    }

    void close(long nowMs) {
        for (List<Delivery> read : wasRead() ? lastReads : List.of(List.<Delivery>of())) {
            checkNothingIsLost(read, nowMs);
            checkNothingIsRepeated(read, nowMs);
            checkQueues(read, nowMs);
        }
    }

    private void checkNothingIsLost(List<Delivery> read, long nowMs) {
        Set<Long> present = new HashSet<>();
        read.forEach(one -> present.add(one.offset()));
        Map<ByteBuffer, Long> lastOfKey = Delivery.lastOfEachKey(read);
        known.forEach((offset, content) -> {
            if (sent.contains(content) && !present.contains(offset)) {
                boolean mayBeGone = mayBeDeleted(offset, content, nowMs)
                        || (settings.compacted() && mayBeCompacted(offset, content, lastOfKey.get(content.key())));
                require(mayBeGone, offset, content, "is lost");
            }
        });
    }

    /**
     * True if a client has deleted the record, if it is too old, or if enough bytes may have been written behind it.
     */
    private boolean mayBeDeleted(long offset, Content content, long nowMs) {
        if (feeding.stream().anyMatch(log -> offset < log.deletedBelow) || content.timestampMs() <= deletedUpToMs) {
            return true;
        } else if (settings.retentionMs() >= 0 && content.timestampMs() <= nowMs - settings.retentionMs()) {
            return true;
        } else if (settings.retentionBytes() < 0) {
            return false;
        }
        long bytesUpToHere = acknowledgedBytes.headMap(offset, true).values().stream()
                .mapToLong(Integer::longValue)
                .sum();
        return feeding.stream().mapToLong(log -> log.sentBytes).sum() - bytesUpToHere >= settings.retentionBytes();
    }

    /**
     * True if the record was aborted, or if its key has a later record. If the key has no record at all, a tombstone
     * that was not aborted must have deleted it.
     *
     * @param lastOfKey the offset of the key's last committed record that is left; null if none is
     */
    private boolean mayBeCompacted(long offset, Content content, Long lastOfKey) {
        if (origins.get(content).stream().anyMatch(origin -> origin != null && !origin.committed())) {
            return true;
        } else if (lastOfKey != null) {
            return lastOfKey > offset;
        }
        return sent.elementSet().stream()
                .filter(other -> other.value() == null && other.key().equals(content.key()))
                .filter(tombstone ->
                        origins.get(tombstone).stream().anyMatch(origin -> origin == null || origin.mayHaveCommitted()))
                .anyMatch(tombstone ->
                        Collections.frequency(known.headMap(offset).values(), tombstone) < sent.count(tombstone));
    }

    /** A broker forgets the producer of deleted records, so a record that may be deleted does not count. */
    private void checkNothingIsRepeated(List<Delivery> read, long nowMs) {
        Multiset<Content> stored = HashMultiset.create();
        for (Delivery one : read) {
            if (sent.contains(one.content()) && !mayBeDeleted(one.offset(), one.content(), nowMs)) {
                stored.add(one.content());
                boolean asOftenAsSent = stored.count(one.content()) <= sent.count(one.content());
                require(asOftenAsSent, one.offset(), one.content(), "is a duplicate");
            }
        }
    }

    /** A leader passes over a record that it has deleted or compacted, and a later leader may still have it. */
    private void checkQueues(List<Delivery> read, long nowMs) {
        Map<ByteBuffer, Long> lastOfKey = Delivery.lastOfEachKey(read);
        finished.forEach((queue, offsets) -> {
            for (Delivery job : read) {
                boolean done = job.aborted() || offsets.contains(job.offset());
                boolean mayBeGone = mayBeDeleted(job.offset(), job.content(), nowMs)
                        || (settings.compacted() && job.isObsolete(lastOfKey));
                require(done || mayBeGone, job.offset(), job.content(), "was never finished by the queue " + queue);
            }
        });
    }

    private void require(boolean holds, long offset, Content content, String otherwise) {
        if (!holds) {
            throw Judge.violation(name + " at offset " + offset + ": " + content + " " + otherwise);
        }
    }
}
