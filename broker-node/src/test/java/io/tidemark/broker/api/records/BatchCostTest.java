package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.broker.app.BrokerCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts what one small batch with acks=all costs the event loops of its three replicas. Each batch is counted alone.
 * Timers and the loading of classes only add to a count, so the cheaper batches show the same cost on a slow machine.
 */
@Tag("cluster")
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads the counters of threads in /proc")
class BatchCostTest {
    private static final String TOPIC = "orders";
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

    @Test
    void smallBatchTakesFewSystemCallsWakeUpsAndBytes(@TempDir Path root) throws Exception {
        // With several loops, the counts would depend on which of them gets a connection.
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of("num.network.threads", "1"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
                Producer<byte[], byte[]> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(), "linger.ms", 0),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get();
            cluster.awaitIsr(TOPIC, 0, 3);
            List<Loop> loops = List.of(loopOf(cluster, 1), loopOf(cluster, 2), loopOf(cluster, 3));

            // Linux counts neither send nor recv here, but sendfile, and the writev of a response in several parts.
            assertThat(cost(producer, loops, loop -> loop.counter("io", "syscw")))
                    .as("writes: one for each replica")
                    .isEqualTo(3);
            assertThat(cost(producer, loops, loop -> loop.counter("io", "syscr")))
                    .as("reads: one for each follower")
                    .isEqualTo(2);
            assertThat(cost(producer, loops, loop -> loop.counter("status", "voluntary_ctxt_switches")))
                    .as("wake-ups: the request, and a response and a fetch for each follower")
                    .isLessThanOrEqualTo(5);
            assertThat(cost(producer, loops, loop -> THREADS.getThreadAllocatedBytes(loop.id())))
                    .as("allocated bytes")
                    .isBetween(1L, 32_000L);
        }
    }

    /** Returns the first quartile of what a batch adds to the counters of all loops. */
    private static long cost(Producer<byte[], byte[]> producer, List<Loop> loops, ToLongFunction<Loop> counter)
            throws Exception {
        long[] costs = new long[BATCHES];
        long before = loops.stream().mapToLong(counter).sum();
        for (int i = 0; i < BATCHES; i++) {
            producer.send(new ProducerRecord<>(TOPIC, new byte[330])).get();
            long after = loops.stream().mapToLong(counter).sum();
            costs[i] = after - before;
            before = after;
        }
        Arrays.sort(costs);
        return costs[BATCHES / 4];
    }

    private static Loop loopOf(BrokerCluster cluster, int broker) throws Exception {
        FutureTask<Loop> found = new FutureTask<>(() -> new Loop(
                Thread.currentThread().getId(), Path.of("/proc/thread-self").toRealPath()));
        cluster.onLoop(broker, TOPIC, 0, host -> found.run());
        return found.get();
    }
}
