package io.tidemark.drill.soak.clients;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.drill.Waiting;
import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The life of one client. The client keeps Kafka's defaults, except for the settings that it names.
 *
 * @param id is new for each stint, and is the client id
 * @param going turns false when the client should end
 * @param progress must run whenever the client has achieved something
 */
record Stint(String bootstrap, String id, RandomGenerator random, BooleanSupplier going, Runnable progress) {
    static final Duration POLL = Duration.ofMillis(500);

    /** The time between two rounds of a client that writes. */
    private static final double ROUND_S = 0.4;

    boolean goesOn() {
        return going.getAsBoolean();
    }

    /** Waits for the next round, so that the load is the same on every machine that can bear it. */
    void pace() {
        Waiting.seconds(ROUND_S);
    }

    boolean onceIn(int times) {
        return random.nextInt(times) == 0;
    }

    Map<String, Object> settings(Map<String, ?> own) {
        Map<String, Object> all = new HashMap<>(own);
        all.put("bootstrap.servers", bootstrap);
        all.put("client.id", id);
        return ClientSettings.withLogin(all);
    }

    KafkaProducer<byte[], byte[]> producer(Map<String, ?> own) {
        return new KafkaProducer<>(settings(own), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Returns a consumer of committed records that commits only when it is told to. */
    KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> own) {
        Map<String, Object> all = settings(own);
        // A silent reset would not tell retention from a loss; see poll.
        all.put("auto.offset.reset", "none");
        all.put("enable.auto.commit", false);
        all.put("isolation.level", "read_committed");
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Learns that a consumer had no valid position, and goes on at the log start offset. */
    interface Reset {
        /** @param refused the position that the cluster has refused; 0 if the consumer had none */
        void to(TopicPartition partition, long refused, long logStart);
    }

    /** Polls, and resets positions as {@code auto.offset.reset=earliest} would. */
    static ConsumerRecords<byte[], byte[]> poll(Consumer<byte[], byte[]> consumer, Reset reset) {
        try {
            return consumer.poll(POLL);
        } catch (LogTruncationException e) {
            throw e;
        } catch (InvalidOffsetException e) {
            Map<TopicPartition, Long> refused =
                    e instanceof OffsetOutOfRangeException range ? range.offsetOutOfRangePartitions() : Map.of();
            consumer.beginningOffsets(e.partitions()).forEach((partition, logStart) -> {
                if (consumer.assignment().contains(partition)) {
                    reset.to(partition, refused.getOrDefault(partition, 0L), logStart);
                    consumer.seek(partition, logStart);
                }
            });
            return ConsumerRecords.empty();
        }
    }

    /** Repeats a request while it fails with a retriable error, and throws any other error. */
    <T> T insist(Supplier<? extends Future<T>> request) {
        while (true) {
            try {
                return Uninterruptibles.getUninterruptibly(request.get());
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) {
                    throw e.getCause() instanceof KafkaException refusal ? refusal : new KafkaException(e.getCause());
                }
            }
            pace();
        }
    }
}
