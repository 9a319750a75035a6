package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts what one small batch with acks=all costs the event loops of its three replicas. Each batch is counted alone.
 * Timers and the loading of classes only add to a count, so the cheaper batches show the same cost on a slow machine.
 */
@Tag("cluster")
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads the counters of threads in /proc")
class BatchCostTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 4;
    private static final int BATCHES = 100;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The thread of an event loop: its id in the JVM, and its directory in /proc. */
    private record Loop(long id, Path task) {
        long counter(String file, String name) {
            try (Stream<String> lines = Files.lines(task.resolve(file))) {
                String line = lines.filter(text -> text.startsWith(name + ":"))
                        .findFirst()
                        .orElseThrow();
                return Long.parseLong(line.substring(name.length() + 1).strip());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * The wake-ups are those for the request, and for a response and a fetch of each follower. A consumer adds its next
     * fetch. A client whose connection is on another thread than the partition adds hand-offs, but a follower never does.
     * With fsync, each replica also wakes for its frame. Each follower fetches once during its sync and once after it, and
     * gets an answer to the first of these.
     */
    @ParameterizedTest
    @CsvSource({
        // durability, loops, threads, consumers, most wake-ups, most bytes
        "replicated, 1, 1, 0, 5, 32000",
        "replicated, 4, 1, 0, 5, 32000",
        "replicated, 16, 1, 3, 8, 50000",
        "replicated, 4, 4, 0, 7, 32000",
        "fsync, 1, 1, 0, 12, 50000",
    })
    void smallBatchTakesFewSystemCallsWakeUpsAndBytes(
            String durability,
            String loopCount,
            String threads,
            int consumers,
            long wakeUps,
            long bytes,
            @TempDir Path root)
            throws Exception {
        Map<String, String> settings = Map.of(
                "log.durability", durability, "num.network.threads", loopCount, "num.network.threads.min", threads);
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, settings);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
                Clients clients = new Clients(cluster.bootstrap(), consumers)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
                    .all()
                    .get();
            cluster.awaitIsr(TOPIC, 0, 3);
            cluster.awaitSameMetadata();
            Set<Loop> loops = threadsOf(cluster);

            // Linux counts neither send nor recv here, but sendfile, and the writev of a response in several parts.
            assertThat(cost(clients, loops, loop -> loop.counter("io", "syscr")))
                    .as("reads: none, because the newest writes are in memory")
                    .isEqualTo(0);
            assertThat(cost(clients, loops, loop -> loop.counter("status", "voluntary_ctxt_switches")))
                    .as("wake-ups")
                    .isLessThanOrEqualTo(wakeUps);
            assertThat(cost(clients, loops, loop -> THREADS.getThreadAllocatedBytes(loop.id())))
                    .as("allocated bytes")
                    .isBetween(1L, bytes);
            if (threads.equals("1")) {
                // One thread wakes another with a write.
                assertThat(cost(clients, loops, loop -> loop.counter("io", "syscw")))
                        .as("writes: one for each replica, unless the journal has the batch")
                        .isEqualTo(durability.equals("fsync") ? 0 : 3);
            }
        }
    }

    /** A producer, and consumers of its partition. */
    private static final class Clients implements AutoCloseable {
        private final Producer<byte[], byte[]> producer;
        private final List<KafkaConsumer<byte[], byte[]>> consumers = new ArrayList<>();

        Clients(String bootstrap, int consumerCount) {
            producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", bootstrap, "linger.ms", 0),
                    new ByteArraySerializer(),
                    new ByteArraySerializer());
            for (int i = 0; i < consumerCount; i++) {
                consumers.add(new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer()));
                consumers.get(i).assign(List.of(new TopicPartition(TOPIC, 0)));
            }
        }

        void passOneBatch() throws Exception {
            producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[330])).get();
            consumers.forEach(consumer ->
                    assertThat(consumer.poll(BrokerCluster.PATIENCE)).hasSize(1));
        }

        @Override
        public void close() {
            producer.close();
            consumers.forEach(KafkaConsumer::close);
        }
    }

    /** Returns the first quartile of what a batch adds to the counters of all loops. */
    private static long cost(Clients clients, Set<Loop> loops, ToLongFunction<Loop> counter) throws Exception {
        long[] costs = new long[BATCHES];
        long before = loops.stream().mapToLong(counter).sum();
        for (int i = 0; i < BATCHES; i++) {
            clients.passOneBatch();
            long after = loops.stream().mapToLong(counter).sum();
            costs[i] = after - before;
            before = after;
        }
        Arrays.sort(costs);
        return costs[BATCHES / 4];
    }

    /** Neighbouring partitions are on neighbouring loops, so these partitions reach all threads. */
    private static Set<Loop> threadsOf(BrokerCluster cluster) throws Exception {
        Set<Loop> threads = new HashSet<>();
        for (int broker = 1; broker <= 3; broker++) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                FutureTask<Loop> found = new FutureTask<>(() -> new Loop(
                        Thread.currentThread().threadId(),
                        Path.of("/proc/thread-self").toRealPath()));
                cluster.onLoop(broker, TOPIC, partition, host -> found.run());
                threads.add(found.get());
            }
        }
        return threads;
    }
}
