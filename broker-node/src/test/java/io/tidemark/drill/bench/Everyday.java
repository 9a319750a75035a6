package io.tidemark.drill.bench;

import com.google.common.base.Strings;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.drill.Servers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A benchmark of the traffic that most teams have: clients with Kafka's defaults, and small JSON records whose keys spread
 * them over many partitions. Its batches are small, so it shows the cost of a request more than that of a byte.
 */
record Everyday(String bootstrap, Servers servers) {
    /** All works share it, because idle partitions make each request of Kafka dearer. */
    static final String TOPIC = "everyday";

    static final int PARTITIONS = 48;
    static final int STEADY_RATE = 5_000;
    static final int GROUPS = 3;
    private static final int VALUE_BYTES = 330;

    /** Returns the CPU of all servers in percent of a core, in the second of two such periods. */
    double steady(int seconds) {
        new ManyPartitions(bootstrap).prepare(TOPIC, PARTITIONS);
        List<ProducerRecord<byte[], byte[]>> orders = orders(TOPIC);
        long records = (long) seconds * STEADY_RATE;
        ExecutorService threads = Executors.newFixedThreadPool(GROUPS);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                settings(bootstrap, "none"), new ByteArraySerializer(), new ByteArraySerializer())) {
            List<CompletableFuture<Void>> groups = IntStream.range(0, GROUPS)
                    .mapToObj(group -> atTheEnd(bootstrap, "group-" + group))
                    .map(consumer -> CompletableFuture.runAsync(() -> read(consumer, 2 * records), threads))
                    .toList();
            RateLimiter pace = RateLimiter.create(STEADY_RATE);
            LongPredicate paced = sent -> {
                pace.acquire();
                return sent < records;
            };
            Throughput.write(producer, orders, paced);
            double cpuBefore = servers.cpuSeconds();
            long start = System.nanoTime();
            Throughput.write(producer, orders, paced);
            double percent = 100 * (servers.cpuSeconds() - cpuBefore) / ((System.nanoTime() - start) / 1e9);
            groups.forEach(CompletableFuture::join);
            return percent;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns a consumer whose group has skipped the records of the earlier works. */
    static KafkaConsumer<byte[], byte[]> atTheEnd(String bootstrap, String group) {
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", group),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.commitSync(Maps.transformValues(
                consumer.endOffsets(Consuming.partitions(TOPIC, PARTITIONS)), OffsetAndMetadata::new));
        return consumer;
    }

    private static void read(KafkaConsumer<byte[], byte[]> consumer, long records) {
        try (consumer) {
            consumer.subscribe(List.of(TOPIC));
            Consuming.read(consumer, List.of(), records);
        }
    }

    static Map<String, Object> settings(String bootstrap, String compression) {
        return Map.of("bootstrap.servers", bootstrap, "compression.type", compression);
    }

    /** Returns so many different records that no batch has one twice, which would flatter the compression. */
    static List<ProducerRecord<byte[], byte[]>> orders(String topic) {
        Random random = new Random(1);
        List<ProducerRecord<byte[], byte[]>> orders = new ArrayList<>();
        for (int i = 0; i < 50_000; i++) {
            String customer = "customer-" + random.nextInt(1_000_000);
            String start = String.format(
                    Locale.ROOT,
                    """
                    {"id":"%s","type":"order.created","time":%d,"customer":"%s","currency":"EUR","items":[\
                    {"sku":"A-%d","count":%d,"cents":%d},{"sku":"B-%d","count":1,"cents":%d}],"trace":"%x","note":"\
                    leave the parcel at the side door, or with a neighbour if nobody is at home before the evening\
                    """,
                    new UUID(random.nextLong(), random.nextLong()),
                    1_700_000_000_000L + i,
                    customer,
                    random.nextInt(99_999),
                    1 + random.nextInt(9),
                    random.nextInt(99_999),
                    random.nextInt(99_999),
                    random.nextInt(99_999),
                    random.nextLong());
            String value = Strings.padEnd(start, VALUE_BYTES, ' ').substring(0, VALUE_BYTES - 2) + "\"}";
            orders.add(new ProducerRecord<>(
                    topic, customer.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8)));
        }
        return orders;
    }
}
