package io.tidemark.drill.run;

import io.tidemark.drill.Answers;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.ReadBack;
import io.tidemark.drill.SteadyWriter;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.judge.TableContent;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A drill's workload on one compacted topic with one partition. It writes keys, tombstones and aborted transactions,
 * and reads the topic back, so that {@link TableContent} can find lost or resurrected keys. {@link Tables} calls it, on
 * one thread at a time.
 */
final class Table {
    private static final int KEYS = 20;
    private static final int LIMIT_S = 60;

    /** Kafka rolls a segment only at an append, and compacts only while new records come. */
    private static final long TICK_MS = 50;

    private static final double BETWEEN_READINGS_S = 0.5;

    private final String bootstrap;
    private final TopicPlan plan;
    private final TopicPartition partition;
    private final TableContent content;

    /** Null before {@link #start}. */
    private KafkaProducer<String, String> plain;

    private KafkaProducer<String, String> transactional;
    private ScheduledExecutorService ticks;

    /** The keys of the open transaction; empty if there is none. */
    private final List<String> pending = new ArrayList<>();

    private int fills;

    Table(String bootstrap, TopicPlan plan) {
        this.bootstrap = bootstrap;
        this.plan = plan;
        this.partition = new TopicPartition(plan.name(), 0);
        this.content = new TableContent(plan.name());
    }

    synchronized void start() {
        plain = producer(Map.of());
        transactional = producer(Map.of(ProducerConfig.TRANSACTIONAL_ID_CONFIG, plan.name()));
        transactional.initTransactions();
        ticks = Executors.newSingleThreadScheduledExecutor();
        ticks.scheduleWithFixedDelay(() -> plain.send(record("tick", "")), 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private KafkaProducer<String, String> producer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(SteadyWriter.impatient(bootstrap));
        settings.putAll(own);
        return new KafkaProducer<>(ClientSettings.withLogin(settings), new StringSerializer(), new StringSerializer());
    }

    private ProducerRecord<String, String> record(String key, String value) {
        return new ProducerRecord<>(plan.name(), 0, key, value);
    }

    /** Gives each key a value, and writes further keys in a transaction that stays open. */
    void fill() {
        fills++;
        if (pending.isEmpty()) {
            transactional.beginTransaction();
        }
        for (int number = 0; number < KEYS; number++) {
            write("key-" + number, "value-" + fills);
            String key = "pending-" + fills + "-" + number;
            Answers.within(LIMIT_S, transactional.send(record(key, "value-" + fills)));
            pending.add(key);
        }
    }

    /** Deletes every second key, aborts the open transaction, and commits the next one. */
    void erase() {
        for (int number = 0; number < KEYS; number += 2) {
            write("key-" + number, null);
        }
        abortPending();
        transactional.beginTransaction();
        transactional.send(record("committed", "value-" + fills));
        transactional.commitTransaction();
        content.acknowledged("committed", "value-" + fills);
    }

    private void write(String key, String value) {
        Answers.within(LIMIT_S, plain.send(record(key, value)));
        content.acknowledged(key, value);
    }

    private void abortPending() {
        if (!pending.isEmpty()) {
            transactional.abortTransaction();
            pending.forEach(content::aborted);
            pending.clear();
        }
    }

    /** Makes the first replica the leader as soon as it is in sync, and reads the topic there. */
    void read(Admins admins) {
        if (!pending.isEmpty()) {
            throw new DrillException("read-table is refused: an open transaction hides keys; erase-table ends it");
        }
        int first = plan.assignment().get(0).get(0);
        Waiting.until(
                "broker " + first + " to be in sync for " + partition,
                LIMIT_S,
                () -> admins.insistOnLook(List.of(plan.name()))
                        .get(partition)
                        .isr()
                        .contains(first));
        admins.elect(partition, ElectionType.PREFERRED);
        Waiting.until(
                "broker " + first + " to lead " + partition,
                LIMIT_S,
                () -> admins.insistOnLook(List.of(plan.name())).get(partition).leader() == first);
        content.read(ReadBack.lastValues(bootstrap, partition));
    }

    /** Reads the topic until its tombstones are gone, for a minute at most. */
    void judge(Admins admins, Findings findings) {
        abortPending();
        Waiting.atMost(LIMIT_S, () -> {
            Waiting.seconds(BETWEEN_READINGS_S);
            read(admins);
            return !content.hasTombstones();
        });
        content.addTo(findings);
    }

    /** Closes the clients. Any thread may call this, also repeatedly. */
    synchronized void stop() {
        if (ticks != null) {
            ticks.shutdownNow();
        }
        if (transactional != null) {
            transactional.close(Duration.ZERO);
        }
        if (plain != null) {
            plain.close(Duration.ZERO);
        }
    }
}
