package io.tidemark.drill.run;

import io.tidemark.drill.Answers;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.plan.Measure;
import io.tidemark.node.ClientSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** Fills a partition with one replica, and measures its upload and a consumer with default settings that reads it back. */
final class ColdRead {
    private static final TopicPartition PARTITION = new TopicPartition("drill.cold", 0);
    private static final int RECORD_BYTES = 10_000;

    private record Pace(long firstMs, long mbPerS) {}

    private final DrillCluster cluster;
    private final TieredTopics topics;
    private final StoreGate gate;
    private final long bytes;

    /** Each record has its offset, followed by the same random bytes. */
    private final ByteBuffer value = ByteBuffer.allocate(RECORD_BYTES);

    ColdRead(DrillCluster cluster, TieredTopics topics, StoreGate gate, long megabytes) {
        this.cluster = cluster;
        this.topics = topics;
        this.gate = gate;
        this.bytes = megabytes * 1_000_000;
        new Random(1).nextBytes(value.array());
    }

    /** The topic is not tiered yet, so that the upload can be measured alone. */
    void fill() {
        topics.create(new NewTopic(PARTITION.topic(), 1, (short) 1));
        List<Future<?>> acks = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                ClientSettings.withLogin(Map.of("bootstrap.servers", cluster.bootstrap(), "batch.size", 1 << 17)),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (long offset = 0; offset < bytes / RECORD_BYTES; offset++) {
                acks.add(producer.send(new ProducerRecord<>(
                        PARTITION.topic(), value.putLong(0, offset).array())));
                // The first ack shows that the leader is ready, and the later ones keep the list short.
                if (offset % 10_000 == 0) {
                    await(acks);
                }
            }
            await(acks);
        }
    }

    private static void await(List<Future<?>> acks) {
        acks.forEach(ack -> Answers.within(TieredTopics.LIMIT_S, ack));
        acks.clear();
    }

    /** The CPU time includes everything else that the brokers do meanwhile. */
    Map<Measure, Long> upload(Admins admins) {
        double before = cluster.brokerCpuSeconds();
        admins.configure(PARTITION.topic(), TieredTopics.COLD);
        topics.awaitUploaded(List.of(PARTITION), TieredTopics.LIMIT_S + bytes / 1e7);
        double seconds = cluster.brokerCpuSeconds() - before;
        topics.awaitCold(List.of(PARTITION));
        return Map.of(
                Measure.CPU_MS_PER_GB, Math.round(seconds * 1e3 / (bytes / 1e9)),
                Measure.PUTS_PER_GIB, perGib(requests("PUT")));
    }

    /** Reads the partition before its upload, and returns the MB/s that this machine gives without the store. */
    long localSpeed() {
        return consume().mbPerS;
    }

    Map<Measure, Long> read(long delayMs) {
        long getsBefore = requests("GET");
        gate.delayGets(delayMs);
        try {
            Pace pace = consume();
            return Map.of(
                    Measure.FIRST_RECORD_MS, pace.firstMs,
                    Measure.COLD_MB_PER_S, pace.mbPerS,
                    Measure.GETS_PER_GIB, perGib(requests("GET") - getsBefore));
        } finally {
            gate.delayGets(0);
        }
    }

    private Pace consume() {
        try (KafkaConsumer<ByteBuffer, ByteBuffer> consumer = new KafkaConsumer<>(
                ClientSettings.withLogin(Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "none")),
                new ByteBufferDeserializer(),
                new ByteBufferDeserializer())) {
            consumer.assign(List.of(PARTITION));
            // This connects to the leader before the clock starts.
            consumer.endOffsets(List.of(PARTITION));
            consumer.seek(PARTITION, 0);
            long start = System.nanoTime();
            long next = poll(consumer, 0);
            long firstMs = (System.nanoTime() - start) / 1_000_000;
            while (next < bytes / RECORD_BYTES) {
                next = poll(consumer, next);
            }
            return new Pace(firstMs, bytes * 1_000 / (System.nanoTime() - start));
        }
    }

    /** Checks the next records, and returns the offset behind them. */
    private long poll(KafkaConsumer<ByteBuffer, ByteBuffer> consumer, long from) {
        ConsumerRecords<ByteBuffer, ByteBuffer> records = consumer.poll(Duration.ofSeconds(30));
        if (records.isEmpty()) {
            throw new DrillException("reading stopped at offset " + from + " of " + PARTITION);
        }
        long next = from;
        for (ConsumerRecord<ByteBuffer, ByteBuffer> record : records) {
            if (record.offset() != next || !value.putLong(0, next).equals(record.value())) {
                throw new DrillException("the record at offset " + next + " of " + PARTITION + " is missing or wrong");
            }
            next++;
        }
        return next;
    }

    private long requests(String method) {
        return gate.count(method, topics.id(PARTITION.topic()));
    }

    private long perGib(long requests) {
        return Math.round((double) (requests << 30) / bytes);
    }
}
