package io.tidemark.drill;

import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes numbered records to one partition at a steady rate and records every acknowledgement in a ledger. It uses an
 * unmodified Kafka producer (by default with acks=all, idempotent) on a thread of its own. The key of a record is its
 * number.
 */
public final class SteadyWriter {
    private static final String FILLER = " of a steady stream".repeat(10);

    private final TopicPartition partition;
    private final AckLedger ledger;
    private final long intervalNanos;
    private final KafkaProducer<String, String> producer;
    private final Thread thread;
    private final long first;
    private final long count;
    private volatile boolean stopping;
    private volatile long sent;

    /** The thread holds this permit while it sends a record, and {@link #pause} takes it away. */
    private final Semaphore permit = new Semaphore(1, true);

    /** @param perSecond records a second, 1 or more */
    SteadyWriter(String bootstrap, TopicPartition partition, AckLedger ledger, int perSecond) {
        this(
                partition,
                ledger,
                perSecond,
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        bootstrap,
                        ProducerConfig.CLIENT_ID_CONFIG,
                        "quickstart-writer",
                        ProducerConfig.ACKS_CONFIG,
                        "all",
                        ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
                        true,
                        ProducerConfig.LINGER_MS_CONFIG,
                        0,
                        ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                        60_000));
    }

    /**
     * @param perSecond records a second, 1 or more
     * @param settings all settings of the producer except the serializers
     */
    public SteadyWriter(TopicPartition partition, AckLedger ledger, int perSecond, Map<String, Object> settings) {
        this(partition, ledger, perSecond, 0, Long.MAX_VALUE, settings);
    }

    /**
     * @param perSecond records a second, 1 or more
     * @param first number of the first record, so that several writers of a partition use different numbers
     * @param count the writer stops after this many records
     * @param settings all settings of the producer except the serializers
     */
    public SteadyWriter(
            TopicPartition partition,
            AckLedger ledger,
            int perSecond,
            long first,
            long count,
            Map<String, Object> settings) {
        this.first = first;
        this.count = count;
        this.partition = partition;
        this.ledger = ledger;
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.producer =
                new KafkaProducer<>(ClientSettings.withLogin(settings), new StringSerializer(), new StringSerializer());
        this.thread = new Thread(this::write, "steady-writer");
    }

    /** Returns settings of a producer (acks=all, idempotent) that notices soon that a broker is gone. */
    public static Map<String, Object> impatient(String bootstrap) {
        return Map.ofEntries(
                Map.entry(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap),
                Map.entry(ProducerConfig.ACKS_CONFIG, "all"),
                Map.entry(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true),
                Map.entry(ProducerConfig.LINGER_MS_CONFIG, 0),
                Map.entry(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 1_000),
                // While a connection to a silent machine is pending, the producer asks no other broker for the leader.
                Map.entry(ProducerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, 1_000L),
                Map.entry(ProducerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG, 2_000L),
                Map.entry(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 60_000),
                Map.entry(ProducerConfig.RETRY_BACKOFF_MS_CONFIG, 20L),
                Map.entry(ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 100L),
                Map.entry(ProducerConfig.RECONNECT_BACKOFF_MS_CONFIG, 20L),
                Map.entry(ProducerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, 100L));
    }

    public void start() {
        thread.start();
    }

    /** Records handed to the producer so far. */
    public long sentCount() {
        return sent;
    }

    /** Waits for the answers to all records, and sends no more until {@link #resume}. */
    public void pause() {
        permit.acquireUninterruptibly();
        producer.flush();
    }

    public void resume() {
        permit.release();
    }

    /** Stops sending without waiting; {@link #finish} must still be called. */
    public void stop() {
        stopping = true;
    }

    /** Stops sending and waits until every record sent was acknowledged or has failed. */
    public void finish() {
        stopping = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillException("interrupted", e);
        }
        producer.flush();
        ledger.stop(System.nanoTime());
        producer.close(Duration.ofSeconds(10));
    }

    /** Closes the producer without waiting, after a failed drill. */
    public void abandon() {
        stopping = true;
        producer.close(Duration.ZERO);
    }

    private void write() {
        long due = System.nanoTime();
        long number = 0;
        while (!stopping && number < count) {
            // After a pause, the writer makes up for at most one second of missed records, to avoid a burst.
            due = Math.max(due + intervalNanos, System.nanoTime() - TimeUnit.SECONDS.toNanos(1));
            if (!permit.tryAcquire()) {
                LockSupport.parkNanos(due - System.nanoTime());
                continue;
            }
            try {
                send(first + number);
            } catch (KafkaException e) {
                ledger.failed();
            } catch (IllegalStateException e) {
                // abandon() closes the producer without waiting for this thread.
                if (!stopping) {
                    throw e;
                }
            } finally {
                permit.release();
            }
            number++;
            sent = number;
            LockSupport.parkNanos(due - System.nanoTime());
        }
    }

    private void send(long number) {
        String key = Long.toString(number);
        long sentMs = System.currentTimeMillis();
        long sentNanos = System.nanoTime();
        producer.send(
                new ProducerRecord<>(partition.topic(), partition.partition(), key, "record " + key + FILLER),
                (metadata, exception) -> {
                    if (exception == null) {
                        long offset = metadata.hasOffset() ? metadata.offset() : AckLedger.UNKNOWN_OFFSET;
                        ledger.acked(number, offset, System.nanoTime());
                        ledger.waited(new AckLedger.Delay(sentMs, (System.nanoTime() - sentNanos) / 1_000));
                    } else {
                        ledger.failed();
                    }
                });
    }
}
