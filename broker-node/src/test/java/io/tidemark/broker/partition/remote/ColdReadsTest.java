package io.tidemark.broker.partition.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.config.TierConfig;
import io.tidemark.console.ConsoleClient;
import io.tidemark.node.StoreWaits;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.TieredCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of reader gets cold records from real brokers (H16 to H19). */
@Tag("long")
class ColdReadsTest {
    private static final short VERSION = 12;
    private static final int RECORDS = 100;
    private static final long HOUR_AGO_MS = System.currentTimeMillis() - 3_600_000;

    /** Longer than the socket's timeout, so a fetch that is not woken fails its test. */
    private static final int FOR_EVER_MS = 600_000;

    @TempDir
    static Path root;

    private static TieredCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TieredCluster(
                root, 3, Map.of("remote.log.cache.bytes", "1048576", "remote.log.reader.max.pending.tasks", "8"));
    }

    @AfterEach
    void storeUp() throws IOException {
        cluster.storeUp();
    }

    @AfterAll
    static void stop() {
        cluster.close();
        assertThat(cluster.brokers().fatal()).isEmpty();
    }

    private static TopicPartition cold(String topic) {
        return cold(topic, offset -> offset);
    }

    private static TopicPartition cold(String topic, LongUnaryOperator timeMs) {
        TopicPartition partition = cluster.create(topic, Map.of(), 1, 2);
        try (var producer = cluster.producer(Map.of())) {
            LongStream.range(0, RECORDS)
                    .mapToObj(offset -> producer.send(new ProducerRecord<>(
                            topic, 0, HOUR_AGO_MS + timeMs.applyAsLong(offset), null, TieredCluster.value(offset))))
                    .toList()
                    .forEach(Futures::getUnchecked);
        }
        cluster.awaitCold(partition, RECORDS);
        return partition;
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .until(condition);
    }

    private static <T> T ask(int broker, TopicPartition partition, Function<PartitionHost, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        cluster.brokers().onLoop(broker, partition.topic(), 0, host -> answer.complete(question.apply(host)));
        return answer.join();
    }

    private static void set(ConfigResource.Type type, String name, String key, Object value) {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value.toString()), AlterConfigOp.OpType.SET);
        Futures.getUnchecked(cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all());
        cluster.brokers().awaitSameMetadata();
    }

    private static FetchResponse fetch(int broker, int waitMs, long offset, TopicPartition... partitions)
            throws IOException {
        Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            rows.put(partition, new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, -1, 1 << 20, Optional.empty()));
        }
        RequestHeader header = new RequestHeader(ApiKeys.FETCH, VERSION, "test", 1);
        FetchRequest body =
                FetchRequest.Builder.forConsumer(VERSION, waitMs, 0, rows).build(VERSION);
        StoreWaits.askFor(body.data());
        byte[] request = Utils.toArray(body.serializeWithHeader(header));
        try (Socket socket = new Socket(
                "127.0.0.1",
                cluster.brokers().image().broker(broker).endpoint("PLAINTEXT").port())) {
            socket.setSoTimeout(20_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.length);
            out.write(request);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return (FetchResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        }
    }

    /** Returns the bytes of records in a row, which must have no error. */
    private static int bytes(FetchResponse response, TopicPartition partition) {
        PartitionData row = response.responseData(Map.of(), VERSION).get(partition);
        assertThat(row.errorCode()).isZero();
        return FetchResponse.recordsSize(row);
    }

    @Test
    void aFollowerWakesItsFetchWhenTheBlockArrives() throws IOException {
        TopicPartition partition = cold("follower");
        await(() -> ask(2, partition, host -> host.log().localStartOffset()) > 0);
        assertThat(bytes(fetch(2, FOR_EVER_MS, 0, partition), partition)).isPositive();
    }

    /** Kafka's pull request 15141: a fetch raced with the deletion of its segment, and was out of range. */
    @Test
    void fetchesSucceedWhileTheirSegmentsLeaveTheDisk() throws IOException {
        TopicPartition partition = cluster.create("race", Map.of(), 1, 2);
        for (long from = 0; from < 100; from += 20) {
            cluster.produce(partition, 20);
            long offset = from + 19;
            await(() -> {
                boolean gone = ask(1, partition, host -> host.log().localStartOffset()) > offset;
                assertThat(bytes(fetch(1, FOR_EVER_MS, offset, partition), partition))
                        .isPositive();
                return gone;
            });
        }
        cluster.assertReads(partition, 0, 100);
    }

    @Test
    void oneConsumerReadsMorePartitionsThanTheCacheHasRoomFor() {
        int count = 24;
        NewTopic topic = new NewTopic("wide", count, (short) 1)
                .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "200"));
        Futures.getUnchecked(cluster.admin().createTopics(List.of(topic)).all());
        List<TopicPartition> all = IntStream.range(0, count)
                .mapToObj(i -> new TopicPartition("wide", i))
                .toList();
        cluster.brokers().awaitSameMetadata();
        try (var producer = cluster.producer(Map.of())) {
            for (int i = 0; i < 4 * count; i++) {
                Futures.getUnchecked(producer.send(new ProducerRecord<>("wide", i / 4, null, new byte[100_000])));
            }
        }
        all.forEach(partition -> cluster.awaitCold(partition, 4));
        List<String> read = new ArrayList<>();
        try (var consumer = cluster.consumer(all.get(0), 0, Map.of("max.partition.fetch.bytes", 150_000))) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            await(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> read.add(record.partition() + "/" + record.offset()));
                return read.size() >= 4 * count;
            });
        }
        assertThat(read).hasSize(4 * count).doesNotHaveDuplicates();
    }

    @Test
    void aStoreThatIsDownDelaysOnlyColdRecords() throws IOException {
        TopicPartition cold = cold("down");
        cluster.storeDown();
        TopicPartition local = cluster.create("down-local", Map.of(), 1, 2);
        cluster.produce(local, 1);
        cluster.produce(cold, 1);
        FetchResponse both = fetch(1, FOR_EVER_MS, 0, cold, local);
        assertThat(bytes(both, cold)).isZero();
        assertThat(bytes(both, local)).isPositive();
        assertThat(both.throttleTimeMs()).isZero();
        assertThat(fetch(1, 500, 0, cold).throttleTimeMs())
                .as("a mirror must not take this for a gap")
                .isPositive();
        await(() -> Shell.of(cluster.brokers()).run(0, "latency").out().contains("reads from the store"));

        assertThat(cluster.offset(cold, OffsetSpec.earliest())).isZero();
        assertThat(cluster.offset(cold, OffsetSpec.maxTimestamp())).isEqualTo(RECORDS);
        assertThat(cluster.offset(cold, OffsetSpec.forTimestamp(HOUR_AGO_MS + RECORDS)))
                .isEqualTo(RECORDS);
        CompletableFuture<String> search = new CompletableFuture<>();
        cluster.brokers()
                .onLoop(
                        1,
                        "down",
                        0,
                        host -> host.reads()
                                .lookUp(0, Long.MAX_VALUE, 1, (found, error) -> search.complete(error.name())));
        assertThat(search).succeedsWithin(BrokerCluster.PATIENCE).isEqualTo("REQUEST_TIMED_OUT");

        cluster.storeUp();
        assertThat(bytes(fetch(1, FOR_EVER_MS, 0, cold), cold)).isPositive();
        cluster.assertReads(cold, 0, RECORDS + 1);
    }

    @Test
    void aDamagedObjectFailsItsReadersAndNoReplica() throws IOException {
        TopicPartition partition = cold("damaged");
        flipObjects(partition);
        assertThatThrownBy(() -> cluster.read(partition, 0)).hasMessageContaining("corrupt message");
        assertThat(ask(1, partition, host -> host.reads().storeTrouble()).reason())
                .contains("wrong checksum");
        assertThat(ask(1, partition, host -> host.log().damage().offsets()).size())
                .isZero();
        flipObjects(partition);
        assertThat(bytes(fetch(1, FOR_EVER_MS, 0, partition), partition)).isPositive();
        cluster.assertReads(partition, 0, cluster.produce(partition, 1));
        assertThat(cluster.brokers().partition("damaged", 0).leaderEpoch()).isZero();
    }

    private static void flipObjects(TopicPartition partition) throws IOException {
        for (String file : cluster.files()) {
            if (file.contains(cluster.brokers().image().topic(partition.topic()).id() + "/0/objects/")) {
                byte[] bytes = Files.readAllBytes(cluster.store().resolve(file));
                bytes[100] ^= 1;
                Files.write(cluster.store().resolve(file), bytes);
            }
        }
    }

    /** Kafka's pull request 17248: the largest timestamp lay in the store, and ListOffsets missed it. */
    @Test
    void listOffsetsSearchesBothTiers() {
        TopicPartition partition = cold("times", offset -> offset == 5 ? 9_000 : offset == 60 ? 8_000 : offset);
        set(ConfigResource.Type.TOPIC, "times", "local.retention.ms", 86_400_000);
        try (var producer = cluster.producer(Map.of())) {
            Futures.getUnchecked(
                    producer.send(new ProducerRecord<>("times", 0, HOUR_AGO_MS + 8_000, null, new byte[1])));
        }
        assertThat(cluster.offset(partition, OffsetSpec.earliest())).isZero();
        assertThat(cluster.offset(partition, OffsetSpec.earliestLocal())).isEqualTo(RECORDS);
        assertThat(cluster.offset(partition, OffsetSpec.latestTiered())).isEqualTo(RECORDS - 1);
        assertThat(cluster.offset(partition, OffsetSpec.earliestPendingUpload()))
                .isEqualTo(RECORDS);
        assertThat(cluster.offset(partition, OffsetSpec.maxTimestamp())).isEqualTo(5);
        assertThat(cluster.offset(partition, OffsetSpec.forTimestamp(HOUR_AGO_MS + 42)))
                .isEqualTo(5);

        Futures.getUnchecked(cluster.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(6)))
                .all());
        assertThat(cluster.offset(partition, OffsetSpec.maxTimestamp())).isEqualTo(60);
        assertThat(cluster.offset(partition, OffsetSpec.forTimestamp(0))).isEqualTo(6);
        assertThat(cluster.offset(partition, OffsetSpec.forTimestamp(HOUR_AGO_MS + 42)))
                .isEqualTo(42);
        assertThat(cluster.offset(partition, OffsetSpec.forTimestamp(HOUR_AGO_MS + 8_001)))
                .isEqualTo(-1);
    }

    @Test
    void readCommittedDropsAbortedColdRecords() {
        TopicPartition partition = cluster.create("aborted", Map.of(), 1, 2);
        try (var producer = cluster.producer(Map.of("transactional.id", "aborted"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 50; i++) {
                Futures.getUnchecked(producer.send(new ProducerRecord<>("aborted", TieredCluster.value(i))));
            }
            producer.abortTransaction();
            producer.beginTransaction();
            Futures.getUnchecked(producer.send(new ProducerRecord<>("aborted", TieredCluster.value(51))));
            producer.commitTransaction();
        }
        cluster.awaitCold(partition, 53);
        assertThat(cluster.read(partition, 0))
                .extracting(ConsumerRecord::offset)
                .containsExactly(51L);
        assertThat(cluster.read(partition, 30))
                .extracting(ConsumerRecord::offset)
                .containsExactly(51L);
    }

    @Test
    void aQueueDeliversEachColdRecordOnce() {
        cold("queue");
        assertQueueDelivers("queue", 0);
    }

    @Test
    void consumersQueuesAndBackupsGetPastSkippedRecords() throws IOException {
        TopicPartition partition = cluster.create("skipped", Map.of(), 1, 2);
        cluster.awaitCold(partition, cluster.produce(partition, 20));
        flipObjects(partition);
        cluster.awaitCold(partition, cluster.produce(partition, RECORDS - 20));
        cluster.brokers().awaitSameMetadata();
        Shell shell = Shell.of(cluster.brokers());
        assertThat(shell.run(1, "tier skip skipped --partition 1").err()).contains("no partition 1");
        assertThat(shell.run(2, "tier skip skipped --partition 0").err()).contains("--yes");
        assertThat(shell.run(0, "tier skip skipped --partition 0 --dry-run --json")
                        .json()
                        .findValuesAsText("last"))
                .endsWith("19");

        assertThat(shell.run(0, "tier skip skipped --partition 0 --yes").out()).contains("skipped the offsets 0 to");

        cluster.brokers().awaitSameMetadata();
        shell.run(0, "tier verify skipped");
        assertThat(shell.run(0, "tier skip skipped --partition 0").out()).contains("nothing to skip");
        assertThat(cluster.read(partition, 0)).hasSize(RECORDS - 20);
        shell.run(0, "backup create", root.resolve("backup"));
        assertQueueDelivers("skipped", 20);
        cluster.awaitCold(partition, cluster.produce(partition, 1));
    }

    private static void assertQueueDelivers(String topic, int first) {
        set(ConfigResource.Type.GROUP, topic, "share.auto.offset.reset", "earliest");
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.brokers().bootstrap(), "group.id", topic);
        try (var member =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            member.subscribe(List.of(topic));
            await(() -> {
                member.poll(Duration.ofMillis(100)).forEach(records::add);
                return records.size() >= RECORDS - first;
            });
        }
        assertThat(records)
                .extracting(ConsumerRecord::offset)
                .isEqualTo(LongStream.range(first, RECORDS).boxed().toList());
        assertThat(records).allMatch(record -> record.deliveryCount().orElseThrow() == 1);
    }

    @Test
    void lagIsCountedWithoutTheStoreAndDatedWithIt() throws IOException {
        TopicPartition partition = cold("lag", offset -> offset < 50 ? -3_600_000 : 0);
        cluster.storeDown();
        Futures.getUnchecked(cluster.admin()
                .alterConsumerGroupOffsets("late", Map.of(partition, new OffsetAndMetadata(10)))
                .all());
        ConsoleClient console = new ConsoleClient(cluster.brokers().console(1));
        console.await("groups/late", group -> {
            assertThat(group.at("/group/lag/records").asInt()).isEqualTo(90);
            assertThat(group.at("/group/lag/seconds").asLong()).isBetween(3_600L, 7_000L);
        });
        cluster.storeUp();
        console.await(
                "groups/late",
                group -> assertThat(group.at("/group/lag/seconds").asLong()).isGreaterThanOrEqualTo(7_200));
    }

    @Test
    void theConsoleSearchesColdRecords() throws Exception {
        cold("search");
        assertThat(new ConsoleClient(cluster.brokers().console(3)).records("search", "from=start&contains=42."))
                .extracting(record -> record.get("offset").asInt())
                .containsExactly(42);
    }

    @Test
    void aBackupHasTheColdRecords() {
        cold("saved");
        Shell shell = Shell.of(cluster.brokers());
        shell.run(0, "backup create", root.resolve("backup"));
        shell.run(0, "backup restore --topic saved --as restored", root.resolve("backup"));
        cluster.assertReads(new TopicPartition("restored", 0), 0, RECORDS);
    }

    @Test
    void aMirrorWaitsForTheStoreOfItsSource() throws IOException {
        cold("source");
        cluster.storeDown();
        Path source = Files.writeString(
                root.resolve("source.properties"),
                "bootstrap.servers=" + cluster.brokers().bootstrap());
        try (BrokerCluster other = new BrokerCluster(root.resolve("copy"), 1, 1, Map.of())) {
            Shell copy = Shell.of(other);
            copy.run(0, "mirror start cold --replication-factor 1 --topics source --from", source);
            copy.run(1, "mirror status --wait 3 cold");
            cluster.storeUp();
            copy.run(0, "mirror status --wait 30 cold");
            assertThat(copy.run(0, "mirror verify cold").out()).contains("100 records in 1 partition: the copy equals");
            assertThat(copy.values("source")).hasSize(RECORDS).startsWith(new String(TieredCluster.value(0), UTF_8));
        }
    }

    @Test
    void theQuotaCanBeChangedWhileAReaderWaitsForIt() throws IOException {
        TopicPartition first = cold("quota-1");
        TopicPartition second = cold("quota-2");
        set(ConfigResource.Type.BROKER, "", TierConfig.FETCH_RATE, 1);
        try {
            assertThat(bytes(fetch(1, FOR_EVER_MS, 0, first), first)).isPositive();
            assertThat(bytes(fetch(1, 500, 0, second), second)).isZero();
            await(() -> {
                fetch(1, 500, 0, second);
                return Shell.of(cluster.brokers())
                        .run(0, "latency --topic quota-2")
                        .out()
                        .contains("its limit " + TierConfig.FETCH_RATE + " held readers");
            });
        } finally {
            set(ConfigResource.Type.BROKER, "", TierConfig.FETCH_RATE, Long.MAX_VALUE);
        }
        assertThat(bytes(fetch(1, FOR_EVER_MS, 0, second), second)).isPositive();
    }
}
