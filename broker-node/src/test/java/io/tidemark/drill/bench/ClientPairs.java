package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Keeps connections busy for {@link ManyConnections}, with a producer and a consumer for each of the first partitions
 * of a topic. A producer sends its next batch when its consumer has the last one, so requests have the same size with
 * any number of pairs.
 */
final class ClientPairs implements AutoCloseable {
    private static final int RECORDS = 60;
    private static final byte[] VALUE = new byte[1000];
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private record Pair(
            TopicPartition partition, KafkaProducer<byte[], byte[]> producer, KafkaConsumer<byte[], byte[]> consumer) {}

    private final List<Pair> pairs;

    ClientPairs(String bootstrap, String topic, int count) {
        Map<String, Object> settings = new HashMap<>(Throughput.settings(bootstrap));
        // Only the flush ends a batch, however long its thread waits for a core.
        settings.put(ProducerConfig.LINGER_MS_CONFIG, PATIENCE.toMillis());
        pairs = Consuming.partitions(topic, count).stream()
                .map(partition -> new Pair(
                        partition,
                        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()),
                        Consuming.open(bootstrap, IsolationLevel.READ_UNCOMMITTED)))
                .toList();
        inParallel(pair -> {
            pair.consumer.assign(List.of(pair.partition));
            // Finds the end of the log before the producer moves it.
            pair.consumer.position(pair.partition);
        });
    }

    /** Writes about so many bytes, and at least one batch in each pair. Returns the bytes that the consumers have read. */
    long move(long bytes) {
        long batches = Math.max(1, bytes / pairs.size() / RECORDS / VALUE.length);
        AtomicLong records = new AtomicLong();
        inParallel(pair -> {
            for (long batch = 0; batch < batches; batch++) {
                write(pair);
                records.addAndGet(read(pair));
            }
        });
        return records.get() * VALUE.length;
    }

    private static void write(Pair pair) {
        AtomicReference<Exception> failure = new AtomicReference<>();
        for (int i = 0; i < RECORDS; i++) {
            pair.producer.send(
                    new ProducerRecord<>(pair.partition.topic(), pair.partition.partition(), null, VALUE),
                    (metadata, exception) -> failure.compareAndSet(null, exception));
        }
        pair.producer.flush();
        if (failure.get() != null) {
            throw new DrillException(pair.partition + " has not acked a record: " + failure.get(), failure.get());
        }
    }

    private static int read(Pair pair) {
        int records = 0;
        while (records < RECORDS) {
            int more = pair.consumer.poll(PATIENCE).count();
            if (more == 0) {
                throw new DrillException("the consumer of " + pair.partition + " lacks acknowledged records");
            }
            records += more;
        }
        return records;
    }

    private void inParallel(Consumer<Pair> work) {
        CompletableFuture.allOf(pairs.stream()
                        .map(pair -> Crowd.onThread(() -> work.accept(pair)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    @Override
    public void close() {
        inParallel(pair -> {
            pair.producer.close();
            pair.consumer.close();
        });
    }
}
