package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import io.tidemark.model.metadata.ThrottledReplicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures what producers feel while a new broker is filled. A topic with two replicas lies on the brokers 1 and 2, and
 * gets 1,000 records a second. Broker 3 starts empty, and a throttled reassignment gives it a third of the replicas and
 * of the leaders.
 */
record Filling(String bootstrap, Servers servers) {
    private static final String TOPIC = "fill";
    private static final int PARTITIONS = 12;
    private static final int NEW_BROKER = 3;
    private static final long BYTES_PER_SECOND = 30_000_000;
    private static final int LIMIT_S = 180;

    /** The measurement goes on after the last move, so that it includes the first work of the new leaders. */
    private static final int AFTER_S = 2;

    /** @param seconds about the time of the quiet load with its warm-up; the copies take two thirds of it */
    void run(int seconds, Figures figures) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createAssigned(TOPIC, replicas(false));
            servers.signal(NEW_BROKER, "TERM");
            servers.awaitGone(NEW_BROKER);
            writeBacklog(seconds * BYTES_PER_SECOND);
            Latency latency = new Latency(bootstrap);
            double quiet = Latency.percentile(latency.run(TOPIC, seconds / 2, Math.max(1, seconds / 3)), 99);
            servers.start(NEW_BROKER);
            topics.awaitBrokers();
            throttle(topics);
            CompletableFuture<Double> rate = new CompletableFuture<>();
            double[] during = latency.inOrder(
                    TOPIC, 1, () -> rate.completeAsync(() -> move(topics)), LIMIT_S, () -> !rate.isDone());
            double achieved = rate.join();
            figures.add(Figure.FILL_P99, Latency.percentile(Latency.sorted(during, 0), 99));
            figures.add(Figure.FILL_QUIET_P99, quiet);
            figures.add(Figure.FILL_RATE, achieved);
        }
    }

    /** Of three partitions, the new broker replaces the leader of one and the follower of another. */
    private static Map<Integer, List<Integer>> replicas(boolean filled) {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int n = 0; n < PARTITIONS; n++) {
            replicas.put(
                    n,
                    List.of(
                            filled && n % 3 == 0 ? NEW_BROKER : 1 + n % 2,
                            filled && n % 3 == 1 ? NEW_BROKER : 2 - n % 2));
        }
        return replicas;
    }

    private static void throttle(Topics topics) {
        topics.configure(TOPIC, ThrottledReplicas.LEADER_KEY, "*");
        topics.configure(TOPIC, ThrottledReplicas.FOLLOWER_KEY, "*");
        for (int id = 1; id <= NEW_BROKER; id++) {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
            topics.configure(broker, ThrottledReplicas.LEADER_RATE_KEY, Long.toString(BYTES_PER_SECOND));
            topics.configure(broker, ThrottledReplicas.FOLLOWER_RATE_KEY, Long.toString(BYTES_PER_SECOND));
        }
    }

    private void writeBacklog(long bytes) {
        byte[] value = new byte[1_000];
        List<ProducerRecord<byte[], byte[]>> samples = IntStream.range(0, PARTITIONS)
                .mapToObj(n -> new ProducerRecord<byte[], byte[]>(TOPIC, n, null, value))
                .toList();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Throughput.settings(bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            // An idempotent producer at full speed can get stuck on a partition whose leader is not ready.
            ManyPartitions.write(producer, TOPIC, PARTITIONS);
            Throughput.write(producer, samples, sent -> sent < bytes / value.length);
        }
    }

    /** Returns the MB that the new broker has received per second of the reassignment. */
    private static double move(Topics topics) {
        long start = System.nanoTime();
        topics.reassign(TOPIC, replicas(true), LIMIT_S);
        double seconds = (System.nanoTime() - start) / 1e9;
        long bytes = topics.bytesOn(NEW_BROKER);
        Waiting.seconds(AFTER_S);
        return bytes / 1e6 / seconds;
    }
}
