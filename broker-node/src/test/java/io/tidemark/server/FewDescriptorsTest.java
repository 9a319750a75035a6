package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.tidemark.broker.TestSoftware;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes in processes of their own have more partitions or callers than they may open files (R10.10). */
@Tag("long")
class FewDescriptorsTest {
    private static final int LIMIT = 400;
    private static final int PARTITIONS = 500;
    /** Too large to be copied into a response, so that each partition of a fetch is a region of its file. */
    private static final int RECORD_CHARS = 70_000;

    @TempDir
    Path data;

    @Test
    void recordsOutlastTooManyPartitionsAShortageAndAKill() throws Exception {
        TestSoftware.require(TestSoftware.PRLIMIT);
        try (ProcessCluster cluster = ProcessCluster.unformatted(data)) {
            cluster.succeeds("format");
            upWithFewDescriptors(cluster);
            try (Admin admin = cluster.admin();
                    KafkaProducer<String, String> producer = cluster.producer()) {
                NewTopic topic = new NewTopic(
                        ProcessCluster.TOPIC,
                        IntStream.range(0, PARTITIONS)
                                .boxed()
                                .collect(Collectors.toMap(partition -> partition, partition -> List.of(1))));
                admin.createTopics(List.of(topic.configs(Map.of("min.insync.replicas", "1"))))
                        .all()
                        .get();
                List<Future<RecordMetadata>> first = write(producer);
                for (Future<RecordMetadata> ack : first) {
                    assertThat(ack.get().offset()).isZero();
                }

                softLimit(3);
                List<Future<RecordMetadata>> second = new ArrayList<>();
                CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> second.addAll(write(producer)));
                await().atMost(ProcessCluster.PATIENCE)
                        .until(() -> Files.readString(data.resolve("cluster/logs/node-1/node.log"))
                                .contains("until a file descriptor is free"));
                softLimit(LIMIT);
                sent.get();
                for (Future<RecordMetadata> ack : second) {
                    assertThat(ack.get().offset()).isOne();
                }
            }
            cluster.succeeds("kill 1");
            upWithFewDescriptors(cluster);
            readAll(cluster);
        }
    }

    @Test
    void connectionsThatWereLeftOpenNeitherExhaustAControllerNorLockNodesOut() throws Exception {
        TestSoftware.require(TestSoftware.PRLIMIT);
        try (ProcessCluster cluster = ProcessCluster.unformatted(data);
                Closer sockets = Closer.create()) {
            cluster.succeeds("format");
            upWithFewDescriptors(cluster);
            List<Integer> ports = Pattern.compile("(?m)^\\d+ +controller +\\S+ +(\\d+)")
                    .matcher(Files.readString(cluster.inventory))
                    .results()
                    .map(line -> Integer.valueOf(line.group(1)))
                    .toList();
            assertThat(ports).isNotEmpty();
            for (int port : ports) {
                Socket oldest = sockets.register(new Socket(InetAddress.getLoopbackAddress(), port));
                for (int i = 0; i < LIMIT; i++) {
                    sockets.register(new Socket(InetAddress.getLoopbackAddress(), port));
                }
                oldest.setSoTimeout(20_000);
                assertThat(oldest.getInputStream().read()).isEqualTo(-1);
            }
            cluster.succeeds("kill 1");
            upWithFewDescriptors(cluster);
        }
    }

    private void upWithFewDescriptors(ProcessCluster cluster) throws Exception {
        run(
                "prlimit",
                "--nofile=" + LIMIT,
                "../scripts/cluster.sh",
                "--inventory",
                cluster.inventory.toString(),
                "--data",
                data.resolve("cluster").toString(),
                "up");
    }

    private void softLimit(int files) throws Exception {
        run(
                "prlimit",
                "--nofile=" + files + ":",
                "--pid",
                Files.readString(data.resolve("cluster/run/node-1.pid")).strip());
    }

    private void run(String... command) throws Exception {
        ProcessCluster.Run run = ProcessCluster.run(List.of(command), NodeClasses.environment(), data, 180);
        assertThat(run.status()).as(run.output()).isZero();
    }

    private static List<Future<RecordMetadata>> write(KafkaProducer<String, String> producer) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition ->
                        producer.send(new ProducerRecord<>(ProcessCluster.TOPIC, partition, null, value(partition))))
                .toList();
    }

    private static void readAll(ProcessCluster cluster) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(ProcessCluster.TOPIC, partition))
                    .toList());
            AtomicInteger read = new AtomicInteger();
            await().atMost(ProcessCluster.PATIENCE).until(() -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    assertThat(record.value()).isEqualTo(value(record.partition()));
                    read.incrementAndGet();
                }
                return read.get() == 2 * PARTITIONS;
            });
        }
    }

    private static String value(int partition) {
        return "x".repeat(RECORD_CHARS) + partition;
    }
}
