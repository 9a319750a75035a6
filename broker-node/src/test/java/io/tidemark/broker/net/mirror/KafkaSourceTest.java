package io.tidemark.broker.net.mirror;

import static org.apache.kafka.common.record.TimestampType.CREATE_TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Bytes;
import com.google.common.util.concurrent.Futures;
import io.tidemark.drill.run.SourceKafka;
import io.tidemark.model.metadata.MirrorProgress.Cause;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.StoredLog;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies real releases of Kafka, and compares the files of both sides. A start takes long, so each runs all steps. */
@Tag("long")
class KafkaSourceTest {
    private static final String MIRROR = "old";
    private static final String SEGMENT = "00000000000000000000.log";

    @TempDir
    Path root;

    private SourceKafka kafka;
    private Admin admin;
    private CopyingCluster copy;

    @AfterEach
    void stop() {
        Utils.closeQuietly(copy, "copy");
        Utils.closeQuietly(admin, "admin");
        Utils.closeQuietly(kafka, "kafka");
    }

    @Test
    void kafka28IsCopiedByName() throws Exception {
        copies("2.8", false, Map.of());
    }

    @Test
    void kafka39IsCopiedWithALoginAndWithoutSessions() throws Exception {
        copies("3.9", true, Map.of("max.incremental.fetch.session.cache.slots", "0"));
    }

    @Test
    void kafka44IsCopied() throws Exception {
        copies("4.4", false, Map.of());
        // The restart has raised the leader epoch. Kafka must say where in the gap the first one ends (M12).
        copy.awaitEnd(MIRROR, "thinned", 1, 6);
        StoredLog.eventually(() -> assertThat(StoredLog.of(copy.brokers, 1, new TopicPartition("thinned", 0))
                        .batches())
                .extracting(batch -> batch.baseOffset() + "@" + batch.partitionLeaderEpoch())
                .containsExactly("0@0", "1@0", "5@1"));
    }

    @Test
    void kafka28IsCopiedOnceItsProtocolAndItsFormatAreRaised() throws Exception {
        kafka = new SourceKafka("2.8", 1, false, root.resolve("kafka"));
        kafka.up(all -> all.put("inter.broker.protocol.version", "2.7"));
        Shell source = new Shell(Map.copyOf(kafka.client("admin")));
        admin = Admin.create(source.client());
        var format = new ConfigEntry("message.format.version", "2.8");
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1).configs(Map.of(format.name(), "0.10.2"))))
                .all()
                .get();
        try (var producer = producer(Map.of("enable.idempotence", "false"));
                var cluster = LoginCluster.start(root.resolve("copy"), 1, LoginCluster.ONE_BROKER)) {
            producer.send(new ProducerRecord<>("orders", Utils.utf8("old"))).get();
            Shell here = Shell.of(cluster);
            String start = "mirror start old --from";
            Path file = kafka.clientFile("reader");
            assertThat(here.run(1, start, file).err()).contains("inter.broker.protocol.version", "orders");

            shutKafkaDown();
            Files.writeString(
                    root.resolve("kafka/broker-1.properties"),
                    "\ninter.broker.protocol.version=2.8\n",
                    StandardOpenOption.APPEND);
            kafka.start(1);
            await().atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(here.run(1, start, file).err())
                            .contains("raise message.format.version", "orders"));

            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                            List.of(new AlterConfigOp(format, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            await().atMost(BrokerCluster.PATIENCE).untilAsserted(() -> here.run(0, start, file));
            source.run(0, "produce orders", "new");
            here.run(0, "mirror status old --wait 60");
            assertThat(here.values("orders")).containsExactly("old", "new");
        }
    }

    private void copies(String release, boolean secure, Map<String, String> settings) throws Exception {
        kafka = new SourceKafka(release, 1, secure, root.resolve("kafka"));
        kafka.up(all -> {
            all.putAll(settings);
            all.putAll(Map.of("message.max.bytes", "20000000", "log.retention.ms", "-1"));
        });
        admin = Admin.create(new HashMap<>(kafka.client("admin")));
        create(4, "large");
        create(1, "payments", "trimmed", "replaced", "ancient", "shortened", "thinned");
        write(1, 10, "trimmed", "trimmed", "trimmed", "replaced", "shortened", "shortened");
        admin.deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        copy = new CopyingCluster(root.resolve("copy"));
        copy.start(MIRROR, "*", kafka.client("reader"));

        copy.awaitProgress(MIRROR, "trimmed", 1, row -> row.logStart() == 2 && row.highWatermark() == 3);
        largeRecordsAreCopied();
        markersAndAbortedRecordsAreCopied();
        replacedTopicStops();
        oldFormatsAreConvertedAndLostRecordsKept();
        assertThat(copy.brokers.fatal()).isEmpty();
    }

    /** strimzi 5933 and 11037: records above 1 MB ended the copy. These exceed the limits of a partition and of a response. */
    private void largeRecordsAreCopied() throws Exception {
        // The records exceed this quota, so Kafka also throttles the fetches.
        var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "tidemark-mirror-" + MIRROR));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        client, List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 4e6)))))
                .all()
                .get();
        write(4, 2 << 20, "large");
        write(4, 11 << 20, "large");
        copy.awaitEnd(MIRROR, "large", 4, 2);
        assertSameBytes("large-3");
    }

    private void markersAndAbortedRecordsAreCopied() {
        try (var producer = producer(Map.of("transactional.id", "payer", "compression.type", "zstd"))) {
            producer.initTransactions();
            for (Runnable end : List.<Runnable>of(producer::abortTransaction, producer::commitTransaction, () -> {})) {
                producer.beginTransaction();
                Futures.getUnchecked(producer.send(new ProducerRecord<>("payments", new byte[100])));
                end.run();
            }
            copy.awaitProgress(MIRROR, "payments", 1, row -> row.highWatermark() == 5 && row.stableOffset() == 4);
            assertSameBytes("payments-0");
        }
    }

    /** kafka 23091: a re-created source topic was appended to the old copy. */
    private void replacedTopicStops() throws Exception {
        copy.awaitEnd(MIRROR, "replaced", 1, 1);
        admin.deleteTopics(List.of("replaced")).all().get();
        await().atMost(BrokerCluster.PATIENCE)
                .ignoreException(ExecutionException.class)
                .untilAsserted(() -> create(1, "replaced"));
        write(1, 10, "replaced", "replaced");
        copy.awaitProgress(
                MIRROR,
                "replaced",
                1,
                row -> row.stopped() && row.stop().cause() == Cause.SOURCE_REPLACED && row.logEnd() == 1);
    }

    /** Changes logs while Kafka is down. */
    private void oldFormatsAreConvertedAndLostRecordsKept() throws Exception {
        copy.awaitEnd(MIRROR, "shortened", 1, 2);
        shutKafkaDown();
        copy.awaitProgress(MIRROR, "large", 4, row -> row.stop() != null && !row.stopped());
        byte[] twoBatches = Files.readAllBytes(folder("shortened-0").resolve(SEGMENT));
        replaceLog("shortened-0", Arrays.copyOf(twoBatches, twoBatches.length / 2));
        replaceLog(
                "ancient-0",
                Bytes.concat(
                        OldFormatsTest.batch(0, Compression.NONE, CREATE_TIME, 0, 1),
                        OldFormatsTest.batch(0, Compression.gzip().build(), CREATE_TIME, 2, 3),
                        OldFormatsTest.batch(1, Compression.lz4().build(), CREATE_TIME, 7, 8, 11)));
        replaceLog("thinned-0", Bytes.concat(oneRecord(0, 0), oneRecord(5, 1)));
        kafka.start(1);

        copy.awaitEnd(MIRROR, "ancient", 1, 12);
        write(1, 10, "ancient", "shortened", "shortened");
        copy.awaitEnd(MIRROR, "ancient", 1, 13);
        StoredLog.eventually(() -> assertThat(
                        OldFormatsTest.records(StoredLog.of(copy.brokers, 1, new TopicPartition("ancient", 0))
                                .batches()))
                .isEqualTo(OldFormatsTest.records(new StoredLog(folder("ancient-0")).batches())));
        copy.awaitProgress(
                MIRROR, "shortened", 1, row -> row.stopped() && row.stop().cutAt() == 1 && row.logEnd() == 2);
    }

    private static byte[] oneRecord(long offset, int epoch) {
        return Utils.toArray(MemoryRecords.withRecords(offset, Compression.NONE, epoch, new SimpleRecord(new byte[1]))
                .buffer());
    }

    /** A killed broker could return only after its session. */
    private void shutKafkaDown() {
        String file = root.resolve("kafka/broker-1.properties").toString();
        ProcessHandle broker = ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").endsWith(file))
                .findAny()
                .orElseThrow();
        broker.destroy();
        await().atMost(BrokerCluster.PATIENCE).until(() -> !broker.isAlive());
    }

    private void replaceLog(String partition, byte[] batches) throws IOException {
        try (Stream<Path> files = Files.list(folder(partition))) {
            for (Path file :
                    files.filter(one -> !one.endsWith("partition.metadata")).toList()) {
                Files.delete(file);
            }
        }
        Files.write(folder(partition).resolve(SEGMENT), batches);
    }

    private Path folder(String partition) {
        return root.resolve("kafka/broker-1").resolve(partition);
    }

    private void assertSameBytes(String partition) {
        for (int broker = 1; broker <= 2; broker++) {
            Path copied = copy.brokers.directory(broker).resolve(partition).resolve(SEGMENT);
            StoredLog.eventually(
                    () -> assertThat(Files.mismatch(copied, folder(partition).resolve(SEGMENT)))
                            .isEqualTo(-1));
        }
    }

    private void create(int partitions, String... topics) throws Exception {
        admin.createTopics(Stream.of(topics)
                        .map(name -> new NewTopic(name, partitions, (short) 1))
                        .toList())
                .all()
                .get();
    }

    /** Writes one batch to each partition, for each time that its topic is named. */
    private void write(int partitions, int bytes, String... topics) throws Exception {
        try (var producer = producer(Map.of("max.request.size", "20000000"))) {
            for (String topic : topics) {
                for (int partition = 0; partition < partitions; partition++) {
                    producer.send(new ProducerRecord<>(topic, partition, new byte[1], new byte[bytes]))
                            .get();
                }
            }
        }
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, String> own) {
        Map<String, Object> settings = new HashMap<>(kafka.client("admin"));
        settings.putAll(own);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }
}
