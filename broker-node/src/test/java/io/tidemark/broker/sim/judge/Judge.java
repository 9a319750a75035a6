package io.tidemark.broker.sim.judge;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.tidemark.broker.sim.Violation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.Record;

/**
 * The judge of the strict mode. Clients tell it what they send and what they are answered, and in the end a consumer
 * reads every partition. It throws a {@link Violation} unless all of this holds:
 *
 * <ol>
 *   <li>A record that was acknowledged or read is there in the end, at its offset. Only a client's deletion or the
 *       settings of its topic let it go.
 *   <li>No record is there more often than it was sent. The retries of an idempotent producer do not count.
 *   <li>No offset has had two contents.
 *   <li>A transaction has one outcome, which is the one that its client was told.
 *   <li>The workers of a queue have finished every committed record, unless the first rule lets it go.
 *   <li>No election is unclean.
 * </ol>
 *
 * This class knows the cluster as a whole, {@link JudgedLog} one partition, and {@link JudgedTransaction} one
 * transaction.
 */
public final class Judge {
    /** The name of the check in each violation that the judge finds. */
    public static final String CHECK = "judge";

    /** A record as a client sees it. The key or the value may be null. */
    public record Content(long timestampMs, ByteBuffer key, ByteBuffer value) {
        static Content of(Record record) {
            return new Content(record.timestamp(), record.key(), record.value());
        }

        @Override
        public String toString() {
            return "the record " + text(key) + "=" + text(value) + " with the timestamp " + timestampMs;
        }

        private static String text(ByteBuffer bytes) {
            return bytes == null
                    ? "null"
                    : StandardCharsets.UTF_8
                            .decode(bytes.duplicate())
                            .toString()
                            .trim();
        }
    }

    /** The {@link JudgedLog#origins} of each partition number, which all topics share. */
    private final Map<Integer, SetMultimap<Content, JudgedTransaction>> origins = new HashMap<>();

    private final Map<Object, JudgedLog> logs = new LinkedHashMap<>();
    private final Set<String> deletedTopics = new HashSet<>();

    static Violation violation(String what) {
        return new Violation(CHECK, what);
    }

    /**
     * Returns the log of a partition.
     *
     * @param id differs between two topics that have the same name one after the other
     */
    public JudgedLog log(Object id, String topic, int partition, JudgedLog.Settings settings) {
        origins.putIfAbsent(partition, HashMultimap.create());
        return logs.computeIfAbsent(id, first -> new JudgedLog(topic, partition, settings, origins.get(partition)));
    }

    /** Notes that a client has asked to delete or to replace the topic of this name. */
    public void deletes(String topic) {
        deletedTopics.add(topic);
    }

    /** Takes the one fact from the cluster that the judge listens to, because that fact can only accuse. */
    public void electedUncleanly(String partition) {
        throw violation("the election of " + partition + " is unclean");
    }

    /** Gives the verdict, after a consumer has read every partition that exists. */
    public void close(long nowMs) {
        for (JudgedLog log : logs.values()) {
            if (log.wasRead() || !deletedTopics.contains(log.topic)) {
                log.close(nowMs);
            }
        }
    }
}
