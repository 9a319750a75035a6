package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Streams;
import io.tidemark.common.json.Mappers;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Six processes with their default heaps move the records of 9,000 partitions to the cold tier. A backup then reads them from there,
 * and the check and the bundle cope with that many partitions.
 */
@Tag("long")
class LargeTierTest {
    private static final int TOPICS = 9;
    private static final int PARTITIONS = 1_000;
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @TempDir
    Path data;

    @Test
    void allPartitionsAreUploadedBackedUpAndRead() throws Exception {
        Path store = Files.createDirectory(data.resolve("store"));
        try (ProcessCluster cluster = ProcessCluster.unformatted(
                data,
                "set broker remote.log.storage.url=" + store.toUri(),
                "set broker log.retention.check.interval.ms=20000")) {
            cluster.succeeds("format");
            cluster.succeeds("up");
            fill(cluster);
            await("the end of all local records")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(15))
                    .untilAsserted(() -> assertThat(coldPartitions(cluster)).isEqualTo(TOPICS * PARTITIONS));

            Path backups = data.resolve("backups");
            assertThat(succeeds(cluster, "backup create " + backups)).contains("is complete");
            succeeds(cluster, "backup restore " + backups + " --topic large-5 --as restored");
            assertThat(values(cluster, "restored")).isEqualTo(written(5));
            assertThat(values(cluster, "large-9")).isEqualTo(written(9));
            succeeds(cluster, "tier verify");

            assertThat(cluster.cluster("check --no-load").output())
                    .contains("for 10000 partitions")
                    .doesNotContain("not examined");
            assertThat(cluster.succeeds("bundle " + data.resolve("bundle.zip")).output())
                    .doesNotContain("missing");
            // An orderly stop would sync every log.
            for (int broker = 1; broker <= 3; broker++) {
                cluster.succeeds("kill " + broker);
            }
        }
    }

    private static List<String> written(int topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> "value " + topic + " " + partition)
                .sorted()
                .toList();
    }

    /** The clients have Kafka's default timeouts. */
    private static void fill(ProcessCluster cluster) throws Exception {
        try (Admin admin = cluster.admin();
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int topic = 1; topic <= TOPICS; topic++) {
                NewTopic tiered = new NewTopic("large-" + topic, PARTITIONS, (short) 3)
                        .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "1000"));
                admin.createTopics(List.of(tiered)).all().get();
                List<Future<?>> answers = new ArrayList<>();
                for (String value : written(topic)) {
                    answers.add(producer.send(new ProducerRecord<>(tiered.name(), answers.size(), null, value)));
                }
                for (Future<?> answer : answers) {
                    answer.get();
                }
            }
        }
    }

    /** Counts the partitions whose record is in the store, and no longer on their leader's disk. */
    private long coldPartitions(ProcessCluster cluster) throws Exception {
        String json = run(cluster, "tier status --json")
                .output()
                .lines()
                .filter(line -> line.startsWith("{"))
                .findFirst()
                .orElse("{}");
        return Streams.stream(Mappers.lenient().readTree(json).path("partitions"))
                .filter(row -> row.path("remoteEnd").asLong() == 1
                        && row.path("localStart").asLong() == 1)
                .count();
    }

    private List<String> values(ProcessCluster cluster, String topic) throws Exception {
        return succeeds(cluster, "consume " + topic + " --until end")
                .lines()
                .filter(line -> line.startsWith("value "))
                .sorted()
                .toList();
    }

    private String succeeds(ProcessCluster cluster, String arguments) throws Exception {
        Run run = run(cluster, arguments);
        assertThat(run.status()).as(arguments + ": " + run.output()).isZero();
        return run.output();
    }

    private Run run(ProcessCluster cluster, String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("../scripts/tidemark"));
        command.addAll(List.of(arguments.split(" ")));
        command.addAll(List.of("-b", cluster.bootstrap()));
        return ProcessCluster.run(command, NodeClasses.environment(), data, (int) PATIENCE.toSeconds());
    }
}
