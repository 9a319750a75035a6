package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.server.ProcessCluster.Run;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Six processes lose a leader under writes, and are all restarted, on platforms that other tests do not use. The check of the cluster
 * confirms that the nodes really run there.
 */
@Tag("long")
class OtherPlatformsTest {
    private static final Path CLUSTER_SH = Path.of("../scripts/cluster.sh").toAbsolutePath();
    private static final int RECORDS = 2_000;

    @TempDir
    Path data;

    private final Map<String, String> environment = new HashMap<>(NodeClasses.environment());
    private final Map<Long, String> acknowledged = new HashMap<>();

    @Test
    void ipv6() throws Exception {
        TestSoftware.require(TestSoftware.IPV6);
        keepsAllRecords(ProcessCluster.onHost(data, "::1"), "This machine reaches [::1]:");
    }

    @Test
    void xfs() throws Exception {
        TestSoftware.require(TestSoftware.XFS);
        Path image = data.resolve("xfs.img");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(16L << 30);
        }
        Path volume = Files.createDirectory(data.resolve("cluster"));
        succeeds("mkfs.xfs", "-q", image.toString());
        succeeds("mount", "-o", "loop", image.toString(), volume.toString());
        try {
            keepsAllRecords(ProcessCluster.unformatted(data), "Its file system is xfs");
        } finally {
            succeeds("umount", volume.toString());
        }
    }

    @Test
    void limitOfMemory() throws Exception {
        TestSoftware.require(TestSoftware.CGROUPS);
        String own = Files.readString(Path.of("/proc/self/cgroup")).replaceFirst("(?s).*\\d+:memory:([^\\n]*).*", "$1");
        String groups = "/sys/fs/cgroup/memory" + own + "/tidemark-"
                + ProcessHandle.current().pid() + "-";
        Path launcher = Files.writeString(data.resolve("launcher"), """
                #!/bin/sh -e
                mkdir -p "%s$1"
                echo 1G >"%<s$1/memory.limit_in_bytes"
                echo $$ >"%<s$1/cgroup.procs"
                shift
                exec "$@"
                """.formatted(groups));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        environment.put("TIDEMARK_LAUNCHER", launcher.toString());
        environment.put("TIDEMARK_BROKER_HEAP_OPTS", "-Xmx256m");
        try {
            keepsAllRecords(ProcessCluster.unformatted(data), "the cgroup allows 1.0 GiB");
        } finally {
            succeeds("sh", "-c", "rmdir \"$0\"*", groups);
        }
    }

    private void succeeds(String... command) throws Exception {
        Run run = ProcessCluster.run(List.of(command), Map.of(), data, 180);
        assertThat(run.status()).as(run.output()).isZero();
    }

    private void operate(ProcessCluster cluster, String command) throws Exception {
        Run run = cluster.run(CLUSTER_SH, command, environment);
        assertThat(run.status()).as(command + ": " + run.output()).isZero();
    }

    private void keepsAllRecords(ProcessCluster unformatted, String platform) throws Exception {
        try (ProcessCluster cluster = unformatted) {
            operate(cluster, "format");
            operate(cluster, "up");
            cluster.createTopic();
            try (KafkaProducer<String, String> producer = cluster.producer()) {
                write(producer);
                int leader = cluster.leader();
                operate(cluster, "kill " + leader);
                write(producer);
                operate(cluster, "start " + leader);
            }
            operate(cluster, "wait-healthy --timeout 120");
            assertThat(cluster.run(CLUSTER_SH, "check --all", environment).output())
                    .contains(platform)
                    .doesNotContain("not examined", "can kill a node");
            operate(cluster, "down");
            operate(cluster, "up");
            assertThat(cluster.read()).isEqualTo(acknowledged).hasSize(2 * RECORDS);
        }
    }

    private void write(KafkaProducer<String, String> producer) throws Exception {
        List<String> values = new ArrayList<>();
        List<Future<RecordMetadata>> answers = new ArrayList<>();
        for (int i = 0; i < RECORDS; i++) {
            values.add(acknowledged.size() + i + "x".repeat(5_000));
            answers.add(producer.send(new ProducerRecord<>(ProcessCluster.TOPIC, values.get(i))));
        }
        for (int i = 0; i < RECORDS; i++) {
            acknowledged.put(answers.get(i).get().offset(), values.get(i));
        }
    }
}
