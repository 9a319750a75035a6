package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.quorum.FreePorts;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the console while leaders and controllers fail, a broker retires, and records lie in the cold tier. */
@Tag("long")
class FaultsInBrowserTest {
    private static final String ROWS = "details.record summary code:last-child";

    @TempDir
    private Path root;

    private ConsoleCluster cluster;
    private Browser browser;

    private void start(int controllers) throws Exception {
        Path store = Files.createDirectory(root.resolve("store"));
        String port = FreePorts.next(1).getFirst().toString();
        cluster = new ConsoleCluster(root, false, controllers, (id, keys) -> {
            keys.put("broker.rack", id == 3 ? "west" : "east");
            keys.put("remote.log.storage.url", "file://" + store);
            keys.put("log.retention.check.interval.ms", "200");
            keys.put("remote.log.manager.task.interval.ms", "100");
            // The browser must find this console again after a restart.
            keys.putAll(id == 1 ? Map.of("console.port", port) : Map.of());
        });
        browser = new Browser(cluster.brokers.console(1)).in("Asia/Tokyo");
    }

    @AfterEach
    void stop() {
        List<String> errors = browser == null ? List.of() : browser.errors();
        Utils.closeQuietly(browser, "browser");
        cluster.close();
        assertThat(errors).isEmpty();
    }

    private void create(NewTopic topic) throws Exception {
        cluster.admin.createTopics(List.of(topic)).all().get();
        cluster.brokers.awaitSameMetadata();
    }

    @Test
    void lostLeaderIsNamedBySearchEmptyAndMove() throws Exception {
        start(1);
        create(new NewTopic("split", Map.of(0, List.of(1), 1, List.of(2))));
        cluster.fill("split", 0, 80);
        cluster.commit("readers", "split", 0, 3);
        browser.open("topics/split/records?from=start").shows("50 records read");

        cluster.brokers.killAndAwaitFence(2);

        browser.click("More").shows("split-1: there is no leader", "but not all of the topic");
        browser.click("Empty")
                .type("confirm", "split\n")
                .showsIn("dialog", "nothing was deleted: split-1")
                .click("Cancel");
        browser.click("Download all").shows("Collected");
        cluster.brokers.start(2);
        browser.shows("Saved 80 records").click("More").shows("80 records read, up to the end");
        assertThat(browser.texts(ROWS)).hasSize(80).doesNotHaveDuplicates();

        browser.open("groups/readers").click("Move offsets").showsIn("dialog", "After this move");
        cluster.brokers.killAndAwaitFence(2);
        browser.showsIn("dialog", "split-1: there is no leader").type("confirm", "readers\n");
        browser.showsIn("dialog .notice.bad", "split-1: there is no leader");
        assertThat(cluster.admin
                        .listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .values())
                .map(offset -> offset.offset())
                .containsExactly(3L);

        // Broker 1 words its part of this page, and does not live in Tokyo.
        create(new NewTopic("pair", Map.of(0, List.of(1, 2))));
        String page = browser.open("brokers/2").shows("This broker").text(".notice");
        browser.open("topics/pair/partitions/0").shows(page.replaceFirst("(?s).* at (\\d\\d:\\d\\d:\\d\\d).*", "$1"));
    }

    @Test
    void followGoesOnAfterARestartOfTheBrokerAndColdRecordsAreFound() throws Exception {
        start(1);
        create(new NewTopic("cold", Map.of(0, List.of(2)))
                .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "1")));
        cluster.fill("cold", 0, 300);
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.brokers
                                .image()
                                .tier()
                                .pointer(cluster.brokers.partition("cold", 0).id())
                                .localStart()
                        == 300);

        browser.open("topics/cold/records?header=tenth%3D3&follow=1")
                .shows("30 records found, 300 records read, up to the end");
        assertThat(browser.download("Download all", root.resolve("cold.jsonl"))).hasSize(30);

        cluster.brokers.stop(1);
        browser.shows("this broker does not answer");
        cluster.fill("cold", 300, 310);
        cluster.brokers.start(1);

        browser.shows("31 records found, 310 records read");
        assertThat(browser.text("main")).doesNotContain("begun again");
    }

    @Test
    void changesGoOnAfterAFailoverAndNameTheControllersIfNoneIsLeft() throws Exception {
        start(3);
        browser.open("history").shows("Events", "broker 1");
        cluster.brokers.quorum().kill(cluster.brokers.quorum().leader().nodeId());

        browser.open("topics").click("Create topic").type("name", "later\n").shows("created the topic later");
        browser.open("history").shows("later");
        assertThat(browser.text("main")).doesNotContain("the cluster was stopped");

        List.copyOf(cluster.brokers.quorum().servers())
                .forEach(server -> cluster.brokers.quorum().kill(server.nodeId()));
        browser.open("topics").click("Create topic").type("name", "never\n");
        browser.showsIn("dialog", "there is no active controller", "may or may not have been made");
        assertThat(browser.text("dialog")).doesNotContain("broker 1 does not answer");
        browser.open("overview").shows("there is no active controller", "broker 1: ");
        assertThat(browser.text("main")).doesNotContain("finishConnect", "error(", "Exception");
    }

    @Test
    void retirementShowsItsWarningProgressAndEnd() throws Exception {
        start(1);
        create(new NewTopic("moved", Map.of(0, List.of(1, 3), 1, List.of(3, 2))));
        cluster.fill("moved", 0, 100);
        browser.open("brokers/2").click("Retire").showsIn("dialog", "keeps running");
        assertThat(browser.text("dialog")).doesNotContain("the last one");

        cluster.brokers.killAndAwaitFence(2);
        browser.open("brokers/3").click("Retire").showsIn("dialog", "broker 3 is the last one that stays in west");
        assertThat(cluster.run(browser.commands().getFirst()).getLast()).contains("warning: broker 3 is the last one");
        browser.click("Cancel").shows("1 replica with", "moved-0").fits("faults-retirement", "light");

        cluster.brokers.start(2);
        browser.shows("Broker 3 is empty", "tidemark retire 3 --wait");
    }
}
