package io.tidemark.broker.net.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.SourceCheck;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;

/** Two brokers that copy other clusters, with one replica on each. Tests give it the orders of the tool. */
final class CopyingCluster implements AutoCloseable {
    final BrokerCluster brokers;
    private final Admin admin;

    CopyingCluster(Path root) {
        brokers = new BrokerCluster(root, 1, 2, Map.of());
        admin = Admin.create(Map.of("bootstrap.servers", brokers.bootstrap()));
    }

    private <T> List<T> describe(String resource, String mirror, Class<T[]> type) throws Exception {
        return List.of(new ObjectMapper()
                .readValue(
                        new OwnAdmin(admin)
                                .describe(resource + "?name=" + mirror)
                                .get(),
                        type));
    }

    List<SourceCheck> check(String mirror) throws Exception {
        return describe(SourceCheck.RESOURCE, mirror, SourceCheck[].class);
    }

    void writeFiles(String mirror, Map<String, String> client) throws IOException {
        for (int broker = 1; broker <= 2; broker++) {
            SecretFile.write(brokers.directory(broker).resolve("mirror-sources/" + mirror + ".properties"), client);
        }
    }

    /** Checks the login of each broker, and begins to copy the topics that match. */
    void start(String mirror, String pattern, Map<String, String> client) throws Exception {
        writeFiles(mirror, client);
        List<SourceCheck> checks = check(mirror);
        assertThat(checks).extracting(SourceCheck::problem).containsExactly(null, null);
        MirrorOrder start = new MirrorOrder.Start(
                mirror,
                Mirror.NO_VERSION,
                new Mirror.Settings(checks.get(0).clusterId(), List.of(pattern), 0, 2, Map.of(), false));
        new OwnAdmin(admin)
                .order(OwnResource.MIRROR, start.verb(), new ObjectMapper().writeValueAsString(start))
                .get();
    }

    /** Waits until the gathered progress of a topic's partitions passes the check. */
    void awaitProgress(String mirror, String topic, int partitions, Predicate<MirrorProgress> wanted) {
        await().atMost(BrokerCluster.PATIENCE).untilAsserted(() -> {
            List<MirrorStatus> status = describe(MirrorStatus.RESOURCE, mirror, MirrorStatus[].class);
            assertThat(status.stream()
                            .flatMap(one -> one.partitions().stream())
                            .filter(row -> row.topic().equals(topic)))
                    .as("%s", status.stream().map(MirrorStatus::obstacles).toList())
                    .hasSize(partitions)
                    .allMatch(wanted);
        });
    }

    void awaitEnd(String mirror, String topic, int partitions, long end) {
        awaitProgress(mirror, topic, partitions, row -> row.caughtUp() && row.highWatermark() == end);
    }

    @Override
    public void close() {
        admin.close();
        brokers.close();
    }
}
