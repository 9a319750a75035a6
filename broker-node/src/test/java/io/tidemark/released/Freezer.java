package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.drill.plan.Loops;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Lets a release write a small cluster with the {@link StoredContent}, and keeps its files for {@link StoredDataTest}. */
final class Freezer {
    /** The frozen metadata names the nodes' addresses. No test listens on this one. */
    private static final String HOST = "127.0.0.97";

    private final int minor;
    private final Path work;
    private final Path data;

    /** @param minor the release: 3 for 0.3 */
    Freezer(int minor, Path work) {
        this.minor = minor;
        this.work = work;
        this.data = work.resolve("cluster");
    }

    void freeze() throws Exception {
        Release release = Release.require(Release.ALL.get(minor - 1), work);
        Files.createDirectories(data.resolve("store"));
        try (ProcessCluster cluster = ProcessCluster.of(work, inventory(), "set broker " + Loops.KEY + "=2");
                Admin admin = cluster.admin()) {
            cluster.succeeds("format", release);
            cluster.succeeds("up", release);
            content(cluster, admin).write(minor);
            if (minor >= 4) {
                mirror(cluster, release);
                cluster.tidemark("backup create " + data.resolve("backup"), release);
            }
            cluster.succeeds("kill 101", release);
            if (minor >= 6) {
                killWhileOnlyTheJournalHasRecords(content(cluster, admin).clients());
            } else {
                cluster.succeeds("kill 1", release);
            }
            cluster.succeeds("kill 2", release);
            keep("killed");
            if (minor >= 6) {
                assertThat(cluster.tidemark("log verify", release))
                        .contains("journaled-0 of broker 1: only the journal has");
            }
            runAndStop(cluster, release);
            keep("stopped");
            if (minor == 4) {
                runAndStop(cluster, Release.require(Release.ALL.get(minor), work));
                keep("run-by-0.5");
            }
        }
    }

    /** A script would be too slow, because broker 1 appends the last records to their segment within 200 ms (J13). */
    private void killWhileOnlyTheJournalHasRecords(QueueClients clients) throws Exception {
        long pid =
                Long.parseLong(Files.readString(data.resolve("run/node-1.pid")).strip());
        ProcessHandle broker = ProcessHandle.of(pid).orElseThrow();
        // No controller is left to give out a producer id.
        try (var producer = clients.producer(Map.of("enable.idempotence", false))) {
            for (String value : StoredContent.JOURNALED) {
                producer.send(new ProducerRecord<>("journaled", value)).get();
            }
            broker.destroyForcibly();
        }
    }

    private static void runAndStop(ProcessCluster cluster, Release release) throws Exception {
        cluster.succeeds("up", release);
        try (Admin admin = cluster.admin()) {
            Upgrade.awaitReplicasInSync(admin);
        }
        cluster.succeeds("down", release);
    }

    private void mirror(ProcessCluster cluster, Release release) throws Exception {
        List<String> nodes =
                List.of(node(101, "controller"), node(1, "broker"), "set broker offsets.topic.replication.factor=1");
        try (ProcessCluster source =
                        ProcessCluster.of(Files.createDirectory(work.resolve("source")), new ArrayList<>(nodes));
                Admin admin = source.admin()) {
            source.succeeds("format", release);
            source.succeeds("up", release);
            StoredContent content = content(source, admin);
            content.create("mirrored", Map.of());
            content.clients().write("mirrored", StoredContent.VALUES);
            Path login = work.resolve("source.properties");
            SecretFile.write(login, Map.of("bootstrap.servers", source.bootstrap()));
            cluster.tidemark("mirror start east --no-acls --from " + login, release);
            cluster.tidemark("mirror status east --wait 120", release);
        }
    }

    private static StoredContent content(ProcessCluster cluster, Admin admin) {
        return new StoredContent(new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap())));
    }

    private List<String> inventory() {
        List<String> lines = new ArrayList<>(List.of(node(101, "controller")));
        for (int broker = 1; broker <= 2; broker++) {
            lines.add(node(broker, "broker")
                    + (minor >= 3 ? ",broker-" + broker + "-second" : "")
                    + (minor >= 5 ? " broker.rack=rack-" + broker : ""));
        }
        StoredCluster.settings(minor, data).forEach((key, value) -> lines.add("set broker " + key + "=" + value));
        return lines;
    }

    private static String node(int id, String role) {
        return String.join(" ", String.valueOf(id), role, HOST, String.valueOf(FreePorts.next()), role + "-" + id);
    }

    /** Leaves out the disks' reserves, which hold no data. */
    private void keep(String state) throws IOException {
        Path archive = StoredCluster.ARCHIVES.resolve("0." + minor + "-" + state + ".zip");
        Files.createDirectories(StoredCluster.ARCHIVES);
        Files.deleteIfExists(archive);
        try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", "true"));
                Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                String name = data.relativize(file).toString();
                if (name.matches("(controller-|broker-|store|backup).*") && !name.endsWith("disk.reserve")) {
                    Files.copy(file, zip.getPath(name));
                }
            }
        }
    }
}
