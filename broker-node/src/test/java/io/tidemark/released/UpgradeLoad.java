package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.tidemark.server.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Clients that work throughout an upgrade, and remember everything that was acknowledged. No request of theirs may fail.
 * Each broker is the preferred leader of one partition of each topic, so every version both leads and follows.
 */
final class UpgradeLoad implements AutoCloseable {
    static final String PLAIN = "orders";
    static final String COMPACTED = "balances";
    /** Has a transaction that stays open across restarts. */
    static final String PENDING = "pending";

    static final int PARTITIONS = 3;
    private static final int KEYS = 5;
    private static final int PATIENCE_MS = (int) ProcessCluster.PATIENCE.toMillis();
    private static final Comparator<Written> IN_LOG_ORDER =
            Comparator.comparingInt(Written::partition).thenComparingLong(Written::offset);

    private record Written(int partition, long offset, String key, String value) {}

    private record Sent(ProducerRecord<String, String> record, Future<RecordMetadata> answer) {}

    private record Writer(Future<?> running, AtomicInteger rounds) {}

    private final Map<String, Object> client;
    private final Map<String, List<Written>> acked =
            Map.of(PLAIN, new ArrayList<>(), COMPACTED, new ArrayList<>(), PENDING, new ArrayList<>());
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    /** A writer holds the read lock for a round. A check takes the write lock, and sees no round in progress. */
    private final ReadWriteLock pause = new ReentrantReadWriteLock(true);

    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private final List<Writer> writers = new CopyOnWriteArrayList<>();
    private Map<TopicPartition, OffsetAndMetadata> committed = Map.of();

    /** @param client the address and the login */
    UpgradeLoad(Map<String, Object> client) {
        this.client = client;
    }

    static List<NewTopic> topics() {
        Map<Integer, List<Integer>> replicas = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
        Map<String, String> compactedSoon =
                Map.of("cleanup.policy", "compact", "segment.ms", "3000", "min.cleanable.dirty.ratio", "0.01");
        return List.of(
                new NewTopic(PLAIN, replicas),
                new NewTopic(PENDING, replicas),
                new NewTopic(COMPACTED, replicas).configs(compactedSoon));
    }

    void startWrites() {
        KafkaProducer<String, String> producer = producer(Map.of());
        AtomicInteger rounds = new AtomicInteger();
        repeat(rounds, 20, () -> remember(sendRound(producer, "plain", rounds.get())));
    }

    /** Every third transaction is aborted after its records have reached the logs. */
    void startTransactions() {
        KafkaProducer<String, String> producer = producer(Map.of("transactional.id", "shop-till"));
        producer.initTransactions();
        AtomicInteger rounds = new AtomicInteger();
        repeat(rounds, 50, () -> {
            producer.beginTransaction();
            List<Sent> sent = sendRound(producer, "transaction", rounds.get());
            if (rounds.get() % 3 == 2) {
                producer.flush();
                producer.abortTransaction();
                return null;
            }
            producer.commitTransaction();
            return remember(sent);
        });
    }

    /** Writes to {@link #PENDING} in a transaction, and returns the call that commits it. */
    Callable<?> openTransaction() {
        KafkaProducer<String, String> producer =
                producer(Map.of("transactional.id", "shop-slow", "transaction.timeout.ms", 900_000));
        producer.initTransactions();
        producer.beginTransaction();
        List<Sent> sent = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> send(producer, PENDING, partition, "slow", "value"))
                .toList();
        producer.flush();
        return () -> {
            producer.commitTransaction();
            return remember(sent);
        };
    }

    /** A key that is written only once must survive every compaction; the others are overwritten and deleted. */
    private static List<Sent> sendRound(KafkaProducer<String, String> producer, String writer, int round) {
        String value = writer + "-" + round;
        String key = round % 11 == 0 ? value : writer + "-key-" + round % KEYS;
        List<Sent> sent = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            sent.add(send(producer, PLAIN, partition, key, value));
            sent.add(send(producer, COMPACTED, partition, key, round % 7 == 6 ? null : value));
        }
        return sent;
    }

    private static Sent send(
            KafkaProducer<String, String> producer, String topic, int partition, String key, String value) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, partition, key, value);
        return new Sent(record, producer.send(record));
    }

    private Void remember(List<Sent> round) throws Exception {
        for (Sent sent : round) {
            RecordMetadata place = sent.answer().get();
            synchronized (acked) {
                acked.get(place.topic())
                        .add(new Written(
                                place.partition(),
                                place.offset(),
                                sent.record().key(),
                                sent.record().value()));
            }
        }
        return null;
    }

    private void repeat(AtomicInteger rounds, int intervalMs, Callable<?> round) {
        Runnable locked = () -> {
            pause.readLock().lock();
            try {
                round.call();
                rounds.incrementAndGet();
            } catch (Exception e) {
                throw new IllegalStateException("round " + rounds + " of a writer failed", e);
            } finally {
                pause.readLock().unlock();
            }
        };
        writers.add(new Writer(threads.scheduleWithFixedDelay(locked, 0, intervalMs, TimeUnit.MILLISECONDS), rounds));
    }

    /** Waits until every writer has done six more rounds, which include commits and aborts. */
    void awaitProgress() throws Exception {
        for (Writer writer : writers) {
            int wanted = writer.rounds().get() + 6;
            Awaitility.await("a writer makes progress")
                    .atMost(ProcessCluster.PATIENCE)
                    .until(() -> writer.running().isDone() || writer.rounds().get() >= wanted);
            if (writer.running().isDone()) {
                writer.running().get();
            }
        }
    }

    /**
     * Checks that a consumer of committed records reads exactly what was acknowledged, at the same offsets, and that its
     * group has the offsets of the previous check.
     */
    void check() throws Exception {
        awaitProgress();
        whilePaused(() -> {
            try (KafkaConsumer<String, String> consumer = consumer(client)) {
                promises().check(consumer);
                committed = new HashMap<>();
                consumer.assignment()
                        .forEach(each -> committed.put(each, new OffsetAndMetadata(consumer.position(each))));
                consumer.commitSync(committed);
            }
            return null;
        });
    }

    /** The records and the group's offsets that the cluster had acknowledged at one moment. */
    record Promises(Map<String, List<Written>> records, Map<TopicPartition, OffsetAndMetadata> offsets) {
        /** Checks a copy of the cluster, whose address and login the client has. */
        void checkCopy(Map<String, Object> client) {
            try (KafkaConsumer<String, String> consumer = consumer(client)) {
                check(consumer);
            }
        }

        /** Leaves the consumer at the end of {@link #PLAIN}. */
        private void check(KafkaConsumer<String, String> consumer) {
            assertThat(consumer.committed(offsets.keySet())).isEqualTo(offsets);
            assertThat(read(consumer, PENDING, records.get(PENDING))).isEqualTo(records.get(PENDING));
            List<Written> compacted = read(consumer, COMPACTED, records.get(COMPACTED));
            assertThat(compacted)
                    .isSortedAccordingTo(IN_LOG_ORDER)
                    .allMatch(Set.copyOf(records.get(COMPACTED))::contains, "was acknowledged");
            assertThat(latest(compacted)).isEqualTo(latest(records.get(COMPACTED)));
            assertThat(read(consumer, PLAIN, records.get(PLAIN))).isEqualTo(records.get(PLAIN));
        }
    }

    /** The writers must be paused. */
    Promises promises() {
        return new Promises(Maps.toMap(acked.keySet(), this::acked), committed);
    }

    /** Waits until the leader of every partition has removed the first overwritten record that it has now. */
    void awaitCompaction() {
        try (KafkaConsumer<String, String> consumer = consumer(client)) {
            List<Written> before = read(consumer, COMPACTED, acked(COMPACTED));
            List<Written> doomed = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> before.stream()
                            .filter(each ->
                                    each.partition() == partition && each.key().contains("-key-"))
                            .filter(each -> each.value() != null)
                            .findFirst()
                            .orElseThrow())
                    .toList();
            Awaitility.await("compaction")
                    .atMost(ProcessCluster.PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(300))
                    .untilAsserted(() -> assertThat(read(consumer, COMPACTED, acked(COMPACTED)))
                            .doesNotContainAnyElementsOf(doomed));
        }
    }

    /** Ends the writers between two rounds. */
    void stop() {
        threads.shutdown();
        Awaitility.await("the writers' last rounds")
                .atMost(ProcessCluster.PATIENCE)
                .until(threads::isTerminated);
    }

    <T> T whilePaused(Callable<T> action) throws Exception {
        pause.writeLock().lock();
        try {
            return action.call();
        } finally {
            pause.writeLock().unlock();
        }
    }

    /** Returns the acknowledged records of a topic. */
    List<Written> acked(String topic) {
        synchronized (acked) {
            return acked.get(topic).stream().sorted(IN_LOG_ORDER).toList();
        }
    }

    private static Map<String, Written> latest(List<Written> records) {
        Map<String, Written> latest = new TreeMap<>();
        records.forEach(each -> latest.put(each.partition() + " " + each.key(), each));
        return latest;
    }

    /** Reads up to the last stable offset, and at least to the last acknowledged record: markers follow a commit. */
    private static List<Written> read(KafkaConsumer<String, String> consumer, String topic, List<Written> acked) {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(partitions));
        acked.forEach(each -> ends.merge(partitions.get(each.partition()), each.offset() + 1, Math::max));
        List<Written> records = new ArrayList<>();
        Awaitility.await("the records of " + topic + " up to " + ends)
                .atMost(ProcessCluster.PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(20))) {
                        records.add(new Written(each.partition(), each.offset(), each.key(), each.value()));
                    }
                    return partitions.stream().allMatch(each -> consumer.position(each) >= ends.get(each));
                });
        // The sort is stable, so the records of a partition stay in the order in which they were read.
        records.sort(Comparator.comparingInt(Written::partition));
        return records;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(
                Map.of("request.timeout.ms", 2000, "delivery.timeout.ms", PATIENCE_MS, "max.block.ms", PATIENCE_MS));
        settings.putAll(more);
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producers.add(producer);
        return producer;
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of(
                "group.id",
                "shop",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed",
                "max.poll.records",
                100_000,
                "fetch.max.wait.ms",
                20));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    @Override
    public void close() {
        threads.shutdownNow();
        producers.forEach(producer -> producer.close(Duration.ZERO));
    }
}
