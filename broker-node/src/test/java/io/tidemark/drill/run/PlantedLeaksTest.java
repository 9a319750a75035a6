package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.TestSoftware;
import io.tidemark.node.ClientSettings;
import io.tidemark.server.NodeClasses;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the drill everything with a planted leak of each kind. An agent leaks in the nodes' processes, and a client leaves
 * tiered topics behind, which add files, metadata and series.
 */
@Tag("long")
class PlantedLeaksTest {
    private static final List<String> PLANTED = List.of(
            "broker-heap",
            "broker-direct",
            "broker-resident",
            "broker-threads",
            "broker-open-files",
            "broker-series",
            "controller-heap",
            "controller-direct",
            "controller-resident",
            "controller-threads",
            "controller-open-files",
            "disk-files",
            "disk-size",
            "store-files",
            "store-size",
            "backup-size",
            "metadata-image");

    @TempDir
    Path directory;

    @Test
    void eachPlantedLeakFailsTheDrill() throws Exception {
        TestSoftware.require(
                TestSoftware.HOSTS,
                TestSoftware.SLOW_DISKS,
                TestSoftware.SMALL_DISKS,
                TestSoftware.SEAWEEDFS,
                TestSoftware.POWER_CUTS);
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of("../scripts/drill.sh").toAbsolutePath().toString(),
                        "run",
                        "everything",
                        "--minutes",
                        "6",
                        "--seed",
                        "2",
                        "--data",
                        directory.toString(),
                        "--report",
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(NodeClasses.environment());
        Path mapped = Files.write(directory.resolve("mapped"), new byte[LeakingAgent.MAPPED_BYTES]);
        builder.environment().merge("TIDEMARK_JVM_OPTS", "-javaagent:" + agent() + "=" + mapped, (a, b) -> a + " " + b);
        Process drill = builder.start();
        try {
            await().atMost(Duration.ofMinutes(5))
                    .until(() -> !drill.isAlive() || Files.readString(output).contains("the load is running"));
            assertThat(drill.isAlive()).as(Files.readString(output)).isTrue();
            leaveTopicsBehind(drill);
            assertThat(drill.waitFor(15, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            drill.destroy();
            drill.waitFor();
        }

        assertThat(drill.exitValue()).as(Files.readString(output)).isOne();
        JsonNode report =
                new ObjectMapper().readTree(directory.resolve("everything.json").toFile());
        assertThat(PLANTED).as(Files.readString(output)).allSatisfy(name -> {
            JsonNode curve = report.path("curves").path(name);
            assertThat(curve.path("trend").asText()).as("%s: %s", name, curve).isEqualTo("leaks");
        });
        assertThat(report.path("measures").findValuesAsText("value"))
                .as(Files.readString(output))
                .containsOnly("0");
        assertThat(directory.resolve("everything.html")).content().contains(">not held<", "<td>broker-heap</td>");
    }

    private Path agent() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", LeakingAgent.class.getName());
        String name = LeakingAgent.class.getName().replace('.', '/') + ".class";
        Path jar = directory.resolve("agent.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in = ClassLoader.getSystemResourceAsStream(name)) {
            out.putNextEntry(new JarEntry(name));
            in.transferTo(out);
        }
        return jar;
    }

    /** Returns after the drill's six minutes. A topic that a fault refuses is left out. */
    private void leaveTopicsBehind(Process drill) throws IOException, InterruptedException {
        Map<String, Object> settings;
        try (Stream<Path> runs = Files.list(directory)) {
            Path run = runs.filter(one -> one.getFileName().toString().startsWith("tidemark-drill."))
                    .findFirst()
                    .orElseThrow();
            settings = new HashMap<>(
                    ClientSettings.read(DrillCluster.clientFile(run.resolve("everything/cluster"), "admin")));
        }
        Map<String, String> tiered = Map.of("remote.storage.enable", "true", "local.retention.ms", "1000");
        Admin admin = Admin.create(settings);
        KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
        AtomicInteger count = new AtomicInteger();
        try {
            threads.scheduleAtFixedRate(
                    () -> {
                        String topic = "x".repeat(240) + count.incrementAndGet();
                        admin.createTopics(List.of(
                                        new NewTopic(topic, 2, (short) 3).configs(tiered),
                                        new NewTopic(topic + "-local", 1, (short) 3)))
                                .all()
                                .toCompletionStage()
                                .thenRunAsync(
                                        () -> {
                                            producer.send(new ProducerRecord<>(topic, 0, null, new byte[100_000]));
                                            producer.send(new ProducerRecord<>(topic, 1, null, new byte[100_000]));
                                            producer.send(new ProducerRecord<>(topic + "-local", new byte[400_000]));
                                        },
                                        threads);
                    },
                    0,
                    3,
                    TimeUnit.SECONDS);
            drill.waitFor(6, TimeUnit.MINUTES);
        } finally {
            threads.shutdownNow();
            admin.close(Duration.ZERO);
            producer.close(Duration.ZERO);
        }
    }
}
