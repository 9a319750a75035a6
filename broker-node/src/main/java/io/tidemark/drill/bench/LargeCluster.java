package io.tidemark.drill.bench;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A benchmark of three brokers with thousands of partitions of one record each. It measures their CPU and memory while idle,
 * and the time of a controlled shutdown or of a failover.
 *
 * @param topicCount each has 1,000 partitions
 */
record LargeCluster(String bootstrap, Servers servers, int topicCount) {
    private static final int PARTITIONS = 1_000;
    private static final int BROKERS = 3;
    private static final int PATIENCE_S = 600;

    /** Creates the partitions, rests for so many seconds, and measures twice as long. */
    void idle(int seconds, Figures figures, Figure cpu, Figure memory) {
        create();
        Waiting.seconds(seconds);
        double before = servers.brokerCpuSeconds();
        double measured = 2.0 * seconds;
        Waiting.seconds(measured);
        figures.add(cpu, (servers.brokerCpuSeconds() - before) / measured / BROKERS * 100);
        figures.add(memory, servers.brokerResidentMb() / BROKERS);
    }

    /** The producer has Kafka's timeouts: retries would only add to the work of brokers that create logs. */
    private void create() {
        try (Topics topics = new Topics(bootstrap);
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            topics.awaitBrokers();
            for (int topic = 1; topic <= topicCount; topic++) {
                topics.create("large-" + topic, PARTITIONS, BROKERS, Map.of("min.insync.replicas", "2"));
                ManyPartitions.write(producer, "large-" + topic, PARTITIONS);
            }
        }
    }

    /** Stops one broker in order, after {@link #idle}. */
    void stop(Figures figures) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.awaitInSync("large-" + topicCount);
        }
        long start = System.nanoTime();
        servers.signal(1, "TERM");
        servers.awaitGone(1);
        figures.add(Figure.LARGE_STOP, (System.nanoTime() - start) / 1e9);
    }

    /** Kills broker 1 after {@link #idle}, and starts it again. */
    void failOver(Figures figures) {
        try (KafkaConsumer<byte[], byte[]> client = Consuming.open(bootstrap, IsolationLevel.READ_UNCOMMITTED)) {
            Predicate<PartitionInfo> inSync = partition -> partition.inSyncReplicas().length == BROKERS;
            Waiting.until("all replicas in sync", PATIENCE_S, () -> all(client, inSync));
            long killed = System.nanoTime();
            servers.signal(1, "KILL");
            Waiting.until(
                    "new leaders",
                    PATIENCE_S,
                    () -> all(
                            client,
                            partition -> partition.leader() != null
                                    && partition.leader().id() > 1));
            figures.add(Figure.HUGE_LEADERS, (System.nanoTime() - killed) / 1e9);
            servers.awaitGone(1);
            long started = System.nanoTime();
            servers.start(1);
            RateLimiter rounds = RateLimiter.create(1);
            Waiting.until("all replicas in sync", PATIENCE_S, () -> rounds.tryAcquire() && all(client, inSync));
            figures.add(Figure.HUGE_IN_SYNC, (System.nanoTime() - started) / 1e9);
        }
    }

    /** Asks for one topic first, because the list of all takes processor time from the brokers. */
    private boolean all(KafkaConsumer<?, ?> client, Predicate<PartitionInfo> wanted) {
        return client.partitionsFor("large-" + topicCount).stream().allMatch(wanted)
                && client.listTopics().values().stream().flatMap(List::stream).allMatch(wanted);
    }
}
