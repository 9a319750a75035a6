package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.node.HttpProbe;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.Scrape;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes an operator's steps from the release 0.4, whose clusters cannot roll to this build. */
@Tag("long")
class MigrateCommandTest {
    private static final String ADVICE = "run 'tidemark cluster migrate'";
    private static final int WITHOUT_AUTHORIZER = 2;

    @TempDir
    Path data;

    @Test
    void clusterIsNotRolledCanGoBackAndIsMigrated() throws Exception {
        Release release = Release.require(Release.FOURTH, data);
        try (ProcessCluster cluster = ProcessCluster.unformatted(data);
                Admin admin = cluster.admin()) {
            StoredContent content =
                    new StoredContent(new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap())));
            cluster.succeeds("format", release);
            cluster.succeeds("up", release);
            content.write(WITHOUT_AUTHORIZER);
            Path process = data.resolve("cluster/run/node-101.pid");
            String before = Files.readString(process);
            assertThat(fails(cluster, "roll")).contains("metadata level 5", ADVICE, "nothing was restarted");
            assertThat(fails(cluster, "restart 101")).contains(ADVICE);
            assertThat(fails(cluster, "migrate --timeout 1")).contains("controller 101 (reads 5)");
            assertThat(process).hasContent(before);

            cluster.succeeds("down");
            assertThat(fails(cluster, "up")).contains(ADVICE);
            assertThat(fails(cluster, "health")).contains(ADVICE);
            String address = cluster.succeeds("health-address 101").output().strip();
            HttpProbe.Reply probe =
                    Scrape.get(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)), "/insyncz");
            assertThat(probe.status()).as(probe.body()).isEqualTo(503);
            assertThat(probe.body()).contains(ADVICE);
            cluster.succeeds("down");
            cluster.succeeds("up", release);
            assertThat(content.values("trimmed")).hasSize(15);

            cluster.succeeds("down");
            assertThat(cluster.succeeds("migrate").output()).contains("from level 5 to level 6");
            cluster.succeeds("up");
            cluster.succeeds("wait-healthy");
            content.check(WITHOUT_AUTHORIZER);
            assertThat(cluster.run("metadata-log.sh", "verify").status()).isZero();
        }
    }

    @Test
    void standaloneKeepsACopyAndMigratesByItself() throws Throwable {
        Release release = Release.require(Release.FOURTH, data);
        int port = FreePorts.next();
        Map<String, Object> connection = Map.of("bootstrap.servers", "127.0.0.1:" + port);
        try (Admin admin = Admin.create(connection)) {
            StoredContent content = new StoredContent(new QueueClients(admin, connection));
            standalone(release.script("tidemark"), release.environment(), port, () -> {
                content.create("kept", Map.of());
                content.clients().write("kept", StoredContent.VALUES);
            });
            String output = standalone(
                    Path.of("..", "scripts", "tidemark"),
                    NodeClasses.environment(),
                    port,
                    () -> assertThat(content.values("kept")).isEqualTo(StoredContent.VALUES));

            Path copy = data.resolve("alone/metadata-before-migration");
            assertThat(output).contains("kept a copy of the metadata in " + copy, "from level 5 to level 6");
            List<String> show = List.of("../scripts/tidemark", "metadata", "--dir", copy.toString(), "show");
            assertThat(ProcessCluster.run(show, NodeClasses.environment(), data, 60)
                            .output())
                    .contains("metadata level 5", "kept");
        }
    }

    /** Runs the node until the clients are done, and returns its output. */
    private String standalone(Path script, Map<String, String> environment, int port, ThrowingCallable clients)
            throws Throwable {
        Path output = Files.createTempFile(data, "standalone", ".out");
        String folder = data.resolve("alone").toString();
        ProcessBuilder builder = new ProcessBuilder(
                        script.toString(), "standalone", "--port", "" + port, "--data", folder)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process node = builder.start();
        try {
            Awaitility.await()
                    .atMost(ProcessCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(output).content().contains("TIDEMARK READY"));
            clients.call();
        } finally {
            node.destroy();
            node.waitFor();
        }
        return Files.readString(output);
    }

    private static String fails(ProcessCluster cluster, String command) throws Exception {
        ProcessCluster.Run run = cluster.cluster(command);
        assertThat(run.status()).as(run.output()).isOne();
        return run.output();
    }
}
