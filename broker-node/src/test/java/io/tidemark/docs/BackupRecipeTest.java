package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.DirectoryIdentity;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operating/backup.md as they stand there, and a script that copies stopped directories. */
@Tag("long")
class BackupRecipeTest {
    private static final Path TREE = Path.of("..").toAbsolutePath().normalize();
    private static final String TOPIC = ProcessCluster.TOPIC;
    private static final int PARTITIONS = 6;

    private static final String COPY_DIRECTORIES = """
            mkdir -m 700 backup
            for n in 1 2 3; do
                dirs=$(tidemark cluster directories $n) &&
                tidemark cluster stop $n &&
                echo "$dirs" | nl | (while read -r disk dir; do
                    tar -czf backup/node-$n-$disk.tgz --exclude disk.reserve -C "$dir" . || exit 1
                done) &&
                tidemark cluster start $n &&
                tidemark cluster wait-healthy --timeout 600 || break
            done
            tidemark metadata export backup
            tidemark cluster cluster-id >backup/cluster.id
            """;

    private static final String RESTORE_DIRECTORIES = """
            for n in 1 2 3; do
                tidemark cluster directories $n | nl | while read -r disk dir; do
                    mkdir -p "$dir" && tar -xzf backup/node-$n-$disk.tgz -C "$dir"
                done
            done
            tidemark cluster format --cluster-id "$(cat backup/cluster.id)" --from-image "$(ls backup/snapshot.* | head -n 1)"
            tidemark cluster up
            tidemark cluster wait-healthy
            """;

    @TempDir
    private Path root;

    @Test
    void commandsOfTheManualRestoreALostCluster() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.unformatted(root)) {
            cluster.succeeds("format");
            cluster.succeeds("up");
            write(cluster);
            List<String> written = read(cluster);
            runFirstCommandsOf("Back up", cluster);
            cluster.succeeds("down");
            Files.move(root.resolve("cluster"), root.resolve("lost"));
            cluster.succeeds("format");
            cluster.succeeds("up");

            runFirstCommandsOf("Restore a cluster", cluster);
            assertThat(read(cluster)).containsExactlyInAnyOrderElementsOf(written);
            assertThat(runFirstCommandsOf("Restore a topic", cluster)).contains("orders-old", "restored 1 topic");
        }
    }

    /** Brokers 1 and 2 have two disks, broker 3 has one. */
    @Test
    void restoredClusterHasTheRecordsOfAllDisks() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.unformatted(root)) {
            String oneDisk = Files.readString(cluster.inventory);
            Files.writeString(
                    cluster.inventory,
                    oneDisk.replaceAll("(?m)^(([12])\\s+broker\\s+\\S+\\s+\\d+\\s+)\\S+", "$1a-$2,b-$2"));
            cluster.succeeds("format");
            cluster.succeeds("up");
            write(cluster);
            assertThat(directories(cluster, 1))
                    .hasSize(2)
                    .allSatisfy(disk -> assertThat(disk).isDirectoryContaining("glob:**/" + TOPIC + "-*"));

            List<DirectoryIdentity> identities = identities(cluster);

            String output = run(COPY_DIRECTORIES, cluster);
            assertThat(root.resolve("backup").toFile().list())
                    .as(output)
                    .contains("node-1-1.tgz", "node-1-2.tgz", "node-2-1.tgz", "node-2-2.tgz", "node-3-1.tgz");
            cluster.succeeds("down");
            Files.move(root.resolve("cluster"), root.resolve("lost"));
            run(RESTORE_DIRECTORIES, cluster);

            // The other replicas would make up for the records of a disk that was left out, but not for its id.
            assertThat(identities(cluster)).isEqualTo(identities);
            assertThat(read(cluster))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, PARTITIONS)
                            .mapToObj(String::valueOf)
                            .toList());
        }
    }

    private static List<Path> directories(ProcessCluster cluster, int id) throws Exception {
        return cluster.succeeds("directories " + id)
                .output()
                .lines()
                .map(Path::of)
                .toList();
    }

    private static List<DirectoryIdentity> identities(ProcessCluster cluster) throws Exception {
        List<DirectoryIdentity> all = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            for (Path disk : directories(cluster, id)) {
                // The file's format changes when the broker begins a journal.
                all.add(DirectoryIdentity.read(disk).orElseThrow());
            }
        }
        return all;
    }

    private static void write(ProcessCluster cluster) throws Exception {
        try (Admin admin = cluster.admin();
                KafkaProducer<String, String> producer = cluster.producer()) {
            NewTopic topic = new NewTopic(TOPIC, PARTITIONS, (short) 3);
            admin.createTopics(List.of(topic)).all().get();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(TOPIC, partition, null, String.valueOf(partition)))
                        .get();
            }
        }
    }

    private static List<String> read(ProcessCluster cluster) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList());
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(ProcessCluster.PATIENCE)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                        return values.size() >= PARTITIONS;
                    });
        }
        return values;
    }

    private String runFirstCommandsOf(String heading, ProcessCluster cluster) throws Exception {
        Matcher block = Pattern.compile("(?s)\n## " + heading + "(?:\n.*?)??\n\n(    .*?)\n\n")
                .matcher(Files.readString(TREE.resolve("docs/operating/backup.md")));
        assertThat(block.find()).as(heading).isTrue();
        return run(
                block.group(1)
                        .replace("/mnt/backup", "backups")
                        .replace("--topic orders", "--topic " + TOPIC)
                        .replace("10:42", Instant.now().toString()),
                cluster);
    }

    private String run(String commands, ProcessCluster cluster) throws Exception {
        nameTheCluster(cluster);
        ProcessCluster.Run run = ProcessCluster.run(
                List.of("bash", "-ec", "cd \"$0\"\nPATH=$PWD/scripts:$PATH\n" + commands, root.toString()),
                NodeClasses.environment(),
                root,
                900);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }

    /** The page's commands use the default inventory, so a script of the same name passes this one. */
    private void nameTheCluster(ProcessCluster cluster) throws IOException {
        Path file = Files.createDirectories(root.resolve("scripts")).resolve("tidemark");
        Files.writeString(
                file, """
                #!/bin/sh
                command=$1
                shift
                case $command-$1 in
                  backup-create | backup-restore) command="backup $1"; shift ;;
                  backup-*) exec '%1$s' backup "$@" ;;
                esac
                exec '%1$s' $command --inventory '%2$s' --data '%3$s' "$@"
                """.formatted(TREE.resolve("scripts/tidemark"), cluster.inventory, root.resolve("cluster")));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
