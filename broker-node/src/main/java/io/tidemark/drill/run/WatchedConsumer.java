package io.tidemark.drill.run;

import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.plan.WorkloadPlan.ConsumerPlan;
import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Runs an unmodified Kafka consumer, in a group or with assigned partitions, and records everything it receives. */
final class WatchedConsumer implements Receiver {
    private static final long COMMIT_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration CHECK = Duration.ofSeconds(1);

    private enum Commits {
        NONE,
        UNCHECKED,
        CHECKED
    }

    private final KafkaConsumer<String, String> consumer;
    private final Commits commits;
    private final Thread thread;
    private final Map<TopicPartition, List<ReadRecord>> reads = new HashMap<>();
    private final Set<String> lostCommits = new CopyOnWriteArraySet<>();

    /** The offsets of the last commit that was confirmed. */
    private Map<TopicPartition, OffsetAndMetadata> confirmed = Map.of();

    private final AtomicLong checkedCommits = new AtomicLong();
    private volatile boolean stopping;
    private volatile String failure;

    private WatchedConsumer(Map<String, Object> settings, Commits commits, String name) {
        this.consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        this.commits = commits;
        this.thread = new Thread(this::read, name);
        thread.setDaemon(true);
    }

    static WatchedConsumer assigned(String bootstrap, String name, List<TopicPartition> partitions) {
        WatchedConsumer consumer = new WatchedConsumer(settings(bootstrap, name), Commits.NONE, name);
        consumer.consumer.assign(partitions);
        return consumer;
    }

    /** Like {@link #assigned}, with read_committed. */
    static WatchedConsumer ofCommitted(String bootstrap, String name, List<TopicPartition> partitions) {
        WatchedConsumer consumer = new WatchedConsumer(committedSettings(bootstrap, name), Commits.NONE, name);
        consumer.consumer.assign(partitions);
        return consumer;
    }

    /** Returns the settings of a read_committed consumer that notices soon that a broker is gone. */
    static Map<String, Object> committedSettings(String bootstrap, String name) {
        Map<String, Object> settings = settings(bootstrap, name);
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, IsolationLevel.READ_COMMITTED.toString());
        return settings;
    }

    /** @param group id of the consumer group */
    static WatchedConsumer member(String bootstrap, String group, String name, List<String> topics, ConsumerPlan plan) {
        Map<String, Object> settings = settings(bootstrap, name);
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        if (plan.newProtocol()) {
            settings.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "consumer");
            // This client asks for its topics before its first poll, and so before the drill has created them.
            settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        } else {
            settings.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 10_000);
            settings.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 1_000);
        }
        WatchedConsumer consumer =
                new WatchedConsumer(settings, plan.checksCommits() ? Commits.CHECKED : Commits.UNCHECKED, name);
        consumer.consumer.subscribe(topics);
        return consumer;
    }

    private static Map<String, Object> settings(String bootstrap, String name) {
        Map<String, Object> settings = ClientSettings.withLogin(Map.of());
        settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        settings.put(ConsumerConfig.CLIENT_ID_CONFIG, name);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, 2_000);
        settings.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 5_000);
        settings.put(ConsumerConfig.RETRY_BACKOFF_MS_CONFIG, 20L);
        settings.put(ConsumerConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 100L);
        settings.put(ConsumerConfig.RECONNECT_BACKOFF_MS_CONFIG, 20L);
        settings.put(ConsumerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, 100L);
        return settings;
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void stop() {
        stopping = true;
        consumer.wakeup();
        try {
            thread.join(10_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String failure() {
        return failure;
    }

    @Override
    public boolean covers(TopicPartition partition) {
        return true;
    }

    @Override
    public long checkedCommits() {
        return checkedCommits.get();
    }

    @Override
    public List<String> lostCommits() {
        return List.copyOf(lostCommits);
    }

    @Override
    public List<ReadRecord> reads(TopicPartition partition) {
        synchronized (reads) {
            return List.copyOf(reads.getOrDefault(partition, List.of()));
        }
    }

    private void read() {
        long committed = System.nanoTime();
        try {
            while (!stopping) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    note(record);
                }
                if (commits == Commits.CHECKED) {
                    checkAndCommit();
                } else if (commits == Commits.UNCHECKED && System.nanoTime() - committed > COMMIT_EVERY_NANOS) {
                    committed = System.nanoTime();
                    // Commits only recorded reads: records that are not committed are delivered again.
                    consumer.commitAsync();
                }
            }
        } catch (RuntimeException e) {
            if (!stopping) {
                failure = e.toString();
            }
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ofSeconds(2)));
        }
    }

    /** A commit would hide the loss of the one before it, so none is sent until that one has been read back. */
    private void checkAndCommit() {
        try {
            Map<TopicPartition, OffsetAndMetadata> stored = consumer.committed(confirmed.keySet(), CHECK);
            confirmed.forEach((partition, offset) -> {
                OffsetAndMetadata found = stored.get(partition);
                if (found == null || found.offset() < offset.offset()) {
                    lostCommits.add("the group has lost its commit of offset " + offset.offset() + " of " + partition);
                }
            });
            Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
            consumer.assignment()
                    .forEach(partition ->
                            positions.put(partition, new OffsetAndMetadata(consumer.position(partition, CHECK))));
            consumer.commitSync(positions, CHECK);
            confirmed = positions;
            checkedCommits.addAndGet(positions.isEmpty() ? 0 : 1);
        } catch (RetriableException | RebalanceInProgressException | CommitFailedException e) {
            // The coordinator is away, or the group rebalances. The next poll tries again.
            return;
        }
    }

    private void note(ConsumerRecord<String, String> record) {
        synchronized (reads) {
            reads.computeIfAbsent(new TopicPartition(record.topic(), record.partition()), key -> new ArrayList<>())
                    .add(new ReadRecord(record.offset(), Long.parseLong(record.key())));
        }
    }
}
