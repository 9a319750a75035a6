package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A topic and the share group of the same name. */
record BenchQueue(String bootstrap, String name) {
    static final Duration POLL = Duration.ofMillis(100);
    static final int LIMIT_S = 120;
    static final Map<String, Object> ONE_AT_A_TIME =
            Map.of("share.acquire.mode", "record_limit", "max.poll.records", 1);

    /** Creates the topic with records of 100 bytes, and lets the group begin at the first. */
    static BenchQueue filled(String bootstrap, String name, int partitions, long records) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(name, partitions);
            topics.configure(
                    new ConfigResource(ConfigResource.Type.GROUP, name), "share.auto.offset.reset", "earliest");
        }
        BenchQueue queue = new BenchQueue(bootstrap, name);
        queue.write(partitions, records);
        return queue;
    }

    /** Writes full batches of the producer's default size. */
    void write(int partitions, long records) {
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "linger.ms", 1_000, "max.in.flight.requests.per.connection", 1),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (long i = 0; i < records; i++) {
                producer.send(
                        new ProducerRecord<>(name, (int) (i % partitions), null, new byte[100]),
                        (written, cause) -> failure.compareAndSet(null, cause));
            }
        }
        if (failure.get() != null) {
            throw new DrillException("cannot write to " + name + ": " + failure.get(), failure.get());
        }
    }

    /** Returns a subscribed member with the client's defaults, except for these keys. */
    KafkaShareConsumer<byte[], byte[]> member(Map<String, Object> keys) {
        Map<String, Object> all = new HashMap<>(keys);
        all.putAll(Map.of("bootstrap.servers", bootstrap, "group.id", name));
        KafkaShareConsumer<byte[], byte[]> member =
                new KafkaShareConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(name));
        return member;
    }

    /** Polls until there are records. That accepts those of the poll before. */
    static ConsumerRecords<byte[], byte[]> next(Function<Duration, ConsumerRecords<byte[], byte[]>> poll) {
        long began = System.nanoTime();
        while (msSince(began) < LIMIT_S * 1_000) {
            ConsumerRecords<byte[], byte[]> records = poll.apply(POLL);
            if (!records.isEmpty()) {
                return records;
            }
        }
        throw new DrillException("a member has got no record for " + LIMIT_S + " s");
    }

    /** True once the member has been answered three fetches: it has its partitions, and their leaders have loaded them. */
    static boolean isFetching(KafkaShareConsumer<byte[], byte[]> member) {
        return member.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("fetch-total")
                        && ((Number) metric.metricValue()).intValue() >= 3);
    }

    static double msSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
