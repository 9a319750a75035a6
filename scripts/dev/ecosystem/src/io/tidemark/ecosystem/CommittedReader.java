package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the output of a library with read_committed, and checks that it has every number exactly once, in order. */
final class CommittedReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final LongDeserializer LONGS = new LongDeserializer();

    private final Cluster cluster;
    private final String topic;
    private final ToLongFunction<ConsumerRecord<String, byte[]>> numberOf;
    private final KafkaConsumer<String, byte[]> consumer;
    private final Arrivals arrivals = new Arrivals();

    /** Reads a topic whose values are the numbers. */
    CommittedReader(Cluster cluster, String topic) throws Exception {
        this(cluster, topic, CommittedReader::longValue);
    }

    /** @param numberOf returns the number of the input from which a record was made */
    CommittedReader(Cluster cluster, String topic, ToLongFunction<ConsumerRecord<String, byte[]>> numberOf)
            throws Exception {
        this.cluster = cluster;
        this.topic = topic;
        this.numberOf = numberOf;
        this.consumer = open("read_committed");
    }

    static long longValue(ConsumerRecord<String, byte[]> record) {
        return LONGS.deserialize(record.topic(), record.value());
    }

    private KafkaConsumer<String, byte[]> open(String isolation) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                10_000,
                "isolation.level",
                isolation);
        var opened = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
        opened.assign(cluster.partitions(topic));
        return opened;
    }

    /** Reads until each key has the numbers below {@code end}; fails at once if one is missing or comes again. */
    void awaitAtLeast(long end) {
        await("the numbers below " + end + " in " + topic)
                .pollInSameThread()
                .atMost(Cluster.PATIENCE)
                .until(() -> read() >= end);
    }

    private long read() {
        for (ConsumerRecord<String, byte[]> each : consumer.poll(POLL)) {
            arrivals.add(each.key(), numberOf.applyAsLong(each));
            if (arrivals.repeated() > 0) {
                throw new IllegalStateException("a record of " + each.key() + " came again, at offset " + each.offset()
                        + " of " + topic + "-" + each.partition());
            }
        }
        return arrivals.complete();
    }

    /**
     * Reads the rest after the library has stopped. No transaction may stay open, the committed records must be the
     * numbers below {@code end}, and the topic must also hold aborted records: otherwise the run has proved nothing.
     *
     * @return the counts, for the results
     */
    String verify(long end) throws Exception {
        await("the end of all transactions in " + topic)
                .atMost(Cluster.PATIENCE)
                .until(() -> cluster.openTransactions(topic).isEmpty());
        Map<TopicPartition, Long> highWatermarks = cluster.endOffsets(topic, IsolationLevel.READ_UNCOMMITTED);
        readTo(highWatermarks, consumer, this::read);
        if (arrivals.complete() != end) {
            throw new IllegalStateException(topic + " has the numbers below " + arrivals.complete() + ", not " + end);
        }
        AtomicLong all = new AtomicLong();
        try (var uncommitted = open("read_uncommitted")) {
            readTo(
                    highWatermarks,
                    uncommitted,
                    () -> all.addAndGet(uncommitted.poll(POLL).count()));
        }
        long committed = end * Numbers.KEYS;
        if (all.get() <= committed) {
            throw new IllegalStateException("no fault has aborted a record in " + topic);
        }
        return String.format("%,d records, each once; %,d aborted ones not read", committed, all.get() - committed);
    }

    private void readTo(Map<TopicPartition, Long> ends, KafkaConsumer<?, ?> reader, Runnable poll) {
        await("the end of " + topic)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Cluster.PATIENCE)
                .until(() -> {
                    poll.run();
                    return ends.entrySet().stream().allMatch(end -> reader.position(end.getKey()) >= end.getValue());
                });
    }

    @Override
    public void close() {
        consumer.close();
    }
}
