package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Measures how long a broker with much data takes from its restart after a kill until it is in every ISR again. */
final class Restart implements AutoCloseable {
    private static final int PARTITIONS = 100;
    private static final int RECORD_SIZE = 1000;
    private static final int VICTIM = 1;
    private static final int LIMIT_S = 120;
    private static final int AGREEING_ANSWERS = 20;

    private final String bootstrap;
    private final Servers servers;
    private final String topic;
    private final Topics topics;
    private long written;

    /** Creates the topic, which must not exist. */
    Restart(String bootstrap, Servers servers, String topic) {
        this.bootstrap = bootstrap;
        this.servers = servers;
        this.topic = topic;
        this.topics = new Topics(bootstrap);
        topics.createReplicated(topic, PARTITIONS);
    }

    /**
     * Fills the topic up to {@code bytes}, which every broker then stores, kills a broker, waits until no ISR contains
     * it, and starts it again. Returns the time in ms from the start command until it is in every ISR again.
     */
    double run(long bytes) {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Throughput.settings(bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            Throughput.write(producer, topic, RECORD_SIZE, bytes - written);
        }
        written = bytes;
        servers.signal(VICTIM, "KILL");
        servers.awaitGone(VICTIM);
        // Any broker may answer. One that lags behind could still report the victim in sync after its restart, so the
        // answer must be the same many times in a row.
        for (int i = 0; i < AGREEING_ANSWERS; i++) {
            topics.await(
                    topic,
                    "no ISR with broker " + VICTIM,
                    LIMIT_S,
                    info -> info.isr().stream().noneMatch(node -> node.id() == VICTIM));
        }
        long start = System.nanoTime();
        CompletableFuture<Void> starting = CompletableFuture.runAsync(() -> servers.start(VICTIM));
        topics.await(
                topic,
                "broker " + VICTIM + " in every ISR",
                LIMIT_S,
                info -> info.isr().stream().map(Node::id).anyMatch(id -> id == VICTIM));
        double ms = (System.nanoTime() - start) / 1e6;
        starting.join();
        return ms;
    }

    @Override
    public void close() {
        topics.close();
    }
}
