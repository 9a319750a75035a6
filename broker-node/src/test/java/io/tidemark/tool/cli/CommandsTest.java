package io.tidemark.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.coordinator.group.StreamsMember;
import io.tidemark.broker.net.RawClient;
import io.tidemark.common.schema.RecordedRegistry;
import io.tidemark.junit.Api;
import io.tidemark.junit.KafkaError;
import io.tidemark.junit.Tidemark;
import io.tidemark.junit.TidemarkCluster;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands for topics, records and groups, against a real cluster. */
@Tag("long")
@Tidemark(brokers = 3)
class CommandsTest {
    private final TidemarkCluster cluster;
    private boolean interactive;

    private record Run(int status, String out, String err) {
        JsonNode json() throws IOException {
            return new ObjectMapper().readTree(out);
        }
    }

    CommandsTest(TidemarkCluster cluster) {
        this.cluster = cluster;
    }

    private Run run(int status, String command, String... input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(String.join("\n", input).getBytes(UTF_8)),
                new PrintStream(out, false, UTF_8),
                new PrintStream(err, true, UTF_8),
                Map.of("TIDEMARK_BOOTSTRAP", cluster.bootstrapServers()),
                interactive,
                false);
        Run run = new Run(CliMain.run(terminal, command.split(" ")), out.toString(UTF_8), err.toString(UTF_8));
        assertThat(run.status).as("%s: %s", command, run).isEqualTo(status);
        assertThat(run.err).doesNotContain("\tat ");
        return run;
    }

    private String read(String arguments) {
        return run(0, "consume " + arguments).out.replace('\n', ' ').strip();
    }

    /** Writes a, b and c, which are 30, 20 and 1 minutes old. */
    private void aged(String topic) {
        cluster.createTopic(topic);
        long now = System.currentTimeMillis();
        String line = "{\"value\":\"%s\",\"timestamp\":%d}";
        run(
                0,
                "produce --json " + topic,
                line.formatted("a", now - 1_800_000),
                line.formatted("b", now - 1_200_000),
                line.formatted("c", now - 60_000));
    }

    /** A change reaches the brokers one after the other. */
    private void awaitTopic(String name, String fact) {
        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(run(0, "topic describe " + name).out).contains(fact));
    }

    @Test
    void topicOfTheLongestNameIsCreatedChangedAndDeleted() throws IOException {
        String name = "n".repeat(249);
        assertThat(run(0, "topic create " + name + " -p 2 -c cleanup.policy=compact,delete").err)
                .startsWith("cluster " + cluster.bootstrapServers());
        assertThat(run(1, "topic create " + name).err).contains("exists");
        assertThat(run(0, "topic create --json --if-not-exists " + name)
                        .json()
                        .get("created")
                        .asBoolean())
                .isFalse();
        run(0, "topic grow -p 3 " + name);
        awaitTopic(name, "3 partitions");
        assertThat(run(1, "topic grow -p 1 " + name).err).contains("cannot shrink");
        run(0, "topic config " + name + " retention.ms=5000000 --unset cleanup.policy");
        awaitTopic(name, "retention.ms=5000000");
        assertThat(run(0, "topic config " + name).out).containsPattern("cleanup.policy +delete +default");
        assertThat(run(0, "topic list").out).containsPattern(name + " +3 +3 +0 +0");
        assertThat(run(2, "topic delete " + name).err).contains("this deletes " + name, "--yes");
        assertThat(run(1, "topic delete --yes " + name + " absent").err).contains("absent does not exist");
        interactive = true;
        run(1, "topic delete " + name, "");
        assertThat(run(0, "topic delete " + name, "y").out).contains("deleted " + name);
    }

    @Test
    void jsonKeepsEveryPartOfARecord() {
        cluster.createTopic("json:2");
        String lines = """
                {"topic":"json","partition":1,"offset":0,"timestamp":NOW,"key":null,"valueBase64":"/wA=","headers":[]}
                {"topic":"json","partition":1,"offset":1,"timestamp":NOW,"key":"","value":"ä\\u000a\\u001b😀","headers":[]}
                {"topic":"json","partition":1,"offset":2,"timestamp":NOW,"keyBase64":"gA==","value":null,"headers":[{"key":"h","value":null},{"key":"h","valueBase64":"/g=="}]}
                """.replace("NOW", String.valueOf(System.currentTimeMillis() - 1_000));
        run(0, "produce json --json --keep-partitions -z zstd -X request.timeout.ms=60000", lines);
        assertThat(run(0, "consume json --until end --json").out).isEqualTo(lines);
        assertThat(read("json --until end -K :")).isEqualTo("null:\\xff\\x00 :ä\\n\\x1b😀 \\x80:null");
    }

    @Test
    void lagShowsAPartitionWithoutACommittedOffset() {
        cluster.createTopic("half:2");
        run(0, "group seek half-reader --topic half -p 0 --to start --yes");

        assertThat(run(0, "group lag half-reader").out)
                .containsPattern("half +0 +0 ")
                .containsPattern("half +1 +- ");
    }

    @Test
    void objectIsWrittenAsItStands() {
        cluster.createTopic("objects");
        run(0, "produce objects --json --timeout 2m", "{\"key\":[\"ä\"], \"value\": {\"sum\": 1.10,\"in\":{}} }");
        assertThat(read("objects --until end -K = --timeout 90")).isEqualTo("[\"ä\"]={\"sum\": 1.10,\"in\":{}}");
        assertThat(run(2, "topic list --timeout soon").err).contains("such as 2m");
    }

    @Test
    void everyOptionTakesTheUsualSpellingsAndExplainsAnAmbiguousOne() throws IOException {
        aged("spelled");
        assertThat(read("spelled --from -2w --until end --timeout 1.5min")).isEqualTo("a b c");
        assertThat(read("spelled --from -0.25H --until END")).isEqualTo("c");
        assertThat(run(0, "latency --json --since 0.5H").json().get("sinceMs").asLong())
                .isEqualTo(1_800_000);
        for (String command : List.of(
                "consume spelled --from -1M",
                "topic list --timeout 1M",
                "latency --since 1M",
                "balance pause 1M",
                "backup prune nowhere --keep 1M",
                "backup restore nowhere --at -1M")) {
            assertThat(run(2, command).err).contains("minutes or months");
        }
        assertThat(run(2, "backup create nowhere --rate 1,5G").err).contains("--rate", "comma");
        assertThat(run(2, "backup create nowhere --every 500ms").err).contains("at least 1s");
    }

    @Test
    void registryTurnsRecordsIntoJson() throws IOException {
        cluster.createTopic("avro");
        try (RecordedRegistry registry = new RecordedRegistry()) {
            String avro = "\"valueBase64\":\"" + Base64.getEncoder().encodeToString(registry.record("Avro")) + "\"";
            run(0, "produce avro --json", "{" + avro + "}", "{\"valueBase64\":\"AAAAAGP/\"}");
            registry.requireLogin("ann:secret");
            String decoding = "consume avro --until end -X schema.registry.basic.auth.user.info=ann:secret --registry "
                    + registry.url();
            Run text = run(0, decoding);
            assertThat(text.out.lines()).containsExactly(registry.json(), "\\x00\\x00\\x00\\x00c\\xff");
            assertThat(text.err).contains("offset 1 of avro-0", "schema 99: the registry does not have it");
            assertThat(run(0, decoding + " --json").out).contains("\"value\":" + registry.json());
            assertThat(read("avro --until end --json")).contains(avro);
            assertThat(run(2, "consume avro --registry http://ann:secret@127.0.0.1").err)
                    .doesNotContain("secret");
        }
    }

    @Test
    void badLineEndsTheInputAndSaysWhatWasWritten() {
        cluster.createTopic("lines");
        assertThat(run(1, "produce lines -K : -Z", "\uFEFFa:1:${x}\r", "b:", "c", "d:4").err)
                .contains("line 3", "acknowledged 2 of the first 2");
        for (String bad : List.of(
                "x",
                "{\"key\":\"a\"}",
                "{\"value\":1}",
                "{\"valu\":\"a\"}",
                "{\"value\":\"a\"}{}",
                "{\"valueBase64\":\"?\"}")) {
            assertThat(run(1, "produce lines --json", bad).err).contains("line 1");
        }
        assertThat(run(1, "produce lines -p 1", "a").err).contains("no partition 1");
        assertThat(run(1, "produce lines", "a".repeat(2_000_000), "b").err).contains("max.message.bytes");
        cluster.failNext(Api.PRODUCE, KafkaError.INVALID_RECORD);
        assertThat(run(1, "produce lines", "a").err).contains("acknowledged 0");
        assertThat(read("lines --until end -K =")).isEqualTo("a=1:${x} b=null");
        assertThat(run(1, "consume linse").err).contains("did you mean lines?");
    }

    @Test
    void positionsAreOffsetsOrTimes() {
        aged("times");
        assertThat(read("times --from -10m --until end")).isEqualTo("c");
        assertThat(read("times --until -10m")).isEqualTo("a b");
        assertThat(read("times --from 1 --until 2")).isEqualTo("b");
        assertThat(read("times --from now --until end")).isEmpty();
        assertThat(read("times --from -2 --until -1")).isEqualTo("b");
        assertThat(read("times --from -9 --until end")).isEqualTo("a b c");
        assertThat(read("times -n 1")).isEqualTo("a");
        assertThat(run(2, "consume times --from yesterday").err).contains("-10m");
        assertThat(run(2, "topic trim times --before 2999-01-01 -y").err).contains("future");
        assertThat(run(1, "topic trim times --before 30 -y").err).contains("ends at the offset 3");
        assertThat(run(0, "topic trim times --before -25m -y").err).contains("up to 1 record ");
        assertThat(read("times --until end")).isEqualTo("b c");
    }

    @Test
    void groupCommitsOnlyWhatWasPrintedAndShowsItsLag() throws IOException {
        aged("lag");
        assertThat(read("lag -g billing -n 1")).isEqualTo("a");
        JsonNode row = run(0, "group lag billing --json").json().get(0);
        assertThat(row.get("lag").asLong()).isEqualTo(2);
        assertThat(row.get("lagSeconds").asLong()).isBetween(1_200L, 1_500L);
        assertThat(row.get("causes").toString()).contains("no members");
        run(2, "group seek billing --to end");
        assertThat(read("lag -g billing --until end")).isEqualTo("b c");
        run(0, "group seek billing --to -10m --yes");
        assertThat(run(0, "group describe billing").out).containsPattern("lag +0 +2");
        // Other tests leave their groups in the cluster.
        String listed = run(0, "group list --names").out;
        assertThat(listed.lines()).containsOnlyOnce("billing");
        run(0, "group delete billing --yes");
        assertThat(run(0, "group list --names").out).isEqualTo(listed.replace("billing\n", ""));
        assertThat(run(1, "group lag billing").err).contains("does not exist");
    }

    @Test
    void lagSkipsMarkersAndAbortedRecordsButNotOpenOnes() throws Exception {
        cluster.createTopic("vaults");
        run(0, "group seek auditors --to start -t vaults --yes");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "vaults"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("vaults", 0, System.currentTimeMillis() - 600_000, "k", "v"))
                    .get();
            assertThat(run(0, "group lag auditors").out)
                    .containsPattern("vaults +0 +0 +1 +1 +6\\d\\d .*open transaction");
            producer.abortTransaction();
        }
        Awaitility.await()
                .untilAsserted(() -> assertThat(run(0, "group lag auditors").out)
                        .containsPattern("vaults +0 +0 +2 +0 +0")
                        .doesNotContain("no members"));
    }

    @Test
    void seekAndDeleteChangeMoreOffsetsThanFitIntoOneBatch() throws IOException {
        cluster.createTopic("wide:60");
        String group = "g".repeat(20_000);
        run(0, "group seek " + group + " --topic wide --to end --yes");
        assertThat(run(0, "group seek " + group + " --to end --yes --json")
                        .json()
                        .get("offsets"))
                .hasSize(60)
                .allMatch(row -> row.get("before").isNumber());
        assertThat(run(0, "group delete --yes " + group).err).containsPattern("has deleted \\d+ of 60 offsets");
        assertThat(run(0, "group list --names").out).doesNotContain(group);
    }

    @Test
    void openTransactionIsNamedAndNeitherItNorItsMarkerIsAwaited() {
        aged("ledger");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "t"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "open"));
            producer.flush();
            assertThat(run(0, "topic describe ledger").out)
                    .contains("open transaction holds read_committed consumers at offset 3");
            assertThat(read("ledger --until end")).isEqualTo("a b c");
            producer.abortTransaction();
        }
        awaitTopic("ledger", " 5\n");
        assertThat(read("ledger --until end")).isEqualTo("a b c");
        assertThat(read("ledger --until end --uncommitted")).isEqualTo("a b c open");
    }

    @Test
    void refusedWritesAndConnectionsNameTheirCause() {
        cluster.createTopic("short min.insync.replicas=3");
        cluster.kill(1);
        String cause = "acks=all refused: 2 in sync, min ISR 3; broker 1 is down";
        assertThat(run(0, "topic describe short").out).contains(cause);
        assertThat(run(1, "produce short -X retries=0", "a").err).contains(cause);
        String first = cluster.bootstrapServers().split(",", -1)[0];
        assertThat(run(1, "topic list -b " + first).err).contains(first + " refuses the connection");
        cluster.start(1);
        assertThat(run(1, "topic list -X security.protocol=SSL").err).contains("does not speak TLS");
    }

    @Nested
    @Tag("long")
    @Tidemark(topics = "t", settings = "offsets.topic.replication.factor=3")
    class WithTooFewBrokers {
        @Test
        void groupSaysWhyItHasNoCoordinator(TidemarkCluster alone) {
            assertThat(run(1, "consume t -g g --timeout 4 -b " + alone.bootstrapServers()).err)
                    .contains("offsets.topic.replication.factor");
        }
    }

    @Test
    void streamsGroupIsDescribedMovedAndDeleted() throws IOException {
        aged("clicks");
        run(0, "group seek counts --topic clicks --to start --yes");
        int coordinator =
                run(0, "group describe --json counts").json().get("coordinator").asInt();
        StreamsMember member =
                new StreamsMember("counts", StreamsMember.topology("clicks"), request -> call(coordinator, request));
        member.awaitTasks();

        assertThat(run(0, "group describe counts").out).contains("1 member, type Streams", "clicks-0");
        assertThat(run(0, "group lag").out).containsPattern("counts +clicks +0 +0 +3 +3");
        assertThat(run(1, "group seek counts --to end --yes").err).contains("stop them first");
        member.leave();
        run(0, "group seek counts --to end --yes");
        assertThat(run(0, "group lag counts").out).containsPattern("counts +clicks +0 +3 +3 +0");
        run(0, "group delete counts --yes");
        run(1, "group describe counts");

        new StreamsMember("counts", StreamsMember.topology("no-input"), request -> call(coordinator, request)).join();
        assertThat(run(0, "group describe counts").out).contains("NotReady");
    }

    @Test
    void shareGroupIsDescribedMovedAndDeleted() throws IOException {
        aged("chores");
        run(0, "group seek workers --share --topic chores --to start --yes");
        try (KafkaShareConsumer<String, String> member = new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "group.id",
                        "workers",
                        "share.acknowledgement.mode",
                        "explicit"),
                new StringDeserializer(),
                new StringDeserializer())) {
            member.subscribe(List.of("chores"));
            member.poll(Duration.ofSeconds(60))
                    .forEach(record -> member.acknowledge(
                            record, record.offset() == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
            member.commitSync();
            assertThat(run(0, "group describe workers").out).contains("1 member, type Share", "chores-0");
            assertThat(run(0, "group lag").out).containsPattern("workers +chores +0 +0 +3 +1");
            assertThat(run(1, "group seek workers --to end --yes").err).contains("stop them first");
        }
        run(0, "group seek workers --to end --yes");
        assertThat(run(0, "group lag workers").out).containsPattern("workers +chores +0 +3 +3 +0");
        run(0, "group delete workers --yes");
        run(1, "group describe workers");
    }

    private AbstractResponse call(int broker, AbstractRequest request) {
        String address = cluster.bootstrapServers().split(",", -1)[broker - 1];
        try (RawClient client = new RawClient(Integer.parseInt(address.substring(address.indexOf(':') + 1)))) {
            return client.call(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void deletedTopicIsRestoredBesideItsNewcomerOrPurged() throws IOException {
        aged("undone");
        assertThat(run(0, "topic delete -y undone").err).contains("'tidemark topic restore undone'");
        run(0, "topic create erased -c undo.retention.ms=0");
        assertThat(run(0, "topic delete -y erased").err).doesNotContain("restore");
        aged("undone");
        assertThat(run(0, "topic deleted").out)
                .containsPattern("undone +\\S+ +\\d+ +\\d+ s ago +23 h 59 min +client tidemark");
        assertThat(run(1, "topic restore undone").err).contains("--as", "--replace");
        assertThat(run(1, "topic restore undone --as a/b").err).contains("choose another name");
        assertThat(run(0, "topic restore undone --as redone --json")
                        .json()
                        .get("restored")
                        .asText())
                .isEqualTo("redone");
        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(read("redone --from start --until end").split(" "))
                                .containsExactlyInAnyOrder("a", "b", "c"));
        run(0, "topic delete -y undone");
        run(0, "topic delete -y --purge redone");
        run(2, "topic purge undone");
        run(0, "topic purge -y undone");
        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(run(0, "topic deleted --json").json().findValuesAsText("name"))
                                .doesNotContain("undone", "redone"));
        assertThat(run(1, "topic restore absent").err).contains("keeps no deleted topic");
    }

    @Test
    void keysThatKafkaLacksCanBeSetForTheFirstTime() {
        cluster.createTopic("guarded");
        assertThat(run(1, "topic config guarded deletion.protect=true").err).contains("no setting");
        run(0, "topic config guarded undo.retention.ms=60000 --unset unclean.recovery.strategy");
        run(0, "topic config guarded internal.segment.bytes=2000000");
        run(0, "topic config guarded deletion.protection=true");
        assertThat(run(1, "topic delete -y guarded").err).contains("deletion.protection");
    }

    @Test
    void balancerTakesOrdersAndRefusesAnImpossibleRetirement() throws IOException {
        cluster.createTopic("balanced");
        assertThat(run(0, "balance pause 4h").out).contains("paused for another 3 h 59 min");
        assertThat(run(0, "balance resume --json").json().get("mode").asText()).isEqualTo("on");
        run(0, "balance unpin balanced");
        assertThat(run(1, "balance unpin absent").err).contains("absent does not exist");
        List.of(
                        "balance pause",
                        "balance pause soon",
                        "balance off",
                        "retire 1 --wait --cancel",
                        "retire",
                        "retire 1 --check-all-but 2")
                .forEach(wrong -> run(2, wrong));
        assertThat(run(1, "retire 1").err).contains("first add a broker");
        run(0, "retire --check-all-but 1,2,3");
        assertThat(run(1, "retire --check-all-but 2,3").out).contains("run: tidemark retire 1");
    }

    @Test
    void latencyRefusesABadTimeAndTakesNamesAsText() throws IOException {
        for (String since : List.of("", "0s", "61m", "soon", "5", "999999999d".repeat(32))) {
            assertThat(run(2, "latency --since=" + since).err).contains("--since needs a time of up to 1h");
        }
        assertThat(run(0, "latency --json --since=-1h").json().get("sinceMs").asLong())
                .isEqualTo(3_600_000);
        assertThat(run(0, "latency --client=a&since=%+?ü").out).startsWith("No request of client a&since=%+?ü was");
        assertThat(run(0, "latency --client=" + "€".repeat(40_000)).out).startsWith("No request of client €");
        assertThat(run(1, "latency --topic=mistyped").err).contains("topic mistyped does not exist");
    }
}
