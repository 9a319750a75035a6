package io.tidemark.drill;

import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A queue for drills and benchmarks: a topic, and the share group of the same name that reads it. It writes records,
 * and creates and polls share consumers.
 */
public record QueueTopic(String bootstrap, String name) {
    public static final Duration POLL = Duration.ofMillis(100);
    public static final int LIMIT_S = 120;
    public static final Map<String, Object> ONE_AT_A_TIME =
            Map.of("share.acquire.mode", "record_limit", "max.poll.records", 1);

    /** Writes full batches of the producer's default size. */
    public void write(int partitions, long records) {
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                ClientSettings.withLogin(Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "linger.ms",
                        1_000,
                        "max.in.flight.requests.per.connection",
                        1)),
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
    public KafkaShareConsumer<byte[], byte[]> member(Map<String, Object> keys) {
        Map<String, Object> all = new HashMap<>(keys);
        all.putAll(Map.of("bootstrap.servers", bootstrap, "group.id", name));
        KafkaShareConsumer<byte[], byte[]> member = new KafkaShareConsumer<>(
                ClientSettings.withLogin(all), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(name));
        return member;
    }

    /**
     * Returns the offsets below {@code end} that a new member gets. Records come lowest first, so this writes further ones
     * until one of those arrives.
     */
    public Set<Long> deliveredBelow(long end) {
        NavigableSet<Long> offsets = new TreeSet<>();
        try (KafkaShareConsumer<byte[], byte[]> member = member(Map.of())) {
            Waiting.until("a later record of " + name, LIMIT_S, () -> {
                write(1, 1);
                member.poll(Duration.ofSeconds(1)).forEach(record -> offsets.add(record.offset()));
                return offsets.ceiling(end) != null;
            });
        }
        return offsets.headSet(end);
    }

    /** Polls until the member fetches. No record may be available. */
    public static void awaitFetching(KafkaShareConsumer<byte[], byte[]> member) {
        Waiting.until(
                "the fetches of a member", LIMIT_S, () -> member.poll(POLL).isEmpty() && isFetching(member));
    }

    /** Polls until there are records. That accepts those of the poll before. */
    public static ConsumerRecords<byte[], byte[]> next(Function<Duration, ConsumerRecords<byte[], byte[]>> poll) {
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
    private static boolean isFetching(KafkaShareConsumer<byte[], byte[]> member) {
        return member.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("fetch-total")
                        && ((Number) metric.metricValue()).intValue() >= 3);
    }

    public static double msSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
