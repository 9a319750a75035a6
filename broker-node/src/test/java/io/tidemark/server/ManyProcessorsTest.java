package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes see 128 processors and have the heap of a container of 1 GiB. Their brokers have unequal numbers of loops. */
@Tag("long")
class ManyProcessorsTest {
    private static final Path TIDEMARK =
            Path.of("..", "scripts", "tidemark").toAbsolutePath().normalize();
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String TOPIC = "work";
    private static final int PARTITIONS = 128;
    private static final int MOST_RECORD_BYTES = 900_000;
    private static final int CONTROLLER = 101;
    private static final long HEAP_MB = 256;

    @TempDir
    private Path folder;

    private final List<Cluster> clusters = new ArrayList<>();
    private int records;

    @AfterEach
    void down() throws Exception {
        for (Cluster cluster : clusters) {
            cluster.run("cluster down");
        }
    }

    @ParameterizedTest(name = "TLS: {0}")
    @ValueSource(booleans = {false, true})
    void brokersLeadFollowMirrorAndReadTheTierWithinTheirMemory(boolean tls) throws Exception {
        // The JDK encrypts slowly without the optimizing compiler, which tests turn off.
        records = (tls ? 3 : 6) * PARTITIONS;
        Cluster east = new Cluster(
                "east",
                List.of("", "num.network.threads=16", "num.network.threads=64"),
                "set broker remote.log.storage.url=" + folder.resolve("cold").toUri(),
                "set broker remote.log.manager.task.interval.ms=1000",
                "set broker log.retention.check.interval.ms=1000");
        Files.createDirectory(folder.resolve("cold"));
        east.start(tls);
        east.createTopic(3);
        east.succeeds("cluster stop 3");
        long written = east.write();
        east.succeeds("cluster start 3");
        east.succeeds("cluster wait-healthy --timeout 120");

        Cluster west = new Cluster("west", List.of("num.network.threads=64"));
        west.start(false);
        west.succeeds("mirror start east --no-acls --from " + east.clientFile());
        west.succeeds("mirror status east --wait 150");
        assertThat(west.read()).isEqualTo(written);
        west.hasKeptItsMemory();
        west.succeeds("cluster down");

        east.succeeds("topic config " + TOPIC + " remote.storage.enable=true local.retention.ms=1000");
        east.awaitCold();
        assertThat(east.read()).isEqualTo(written);
        east.hasKeptItsMemory();
    }

    /** Each record of the source is larger than all direct memory of the broker that mirrors it. */
    @Test
    void mirrorThatLacksMemorySaysSoAndKnowsNoDelay() throws Exception {
        Cluster east = new Cluster("east", List.of(""), "set broker message.max.bytes=50000000");
        east.start(false);
        east.createTopic(1);
        try (KafkaProducer<byte[], byte[]> producer =
                east.producer(Map.of("max.request.size", 50_000_000, "buffer.memory", 50_000_000))) {
            producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[40 << 20]))
                    .get();
        }
        Cluster west = new Cluster("west", List.of(""));
        west.environment.put("TIDEMARK_BROKER_HEAP_OPTS", "-Xmx256m -XX:MaxDirectMemorySize=32m");
        west.start(false);
        west.succeeds("mirror start east --from " + east.clientFile());

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(west.run("mirror status east").output())
                        .contains("short of memory", "not caught up, delay unknown")
                        .doesNotContain("0 records behind"));
        assertThat(west.run("cluster health").output()).contains("this broker is short of memory");
        assertThat(west.run("cluster why " + TOPIC + " 0").output()).contains("this broker is short of memory");
        assertThat(west.log(1)).containsPattern("ERROR this broker is short of memory");
    }

    /** One controller and some brokers, which the commands of an operator run. */
    private final class Cluster {
        private final String name;
        private final int brokers;
        private final Path data;
        private final Path inventory;
        private final Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        private final Map<String, Object> client = new HashMap<>();

        /** @param ofBrokers the own settings of each broker */
        Cluster(String name, List<String> ofBrokers, String... settings) throws IOException {
            this.name = name;
            this.brokers = ofBrokers.size();
            this.data = Files.createDirectory(folder.resolve(name)).resolve("data");
            List<Integer> ports = FreePorts.next(brokers + 1);
            List<String> lines = new ArrayList<>(List.of(
                    CONTROLLER + " controller 127.0.0.1 " + ports.get(0) + " controller",
                    "set all default.replication.factor=" + brokers));
            for (int id = 1; id <= brokers; id++) {
                lines.add(id + " broker 127.0.0.1 " + ports.get(id) + " broker-" + id + " " + ofBrokers.get(id - 1));
            }
            lines.addAll(List.of(settings));
            this.inventory = Files.write(data.resolveSibling(name + ".conf"), lines);
            environment.put("TIDEMARK_BROKER_HEAP_OPTS", "-Xmx" + HEAP_MB + "m");
            environment.merge("TIDEMARK_JVM_OPTS", " -XX:ActiveProcessorCount=128", String::concat);
            client.put("bootstrap.servers", "127.0.0.1:" + ports.get(1));
            clusters.add(this);
        }

        Run run(String command) throws Exception {
            List<String> words = new ArrayList<>(List.of(TIDEMARK.toString()));
            words.addAll(List.of(command.split(" ")));
            if (command.startsWith("cluster ")) {
                words.addAll(2, List.of("--inventory", inventory.toString(), "--data", data.toString()));
            } else {
                words.addAll(List.of("--command-config", clientFile().toString()));
            }
            return ProcessCluster.run(words, environment, folder, 240);
        }

        void succeeds(String command) throws Exception {
            Run run = run(command);
            assertThat(run.status()).as(command + ": " + run.output()).isZero();
        }

        void start(boolean tls) throws Exception {
            succeeds("cluster format");
            succeeds(tls ? "cluster secure" : "cluster up");
            if (tls) {
                Properties admin = new Properties();
                try (Reader file = Files.newBufferedReader(data.resolve("security/users/admin/admin.properties"))) {
                    admin.load(file);
                }
                admin.forEach((key, value) -> client.put((String) key, value));
            }
        }

        Path clientFile() throws IOException {
            return Files.write(
                    folder.resolve(name + ".properties"),
                    client.entrySet().stream().map(Object::toString).toList());
        }

        void createTopic(int replicas) throws Exception {
            try (Admin admin = Admin.create(client)) {
                admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) replicas)))
                        .all()
                        .get();
            }
        }

        KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
            Map<String, Object> settings = new HashMap<>(client);
            settings.putAll(more);
            return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        }

        /** Writes compressed records of many sizes, and returns the sum of their hashes. */
        long write() throws Exception {
            Random random = new Random(1);
            byte[] noise = new byte[MOST_RECORD_BYTES];
            random.nextBytes(noise);
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            long hashes = 0;
            try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("compression.type", "zstd"))) {
                for (int i = 0; i < records; i++) {
                    byte[] value = Arrays.copyOf(noise, random.nextInt(100_000, MOST_RECORD_BYTES));
                    hashes += Arrays.hashCode(value);
                    sent.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value)));
                }
            }
            for (Future<RecordMetadata> one : sent) {
                one.get();
            }
            return hashes;
        }

        /** Reads all records, and returns the sum of their hashes. */
        long read() {
            List<Integer> hashes = new ArrayList<>();
            try (KafkaConsumer<byte[], byte[]> consumer =
                    new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(partitions());
                consumer.seekToBeginning(partitions());
                await().atMost(PATIENCE)
                        .pollInSameThread()
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> {
                            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                                hashes.add(Arrays.hashCode(record.value()));
                            }
                            return hashes.size() >= records;
                        });
            }
            return hashes.stream().mapToLong(hash -> hash).sum();
        }

        /** Waits until the leaders have no record on their disks. */
        void awaitCold() {
            Map<TopicPartition, OffsetSpec> localStarts =
                    partitions().stream().collect(Collectors.toMap(one -> one, one -> OffsetSpec.earliestLocal()));
            try (Admin admin = Admin.create(client)) {
                await().atMost(PATIENCE)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> admin.listOffsets(localStarts).all().get().values().stream()
                                .allMatch(start -> start.offset() == records / PARTITIONS));
            }
        }

        void hasKeptItsMemory() throws Exception {
            for (int id = 1; id <= brokers; id++) {
                long residentMb = status(id, "VmHWM") >> 10;
                System.out.println(name + " broker " + id + ": at most " + residentMb + " MB resident");
                assertThat(log(id)).doesNotContain("Cannot reserve", "OutOfMemoryError", "short of memory");
                assertThat(residentMb).as("resident MB of broker " + id).isLessThan(3 * HEAP_MB);
            }
            assertThat(status(CONTROLLER, "Threads"))
                    .as("threads of the controller")
                    .isLessThan(100);
        }

        String log(int node) throws IOException {
            return Files.readString(data.resolve("logs/node-" + node + "/node.log"));
        }

        /** Returns a figure that Linux keeps about the process of a node. */
        private long status(int node, String figure) throws IOException {
            String pid =
                    Files.readString(data.resolve("run/node-" + node + ".pid")).strip();
            Matcher line =
                    Pattern.compile(figure + ":\\s*(\\d+)").matcher(Files.readString(Path.of("/proc", pid, "status")));
            assertThat(line.find()).as(figure).isTrue();
            return Long.parseLong(line.group(1));
        }
    }

    private static List<TopicPartition> partitions() {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                .toList();
    }
}
