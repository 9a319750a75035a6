package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.tool.apply.Yaml;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls the console's HTTP API on a real cluster: record searches, changes, groups, charts and bad input. */
@Tag("cluster")
class ConsoleApiTest {
    private static ConsoleCluster cluster;
    private static ConsoleClient console;

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new ConsoleCluster(root, false);
        console = cluster.console(1);
        cluster.topic("orders", 6);
        cluster.fill("orders", 4_500, 5_000);
        cluster.commit("billing", "orders", 0, 1);
        console.await(
                "groups/billing",
                group -> assertThat(group.at("/group/lag/records").asInt()).isPositive());
    }

    private static List<String> texts(List<JsonNode> records, String pointer) {
        return records.stream().map(record -> record.at(pointer).asText()).toList();
    }

    @Test
    void topicNamesItsOwnerAndTheHistoryShowsNoMarkAsASetting() throws Exception {
        Shell.of(cluster.brokers).run(0, "apply --owner payments -f -", Yaml.topic("filed", "partitions: 1"));
        cluster.brokers.awaitSameMetadata();

        assertThat(console.get("topics/filed").at("/topic/owner").asText()).isEqualTo("payments");
        assertThat(console.get("topics/orders").at("/topic/owner").isTextual()).isFalse();
        assertThat(console.get("state").path("settings").toString()).doesNotContain("topic:filed");
    }

    @Test
    void changeThatCanLoseRecordsNeedsTheName() throws Exception {
        console.call("POST", "topics", "{'name':'keys','settings':{'cleanup.policy':'compact'}}")
                .ok();
        cluster.brokers.awaitSameMetadata();
        String path = "topics/keys/settings";
        console.call("POST", path, "{'name':'deletion.protection','value':'true'}")
                .ok();
        console.call("POST", path, "{'name':'min.compaction.lag.ms','value':'60000'}")
                .ok();
        cluster.brokers.awaitSameMetadata();
        for (String change : List.of(
                "'name':'deletion.protection'",
                "'name':'min.compaction.lag.ms','value':'1'",
                "'name':'unclean.leader.election.enable','value':'true'",
                "'name':'unclean.recovery.strategy','value':'aggressive'",
                "'name':'undo.retention.ms','value':'0'")) {
            assertThat(console.call("POST", path, "{" + change + "}").text()).contains("repeat the name keys");
            console.call("POST", path, "{" + change + ",'confirm':'keys'}").ok();
        }
        assertThat(console.call("POST", "topics/keys/records", "{'key':'k'}").text())
                .contains("repeat the name keys");
        console.call("POST", "topics/keys/records", "{'key':'k','confirm':'keys'}")
                .ok();
    }

    @Test
    void pagesHaveEachRecordOnceInTheOrderOfTime() throws Exception {
        assertThat(texts(console.records("orders", "from=start"), "/key/text"))
                .isEqualTo(QueueClients.numbers(4_500, 5_000));
        assertThat(texts(console.records("orders", "from=newest"), "/key/text"))
                .isEqualTo(Lists.reverse(QueueClients.numbers(4_950, 5_000)));
    }

    @ParameterizedTest
    @CsvSource({
        "key=4711, 1",
        "from=start&key=471, 0",
        "from=start&contains=:471, 10",
        "from=start&contains=.*, 0",
        "from=start&header=tenth%3D3, 50",
        "from=start&header=tenth, 500",
        "from=start&header=ten, 0",
        "from=-2, 12",
        "from=-2&partition=3, 2",
        "from=end, 0",
        "from=-1d, 500",
        "from=now, 0",
        "from=9999, 0"
    })
    void searchFinds(String query, int records) throws Exception {
        assertThat(console.records("orders", query)).hasSize(records);
    }

    @ParameterizedTest
    @ValueSource(strings = {"from=start", "header=tenth%3D3&limit=7", "contains=:471&limit=1", "key=4711&limit=1"})
    void pagesCountEachScannedRecordOnce(String query) throws Exception {
        String path = "topics/orders/records?" + query;
        JsonNode page = console.get(path);
        long scanned = page.path("scanned").asLong();
        while (page.path("left").asLong() > 0) {
            page = console.get(path + "&cursor=" + page.path("cursor").asText());
            scanned += page.path("scanned").asLong();
        }
        assertThat(scanned).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"end, 10", "-3, 7"})
    void originRepeatsASearchThatCountsFromTheEnd(String from, int firstKey) throws Exception {
        String topic = "origin" + firstKey;
        cluster.topic(topic, 1);
        cluster.fill(topic, 0, 10);
        String path = "topics/" + topic + "/records?from=" + from;
        String origin = console.get(path).path("origin").asText();
        cluster.fill(topic, 10, 15);

        JsonNode page = console.get(path + "&committed=true&cursor=" + origin);

        assertThat(texts(Lists.newArrayList(page.path("records")), "/key/text"))
                .isEqualTo(QueueClients.numbers(firstKey, 15));
    }

    @Test
    void recordsShowTheOutcomeOfTheirTransaction() throws Exception {
        cluster.topic("payments", 1);
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            for (Runnable end : List.<Runnable>of(producer::abortTransaction, producer::commitTransaction, () -> {})) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", "v")).get();
                end.run();
            }
            assertThat(texts(console.records("payments", "from=start"), "/transaction"))
                    .containsExactly("aborted", "committed", "undecided");
        }
    }

    @Test
    void oneTimestampInTheFutureHidesNeitherNewNorOldRecords() throws Exception {
        cluster.topic("clocks", 2);
        long nowMs = System.currentTimeMillis();
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of())) {
            for (int i = 0; i < 200; i++) {
                producer.send(new ProducerRecord<>("clocks", i / 199, nowMs + (i == 120 ? 60_000 : i), "" + i, "v"));
            }
        }
        assertThat(texts(console.records("clocks", ""), "/key/text")).startsWith("120", "199", "198");
        assertThat(console.records("clocks", "key=0")).hasSize(1);
    }

    @Test
    void timeOfDayNeverLiesAhead() throws Exception {
        String later = LocalTime.now(ZoneOffset.UTC)
                .plusHours(1)
                .truncatedTo(ChronoUnit.MINUTES)
                .toString();
        assertThat(console.get("state?zone=UTC&at=" + later).path("brokers"))
                .as("before the cluster began")
                .isEmpty();
    }

    @Test
    void veryLongTextsAreBadInput() throws Exception {
        assertThat(console.status("state?at=-" + "1s".repeat(12_000))).isEqualTo(400);
        for (int length : List.of(10_000, 32_767, 40_000)) {
            assertThat(console.call("POST", "topics", "{'name':'" + "n".repeat(length) + "'}")
                            .status())
                    .isEqualTo(400);
        }
    }

    @Test
    void longValueIsCutButSearchedAndDownloadedWhole() throws Exception {
        cluster.topic("long", 1);
        String value = "x" + "ä".repeat(65_534) + "needle";
        try (KafkaProducer<String, String> producer = cluster.producer(Map.of())) {
            producer.send(new ProducerRecord<>("long", "\0\0\0\0\7{}", value));
        }
        JsonNode record = console.records("long", "contains=needle").get(0);
        assertThat(record.at("/value/text").asText()).isEqualTo(value.substring(0, 32_768));
        assertThat(record.at("/key/schemaId").asInt()).isEqualTo(7);
        ConsoleClient.Answer file = console.call("GET", "topics/long/records/0/0", "");
        assertThat(file.text()).isEqualTo(value);
        assertThat(file.raw().headers().allValues("Content-Disposition"))
                .containsExactly("attachment; filename=\"long-0-0.bin\"");
    }

    @Test
    void unpackedBytesCountAgainstTheLimitOfARequest() throws Exception {
        cluster.topic("packed", 1);
        try (KafkaProducer<String, String> producer =
                cluster.producer(Map.of("compression.type", "zstd", "max.request.size", 16 << 20))) {
            for (int i = 0; i < 20; i++) {
                producer.send(new ProducerRecord<>("packed", "0".repeat(8 << 20) + "-" + i))
                        .get();
            }
        }
        JsonNode page = console.get("topics/packed/records?from=start&contains=-19");
        assertThat(page.path("scanned").asInt()).isBetween(1, 7);
        assertThat(texts(console.records("packed", "from=start&contains=-19"), "/offset"))
                .containsExactly("19");
    }

    @Test
    void topicWithTheLongestNameLivesAndLeavesItsHistory() throws Exception {
        String name = "n".repeat(249);
        String path = "topics/" + name;
        console.call("POST", "topics", "{'name':'" + name + "','settings':{'retention.ms':'70000'}}")
                .ok();
        cluster.brokers.awaitSameMetadata();
        String cursor = console.get(path + "/records?from=end").path("cursor").asText();
        console.call("POST", path + "/records", "{'key':'k','headers':{'h':'1'}}")
                .ok();
        assertThat(console.get(path + "/records?from=end&cursor=" + cursor)
                        .at("/records/0/value")
                        .isNull())
                .isTrue();
        console.call("POST", path + "/settings", "{'name':'retention.ms','value':'80000','confirm':'" + name + "'}")
                .ok();
        console.call("DELETE", path, "{'confirm':'" + name + "'}").ok();

        assertThat(console.status(path)).isEqualTo(404);
        JsonNode events = console.get("history?topic=" + name).path("events");
        assertThat(events.findValuesAsText("kind")).containsExactly("DeleteTopics", "AlterConfigs", "CreateTopics");
        for (int i = 1; i <= 2; i++) {
            assertThat(console.get("state?topic=" + name + "&at="
                                    + events.get(i).path("index"))
                            .at("/settings/rows/0/value")
                            .asInt())
                    .isEqualTo(90_000 - 10_000 * i);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void groupIsMovedOnlyWithoutMembers(String protocol) throws Exception {
        String path = "groups/a%2Fb+" + protocol;
        String seek = "{'to':'-3','confirm':'a/b+" + protocol + "'}";
        try (KafkaConsumer<String, String> member =
                GroupClients.consumer(cluster.brokers, protocol, "a/b+" + protocol, "earliest")) {
            member.subscribe(List.of("orders"));
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> !member.poll(QueueClients.POLL).isEmpty());
            member.commitSync();
            console.await(
                    path,
                    group -> assertThat(group.at("/members/0/partitions").asInt())
                            .isEqualTo(6));
            assertThat(console.call("POST", path + "/seek", seek).status()).isEqualTo(409);
        }
        console.await(path, group -> assertThat(group.path("members")).isEmpty());
        console.call("POST", path + "/seek", seek).ok();
        assertThat(console.get(path).at("/group/lag/records").asInt()).isEqualTo(18);
    }

    @Test
    void shareGroupWithoutMembersHasALagAndIsMoved() throws Exception {
        cluster.admin
                .alterShareGroupOffsets("workers", Map.of(new TopicPartition("orders", 0), 0L))
                .all()
                .get();
        console.await(
                "groups/workers",
                group -> assertThat(group.at("/group/lag/seconds").asInt()).isPositive());
        console.call("POST", "groups/workers/seek", "{'to':'-1','confirm':'workers'}")
                .ok();
        console.await(
                "groups/workers",
                group -> assertThat(group.at("/group/lag/records").asInt()).isEqualTo(6));
    }

    @Test
    void eachBrokerAddsItsTrafficToTheCharts() {
        console.await(
                "topics/orders/charts",
                chart -> assertThat(chart.findValues("first"))
                        .hasSize(3)
                        .allSatisfy(line -> assertThat(line)
                                .anyMatch(point -> point.asDouble() > 0)
                                .anyMatch(JsonNode::isNull)));
    }

    /** While the coordinator of that name reads its groups, nobody knows whether the group exists. */
    @Test
    void unknownGroupIsExplainedOnceItsCoordinatorHasReadItsGroups() {
        ConsoleClient.Answer answer = Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(
                        () -> console.call("GET", "groups/none", ""),
                        last -> !last.text().contains("is still reading its groups"));
        assertThat(answer.text()).contains("does not exist");
        assertThat(answer.status()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GET    | topics?limit=-1                   |                                    | 400 | limit must be a number
            GET    | topics?sort=x                     |                                    | 400 | must be one of
            GET    | topics/none/records               |                                    | 404 | none does not exist
            GET    | topics/orders/partitions/6        |                                    | 404 | 0 to 5
            GET    | topics/orders/records?from=soon   |                                    | 400 | is no position
            GET    | topics/orders/records?cursor=x    |                                    | 410 | begin the search again
            GET    | topics/orders/records/0/9999      |                                    | 404 | no value at offset
            GET    | charts?of=group                   |                                    | 400 | must be one of
            GET    | brokers/9/partitions              |                                    | 404 | not registered
            GET    | state?at=-1M                      |                                    | 400 | minutes or months
            POST   | access/quotas | {'parts':{'user':'a'},'name':'producer_byte_rate','value':'1,5G'} | 400 | has a comma
            POST   | access/quotas | {'parts':{'user':'a'},'name':'producer_byte_rate','value':-5} | 400 | cannot change the quota
            GET    | state?at=yesterday                |                                    | 400 | neither an index nor a time
            GET    | state?at=2999-01-01               |                                    | 400 | lies in the future
            PUT    | topics                            |                                    | 405 | GET and POST
            POST   | topics                            | {'name':'x','partitions':1.5}      | 400 | JSON object
            POST   | topics                            | {'name':'a b'}                     | 400 | cannot create the topic a b
            POST   | topics                            | {'name':'orders'}                  | 409 | exists
            DELETE | topics/orders                     | {'confirm':'order'}                | 400 | nothing was changed
            POST   | topics/orders/settings            | {'name':'retention.ms','value':1}  | 400 | nothing was changed
            POST   | topics/orders/settings            | {'name':'segment.ms','value':'x'}  | 400 | segment.ms
            POST   | topics/__consumer_offsets/records | {'key':'k'}                        | 400 | cannot write
            POST   | groups/billing/seek               | {'to':'end'}                       | 400 | nothing was changed
            POST   | groups/billing/seek               | {'to':'9999','confirm':'billing'}  | 400 | ends at the offset
            """)
    void badInputIsExplained(String method, String path, String body, int status, String words) throws Exception {
        ConsoleClient.Answer answer = console.call(method, path, Strings.nullToEmpty(body));
        assertThat(answer.text()).contains(words);
        assertThat(answer.status()).isEqualTo(status);
    }
}
