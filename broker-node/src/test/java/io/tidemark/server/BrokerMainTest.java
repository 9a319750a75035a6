package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.broker.disks.drive.AssignedLogs;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the broker as a process of its own on hosts that lack something it needs. */
@Tag("long")
class BrokerMainTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ID = 7;

    @TempDir
    private Path folder;

    private final List<Process> started = new ArrayList<>();
    private Path mounted;

    @AfterEach
    void end() throws Exception {
        for (Process process : started) {
            process.destroyForcibly().waitFor();
        }
        if (mounted != null) {
            assertThat(run("umount", mounted.toString())).isZero();
        }
    }

    @Test
    void missingLibraryEndsTheProcessWithTheReason() throws Exception {
        NodeDirectory.format(folder.resolve("data"), Uuids.random(), ID, false);
        Process process = start("101@127.0.0.1:1", folder.resolve("data"), "-Djava.io.tmpdir=" + folder + "/missing");
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(1);
        assertThat(errors())
                .contains("cannot load the native library of RocksDB", "temporary folder " + folder + "/missing");
    }

    @Test
    void foreignDataDirectoryEndsTheProcessWithTheReason() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(folder, 3, 1, Map.of())) {
            String foreign = Uuids.random();
            NodeDirectory.format(folder.resolve("foreign"), foreign, ID, false);
            Process process = start(voters(cluster), folder.resolve("foreign"));
            assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(1);
            assertThat(errors())
                    .contains(folder.resolve("foreign").toString(), "belong to another cluster, not to " + foreign);
        }
    }

    /**
     * The disk is completely full, and all of its data belongs to a topic that was deleted in the meantime. The
     * controller purges that topic if over 90 % of the disk is used, so a start must free less than a tenth of it:
     * 32 MB, and the journal's 5 %. The purge can also come before the start, and the broker then finds a log of no known
     * topic.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokerStartsOnAFullDiskAndDeletesOldTopics(boolean purgedBeforeTheStart) throws Exception {
        TestSoftware.require(TestSoftware.SMALL_DISKS);
        Path disk = Files.createDirectories(folder.resolve("disk"));
        assertThat(run("mount", "-t", "tmpfs", "-o", "size=1000m", "tidemark-test", disk.toString()))
                .isZero();
        mounted = disk;
        Path data = disk.resolve("data");
        try (BrokerCluster cluster = new BrokerCluster(folder, 1, 1, Map.of());
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            NodeDirectory.format(data, cluster.quorum().clusterId(), ID, false);
            Process first = start(voters(cluster), data, "-Djava.io.tmpdir=" + folder);
            awaitReady();
            admin.createTopics(List.of(new NewTopic("given-up", Map.of(0, List.of(ID)))))
                    .all()
                    .get();
            write(cluster.bootstrap());
            Awaitility.await().atMost(PATIENCE).until(() -> Files.exists(data.resolve("disk.reserve")));
            refusesRecordsUntilThereIsRoom(cluster.bootstrap(), disk);
            TopicId id = cluster.image().topic("given-up").id();
            Path checkpoint = data.resolve("replication-offset-checkpoint");
            Awaitility.await("the two files that name the log, without which a start would set it aside")
                    .atMost(PATIENCE)
                    .until(() -> Files.exists(checkpoint)
                            && Files.readString(checkpoint).contains("given-up")
                            && Files.readString(data.resolve(AssignedLogs.FILE)).contains(id.toString()));
            first.destroyForcibly().waitFor();
            fill(disk, 0);
            assertThat(logs(data)).containsExactly("given-up-0");
            admin.deleteTopics(List.of("given-up")).all().get();
            if (purgedBeforeTheStart) {
                cluster.awaitSameMetadata();
                Deletion deletion = cluster.image().undo().deletion(id);
                // The controller may have been quicker.
                if (deletion != null) {
                    cluster.quorum().order(new QuorumCommand.PurgeTopics(List.of(deletion.ref()), "", "test"));
                }
                Awaitility.await("the purge")
                        .atMost(PATIENCE)
                        .until(() -> cluster.image().undo().deletion(id) == null);
            }

            start(voters(cluster), data, "-Djava.io.tmpdir=" + folder);
            awaitReady();
            Awaitility.await("what was deleted is gone")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(logs(data)).isEmpty());
            Awaitility.await("a reserve for the next time")
                    .atMost(PATIENCE)
                    .until(() -> Files.exists(data.resolve("disk.reserve")));
        }
    }

    /** The folders of first partitions, under any name: a deleted topic's folder is renamed until it is purged. */
    private static List<String> logs(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.contains("-0"))
                    .toList();
        }
    }

    /** Writes more than the free space that a reserve needs. */
    private static void write(String bootstrap) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>("given-up", new byte[900_000]));
            }
            producer.flush();
        }
    }

    /** G2.7: the reserve is 2 % of the disk, 20 MB. */
    private static void refusesRecordsUntilThereIsRoom(String bootstrap, Path disk) throws IOException {
        Map<String, Object> once = Map.of("bootstrap.servers", bootstrap, "enable.idempotence", false, "retries", 0);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(once, new ByteArraySerializer(), new ByteArraySerializer())) {
            Callable<String> answer = () -> {
                try {
                    producer.send(new ProducerRecord<>("given-up", new byte[1])).get();
                    return "stored";
                } catch (ExecutionException e) {
                    return e.getCause().getClass().getSimpleName();
                }
            };
            fill(disk, 2 << 20);
            Awaitility.await().atMost(PATIENCE).until(answer, "KafkaStorageException"::equals);
            Files.delete(disk.resolve("filler"));
            Awaitility.await().atMost(PATIENCE).until(answer, "stored"::equals);
        }
    }

    /** Writes a file until only {@code left} bytes of the disk are free. */
    private static void fill(Path disk, long left) throws IOException {
        byte[] piece = new byte[4096];
        FileStore store = Files.getFileStore(disk);
        try (OutputStream filler = Files.newOutputStream(disk.resolve("filler"))) {
            while (left == 0 || store.getUsableSpace() > left) {
                filler.write(piece);
            }
        } catch (IOException e) {
            assertThat(store.getUsableSpace()).isZero();
        }
    }

    private static String voters(BrokerCluster cluster) {
        return cluster.quorum().voters().stream()
                .map(voter -> voter.id() + "@" + voter.address())
                .collect(Collectors.joining(","));
    }

    private Process start(String voters, Path data, String... options) throws IOException {
        Path properties = Files.writeString(
                folder.resolve("broker.properties"),
                String.join(
                        "\n",
                        "process.roles=broker",
                        "node.id=" + ID,
                        "controller.quorum.voters=" + voters,
                        "log.dirs=" + data,
                        "listeners=PLAINTEXT://127.0.0.1:" + FreePorts.next(),
                        "health.port=0"));
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options));
        command.addAll(List.of(
                "-cp", System.getProperty("java.class.path"), BrokerMain.class.getName(), properties.toString()));
        Process process = new ProcessBuilder(command)
                .redirectError(said("err").toFile())
                .redirectOutput(said("out").toFile())
                .start();
        started.add(process);
        return process;
    }

    /** The output file of the next process. */
    private Path said(String where) {
        return folder.resolve("std" + where + "-" + started.size());
    }

    private String errors() throws IOException {
        return Files.readString(folder.resolve("stderr-" + (started.size() - 1)));
    }

    private void awaitReady() {
        Path out = folder.resolve("stdout-" + (started.size() - 1));
        Awaitility.await("it is ready")
                .atMost(PATIENCE)
                .until(() -> Files.readString(out).contains("TIDEMARK READY"));
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }
}
