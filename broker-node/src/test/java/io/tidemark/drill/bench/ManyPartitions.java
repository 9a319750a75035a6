package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.SteadyWriter;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures how long a topic with very many partitions takes until every partition has acknowledged a write with
 * acks=all.
 */
final class ManyPartitions {
    private final String bootstrap;

    ManyPartitions(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    /** Both times are in ms from the request that creates the topic. */
    record Outcome(double created, double available) {}

    Outcome run(String topic, int partitions) {
        try (Topics topics = new Topics(bootstrap);
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        SteadyWriter.impatient(bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            // Start the clients before the measurement.
            topics.createReplicated(topic + "-first", 1);
            write(producer, topic + "-first", 1);
            long start = System.nanoTime();
            topics.create(topic, partitions, 3, Map.of("min.insync.replicas", "2"));
            double created = (System.nanoTime() - start) / 1e6;
            write(producer, topic, partitions);
            return new Outcome(created, (System.nanoTime() - start) / 1e6);
        }
    }

    /**
     * Creates the topic unless it exists, and returns when each partition has taken a record. An idempotent producer at
     * full speed can get stuck on a partition whose leader is not ready.
     */
    void prepare(String topic, int partitions) {
        try (Topics topics = new Topics(bootstrap);
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        Throughput.settings(bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            topics.createReplicated(topic, partitions);
            write(producer, topic, partitions);
        }
    }

    /** Writes one record to each partition, and waits for all acknowledgements. */
    static void write(KafkaProducer<byte[], byte[]> producer, String topic, int partitions) {
        AtomicReference<Exception> failure = new AtomicReference<>();
        for (int partition = 0; partition < partitions; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, new byte[100]), (metadata, exception) -> {
                if (exception != null) {
                    failure.compareAndSet(null, exception);
                }
            });
        }
        producer.flush();
        if (failure.get() != null) {
            throw new DrillException("a record was not acked: " + failure.get(), failure.get());
        }
    }
}
