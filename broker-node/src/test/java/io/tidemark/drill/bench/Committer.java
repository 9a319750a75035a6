package io.tidemark.drill.bench;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A transactional producer with an id of its own. Its methods throw the exceptions of Kafka's client. */
final class Committer implements AutoCloseable {
    private static final byte[] SMALL = noise(100);
    private static final byte[] LARGE = noise(1000);

    private final String id = "bench-" + UUID.randomUUID();
    private final KafkaProducer<byte[], byte[]> producer;

    /** @param settings all settings of the producer except its id and the serializers */
    Committer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
        producer = new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            producer.initTransactions();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the client's default settings, with linger 0. */
    static Map<String, Object> prompt(String bootstrap) {
        return Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ProducerConfig.LINGER_MS_CONFIG, 0);
    }

    private static byte[] noise(int size) {
        byte[] value = new byte[size];
        new Random(size).nextBytes(value);
        return value;
    }

    String id() {
        return id;
    }

    /** Begins a transaction, writes one record of 100 B to each of {@code count} partitions, and waits for the acks. */
    void writeSmall(String topic, int firstPartition, int count) {
        producer.beginTransaction();
        for (int partition = firstPartition; partition < firstPartition + count; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, SMALL));
        }
        producer.flush();
    }

    /**
     * Begins a transaction, writes records of 1000 B until either limit is reached, and waits for the acks.
     *
     * @return the number of records
     */
    long writeLarge(String topic, long mostRecords, Duration longest) {
        long end = System.nanoTime() + longest.toNanos();
        producer.beginTransaction();
        long records = 0;
        while (records < mostRecords && System.nanoTime() < end) {
            producer.send(new ProducerRecord<>(topic, LARGE));
            records++;
        }
        producer.flush();
        return records;
    }

    /** Fails if any record of the transaction has failed. */
    void commit() {
        producer.commitTransaction();
    }

    void abort() {
        producer.abortTransaction();
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
