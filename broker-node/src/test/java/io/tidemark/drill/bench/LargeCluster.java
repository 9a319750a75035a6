package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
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
    void create() {
        try (Topics topics = new Topics(bootstrap);
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            topics.awaitBrokers();
            for (String topic : names()) {
                topics.create(topic, PARTITIONS, BROKERS, Map.of("min.insync.replicas", "2"));
                ManyPartitions.write(producer, topic, PARTITIONS);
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

    /** Kills broker 1 after {@link #idle}, and starts it again. The times are those at which broker 3 shows the result. */
    void failOver(Figures figures) {
        try (MetadataPolls watch = new MetadataPolls(bootstrap.substring(bootstrap.lastIndexOf(',') + 1))) {
            awaitInSync(watch);
            long killed = System.nanoTime();
            servers.signal(1, "KILL");
            watch.await("new leaders", names(), 0.02, partition -> partition.leaderId() > 1);
            figures.add(Figure.HUGE_LEADERS, (System.nanoTime() - killed) / 1e9);
            watch.await(
                    "ISRs without broker 1",
                    names(),
                    0.1,
                    partition -> !partition.isrNodes().contains(1));
            servers.awaitGone(1);
            long started = System.nanoTime();
            servers.start(1);
            awaitInSync(watch);
            figures.add(Figure.HUGE_IN_SYNC, (System.nanoTime() - started) / 1e9);
        } catch (IOException e) {
            throw new DrillException("cannot reach broker 3: " + e, e);
        }
    }

    private void awaitInSync(MetadataPolls watch) {
        watch.await(
                "all replicas in sync",
                names(),
                0.25,
                partition -> partition.isrNodes().size() == BROKERS);
    }

    private List<String> names() {
        return IntStream.rangeClosed(1, topicCount)
                .mapToObj(topic -> "large-" + topic)
                .toList();
    }
}
