package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node files for Kafka, with the commands that take the place of Kafka's. */
@Tag("long")
class NodeFilesTest {
    @TempDir
    private Path folder;

    private NodeScripts scripts;
    private String cluster;

    @BeforeEach
    void drawClusterId() throws Exception {
        scripts = new NodeScripts(folder);
        cluster = tidemark("random-uuid").output().strip();
    }

    @AfterEach
    void stop() throws InterruptedException {
        scripts.close();
    }

    /** The file has a directory for the metadata alone; those of the other tests have one for both roles. */
    @Test
    void fileWithVotersStarts() throws Exception {
        String file = scripts.file("combined").toString();
        assertThat(tidemark("format", "-t", cluster, "-c", file).status()).isZero();
        assertThat(tidemark("format", "--standalone", "-t", cluster, "-c", file).output())
                .contains("--standalone is for files without controller.quorum.voters");
        scripts.start("combined", Map.of(), "--override", "log.retention.hours=4");
        try (Admin admin = admin(1)) {
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id)
                    .containsExactly(1001);
        }
        assertThat(scripts.log("combined"))
                .contains(
                        "given more than once, and the last value counts: log.retention.hours",
                        "unknown keys: max.request.size")
                .doesNotContain("50000000");
        assertThat(quorumIn("combined-metadata")).isTrue();
        assertThat(quorumIn("combined")).isFalse();
    }

    @Test
    void fileWithoutVotersFoundsAQuorumThatABrokerFinds() throws Exception {
        String file = scripts.file("bootstrap").toString();
        Run refused = tidemark("format", "-t", cluster, "-c", file);
        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).contains("the first members must be given: --standalone");
        assertThat(tidemark("format", "--standalone", "-t", cluster, "-c", file).status())
                .isZero();
        Process first = scripts.start("bootstrap", Map.of());
        assertThat(scripts.log("bootstrap")).containsOnlyOnce("these keys have no effect on this node");
        try (Admin admin = admin(1)) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
        }

        String broker = scripts.file("operated").toString();
        assertThat(tidemark("format", "-t", cluster, "-c", broker).output())
                .contains("broker.rack refers to a value that no provider has");
        Map<String, String> rack = Map.of("OWN_RACK", "rack-7");
        assertThat(scripts.run(rack, "format", "-t", cluster, "-c", broker).status())
                .isZero();
        scripts.start("operated", rack);
        // Each broker tells clients only of brokers with a listener of the same name.
        try (Admin admin = admin(4)) {
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id, Node::rack)
                    .containsExactly(tuple(12, "rack-7"));
            assertThat(admin.listTopics().names().get()).contains("orders");
        }

        first.destroy();
        assertThat(first.waitFor(60, TimeUnit.SECONDS)).isTrue();
        scripts.start("bootstrap", Map.of());
        try (Admin admin = admin(1)) {
            assertThat(admin.listTopics().names().get()).contains("orders");
        }
    }

    /** True if that directory has the metadata log. */
    private boolean quorumIn(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(directory))) {
            return files.anyMatch(file -> file.endsWith("current/raft-meta"));
        }
    }

    private Run tidemark(String... arguments) throws IOException, InterruptedException {
        return scripts.run(Map.of(), arguments);
    }

    /** @param port place of the broker's port in the files */
    private Admin admin(int port) {
        return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + scripts.port(port)));
    }
}
