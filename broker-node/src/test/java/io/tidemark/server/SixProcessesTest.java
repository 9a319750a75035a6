package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's way: six processes through scripts/cluster.sh, killed, stopped and replaced under a producer. */
@Tag("long")
class SixProcessesTest {
    private static final String TOPIC = ProcessCluster.TOPIC;

    @TempDir
    Path data;

    private ProcessCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = ProcessCluster.start(data);
    }

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void nothingAcknowledgedIsLostWhateverIsStopped() throws Exception {
        cluster.succeeds("wait-healthy --timeout 60");
        cluster.createTopic();
        Map<Long, String> acked = new HashMap<>();
        try (KafkaProducer<String, String> producer = cluster.producer()) {
            write(producer, 0, 200, null, acked);
            int first = cluster.leader();
            write(producer, 200, 400, "kill " + first, acked);
            assertThat(cluster.leader()).isNotEqualTo(first);
            cluster.succeeds("start " + first);
            cluster.awaitFullIsr();

            int second = cluster.leader();
            write(producer, 400, 600, "pause " + second, acked);
            cluster.succeeds("resume " + second);
            cluster.awaitFullIsr();

            int third = cluster.leader();
            write(producer, 600, 800, "stop " + third, acked);
            ProcessCluster.Run refused = cluster.cluster("stop " + cluster.leader());
            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.output()).contains("1 of 1 partitions would refuse acks=all", "was not stopped");
            cluster.succeeds("start " + third);
            cluster.awaitFullIsr();

            write(producer, 800, 1000, "kill " + activeController(), acked);
        }
        assertThat(cluster.read()).isEqualTo(acked);
        ProcessCluster.Run status = cluster.cluster("status --json");
        assertThat(status.status()).as(status.output()).isZero();
        assertThat(status.output()).contains("\"brokers\"").contains("\"reachable\":false");
        assertThat(cluster.cluster("health").status())
                .as("a controller is missing")
                .isNotZero();
        ProcessCluster.Run why = cluster.cluster("why " + TOPIC + " 0");
        assertThat(why.status()).as(why.output()).isZero();
        assertThat(why.output())
                .contains("leads; log")
                .contains("follows broker")
                .contains("high watermark");

        cluster.succeeds("down");
        cluster.succeeds("up");
        Awaitility.await("health")
                .atMost(ProcessCluster.PATIENCE)
                .until(() -> cluster.cluster("health").status() == 0);
        assertThat(cluster.read()).isEqualTo(acked);
    }

    @Test
    void controllersComeAndGoAndAreMadeAnewAndNothingAcknowledgedIsLost() throws Exception {
        cluster.createTopic();
        Map<Long, String> acked = new HashMap<>();
        List<String> before = Files.readAllLines(cluster.inventory);
        try (KafkaProducer<String, String> producer = cluster.producer()) {
            List<String> more = new ArrayList<>(before);
            more.add("104 controller 127.0.0.1 " + FreePorts.next() + " controller-104");
            Files.write(cluster.inventory, more);
            write(producer, 0, 200, "quorum add 104", acked);
            write(producer, 200, 400, "quorum transfer 104", acked);
            write(producer, 400, 600, "quorum remove 104", acked);
            assertThat(cluster.cluster("start 104").output()).contains("was removed from the quorum");
            Files.write(cluster.inventory, before);

            cluster.succeeds("stop 102");
            deleteDirectoryOf(102);
            cluster.succeeds("format");
            write(producer, 600, 800, "start 102", acked);
            // As if it was deleted under the running controller.
            Files.move(data.resolve("cluster/controller-103"), data.resolve("lost"));
            cluster.succeeds("quorum replace 103");
            assertThat(cluster.cluster("quorum members").output().split("has the log", -1))
                    .hasSize(4);

            loseTheMajority();
            Path image = savedFrom(103);
            aRefusedImageChangesNothing(image);
            cluster.succeeds("format --from-image " + image);
            cluster.succeeds("up");
            write(producer, 800, 1000, null, acked);
        }
        cluster.awaitFullIsr();
        cluster.succeeds("stop 1");
        cluster.succeeds("start 1");
        cluster.awaitFullIsr();
        assertThat(cluster.read()).isEqualTo(acked);
    }

    /** Two of three controllers are gone with their directories: they are not formatted as if nothing was lost. */
    private void loseTheMajority() throws Exception {
        for (int id : new int[] {101, 102}) {
            cluster.succeeds("kill " + id);
            deleteDirectoryOf(id);
        }
        ProcessCluster.Run refused = cluster.cluster("format");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.output()).contains("there is no active controller", "--from-image");
        cluster.succeeds("stop 103 --force");
    }

    private void aRefusedImageChangesNothing(Path image) throws Exception {
        Path withoutDigest = Files.copy(image, data.resolve(image.getFileName()));
        ProcessCluster.Run refused = cluster.cluster("format --from-image " + withoutDigest);
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.output()).contains(".md5 is missing", "nothing was formatted");
        for (int id = 101; id <= 103; id++) {
            assertThat(data.resolve("cluster/controller-" + id + "/meta.properties"))
                    .doesNotExist();
        }
    }

    private Path savedFrom(int id) throws Exception {
        Path directory = data.resolve("cluster/controller-" + id);
        Path saved = Files.createDirectories(data.resolve("saved"));
        ProcessCluster.Run export = cluster.run("metadata-log.sh", "--dir " + directory + " export --all " + saved);
        assertThat(export.status()).as(export.output()).isZero();
        Files.move(directory, data.resolve("old"));
        try (Stream<Path> files = Files.list(saved)) {
            return files.filter(file -> !file.toString().endsWith(".md5"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void deleteDirectoryOf(int id) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("cluster/controller-" + id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Writes with the command given after the first half; every record must be acknowledged. */
    private void write(
            KafkaProducer<String, String> producer, int from, int to, String command, Map<Long, String> acked)
            throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = from; i < to; i++) {
            if (command != null && i == (from + to) / 2) {
                cluster.succeeds(command);
            }
            sent.add(producer.send(new ProducerRecord<>(TOPIC, "key", "value-" + i)));
        }
        for (int i = 0; i < sent.size(); i++) {
            acked.put(sent.get(i).get().offset(), "value-" + (from + i));
        }
    }

    private int activeController() throws Exception {
        ProcessCluster.Run status = cluster.cluster("status");
        for (String line : status.output().split("\n")) {
            String[] fields = line.trim().split("\\s+");
            if (fields.length > 3 && fields[2].equals("active")) {
                return Integer.parseInt(fields[0]);
            }
        }
        throw new AssertionError("no active controller in " + status.output());
    }
}
