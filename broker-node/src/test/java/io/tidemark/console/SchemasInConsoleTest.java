package io.tidemark.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.tidemark.common.schema.RecordedRegistry;
import io.tidemark.config.SchemaRegistryConfig;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

/** Searches, shows and downloads records with schemas, through the console's API and in a browser. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SchemasInConsoleTest {
    private static RecordedRegistry registry;
    private static ConsoleCluster cluster;
    private static ConsoleClient console;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        registry = new RecordedRegistry();
        registry.requireLogin("ann:secret");
        registry.add(50, "AVRO", "'string'");
        cluster = new ConsoleCluster(
                root,
                false,
                Map.of(SchemaRegistryConfig.URL, registry.url() + "/", SchemaRegistryConfig.USER_INFO, "ann:secret"));
        console = cluster.console(1);
        byte[] avro = registry.record("Avro");
        write(List.of(
                new ProducerRecord<>("orders", Longs.toByteArray(-90210), avro),
                new ProducerRecord<>("orders", "\0\0\0\0002\6k-1".getBytes(UTF_8), registry.record("Protobuf")),
                new ProducerRecord<>("orders", new byte[0], registry.record("JSON")),
                new ProducerRecord<>(
                        "orders",
                        0,
                        (byte[]) null,
                        Arrays.copyOfRange(avro, 5, avro.length),
                        List.of(new RecordHeader("__value_schema_id", registry.guidOf("Avro")))),
                new ProducerRecord<>("orders", "\0\1\0\tanalytics\0\0\0\5".getBytes(UTF_8)),
                new ProducerRecord<>(
                        "orders",
                        Bytes.concat(
                                HexFormat.of().parseHex("0000000032c09a0c"),
                                "x".repeat(100_000).getBytes(UTF_8))),
                new ProducerRecord<>("orders", "gone".getBytes(UTF_8), null)));
        console.await(
                "topics/orders/records",
                page -> assertThat(page.findValues("json"))
                        .filteredOn(JsonNode::isTextual)
                        .hasSize(6));
    }

    private static void write(List<ProducerRecord<byte[], byte[]>> records) throws Exception {
        cluster.topic(records.get(0).topic(), 1);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.brokers.bootstrap(), "linger.ms", 10_000),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            records.forEach(producer::send);
        }
    }

    @AfterAll
    static void stop() {
        registry.close();
        cluster.close();
    }

    @Test
    void filtersSearchTheJson() throws Exception {
        assertThat(console.records("orders", "contains=%22id%22:4711"))
                .hasSize(4)
                .extracting(record -> record.at("/value/json").asText())
                .containsOnly(registry.json());
        assertThat(console.records("orders", "key=k-1"))
                .extracting(record -> record.at("/value/format").asText())
                .containsExactly("Protobuf");
        assertThat(console.records("orders", "contains=x%22&from=5")).hasSize(1);
        assertThat(console.get("brokers/1/settings").toString()).doesNotContain("ann:secret");
        assertThat(cluster.console(2).records("orders", "contains=4711"))
                .as("without a registry")
                .extracting(record -> record.at("/value/format").asText())
                .containsExactly("JSON");
    }

    @Test
    void smallBatchWithMuchJsonTakesSeveralRequestsAndLosesNoRecord() throws Exception {
        registry.add(51, "AVRO", "{'type':'enum','name':'E','symbols':['last','" + "A".repeat(500_000) + "']}");
        write(IntStream.rangeClosed(0, 150)
                .mapToObj(i -> new ProducerRecord<byte[], byte[]>(
                        "swelling", new byte[] {0, 0, 0, 0, 51, (byte) (i < 150 ? 2 : 0)}))
                .toList());
        assertThat(console.get("topics/swelling/records?contains=last")
                        .path("left")
                        .asInt())
                .isPositive();
        assertThat(console.records("swelling", "contains=last")).hasSize(1);
    }

    @Test
    void userFindsReadsAndDownloadsRecords(@TempDir Path downloads) throws Exception {
        try (Browser browser = new Browser(console.address())) {
            browser.open("topics/orders/records")
                    .type("contains", "4711")
                    .click("Search")
                    .shows("4 records found", "could not decode 1 record", registry.json());
            browser.click(By.cssSelector("details.record summary")).shows("Avro, schema ", "\"name\": \"Änne\"");
            browser.click("number").showsIn("details.record summary", "-90210").fits("schemas");
            browser.click("schema").showsIn("pre", "timestamp-millis");
            browser.type("contains", "\"id\": 4711")
                    .click("Search")
                    .shows("No record matches", "Case and blanks count", "--registry")
                    .shows("--contains='\"id\": 4711'");
            browser.open("groups").shows("No groups", "if you may describe it");
            browser.look(390, "dark");
            browser.open("topics/orders/records?from=4")
                    .shows("3 records read")
                    .click(By.cssSelector("details.record summary"));
            browser.shows("79 74 69 63 73 00 00 00  ytics...", "the registry does not have it")
                    .fits("schemas-hex");

            browser.driver.executeCdpCommand(
                    "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", downloads.toString()));
            Path file = downloads.resolve("orders.jsonl");
            browser.open("topics/orders/records")
                    .click("Download 7 records")
                    .eventually(() -> assertThat(file).isNotEmptyFile());
            cluster.topic("copy", 1);
            command("produce copy --json", Files.readAllBytes(file));
            assertThat(command("consume copy --json --until end").replace("\"copy\"", "\"orders\""))
                    .isEqualTo(command("consume orders --json --until end"));
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static String command(String words, byte... input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(input),
                new PrintStream(out, false, UTF_8),
                System.err,
                Map.of("TIDEMARK_BOOTSTRAP", cluster.brokers.bootstrap()),
                false,
                false);
        assertThat(CliMain.run(terminal, words.split(" "))).isZero();
        return out.toString(UTF_8);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void silentRegistryLeavesOtherPagesAndKnownSchemas() throws Exception {
        write(List.of(new ProducerRecord<>("unanswered", new byte[] {0, 0, 0, 0, 77})));
        registry.fallSilent();
        FutureTask<JsonNode> search = new FutureTask<>(() -> console.get("topics/unanswered/records"));
        new Thread(search).start();
        Awaitility.await().atMost(BrokerCluster.PATIENCE).until(() -> registry.asked.contains("/schemas/ids/77"));
        assertThat(console.get("topics").toString()).contains("unanswered");
        assertThat(search.get().findValue("problem").asText()).contains("does not answer");
        assertThat(console.records("orders", "contains=4711")).hasSize(4);
    }
}
