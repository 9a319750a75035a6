package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ReplicaDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's pages about a failed disk and an overdue backup fit a phone. Leaves pictures in target/console. */
@Tag("machine")
class DisksInBrowserTest {
    @Test
    void pagesShowAFailedDisk(@TempDir Path root) throws Exception {
        try (ConsoleCluster cluster = new ConsoleCluster(
                        root, false, Map.of("log.dirs", root.resolve("a") + "," + root.resolve("b")));
                Browser browser = new Browser(cluster.brokers.console(1))) {
            cluster.topic("orders", 2);
            String path = ReplicaDisk.of(cluster.brokers.image(), cluster.brokers.partition("orders", 0))
                    .get(0)
                    .directory();
            cluster.fill("orders", 0, 20);
            Files.move(Path.of(path), root.resolve("away"));
            cluster.brokers.awaitIsr("orders", 0, 2);
            browser.look(390, "light");
            cluster.noteBackup(System.currentTimeMillis() - 3_600_000, 300_000);
            browser.open("overview").shows("Last backup", "2 of 3 topics", "a backup is overdue");
            for (List<String> page : List.of(
                    List.of("overview", "1 disk offline"),
                    List.of("brokers/1", "Disks"),
                    List.of("topics/orders/partitions/0", "Directories"))) {
                browser.open(page.get(0))
                        .shows(page.get(1), path, "offline")
                        .picture("disks-" + page.get(0).replace('/', '-'));
                assertThat((Long) browser.driver.executeScript("return document.documentElement.scrollWidth"))
                        .as(page.get(0))
                        .isLessThanOrEqualTo(390);
            }
            assertThat(browser.errors()).isEmpty();
        }
    }
}
