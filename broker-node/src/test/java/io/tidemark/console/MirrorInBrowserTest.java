package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.ratis.HarnessClient;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.Scrape;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The overview, the warnings and the metrics show a mirror that copies, and one that has stopped. Leaves pictures in target/console. */
@Tag("long")
class MirrorInBrowserTest {
    private static final String LONGEST = "long-" + "n".repeat(244);

    @Test
    void delayAndStopAreShown(@TempDir Path here, @TempDir Path there) throws Exception {
        try (BrokerCluster source = new BrokerCluster(there, 1, 1, Map.of());
                BrokerCluster copy = new BrokerCluster(here, 1, 1, Map.of("health.port", "0"));
                Admin admin = GroupClients.admin(source);
                HarnessClient controllers = new HarnessClient(copy.quorum());
                Browser browser = new Browser(copy.console(1))) {
            GroupClients.createTopic(source, "orders", 2, 1);
            GroupClients.createTopic(source, LONGEST, 1, 1);
            Path files = Files.createDirectories(copy.directory(1).resolve("mirror-sources"));
            Files.writeString(files.resolve("old.properties"), "bootstrap.servers=" + source.bootstrap());
            Mirror.Settings all = new Mirror.Settings(source.quorum().clusterId(), List.of("*"), 0, 1, Map.of(), true);
            controllers.submit(new QuorumCommand.OrderMirror(new MirrorOrder.Start("old", Mirror.NO_VERSION, all), ""));
            browser.open("").shows("Mirror old", "0 records behind", "orders");

            admin.deleteTopics(List.of("orders")).all().get();
            await().atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(Scrape.metrics(copy.healthPort(1)))
                            .containsEntry(
                                    "tidemark_server_mirror_stoppedpartitions{mirror=\"old\",cause=\"source_deleted\"}",
                                    2.0)
                            .containsEntry("tidemark_server_mirror_problems{mirror=\"old\"}", 1.0));
            assertThat(Scrape.get(copy.healthPort(1), "/why?topic=orders&partition=0&format=json")
                            .body())
                    .contains("SOURCE_DELETED");
            browser.shows("stopped", "mirror old: orders-0, orders-1");
            browser.fits("mirror");
            assertThat(browser.errors()).isEmpty();
        }
    }
}
