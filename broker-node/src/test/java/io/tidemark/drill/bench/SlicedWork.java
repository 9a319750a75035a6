package io.tidemark.drill.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The workloads with which {@link AgainstMain} compares two clusters. Most write the records of {@link Everyday}. */
enum SlicedWork {
    /** A producer with Kafka's defaults at full speed. */
    EVERYDAY,
    EVERYDAY_ZSTD,
    /** Large batches at full speed, to six partitions. */
    THROUGHPUT,
    /** 5,000 records a second, which three groups read. */
    STEADY,
    /** 1,000 records a second, each in a request of its own. */
    LATENCY,
    /** The {@link ReplayClient} at full speed. */
    REPLAY,
    /** The same at a fixed rate, which gives the steadiest figure for CPU. */
    REPLAY_PACED,
    /** The same at full speed, to partitions that have their only replica on broker 1. */
    REPLAY_ALONE;

    private static final String ALONE = "alone";
    private static final String FEW = "few";
    private static final int FEW_PARTITIONS = 6;
    private static final int LARGE_RECORD_BYTES = 1_000;
    private static final int REPLAYED_RECORDS = 20;
    private static final int PACED_REQUESTS = 150;
    private static final int LATENCY_RATE = 1_000;

    /** Creates the topic, and connects the clients. */
    SlicedLoad open(String bootstrap) {
        new ManyPartitions(bootstrap).prepare(Everyday.TOPIC, Everyday.PARTITIONS);
        List<ProducerRecord<byte[], byte[]>> orders = Everyday.orders(Everyday.TOPIC);
        return switch (this) {
            case EVERYDAY -> new ProducerLoad(Everyday.settings(bootstrap, "none"), orders, ProducerLoad.FULL_SPEED);
            case EVERYDAY_ZSTD ->
                new ProducerLoad(Everyday.settings(bootstrap, "zstd"), orders, ProducerLoad.FULL_SPEED);
            case THROUGHPUT -> {
                new ManyPartitions(bootstrap).prepare(FEW, FEW_PARTITIONS);
                yield new ProducerLoad(
                        Throughput.settings(bootstrap),
                        List.of(new ProducerRecord<>(FEW, new byte[LARGE_RECORD_BYTES])),
                        ProducerLoad.FULL_SPEED);
            }
            case STEADY -> {
                ProducerLoad load =
                        new ProducerLoad(Everyday.settings(bootstrap, "none"), orders, Everyday.STEADY_RATE);
                for (int group = 0; group < Everyday.GROUPS; group++) {
                    load.readWith(Everyday.atTheEnd(bootstrap, "group-" + group), Everyday.TOPIC);
                }
                yield load;
            }
            case LATENCY ->
                new ProducerLoad(Map.of("bootstrap.servers", bootstrap, "linger.ms", 0), orders, LATENCY_RATE);
            case REPLAY -> replay(bootstrap, Everyday.TOPIC, orders, ReplayClient.FULL_SPEED);
            case REPLAY_PACED -> replay(bootstrap, Everyday.TOPIC, orders, PACED_REQUESTS);
            case REPLAY_ALONE -> {
                createAlone(bootstrap);
                yield replay(bootstrap, ALONE, orders, ReplayClient.FULL_SPEED);
            }
        };
    }

    private static void createAlone(String bootstrap) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.create(new NewTopic(
                            ALONE,
                            IntStream.range(0, Everyday.PARTITIONS / 3)
                                    .boxed()
                                    .collect(Collectors.toMap(n -> n, n -> List.of(1))))
                    .configs(Map.of("min.insync.replicas", "1")));
            topics.awaitInSync(ALONE);
        }
    }

    private static SlicedLoad replay(
            String bootstrap, String topic, List<ProducerRecord<byte[], byte[]>> orders, int requestsPerSecond) {
        List<SimpleRecord> batch = orders.stream()
                .limit(REPLAYED_RECORDS)
                .map(order -> new SimpleRecord(System.currentTimeMillis(), order.key(), order.value()))
                .toList();
        try (Topics topics = new Topics(bootstrap)) {
            return new ReplayClient(topics.describe(topic), batch, requestsPerSecond);
        }
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
