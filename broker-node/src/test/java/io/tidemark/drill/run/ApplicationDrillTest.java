package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.DrillReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drills with an application, as an operator runs them: on a secured cluster, and on a running one with two sites. */
@Tag("long")
class ApplicationDrillTest {
    private static final String OWN = """
            name: own
            promise: The programs do what the steps say.
            cluster: {controllers: 1}
            application:
              programs:
                shop: "trap 'echo stopped; exit' TERM; echo started; while echo $RANDOM; do sleep 0.1; done | tidemark produce pay & wait"
              topics: [{name: pay}]
              check: grep -q '"pause-app"' && tidemark topic list | grep -q pay
            steps:
              - {at: 0s, do: pause-app, for: 1s}
              - {after: 2s, do: stop-app, app: shop}
              - {after: 0s, do: run, command: echo ran > "$TIDEMARK_DRILL_DIR/ran"}
              - {after: 0s, do: start-app}
              - {after: 0s, do: restart, node: leader of pay-0}
            length: 1s
            """;

    @TempDir
    Path folder;

    @Test
    void stepsActOnTheProgramsOfASecuredCluster() throws Exception {
        Files.writeString(folder.resolve("own.yaml"), OWN);
        String output =
                new Scripts(folder, Map.of()).expect(0, "drill", "run", "own.yaml", "--secure", "--report", "r");
        assertThat(output).contains("the check has passed", "These partitions were unavailable: pay-0");
        assertThat(Files.readAllLines(folder.resolve("r/own-app/shop.log")))
                .containsSubsequence("started", "stopped", "started", "stopped");
        assertThat(folder.resolve("r/own-app/ran")).hasContent("ran");
    }

    @Test
    void programsEndWithAKilledRunner() throws Exception {
        Files.writeString(
                folder.resolve("own.yaml"),
                OWN.replace("{controllers: 1}", "{controllers: 1, brokers: 1}").replace("app: shop", "app: app"));
        Path pids = folder.resolve("pids");
        Process script = new Scripts(folder, Map.of())
                .start(
                        folder.resolve("output"),
                        "drill",
                        "run",
                        "own.yaml",
                        "--report",
                        "r",
                        "--app",
                        "sleep 600 & echo $PPID $! > p; mv p pids; wait");
        try {
            await().atMost(Duration.ofMinutes(3)).until(() -> Files.exists(pids) || !script.isAlive());
            List<ProcessHandle> processes = Stream.of(
                            Files.readString(pids).strip().split(" "))
                    .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                    .toList();
            processes.getFirst().destroyForcibly();
            await().until(() -> processes.getLast().info().command().isEmpty());
            assertThat(script.waitFor()).isEqualTo(3);
        } finally {
            script.destroy();
        }
    }

    /** The drill's file and the steps of the shutdown are those of the manual. */
    @Test
    void siteOfARunningClusterIsLostWithoutForceAndShutDownWithoutAPause() throws Exception {
        String manual = Files.readString(Path.of("../docs/operating/sites.md"));
        String file = manual.substring(manual.indexOf("name: east-lost"), manual.lastIndexOf("```"));
        Files.writeString(folder.resolve("east-lost.yaml"), file);
        Drill sites = DrillReader.read("sites", file.replace("cluster:\n", """
                cluster:
                  brokers: 4
                  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
                  settings: {all: {default.replication.factor: 4}, broker: {offsets.topic.replication.factor: 4}}
                """));
        Path inventory = Files.writeString(
                folder.resolve("sites.conf"),
                new ClusterMaker(folder, List.of()).inventory(sites.cluster(), Surroundings.NONE));
        Scripts tidemark = new Scripts(
                folder, Map.of("TIDEMARK_INVENTORY", inventory.toString(), "XDG_STATE_HOME", folder.toString()));
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        try {
            tidemark.expect(0, "cluster", "format");
            tidemark.expect(0, "cluster", "up");
            tidemark.expect(0, "topic", "create", "pay", "--partitions", "4");
            String bootstrap = tidemark.expect(0, "cluster", "bootstrap").strip();
            try (var producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", bootstrap, "client.id", "shop"),
                    new StringSerializer(),
                    new StringSerializer())) {
                var writing = writer.scheduleAtFixedRate(
                        () -> producer.send(
                                new ProducerRecord<>("pay", UUID.randomUUID().toString(), "")),
                        0,
                        50,
                        TimeUnit.MILLISECONDS);
                assertThat(tidemark.expect(0, "cluster", "racks")).contains("writes pause for about 14 s");
                assertThat(tidemark.expect(0, "cluster", "safe-to-stop", "1", "2", "101"))
                        .contains("writes pause for about 14 s");
                String id = tidemark.expect(0, "cluster", "cluster-id").strip();
                assertThat(tidemark.expect(
                                0,
                                "drill",
                                "run",
                                "east-lost.yaml",
                                "--cluster-id",
                                id,
                                "--watch",
                                "pay",
                                "--id",
                                "key",
                                "--report",
                                "r"))
                        // If the active controller is in east, its successor has not seen the processes end.
                        .containsPattern("site east \\(brokers 1 and 2\\) (died|sent no heartbeats)")
                        .contains("a waiver allowed commits in west alone", "shop wrote ");
                writing.cancel(false);
            }
            shutDownEast(tidemark, manual);
        } finally {
            writer.close();
            tidemark.expect(0, "cluster", "down");
        }
    }

    private static void shutDownEast(Scripts tidemark, String manual) throws Exception {
        tidemark.expect(0, "cluster", "wait-healthy");
        String from = Instant.now().toString();
        String steps =
                manual.substring(manual.indexOf("## Shut a site down"), manual.indexOf("## When the sites are cut"));
        String output = "";
        for (String line : steps.lines()
                .filter(line -> line.startsWith("       tidemark "))
                .toList()) {
            output = tidemark.expect(
                    0, line.strip().substring("tidemark ".length()).split(" "));
            assertThat(line.contains("safe-to-stop") && output.contains("pause"))
                    .as(output)
                    .isFalse();
        }
        assertThat(output)
                .as("the sites are protected again")
                .contains("no record is lost; writes pause for about 14 s");
        assertThat(tidemark.expect(0, "metadata", "why", "--from", from))
                .contains("site east (brokers 1 and 2) stopped in order")
                .doesNotContain("no writes", "waiver");
    }
}
