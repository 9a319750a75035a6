package io.tidemark.released;

import static io.tidemark.broker.coordinator.share.QueueClients.numbers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.ProcessCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * What clients have written to each frozen cluster, and what they must find in it. A release has written the features up to
 * its own. Nothing here expires, so the frozen clusters do not age.
 */
record StoredContent(QueueClients clients) {
    static final List<String> VALUES = numbers(0, 20);
    /** A broker begins its journal after a hundred syncs (J12). */
    static final List<String> JOURNALED = numbers(0, 300);

    static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final String OWNED = """
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaTopic
            metadata: {name: owned}
            spec: {partitions: 1}
            """;
    private static final long TIMESTAMP = 1_700_000_000_000L;
    private static final String CENTURY_MS =
            String.valueOf(Duration.ofDays(36_500).toMillis());
    private static final OffsetAndMetadata COMMITTED = new OffsetAndMetadata(3, "note");
    private static final ScramCredentialInfo SCRAM = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
    private static final ClientQuotaEntity SHOP = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "shop"));
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "ord", PatternType.PREFIXED),
            new AccessControlEntry("User:shop", "*", AclOperation.READ, AclPermissionType.ALLOW));

    /** @param minor the release: 3 for 0.3 */
    void write(int minor) throws Exception {
        writeRecords();
        if (minor >= 2) {
            writeUsers();
            writeTransactions();
        }
        if (minor >= 3) {
            // 0.2 keeps ACLs only with TLS, whose certificates would expire.
            admin().createAcls(List.of(ACL)).all().get();
            writeQueue();
            writeDeletedTopic();
        }
        if (minor >= 4) {
            writeColdTopic();
        }
        if (minor >= 5) {
            create("sited", Map.of(RackSettings.MIN, "2"));
            clients.write("sited", VALUES);
        }
        if (minor >= 6) {
            new Shell(clients.connection()).run(0, "apply --owner shop -f -", OWNED);
            // The Freezer writes its records. With a second replica, the journal would not have the only copy.
            NewTopic journaled = new NewTopic("journaled", Map.of(0, List.of(1)));
            admin().createTopics(List.of(journaled.configs(Map.of("retention.ms", "-1"))))
                    .all()
                    .get();
        }
    }

    /** Changes the cluster, so it can be called only once. */
    void check(int minor) throws Exception {
        checkRecords(minor);
        if (minor >= 2) {
            checkUsers();
            checkTransactions();
        }
        if (minor >= 3) {
            assertThat(admin().describeAcls(AclBindingFilter.ANY).values().get())
                    .containsExactly(ACL);
            checkQueue();
            checkDeletedTopic();
        }
        if (minor >= 4) {
            assertThat(values("cold")).isEqualTo(VALUES);
            assertThat(offset("cold", OffsetSpec.earliestLocal())).isEqualTo(VALUES.size());
        }
        if (minor >= 5) {
            assertThat(setting(topic("sited"), RackSettings.MIN)).isEqualTo("2");
            assertThat(values("sited")).isEqualTo(VALUES);
        }
        if (minor >= 6) {
            assertThat(new Shell(clients.connection())
                            .run(0, "diff --owner other -f -", OWNED)
                            .out())
                    .contains("the owner shop keeps");
            assertThat(values("journaled")).isEqualTo(JOURNALED);
        }
    }

    private void writeRecords() throws Exception {
        create("orders", Map.of());
        for (String codec : CODECS) {
            try (var producer = clients.producer(Map.of("compression.type", codec))) {
                var record = new ProducerRecord<>("orders", 0, TIMESTAMP + CODECS.indexOf(codec), "key", codec);
                record.headers().add("codec", codec.getBytes(UTF_8));
                producer.send(record).get();
            }
        }
        soon(() -> admin().alterConsumerGroupOffsets("billing", Map.of(first("orders"), COMMITTED))
                .all()
                .get());
        create("trimmed", Map.of());
        clients.write("trimmed", VALUES);
        admin().deleteRecords(Map.of(first("trimmed"), RecordsToDelete.beforeOffset(5)))
                .all()
                .get();
        create("table", Map.of("cleanup.policy", "compact"));
        try (var producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("table", "kept", "old"));
            producer.send(new ProducerRecord<>("table", "gone", "old"));
            producer.send(new ProducerRecord<>("table", "kept", "new"));
            producer.send(new ProducerRecord<>("table", "gone", null)).get();
        }
        create("erased", Map.of());
        admin().deleteTopics(List.of("erased")).all().get();
        clients.set(CLUSTER.type(), "", "min.insync.replicas", "2");
    }

    private void checkRecords(int minor) throws Exception {
        assertThat(read("orders"))
                .map(one -> one.offset() + " " + (one.timestamp() - TIMESTAMP) + " " + one.key() + " " + one.value()
                        + " " + new String(one.headers().lastHeader("codec").value(), UTF_8))
                .isEqualTo(CODECS.stream()
                        .map(codec -> "%1$d %1$d key %2$s %2$s".formatted(CODECS.indexOf(codec), codec))
                        .toList());
        assertThat(offset("orders", OffsetSpec.forTimestamp(TIMESTAMP + 2))).isEqualTo(2);
        assertThat(committed("billing")).isEqualTo(Map.of(first("orders"), COMMITTED));
        // Release 0.1 had not stored the new log start offset when it was killed.
        assertThat(values("trimmed")).isEqualTo(VALUES.subList(minor == 1 ? 0 : 5, VALUES.size()));
        Map<String, String> table = new HashMap<>();
        read("table").forEach(one -> table.compute(one.key(), (key, before) -> one.value()));
        assertThat(table).isEqualTo(Map.of("kept", "new"));
        assertThat(setting(topic("table"), "cleanup.policy")).isEqualTo("compact");
        assertThat(setting(CLUSTER, "min.insync.replicas")).isEqualTo("2");
        assertThat(admin().listTopics().names().get()).doesNotContain("erased");

        clients.write("trimmed", List.of("next"));
        assertThat(read("trimmed").getLast())
                .returns("next", ConsumerRecord::value)
                .returns((long) VALUES.size(), ConsumerRecord::offset);
    }

    private void writeUsers() throws Exception {
        admin().alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("shop", SCRAM, "secret")))
                .all()
                .get();
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1e6);
        admin().alterClientQuotas(List.of(new ClientQuotaAlteration(SHOP, List.of(rate))))
                .all()
                .get();
    }

    private void checkUsers() throws Exception {
        assertThat(admin().describeUserScramCredentials()
                        .description("shop")
                        .get()
                        .credentialInfos())
                .containsExactly(SCRAM);
        assertThat(admin().describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .isEqualTo(Map.of(SHOP, Map.of("producer_byte_rate", 1e6)));
    }

    /** Leaves a transaction open, and a committed one behind it. */
    private void writeTransactions() throws Exception {
        create("payments", Map.of());
        try (var producer = transactional("payer");
                var member = consumer(Map.of("group.id", "copier"))) {
            begin(producer, "committed");
            producer.sendOffsetsToTransaction(Map.of(first("orders"), COMMITTED), member.groupMetadata());
            producer.commitTransaction();
            begin(producer, "aborted");
            producer.abortTransaction();
            KafkaProducer<String, String> open = transactional("open");
            begin(open, "open");
            open.close(Duration.ZERO);
            begin(producer, "behind");
            producer.commitTransaction();
        }
    }

    private void checkTransactions() throws Exception {
        // A new instance of the producer aborts the open transaction, unless that has timed out.
        try (var producer = transactional("open")) {
            begin(producer, "next");
            producer.commitTransaction();
        }
        soon(() -> assertThat(values("payments")).containsExactly("committed", "behind", "next"));
        assertThat(committed("copier")).isEqualTo(Map.of(first("orders"), COMMITTED));
    }

    /** Leaves the first record unanswered, in front of an accepted and a rejected one. */
    private void writeQueue() throws Exception {
        create("jobs", Map.of(Protection.KEY, "true"));
        clients.seek("jobs", 0);
        clients.write("jobs", numbers(0, 3));
        try (var member = clients.member("jobs", Map.of("share.acknowledgement.mode", "explicit"))) {
            List<ConsumerRecord<String, String>> taken = QueueClients.take(member, 3);
            member.acknowledge(taken.get(1), AcknowledgeType.ACCEPT);
            member.acknowledge(taken.get(2), AcknowledgeType.REJECT);
            QueueClients.commit(member);
        }
        clients.write("jobs", numbers(3, 4));
    }

    private void checkQueue() throws Exception {
        assertThat(QueueClients.values(clients.workOff("jobs", 2))).containsExactly("0", "3");
        assertThat(setting(topic("jobs"), Protection.KEY)).isEqualTo("true");
    }

    private void writeDeletedTopic() throws Exception {
        create("deleted", Map.of(Deletion.RETENTION, CENTURY_MS));
        clients.write("deleted", VALUES);
        admin().deleteTopics(List.of("deleted")).all().get();
    }

    private void checkDeletedTopic() throws Exception {
        OwnAdmin own = new OwnAdmin(admin());
        String id = new ObjectMapper()
                .readTree(own.describe(OwnResource.DELETED).get())
                .valueStream()
                .filter(one -> one.get("name").asText().equals("deleted"))
                .findFirst()
                .orElseThrow()
                .get("id")
                .asText();
        own.order(OwnResource.DELETED, OwnResource.RESTORE, id + " deleted").get();
        soon(() -> assertThat(values("deleted")).isEqualTo(VALUES));
    }

    private void writeColdTopic() throws Exception {
        create("cold", Map.of("remote.storage.enable", "true", "local.retention.ms", "200"));
        clients.write("cold", VALUES);
        soon(() -> assertThat(offset("cold", OffsetSpec.earliestLocal())).isEqualTo(VALUES.size()));
    }

    /** Creates a topic with one partition that keeps its records for ever. */
    void create(String name, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("retention.ms", "-1");
        short brokers = (short) admin().describeCluster().nodes().get().size();
        admin().createTopics(List.of(new NewTopic(name, 1, brokers).configs(all)))
                .all()
                .get();
    }

    List<String> values(String topic) {
        return QueueClients.values(read(topic));
    }

    String setting(ConfigResource resource, String key) throws Exception {
        var entry = admin().describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(key);
        return entry == null ? null : entry.value();
    }

    private List<ConsumerRecord<String, String>> read(String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        List<TopicPartition> partition = List.of(first(topic));
        try (var consumer = consumer(Map.of())) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            long end = consumer.endOffsets(partition).get(first(topic));
            soon(() -> {
                consumer.poll(QueueClients.POLL).forEach(records::add);
                assertThat(consumer.position(first(topic))).isGreaterThanOrEqualTo(end);
            });
        }
        return records;
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "isolation.level", "read_committed", "allow.auto.create.topics", false, "fetch.max.wait.ms", 10));
        Stream.of(clients.connection(), own).forEach(settings::putAll);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private KafkaProducer<String, String> transactional(String id) {
        var producer = clients.producer(Map.of("transactional.id", id, "transaction.timeout.ms", 900_000));
        producer.initTransactions();
        return producer;
    }

    private static void begin(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("payments", value)).get();
    }

    private long offset(String topic, OffsetSpec which) throws Exception {
        return admin().listOffsets(Map.of(first(topic), which))
                .partitionResult(first(topic))
                .get()
                .offset();
    }

    private Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
        return admin().listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private Admin admin() {
        return clients.admin();
    }

    private static TopicPartition first(String topic) {
        return new TopicPartition(topic, 0);
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    /** The brokers learn of a change after its answer. */
    static void soon(ThrowingRunnable step) {
        Awaitility.await()
                .atMost(ProcessCluster.PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptions()
                .untilAsserted(step);
    }
}
