package io.tidemark.packaging.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.RateLimiter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.awaitility.Awaitility;

/** Writes 100 numbered records a second to a new topic until the process ends, and checks that each is stored once. */
final class NumberedStream {
    private static final int PARTITIONS = 12;

    private final String topic;
    private final Map<String, Object> client;
    private final KafkaProducer<Long, Long> producer;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    NumberedStream(String topic, Map<String, Object> client) throws Exception {
        this.topic = topic;
        this.client = client;
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
        }
        Map<String, Object> patient = new HashMap<>(client);
        // The producer must outlast the time between an uninstall and the next install.
        patient.putAll(Map.of("delivery.timeout.ms", 600_000, "max.block.ms", 600_000));
        producer = new KafkaProducer<>(patient, new LongSerializer(), new LongSerializer());
        new Thread(this::write, topic).start();
    }

    private void write() {
        RateLimiter rate = RateLimiter.create(100);
        for (long number = 0; failure.get() == null; number = sent.incrementAndGet()) {
            rate.acquire();
            long start = System.nanoTime();
            var unused = producer.send(
                    new ProducerRecord<>(topic, (int) (number % PARTITIONS), null, number), (stored, error) -> {
                        longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
                        failure.compareAndSet(null, error);
                    });
        }
    }

    /** Reads the topic from its start. Returns the longest wait for an acknowledgement since the last call. */
    Duration check() {
        long count = sent.get() + PARTITIONS;
        Awaitility.await("new records in " + topic).until(() -> sent.get() >= count || failure.get() != null);
        producer.flush();
        assertThat(failure.get()).as("a failed write to %s", topic).isNull();
        Duration pause = Duration.ofNanos(longestNanos.getAndSet(0));
        try (var consumer = new KafkaConsumer<>(client, new LongDeserializer(), new LongDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(i -> new TopicPartition(topic, i))
                    .toList());
            consumer.seekToBeginning(List.of());
            long[] next = LongStream.range(0, PARTITIONS).toArray();
            Awaitility.await(count + " records in " + topic)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofSeconds(1)).forEach(record -> {
                            assertThat(record.value()).as("%s", record).isEqualTo(next[record.partition()]);
                            next[record.partition()] += PARTITIONS;
                        });
                        return LongStream.of(next).allMatch(number -> number >= count);
                    });
        }
        return pause;
    }

    long sent() {
        return sent.get();
    }
}
