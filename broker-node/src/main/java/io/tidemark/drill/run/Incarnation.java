package io.tidemark.drill.run;

import com.google.common.base.Throwables;
import io.tidemark.drill.SteadyWriter;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.Attempt;
import io.tidemark.drill.judge.Attempt.Input;
import io.tidemark.drill.judge.Attempt.Result;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.drill.plan.WorkloadPlan.ProcessorPlan;
import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs one incarnation of a processor on a thread of its own, with an unmodified Kafka consumer and producer. Each
 * transaction writes the results of one poll and commits its offsets. After an abort or an error, the incarnation
 * continues at the offsets that the group coordinator reports, so wrong offsets show as missing or duplicated results.
 */
final class Incarnation {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final double NAP_S = 0.01;

    private final String bootstrap;
    private final ProcessorPlan plan;
    private final AttemptLog log;
    private final Map<String, Integer> partitionCounts = new HashMap<>();
    private final AtomicReference<Mode> mode = new AtomicReference<>(Mode.FREE);
    private final Map<TopicPartition, Long> committedOffsets = new ConcurrentHashMap<>();
    private volatile KafkaProducer<String, String> producer;
    private volatile boolean ready;
    private volatile boolean gone;

    /** Steps set FREE, HOLD, COMMIT and ABORT; the thread answers with HOLDING and IDLE. */
    enum Mode {
        /** Runs one transaction after the other. */
        FREE,
        /** Will leave the next transaction open. */
        HOLD,
        /** Has an open transaction, whose results and offsets are acknowledged. */
        HOLDING,
        COMMIT,
        ABORT,
        /** Has ended the held transaction, and begins no other. */
        IDLE
    }

    Incarnation(String bootstrap, ProcessorPlan plan, AttemptLog log) {
        this.bootstrap = bootstrap;
        this.plan = plan;
        this.log = log;
        plan.to()
                .forEach(topic ->
                        partitionCounts.put(topic.name(), topic.assignment().size()));
    }

    void start() {
        Thread thread = new Thread(this::run, plan.name());
        thread.setDaemon(true);
        thread.start();
    }

    /** True once the incarnation has fenced its predecessors and knows its offsets. */
    boolean isReady() {
        return ready;
    }

    Mode mode() {
        return mode.get();
    }

    void set(Mode wanted) {
        mode.set(wanted);
    }

    /** True if a committed transaction has processed this input. */
    boolean hasProcessed(Input input) {
        return input.offset() < committedOffsets.getOrDefault(input.partition(), 0L);
    }

    /**
     * Ends the work without telling the cluster: an open transaction stays open, the producer keeps its connections,
     * and requests that are under way still arrive.
     */
    void vanish() {
        gone = true;
    }

    /** Frees the resources. The producer sends no abort. */
    void close() {
        gone = true;
        closeProducer();
    }

    private void closeProducer() {
        KafkaProducer<String, String> last = producer;
        if (last != null) {
            last.close(Duration.ZERO);
        }
    }

    private void run() {
        Map<String, Object> settings = WatchedConsumer.committedSettings(bootstrap, plan.name());
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, plan.name());
        // After a seek, the consumer waits for the end of its last fetch.
        settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) POLL.toMillis());
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(Processor.partitions(plan.from()));
            while (!gone) {
                try {
                    work(consumer);
                } catch (KafkaException | IllegalStateException e) {
                    if (!gone) {
                        log.failed(plan.name() + ": " + Throwables.getRootCause(e));
                        closeProducer();
                        Waiting.seconds(10 * NAP_S);
                    }
                }
            }
        }
    }

    /** Works with a new producer until the first error. */
    private void work(KafkaConsumer<String, String> consumer) {
        Map<String, Object> settings = ClientSettings.withLogin(SteadyWriter.impatient(bootstrap));
        settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, plan.name());
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        rewind(consumer);
        ready = true;
        while (!gone) {
            if (mode.get() == Mode.IDLE) {
                Waiting.seconds(NAP_S);
                continue;
            }
            ConsumerRecords<String, String> records = consumer.poll(POLL);
            if (!records.isEmpty() && !gone) {
                transact(consumer, records);
            }
        }
    }

    private void transact(KafkaConsumer<String, String> consumer, ConsumerRecords<String, String> records) {
        Attempt attempt = write(records);
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        mode.compareAndSet(Mode.HOLD, Mode.HOLDING);
        while (mode.get() == Mode.HOLDING && !gone) {
            Waiting.seconds(NAP_S);
        }
        if (gone) {
            return;
        }
        Mode order = mode.get();
        boolean isOrdered = order == Mode.COMMIT || order == Mode.ABORT;
        boolean isDue = plan.abortEvery() > 0 && attempt.serial() % plan.abortEvery() == 0;
        try {
            if (isOrdered ? order == Mode.ABORT : isDue) {
                producer.abortTransaction();
                rewind(consumer);
            } else {
                log.commitRequested(attempt);
                producer.commitTransaction();
                log.committed(attempt);
                records.nextOffsets().forEach((partition, next) -> committedOffsets.put(partition, next.offset()));
                if (plan.awaitsOffsets()) {
                    // The consumer asks for stable offsets, so this call waits for them.
                    consumer.committed(consumer.assignment());
                }
            }
        } finally {
            if (isOrdered) {
                mode.compareAndSet(order, Mode.IDLE);
            }
        }
    }

    /** Begins a transaction and waits for its results to be written, so that an abort has records to hide. */
    private Attempt write(ConsumerRecords<String, String> records) {
        List<Input> inputs = new ArrayList<>();
        for (ConsumerRecord<String, String> record : records) {
            inputs.add(new Input(new TopicPartition(record.topic(), record.partition()), record.offset()));
        }
        Attempt attempt =
                log.begin(inputs, plan.to().stream().map(TopicPlan::name).toList());
        producer.beginTransaction();
        AtomicReference<Exception> refusal = new AtomicReference<>();
        for (Result result : attempt.results()) {
            int partition = (int) (result.input().offset() % partitionCounts.get(result.topic()));
            producer.send(
                    new ProducerRecord<>(
                            result.topic(), partition, Long.toString(result.number()), "result for " + result.input()),
                    (written, failure) -> refusal.compareAndSet(null, failure));
        }
        producer.flush();
        if (refusal.get() != null) {
            // The producer notes a fatal error only after the flush. A call in between would wait for max.block.ms.
            throw new KafkaException(refusal.get());
        }
        return attempt;
    }

    /** The consumer asks for stable offsets, so this waits until the markers of earlier transactions are written. */
    private void rewind(KafkaConsumer<String, String> consumer) {
        Set<TopicPartition> partitions = consumer.assignment();
        Map<TopicPartition, OffsetAndMetadata> offsets = consumer.committed(partitions);
        for (TopicPartition partition : partitions) {
            long offset =
                    offsets.get(partition) == null ? 0 : offsets.get(partition).offset();
            consumer.seek(partition, offset);
            committedOffsets.put(partition, offset);
        }
    }
}
