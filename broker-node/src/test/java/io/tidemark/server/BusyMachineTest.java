package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Six processes start on a machine that has almost no time for them, and recover as soon as it has. */
@Tag("long")
class BusyMachineTest {
    private static final int BUSY_PROCESSES = 20;
    private static final int START_S = 400;
    private static final int MOST_WARNINGS = 100;
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    @TempDir
    Path data;

    private final List<Process> busy = new ArrayList<>();

    @AfterEach
    void endBusyProcesses() throws InterruptedException {
        busy.forEach(Process::destroyForcibly);
        for (Process process : busy) {
            process.waitFor();
        }
    }

    @Test
    void clusterStartsBesideBusyProcessesAndIsHealthySoonAfterThem() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.unformatted(data)) {
            cluster.succeeds("format");
            try {
                startBusyProcesses();
                ProcessCluster.Run up = cluster.cluster("up", START_S);
                assertThat(up.status()).as(up.output()).isZero();
                cluster.createTopic();
                assertThat(cluster.cluster("health").output()).doesNotContain("0 brokers answer");
                assertThat(busy).allMatch(Process::isAlive);
            } finally {
                endBusyProcesses();
            }

            cluster.succeeds("wait-healthy --timeout 30");
        }
        assertThat(logs())
                .hasSizeGreaterThanOrEqualTo(6)
                .allSatisfy(log -> assertThat(Files.readAllLines(log))
                        .as(log.toString())
                        .filteredOn(line -> line.contains("] WARN "))
                        .hasSizeLessThan(MOST_WARNINGS));
    }

    /** Each one ends with this process at the latest. */
    private void startBusyProcesses() throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "while kill -0 $PPID; do :; done"));
        // Linux may share the cores among sessions first, and each node has one of its own.
        if (Files.isExecutable(SETSID)) {
            command.add(0, SETSID.toString());
        }
        while (busy.size() < BUSY_PROCESSES) {
            busy.add(new ProcessBuilder(command).start());
        }
    }

    private List<Path> logs() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.endsWith("node.log")).toList();
        }
    }
}
