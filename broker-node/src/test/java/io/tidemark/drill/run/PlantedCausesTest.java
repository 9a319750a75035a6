package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import io.tidemark.broker.TestSoftware;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants nine causes of slow requests in a cluster of processes, one at a time, and reads the first line of {@code tidemark
 * latency}. Each test has a topic and a client id of its own. The directory of broker 3 is a disk that can be slowed.
 */
@Tag("long")
class PlantedCausesTest {
    private static ProcessCluster cluster;
    private static Admin admin;
    private static SlowDisks disks;
    private static Path data;
    private static Path slowDisk;

    private String name;
    private KafkaProducer<byte[], byte[]> producer;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        TestSoftware.require(TestSoftware.SLOW_DISKS);
        data = folder;
        // Only a topic that waits for no sync can tell a slow write from a slow sync.
        cluster = ProcessCluster.unformatted(data, "set broker log.durability=replicated");
        slowDisk = Path.of(cluster.succeeds("directory 3").output().strip());
        disks = new SlowDisks(Path.of("..", "scripts", "drill").toAbsolutePath(), data);
        disks.mount(3, slowDisk);
        cluster.succeeds("format");
        cluster.succeeds("up");
        admin = cluster.admin();
    }

    @AfterAll
    static void stop() throws Exception {
        try (ProcessCluster nodes = cluster;
                Admin client = admin) {
            cluster = null;
        } finally {
            if (disks != null) {
                Tool.output(List.of("umount", "--lazy", slowDisk.toString()));
            }
        }
    }

    @AfterEach
    void heal() {
        disks.delay(3, 0);
        producer.close(Duration.ZERO);
    }

    @Test
    void pausedFollower() throws Exception {
        topic("paused-follower", Map.of(), 1, 2);
        writeWhilePaused(2);

        awaitFirstLine("waiting for broker 2, on 1 partition; broker 2 stood still: it got no processor");
    }

    @Test
    void pausedLeader() throws Exception {
        topic("paused-leader", Map.of(), 1, 2);
        writeWhilePaused(1);

        awaitFirstLine("broker 1 stood still: it got no processor");
    }

    @Test
    void slowDiskOfAFollower() throws Exception {
        topic("slow-follower", Map.of(), 1, 2, 3);
        disks.delay(3, 390);
        write(3, 10);
        disks.delay(3, 0);

        awaitFirstLine("waiting for broker 3, on 1 partition; broker 3: writes to " + slowDisk + " took up to");
        assertThat(cluster.succeeds("why slow-follower 0").output())
                .contains("main cause: waiting for broker 3; broker 3: writes to " + slowDisk);
    }

    @Test
    void slowWriteOfTheLeader() throws Exception {
        topic("slow-leader", Map.of(), 3, 1);
        disks.delay(3, 300);
        write(3, 10);
        disks.delay(3, 0);

        awaitFirstLine("broker 3: writes to " + slowDisk + " took up to");
    }

    @Test
    void slowSync() throws Exception {
        topic("slow-sync", Map.of("flush.messages", "1"), 3, 1);
        disks.set("3", "sync 300");
        write(3, 10);
        disks.delay(3, 0);

        awaitFirstLine("broker 3: syncs of " + slowDisk + " took up to");
    }

    /** A fast machine collects this small heap in less than 50 ms, so this test also changes the limit of a running broker. */
    @Test
    @SuppressWarnings("BanJNDI") // JMX reaches only the broker that this test has started.
    void forcedCollection() throws Exception {
        topic("collection", Map.of(), 2, 1);
        VirtualMachine broker = VirtualMachine.attach(pid(2));
        try (JMXConnector jmx = JMXConnectorFactory.connect(new JMXServiceURL(broker.startLocalManagementAgent()))) {
            new OwnAdmin(admin).setForBroker(2, "request.slow.ms", 20).get();
            MemoryMXBean memory =
                    ManagementFactory.getPlatformMXBean(jmx.getMBeanServerConnection(), MemoryMXBean.class);
            for (int i = 0; i < 20; i++) {
                for (Future<?> collection = CompletableFuture.runAsync(memory::gc); !collection.isDone(); ) {
                    write(1, 10);
                }
            }

            assertThat(awaitFirstLine("broker 2 stood still: garbage collection"))
                    .contains("(20 ms or more)");
        } finally {
            broker.detach();
            new OwnAdmin(admin).setForBroker(2, "request.slow.ms", 50).get();
        }
    }

    @Test
    void quota() throws Exception {
        topic("quota", Map.of(), 1, 2);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, name)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0)))))
                .all()
                .get();

        Awaitility.await().atMost(ProcessCluster.PATIENCE).untilAsserted(() -> {
            producer.send(new ProducerRecord<>(name, new byte[40_000]));
            assertThat(latency(name).lines().findFirst().orElseThrow())
                    .contains("main cause: broker 1: the quota producer_byte_rate=1024 of client quota held");
        });
    }

    @Test
    void coldRead() throws Exception {
        topic("cold", Map.of(), 3);
        write((int) (LogSettings.DEFAULTS.disk().hotBytes() / 900_000) + 3, 900_000);
        Tool.output(
                List.of("dd", "iflag=nocache", "count=0", "if=" + slowDisk.resolve("cold-0/00000000000000000000.log")));
        disks.set("3", "read 200");
        name = "cold-reader";
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            consumer.assign(List.of(new TopicPartition("cold", 0)));
            consumer.seek(new TopicPartition("cold", 0), 0);
            assertThat(consumer.poll(ProcessCluster.PATIENCE)).isNotEmpty();
        }
        disks.delay(3, 0);

        awaitFirstLine("broker 3: cold reads from " + slowDisk + " took up to");
    }

    @Test
    void clientThatDoesNotRead() throws Exception {
        topic("deaf", Map.of(), 1, 2);
        write(20, 900_000);
        FetchRequest fetch = FetchRequest.Builder.forConsumer(
                        (short) 12,
                        0,
                        1,
                        Map.of(
                                new TopicPartition(name, 0),
                                new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 20 << 20, Optional.empty())))
                .build((short) 12);
        try (RawClient client =
                new RawClient(Integer.parseInt(cluster.bootstrap().split("[:,]")[1]))) {
            client.send(
                    RawClient.frame(fetch.serializeWithHeader(new RequestHeader(ApiKeys.FETCH, (short) 12, name, 1))));

            awaitFirstLine("broker 1: client deaf did not read its responses");
        }
    }

    /** The machine of a test may really stall a broker. Nothing else may be blamed. */
    @Test
    void idleConsumersARebalanceAndACalmLoadBlameNobody() throws Exception {
        topic("calm", Map.of(), 1, 2);
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            consumer.subscribe(List.of(name));
            assertThat(consumer.poll(ProcessCluster.PATIENCE)).isNotEmpty();
            consumer.enforceRebalance();
            Awaitility.await()
                    .pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofSeconds(3)).isEmpty());
            write(300, 10);
        }

        String output = latency(name);
        assertThat(output).contains("Produce, last minute", "Fetch, last minute");
        assertThat(output.lines().findFirst().orElseThrow())
                .containsAnyOf("No request of client calm was slow", "stood still", "was busy");
    }

    /** Creates the topic. Another client makes the first writes, which load the brokers' classes. */
    private void topic(String topic, Map<String, String> settings, Integer... replicas) throws Exception {
        name = topic;
        admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(replicas))).configs(settings)))
                .all()
                .get();
        producer = producer("first");
        write(20, 10);
        producer.close();
        producer = producer(name);
        write(1, 10);
    }

    private static KafkaProducer<byte[], byte[]> producer(String client) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "client.id", client),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "client.id",
                        name,
                        "group.id",
                        name,
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    private void write(int records, int bytes) throws Exception {
        for (int i = 0; i < records; i++) {
            producer.send(new ProducerRecord<>(name, new byte[bytes])).get();
        }
    }

    /** The pause is shorter than a session, so the broker keeps its place. */
    private void writeWhilePaused(int broker) throws Exception {
        Tool.output(List.of("kill", "-STOP", pid(broker)));
        Future<?> ack = producer.send(new ProducerRecord<>(name, new byte[10]));
        try {
            assertThat(ack).failsWithin(Duration.ofMillis(700));
        } finally {
            Tool.output(List.of("kill", "-CONT", pid(broker)));
        }
        ack.get();
    }

    private static String pid(int broker) throws IOException {
        return Files.readString(data.resolve("cluster/run/node-" + broker + ".pid"))
                .strip()
                .split("\\s")[0];
    }

    private String awaitFirstLine(String cause) throws Exception {
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            String output = latency(name);
            assertThat(output.lines().findFirst().orElseThrow()).as(output).contains("main cause: " + cause);
        });
        return latency(name);
    }

    private static String latency(String client) throws Exception {
        ProcessCluster.Run run = ProcessCluster.run(
                List.of("../scripts/tidemark", "latency", "-b", cluster.bootstrap(), "--client", client),
                NodeClasses.environment(),
                data,
                60);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }
}
