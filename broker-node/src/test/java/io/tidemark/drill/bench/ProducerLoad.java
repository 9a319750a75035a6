package io.tidemark.drill.bench;

import com.google.common.collect.Iterators;
import io.tidemark.drill.DrillException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Loads a cluster in slices with one of Kafka's producers, and with consumers that keep up with it. */
final class ProducerLoad implements SlicedLoad {
    static final int FULL_SPEED = 0;

    private final KafkaProducer<byte[], byte[]> producer;
    private final Iterator<ProducerRecord<byte[], byte[]>> records;
    private final int perSecond;
    private final List<CompletableFuture<Void>> readers = new ArrayList<>();
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private final Queue<Double> ackMs = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    /**
     * @param samples are sent in turn
     * @param perSecond records, or {@link #FULL_SPEED}
     */
    ProducerLoad(Map<String, Object> settings, List<ProducerRecord<byte[], byte[]>> samples, int perSecond) {
        this.producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        this.records = Iterators.cycle(samples);
        this.perSecond = perSecond;
    }

    /** Lets the consumer read the topic on a thread of its own, and closes it with this load. */
    void readWith(KafkaConsumer<byte[], byte[]> consumer, String topic) {
        readers.add(Crowd.onThread(() -> {
            try (consumer) {
                consumer.subscribe(List.of(topic));
                while (!closed) {
                    consumer.poll(Duration.ofMillis(500));
                }
            }
        }));
    }

    @Override
    public long write(long nanos) {
        long start = System.nanoTime();
        long bytes = 0;
        ackMs.clear();
        for (long sent = 0; awaitTurn(start, sent) < nanos; sent++) {
            ProducerRecord<byte[], byte[]> record = records.next();
            bytes += record.value().length;
            long sentNanos = perSecond == FULL_SPEED ? 0 : System.nanoTime();
            producer.send(record, (metadata, exception) -> {
                failure.compareAndSet(null, exception);
                if (perSecond != FULL_SPEED) {
                    ackMs.add((System.nanoTime() - sentNanos) / 1e6);
                }
            });
        }
        producer.flush();
        if (failure.get() != null) {
            throw new DrillException("a record was not acked: " + failure.get(), failure.get());
        }
        readers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        return bytes;
    }

    @Override
    public List<Double> ackMs() {
        return List.copyOf(ackMs);
    }

    /** Waits until the record with that number is due, and returns that moment in nanoseconds since the start. */
    private long awaitTurn(long start, long number) {
        if (perSecond == FULL_SPEED) {
            return System.nanoTime() - start;
        }
        long due = number * TimeUnit.SECONDS.toNanos(1) / perSecond;
        LockSupport.parkNanos(start + due - System.nanoTime());
        return due;
    }

    @Override
    public void close() {
        closed = true;
        producer.close();
        readers.forEach(CompletableFuture::join);
    }
}
