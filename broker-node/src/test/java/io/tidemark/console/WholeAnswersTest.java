package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads large and transactional topics in a browser in Tokyo, and runs the commands that it shows in another zone. */
@Tag("long")
class WholeAnswersTest {
    private static final ZoneId TOKYO = ZoneId.of("Asia/Tokyo");
    private static final String ROWS = "details.record summary code:last-child";

    @TempDir
    private static Path root;

    private static ConsoleCluster cluster;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ConsoleCluster(root, false);
        browser = new Browser(cluster.brokers.console(1)).in(TOKYO.getId());
        cluster.topic("refunds", 3);
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of())) {
            for (int i = 0; i < 50_000; i++) {
                producer.send(new ProducerRecord<>("refunds", "k" + i, (i % 50 == 0 ? "refund " : "sale ") + i));
            }
        }
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.open("none").errors()).isEmpty();
    }

    @AfterAll
    static void stop() {
        Utils.closeQuietly(browser, "browser");
        cluster.close();
    }

    private static List<String> download(String button, String topic) throws Exception {
        return browser.download(button, root.resolve(topic + ".jsonl"));
    }

    private static List<String> values(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceFirst(".*?\"value\":\"([^\"]*)\".*", "$1"))
                .toList();
    }

    private static List<String> printedBy(String command) throws Exception {
        return values(cluster.run(command).getFirst().lines().toList());
    }

    private static long committed(String group, String topic) throws Exception {
        return cluster.admin
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0))
                .offset();
    }

    /** Presses More until the list has that many records, or the search has ended. */
    private static void more(int rows) {
        while (browser.shows("Search").text(".pager").contains("More")
                && browser.texts(ROWS).size() < rows) {
            String before = browser.text(".pager");
            browser.click("More")
                    .eventually(() -> assertThat(browser.text(".pager"))
                            .isNotEqualTo(before)
                            .doesNotContain("Stop")
                            .doesNotStartWith(before.lines().findFirst().orElseThrow()));
        }
    }

    @Test
    void searchItsDownloadAndItsCommandHaveEveryHit() throws Exception {
        List<String> hits =
                IntStream.range(0, 1_000).mapToObj(i -> "refund " + 50 * i).toList();
        browser.open("topics/refunds/records?contains=refund").shows("records found", "More");

        assertThat(values(download("Download all", "refunds"))).containsExactlyInAnyOrderElementsOf(hits);
        assertThat(Files.readAllLines(root.resolve("refunds.jsonl")))
                .containsExactlyInAnyOrderElementsOf(
                        cluster.run(browser.commands().getFirst())
                                .getFirst()
                                .lines()
                                .toList());
        browser.shows("Saved 1,000 records");
        more(Integer.MAX_VALUE);

        browser.shows("1,000 records found, 50,000 records read, up to the end").fits("whole-search", "light");
        assertThat(browser.texts(ROWS)).containsExactlyInAnyOrderElementsOf(hits);
        assertThat(printedBy(browser.commands().getFirst())).containsExactlyInAnyOrderElementsOf(hits);
    }

    @Test
    void listThatIsCutSaysSoAndItsDownloadIsWhole() throws Exception {
        browser.open("topics/refunds/records?from=start").shows("50 records read");
        // Longer pages spare the test forty clicks.
        browser.driver.executeScript(
                "window.real = fetch; window.fetch = (url, how) => real(url.includes('limit') ? url : url + '&limit=1500', how)");
        more(2_000);
        browser.driver.executeScript("window.fetch = real");

        browser.shows("the list shows only the last 2,000");
        assertThat(download("Download all", "refunds")).hasSize(50_000).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({
        "key=47, 1",
        "header=tenth%3D3, 6",
        "header=tenth, 60",
        "contains=tenth&from=20, 40",
        "contains=%22id%22:4, 11",
        "contains=keyed, 0",
        "from=newest, 50"
    })
    void commandPrintsTheRecordsOfTheList(String search, int records) throws Exception {
        if (cluster.brokers.image().topic("keyed") == null) {
            cluster.topic("keyed", 1);
            cluster.fill("keyed", 0, 60);
        }
        browser.open("topics/keyed/records?" + search)
                .shows(search.endsWith("newest") ? "50 records in" : "records read");
        more(Integer.MAX_VALUE);

        List<String> printed = new ArrayList<>();
        for (String line :
                cluster.run(browser.commands().getFirst()).getFirst().lines().toList()) {
            printed.add(new ObjectMapper().readTree(line).path("value").asText());
        }
        assertThat(browser.texts(ROWS)).hasSize(records).containsExactlyInAnyOrderElementsOf(printed);
    }

    @Test
    void openAndAbortedTransactionsAreMarkedAndNeverSaved() throws Exception {
        cluster.topic("payments", 1);
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of("transactional.id", "pay"))) {
            producer.initTransactions();
            for (String value : List.of("paid", "doubtful")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", value)).get();
                if (value.equals("paid")) {
                    producer.commitTransaction();
                }
            }
            browser.open("topics/payments/records?from=start").shows("undecided");
            browser.eventually(() -> assertThat(browser.texts(ROWS)).containsExactly("paid", "undecided doubtful"));
            assertThat(values(download("Download all", "payments"))).containsExactly("paid");
            browser.shows("Saved 1 record, without up to 1 in or behind an open transaction");
            assertThat(printedBy(browser.commands().get(0))).containsExactly("paid", "doubtful");
            assertThat(printedBy(browser.commands().get(1))).containsExactly("paid");

            producer.abortTransaction();
            browser.eventually(() -> assertThat(browser.texts(ROWS)).containsExactly("paid", "aborted doubtful"));
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "poison")).get();
            browser.open("topics/payments/records").shows("undecided");
            assertThat(values(download("Download 1 record", "payments"))).containsExactly("paid");
            producer.commitTransaction();
        }
        browser.shows("Download 2 records");

        cluster.commit("books", "payments", 0, 1);
        browser.open("groups/books").click("Skip").showsIn("dialog", "poison", "will never get");
        assertThat(browser.text("dialog")).doesNotContain("doubtful");
        browser.type("confirm", "books\n").shows("books skipped offset 4 of payments-0");
    }

    @Test
    void deletedRecordsLeaveTheOpenListAndTheGroupDoesNotBlameRetention() throws Exception {
        cluster.topic("drafts", 2);
        cluster.fill("drafts", 0, 10);
        cluster.commit("editors", "drafts", 0, 0);
        browser.open("topics/drafts/records").shows("Download 10 records");

        browser.click("Empty").type("confirm", "drafts\n").shows("emptied the topic", "No records here");

        assertThat(browser.text("main")).doesNotContain("Download");
        browser.open("groups/editors").shows("deleted unread");
        assertThat(browser.text("main")).doesNotContain("lost to retention");
    }

    @Test
    void newestRecordsAndFollowHaveThoseWithOldTimestamps() throws Exception {
        cluster.topic("replayed", 2);
        cluster.fill("replayed", 0, 400);
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of())) {
            producer.send(new ProducerRecord<>("replayed", 1, 1_000L, "k", "ancient"))
                    .get();
            browser.open("topics/replayed/records").shows("ancient", "50 records in the last 25 offsets of each");

            browser.click("Follow");
            producer.send(new ProducerRecord<>("replayed", 0, 2_000L, "k", "antique"))
                    .get();
            browser.eventually(() -> assertThat(browser.texts(ROWS)).startsWith("antique"));

            browser.open("topics/replayed/records?key=7")
                    .shows("1 record found", "up to the end")
                    .click("Follow");
            producer.send(new ProducerRecord<>("replayed", "7", "again")).get();
            browser.eventually(() -> assertThat(browser.texts(ROWS)).containsExactly("{\"id\":7}", "again"));
        }
    }

    @Test
    void writeWhoseAnswerIsLostMayHaveHappened() throws Exception {
        cluster.topic("once", 1);
        browser.open("topics/once").click("Write record").type("value", "maybe");
        browser.driver.executeScript("""
                window.real = fetch;
                window.fetch = async (url, how) => {
                  const answer = await real(url, how);
                  if (how.method === "POST") throw new TypeError("the connection broke");
                  return answer;
                };""");

        browser.click("Write").showsIn("dialog", "the record may have been written");

        browser.driver.executeScript("window.fetch = real");
        assertThat(printedBy("tidemark consume once --json --until end")).containsExactly("maybe");
    }

    @Test
    void typedTimeIsThatOfTheBrowserAlsoInTheCommand() throws Exception {
        cluster.topic("hours", 1);
        ZonedDateTime noon = LocalDate.now(TOKYO).minusDays(2).atTime(12, 0).atZone(TOKYO);
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of("linger.ms", 1_000))) {
            for (int hour = 0; hour < 20; hour++) {
                producer.send(new ProducerRecord<>(
                        "hours", 0, noon.plusHours(hour).toInstant().toEpochMilli(), "k", "h" + hour));
            }
        }
        cluster.commit("night", "hours", 0, 15);
        String day = noon.toLocalDate().toString();
        browser.open("groups/night").click("Move offsets");

        browser.type("topic", "hour").showsIn("dialog", "the topic hour does not exist", "--topic=hour ");
        browser.type("topic", "hours");
        browser.type("to", "2999-01-01 23:30")
                .showsIn("dialog", "2999-01-01 23:30:00 (Asia/Tokyo), which lies in the future");
        browser.type("to", "2001-01-01").showsIn("dialog", "no record is older");
        browser.type("to", "-1m").showsIn("dialog", "after the newest record");
        browser.type("to", day + " 15:00")
                .showsIn("dialog", day + " 15:00:00 (Asia/Tokyo).", "reads 12 again")
                .fits("whole-move", "light");

        assertThat(cluster.run(browser.commands().getFirst() + " --yes").getLast())
                .contains("the time is " + day);
        assertThat(committed("night", "hours")).isEqualTo(3);
        assertThat(cluster.run("tidemark group seek night --to 2999-01-01 --yes")
                        .getLast())
                .contains("in the future");
        browser.open("topics/hours/records?from=" + day + " 15:00").shows("17 records read", "15:00:00 (Asia/Tokyo)");
        assertThat(printedBy(browser.commands().getFirst()))
                .isEqualTo(browser.texts(ROWS))
                .startsWith("h3");
    }

    @Test
    void groupsBeginWithTheOldestUnreadRecordAndCanBeSorted() throws Exception {
        cluster.topic("aged", 1);
        long nowMs = System.currentTimeMillis();
        // One batch holds records of the last nine hours.
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of("linger.ms", 1_000))) {
            for (int hours = 9; hours >= 0; hours--) {
                producer.send(new ProducerRecord<>("aged", 0, nowMs - hours * 3_600_000L, "k", "v"));
            }
        }
        cluster.commit("lag-b", "aged", 0, 2);
        cluster.commit("lag-a", "aged", 0, 6);
        cluster.commit("lag-c", "refunds", 0, 0);

        browser.open("groups?q=lag-").shows("7 h", "3 h", "lag-c");
        assertThat(browser.texts("td.name a")).containsExactly("lag-b", "lag-a", "lag-c");
        browser.click("Lag in records")
                .eventually(() -> assertThat(browser.texts("td.name a")).containsExactly("lag-c", "lag-b", "lag-a"));
        browser.click("Group")
                .eventually(() -> assertThat(browser.texts("td.name a")).containsExactly("lag-a", "lag-b", "lag-c"));

        browser.open("topics/aged/groups").shows("lag-b");
        String lag = cluster.run(browser.commands().getFirst() + " --json").getFirst();
        assertThat(new ObjectMapper().readTree(lag).findValues("lagSeconds"))
                .map(seconds -> seconds.asLong() / 3_600)
                .containsExactly(3L, 7L);
    }

    @Test
    void fieldsTakeWhatPagesPrint() throws Exception {
        browser.open("topics")
                .click("Create topic")
                .type("name", "units")
                .type("partitions", "1,5")
                .click("Create");
        browser.showsIn("dialog", "“1,5” is no whole number")
                .type("partitions", "1")
                .type("settings", "retention.ms=7d\nsegment.bytes=1GB\nsegment.ms=30m\nmax.message.bytes=1,500,000")
                .click("Create")
                .shows("created the topic units");
        browser.open("topics/units/settings?q=segment.").shows("1073741824", "1 GiB", "1800000", "30 min");
        browser.open("topics/units/settings?q=max.message").shows("1500000");
        browser.open("topics/units/settings?q=segment.ms")
                .shows("1800000")
                .click("Edit")
                .type("value", "1.5h\n");
        browser.shows("units has segment.ms=5400000");

        browser.open("access/quotas")
                .click("Set quota")
                .type("user", "ann")
                .type("value", "50M\n")
                .shows("50 MiB/s");
        browser.click("Set quota")
                .type("user", "bob")
                .type("value", "1.5 KiB/s\n")
                .shows("user bob", "1.5 KiB/s");

        browser.open("topics/refunds/records")
                .type("from", "1,500")
                .type("partition", "0")
                .click("Search")
                .shows("50 records read");
        assertThat(browser.texts("[data-label=offset]")).startsWith("1500");
    }
}
