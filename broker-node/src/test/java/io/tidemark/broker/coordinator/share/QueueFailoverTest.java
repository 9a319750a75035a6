package io.tidemark.broker.coordinator.share;

import static io.tidemark.broker.coordinator.share.QueueClients.commit;
import static io.tidemark.broker.coordinator.share.QueueClients.numbers;
import static io.tidemark.broker.coordinator.share.QueueClients.take;
import static io.tidemark.broker.coordinator.share.QueueClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.Scrape;
import io.tidemark.server.StoredLog;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Share groups on three brokers that are killed, compact their logs, or have damaged records. */
@Tag("long")
class QueueFailoverTest {
    private static final String JOBS = "jobs";
    private static final String STATES = "__share_group_state";

    @TempDir
    Path root;

    private BrokerCluster cluster;
    private QueueClients clients;

    private void start(Map<String, String> brokerKeys, Map<String, String> topicKeys) throws Exception {
        cluster = new BrokerCluster(root, 1, 3, brokerKeys);
        clients = new QueueClients(GroupClients.admin(cluster), Map.of("bootstrap.servers", cluster.bootstrap()));
        clients.admin()
                .createTopics(List.of(new NewTopic(JOBS, 1, (short) 3).configs(topicKeys)))
                .all()
                .get();
        clients.seek(JOBS, 0);
    }

    @AfterEach
    void stop() {
        clients.admin().close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    private int leader() {
        return cluster.partition(JOBS, 0).leader();
    }

    private String page(String path) {
        return Scrape.get(cluster.healthPort(leader()), path).body();
    }

    /** A new group loses no record with its leader and its member (Q8.9). */
    @Test
    void q4_14_firstRecordsOfANewGroupOutliveLeaderAndMember() throws Exception {
        start(Map.of(), Map.of());
        clients.seek(JOBS, -1);
        clients.set(ConfigResource.Type.GROUP, JOBS, "share.auto.offset.reset", "latest");
        cluster.awaitSameMetadata();
        clients.write(JOBS, List.of("before the group"));
        KafkaShareConsumer<String, String> first = clients.member(JOBS, Map.of());
        await().pollInSameThread().until(() -> first.poll(QueueClients.POLL).isEmpty() && clients.stored(JOBS) != null);
        clients.write(JOBS, numbers(0, 100));
        take(first, 100);
        cluster.killAndAwaitFence(leader());
        first.close(Duration.ZERO);

        assertThat(values(clients.workOff(JOBS, 100))).isEqualTo(numbers(0, 100));
    }

    @Test
    void q4_19_failingRecordKeepsItsCountAtTheNextLeaderAndHoldsUpNoOther() throws Exception {
        start(Map.of(), Map.of());
        clients.write(JOBS, List.of("fails"));
        try (KafkaShareConsumer<String, String> member = clients.member(JOBS, QueueClients.EXPLICIT)) {
            for (int delivery = 1; delivery <= 5; delivery++) {
                member.acknowledge(take(member, 1).get(0), AcknowledgeType.RELEASE);
                commit(member);
            }
        }
        clients.write(JOBS, List.of("fine"));
        cluster.killAndAwaitFence(leader());

        assertThat(clients.workOff(JOBS, 2))
                .map(record -> record.value() + "/" + record.deliveryCount().orElseThrow())
                .containsExactly("fine/1", "fails/6");
    }

    /**
     * A confirmed record never comes again (Q7.1), and none is passed over (Q7.4). Each broker is killed in turn, so
     * the leader and both coordinators move.
     */
    @Test
    void confirmedRecordsNeverReturnAndNoneIsLost() throws Exception {
        start(Map.of("num.network.threads", "3"), Map.of());
        clients.write(JOBS, numbers(0, 3_000));
        Set<String> seen = ConcurrentHashMap.newKeySet();
        Set<String> confirmed = ConcurrentHashMap.newKeySet();
        AtomicBoolean over = new AtomicBoolean();
        List<CompletableFuture<Void>> members = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            members.add(
                    CompletableFuture.runAsync(() -> work(seen, confirmed, over), task -> new Thread(task).start()));
        }
        for (int broker = 1; broker <= 3; broker++) {
            int written = 3_000 * broker;
            await().atMost(BrokerCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> seen.size() > written - 2_500);
            cluster.killAndAwaitFence(broker);
            cluster.start(broker);
            await().atMost(BrokerCluster.PATIENCE)
                    .until(() -> cluster.image().topics().values().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(partition -> partition.isr().size() == 3));
            clients.write(JOBS, numbers(written, written + 3_000));
        }
        clients.awaitStart(JOBS, 12_000);
        over.set(true);
        assertThat(CompletableFuture.allOf(members.toArray(CompletableFuture[]::new)))
                .succeedsWithin(BrokerCluster.PATIENCE);
        assertThat(seen).hasSize(12_000);
    }

    private void work(Set<String> seen, Set<String> confirmed, AtomicBoolean over) {
        // The client may have fetched the records of one poll during the poll before.
        AtomicReference<Set<String>> beforeLastPoll = new AtomicReference<>(Set.of());
        try (KafkaShareConsumer<String, String> member =
                clients.member(JOBS, Map.of("share.acquire.mode", "record_limit", "max.poll.records", 10))) {
            await().atMost(Duration.ofMinutes(3))
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        Set<String> before = beforeLastPoll.getAndSet(new HashSet<>(confirmed));
                        List<String> got = values(member.poll(QueueClients.POLL).records(new TopicPartition(JOBS, 0)));
                        assertThat(got).noneMatch(before::contains);
                        seen.addAll(got);
                        if (member.commitSync().containsValue(Optional.<KafkaException>empty())) {
                            confirmed.addAll(got);
                        }
                        return over.get();
                    });
        }
    }

    /**
     * Metrics and {@code /why} show held records (Q6.2, Q6.3). A rejected record is archived only once its dead letter
     * is written (Q6.6).
     */
    @Test
    void whyExplainsHeldRecordsAndLettersWhichOutliveTheLeader() throws Exception {
        start(Map.of("health.port", "0"), Map.of());
        clients.set(ConfigResource.Type.GROUP, JOBS, "errors.deadletterqueue.topic.name", "dlq.jobs");
        clients.write(JOBS, numbers(0, 2));
        try (KafkaShareConsumer<String, String> member =
                clients.member(JOBS, Map.of("client.id", "worker\n1", "share.acknowledgement.mode", "explicit"))) {
            List<ConsumerRecord<String, String>> records = take(member, 2);
            assertThat(page("/why?topic=jobs&partition=0"))
                    .contains(
                            "share group \"jobs\": members hold all records", "1 at 127.0.0.1\") holds 2 from offset 0")
                    .doesNotContain("worker\n");
            assertThat(page("/why?topic=jobs&partition=0&format=json")).contains("\"state\":\"held\"");
            assertThat(page("/metrics")).containsPattern("sharegroups_heldrecords\\{group=\"jobs\".* 2");
            records.forEach(record -> member.acknowledge(record, AcknowledgeType.REJECT));
            commit(member);
            assertThat(page("/metrics")).contains("recordacknowledgements_total{ackType=\"Reject\"} 2");
            await().untilAsserted(() -> assertThat(page("/warnings")).contains("create topic dlq.jobs"));
        }
        cluster.killAndAwaitFence(leader());
        clients.set(ConfigResource.Type.BROKER, "", "errors.deadletterqueue.auto.create.topics.enable", "true");
        clients.write(JOBS, List.of("later"));
        assertThat(values(clients.workOff(JOBS, 1))).containsExactly("later");
        clients.seek("dlq.jobs", 0);
        assertThat(clients.workOff("dlq.jobs", 2)).hasSize(2);
    }

    @Test
    void q3_2_onlyTheCoordinatorTrimsItsLog() throws Exception {
        start(
                Map.of(
                        "share.coordinator.state.topic.num.partitions",
                        "1",
                        "share.coordinator.state.topic.prune.interval.ms",
                        "200"),
                Map.of());
        clients.set(ConfigResource.Type.TOPIC, STATES, "retention.ms", "1");
        assertThat(TopicSettings.of(
                                cluster.image(),
                                STATES,
                                1,
                                TopicSettings.defaults(LogSettings.DEFAULTS),
                                (key, value) -> {})
                        .log()
                        .retention()
                        .ms())
                .isNegative();
        clients.write(JOBS, numbers(0, 600));
        try (KafkaShareConsumer<String, String> member = clients.member(JOBS, QueueClients.ONE_BY_ONE)) {
            for (int i = 0; i < 550; i++) {
                member.acknowledge(take(member, 1).get(0));
                commit(member);
            }
        }
        TopicPartition states = new TopicPartition(STATES, 0);
        await().until(() -> clients.admin()
                        .listOffsets(Map.of(states, OffsetSpec.earliest()))
                        .partitionResult(states)
                        .get()
                        .offset()
                >= 500);
        cluster.killAndAwaitFence(cluster.partition(STATES, 0).leader());
        assertThat(values(clients.workOff(JOBS, 50))).isEqualTo(numbers(550, 600));
    }

    /** A member that takes one record at a time would need a request for each offset that compaction has emptied. */
    @Test
    void q4_13_membersGetOnlyTheRecordsThatCompactionHasKept() throws Exception {
        start(
                Map.of("log.cleaner.backoff.ms", "100"),
                Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "100"));
        clients.write(
                JOBS,
                IntStream.rangeClosed(0, 100_000)
                        .mapToObj(i -> i % 25_000 == 0 ? "kept" + i : "same")
                        .toList());
        await().atMost(BrokerCluster.PATIENCE).until(() -> {
            CompletableFuture<Long> compacted = new CompletableFuture<>();
            cluster.onLoop(
                    leader(),
                    JOBS,
                    0,
                    host -> compacted.complete(host.log().cleaned().completeFrom()));
            return compacted.get() > 100_000;
        });
        try (KafkaShareConsumer<String, String> member =
                clients.member(JOBS, Map.of("share.acquire.mode", "record_limit", "max.poll.records", 1))) {
            assertThat(take(member, 6))
                    .map(ConsumerRecord::offset)
                    .containsExactly(0L, 25_000L, 50_000L, 75_000L, 99_999L, 100_000L);
            commit(member);
        }
        clients.awaitStart(JOBS, 100_001);
    }

    /** The byte lies in a record, or in the base offset, which no checksum covers. */
    @ParameterizedTest
    @ValueSource(ints = {100, 7})
    void q5_7_damagedBatchIsRepairedBeforeAMemberGetsIt(int position) throws Exception {
        start(Map.of(), Map.of());
        clients.write(JOBS, numbers(0, 100));
        StoredLog stored = new StoredLog(cluster.directory(leader()).resolve("jobs-0"));
        StoredLog.eventually(() -> assertThat(stored.batches()).isNotEmpty());
        try (FileChannel segment = FileChannel.open(
                cluster.directory(leader()).resolve("jobs-0/00000000000000000000.log"), StandardOpenOption.WRITE)) {
            segment.write(ByteBuffer.wrap(new byte[] {64}), position);
        }
        assertThat(values(clients.workOff(JOBS, 100))).isEqualTo(numbers(0, 100));
    }
}
