package io.tidemark.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.MoreExecutors;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.AuthorizedCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs real clients that are stuck, slow, idle, held by a transaction and held by a quota, and reads the verdicts in
 * {@code group lag} and in the browser. They share one test, because a verdict takes a minute. Leaves pictures in
 * target/console.
 */
@Tag("long")
class StuckAndSlowTest {
    private static final String TRANSACTION = "<b>checkout-7</b>";
    private static final Duration POLL = Duration.ofMillis(50);

    private final ScheduledExecutorService work = Executors.newScheduledThreadPool(6);
    private final List<Future<?>> jobs = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private ConsoleCluster cluster;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        cluster = new ConsoleCluster(root, true);
        for (String topic : List.of("orders", "payments", "settled", "bulk")) {
            cluster.topic(topic, 1);
        }
    }

    @AfterEach
    void stop() {
        try {
            MoreExecutors.shutdownAndAwaitTermination(work, Duration.ofSeconds(10));
            closers.forEach(Runnable::run);
        } finally {
            cluster.close();
        }
    }

    @Test
    void eachClientGetsItsVerdict() throws Exception {
        startProducers();
        startConsumers();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(5))
                .failFast(() -> {
                    for (Future<?> job : jobs) {
                        if (job.isDone()) {
                            job.get();
                        }
                    }
                })
                .untilAsserted(() -> assertThat(new ObjectMapper().readTree(lag(Map.of(), "--json")))
                        .map(row -> row.path("group").asText() + " "
                                + row.path("state").asText())
                        .containsExactly(
                                "archive CAUGHT_UP",
                                "gone STOPPED",
                                "ledger HELD",
                                "mailer SLOW",
                                "shipping STUCK",
                                "workers SLOW"));
        List<String> lines = lag(Map.of()).lines().toList();
        assertThat(lines.get(1)).containsPattern("^shipping .* no progress for (at least )?1 min at offset 52");
        assertThat(lines.get(2)).startsWith("ledger").contains("at offset 0 (transactional id " + TRANSACTION + ")");
        assertThat(lines.get(3)).startsWith("gone").contains("no progress", "no members");
        assertThat(lines.subList(4, 6)).allMatch(line -> line.matches(".* reads [12](\\.\\d)?/s of 1[5-7]/s"));

        browserShowsTheSame();
        rightsHideNames();
        newCoordinatorSaysAtLeast();
    }

    private void startProducers() throws Exception {
        cluster.fill("orders", 0, 100);
        KafkaProducer<String, String> steady = producer(Map.of());
        every(125, () -> List.of("a", "b").forEach(value -> steady.send(new ProducerRecord<>("orders", value))));

        KafkaProducer<String, String> open =
                producer(Map.of("transactional.id", TRANSACTION, "transaction.timeout.ms", 600_000));
        open.initTransactions();
        open.beginTransaction();
        open.send(new ProducerRecord<>("settled", "v"));
        open.commitTransaction();
        open.beginTransaction();
        open.send(new ProducerRecord<>("payments", "v")).get();

        cluster.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("client-id", "<i>billing")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0)))))
                .all()
                .get();
        cluster.brokers.awaitSameMetadata();
        KafkaProducer<String, String> held = producer(Map.of("client.id", "<i>billing"));
        every(1_000, () -> held.send(new ProducerRecord<>("bulk", "x".repeat(20_000))));
    }

    private void startConsumers() throws Exception {
        cluster.commit("archive", "settled", 0, 1);
        cluster.commit("gone", "orders", 0, 7);
        KafkaConsumer<String, String> stuck = consumer("shipping", "orders", false);
        every(500, () -> {
            if (!stuck.poll(POLL).isEmpty()) {
                stuck.commitAsync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(52)), null);
            }
        });
        for (KafkaConsumer<String, String> reader :
                List.of(consumer("mailer", "orders", true), consumer("ledger", "payments", true))) {
            every(500, () -> reader.poll(POLL));
        }
        KafkaShareConsumer<String, String> worker = new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.brokers.bootstrap(),
                        "group.id",
                        "workers",
                        "max.poll.records",
                        1,
                        "share.acquire.mode",
                        "record_limit"),
                new StringDeserializer(),
                new StringDeserializer());
        closers.add(worker::close);
        worker.subscribe(List.of("orders"));
        every(500, () -> worker.poll(Duration.ofMillis(400)));
    }

    private void browserShowsTheSame() throws Exception {
        cluster.addUser("admin");
        try (Browser browser = new Browser(cluster.brokers.console(1))) {
            browser.open("").type("user", "admin").type("password", "admin\n");
            browser.shows("The cluster has", "the quota producer_byte_rate=1024 of client <i>billing held it")
                    .picture("quota");
            assertThat(browser.text("main")).doesNotContain("is healthy");
            browser.open("groups")
                    .shows("at offset 52", "orders-0: reads ", TRANSACTION)
                    .picture("verdicts");
            browser.click("Trend")
                    .eventually(() -> assertThat(browser.text("main"))
                            .containsSubsequence("shipping", "ledger", "gone", "mailer", "archive"));
            browser.open("groups/ledger")
                    .shows("waits for the open transaction " + TRANSACTION)
                    .picture("held");
        }
    }

    private void rightsHideNames() throws Exception {
        ConsoleClient alice = cluster.addUser(
                "alice",
                AuthorizedCluster.allow("alice", AclOperation.READ, ResourceType.TOPIC, "payments"),
                AuthorizedCluster.allow("alice", AclOperation.DESCRIBE, ResourceType.GROUP, "ledger"),
                AuthorizedCluster.allow("alice", AclOperation.DESCRIBE, ResourceType.GROUP, "shipping"));
        for (String answer : List.of(
                lag(cluster.clientOf("alice"), "--json"),
                alice.get("groups").toString(),
                alice.get("groups/ledger").toString())) {
            assertThat(answer).contains("HELD").doesNotContain("checkout", "orders", "STUCK");
        }
        try (Admin admin = Admin.create(cluster.clientOf("alice"))) {
            OwnAdmin own = new OwnAdmin(admin);
            assertThat(own.describe(OwnResource.PACE + "?group=shipping").get()).isEqualTo("[]");
            assertThatThrownBy(() ->
                            own.describe(OwnResource.PACE + "?group=mailer").get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
        }
    }

    private void newCoordinatorSaysAtLeast() throws Exception {
        cluster.brokers.killAndAwaitFence(
                GroupClients.coordinatorOf(cluster.brokers, "shipping").leader());
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() ->
                        assertThat(lag(Map.of(), "shipping")).containsPattern("at offset 52 for at least \\d+ s"));
    }

    private String lag(Map<String, Object> client, String... arguments) {
        List<String> words =
                new ArrayList<>(List.of("group", "lag", "-Xbootstrap.servers=" + cluster.brokers.bootstrap()));
        client.forEach((key, value) -> words.add("-X" + key + "=" + value));
        words.addAll(List.of(arguments));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(), new PrintStream(out, true, UTF_8), System.err, Map.of(), false, false);
        assertThat(CliMain.run(terminal, words.toArray(String[]::new))).isZero();
        return out.toString(UTF_8);
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        KafkaProducer<String, String> producer = cluster.producer(settings);
        closers.add(() -> producer.close(Duration.ZERO));
        return producer;
    }

    /** Returns a consumer that takes one record with each poll. */
    private KafkaConsumer<String, String> consumer(String group, String topic, boolean commits) {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.brokers.bootstrap(),
                        "group.id",
                        group,
                        "enable.auto.commit",
                        commits,
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "max.poll.records",
                        1),
                new StringDeserializer(),
                new StringDeserializer());
        closers.add(consumer::close);
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private void every(long ms, Runnable step) {
        jobs.add(work.scheduleAtFixedRate(step, 0, ms, TimeUnit.MILLISECONDS));
    }
}
