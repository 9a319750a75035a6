package io.tidemark.ecosystem;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the numbers first, first + 1, ... under each of ten keys, 1,000 records a second in all, until it is stopped. */
final class Numbers {
    static final int KEYS = 10;

    private final BiFunction<String, Long, Future<?>> send;
    private final Queue<Future<?>> sent = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private volatile long next;

    /** @param send sends a key and a value, and returns what is done when it is acknowledged */
    Numbers(long first, BiFunction<String, Long, Future<?>> send) {
        this.next = first;
        this.send = send;
        clock.scheduleAtFixedRate(this::round, 0, 10, TimeUnit.MILLISECONDS);
    }

    static KafkaProducer<String, Long> producer(Cluster cluster) {
        return producer(cluster.bootstrap());
    }

    static KafkaProducer<String, Long> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "acks", "all"), new StringSerializer(), new LongSerializer());
    }

    /** Writes to a topic from 0 on. */
    static Numbers to(String topic, KafkaProducer<String, Long> producer) {
        return new Numbers(0, (key, value) -> producer.send(new ProducerRecord<>(topic, key, value)));
    }

    private void round() {
        for (int key = 0; key < KEYS; key++) {
            try {
                sent.add(send.apply("k" + key, next));
            } catch (RuntimeException e) {
                sent.add(CompletableFuture.failedFuture(e));
            }
        }
        next++;
    }

    /** Returns the first number that has not been sent so far. */
    long sent() {
        return next;
    }

    /** Returns the first number that was not written, when all others are acknowledged; fails if one is not. */
    long stop() throws Exception {
        clock.shutdown();
        if (!clock.awaitTermination(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the sender hangs");
        }
        for (Future<?> each : sent) {
            each.get(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        return next;
    }
}
