package io.tidemark.broker.coordinator.share;

import static io.tidemark.broker.coordinator.share.QueueClients.commit;
import static io.tidemark.broker.coordinator.share.QueueClients.numbers;
import static io.tidemark.broker.coordinator.share.QueueClients.take;
import static io.tidemark.broker.coordinator.share.QueueClients.values;
import static io.tidemark.server.AuthorizedCluster.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.server.AuthorizedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Share groups with Kafka's client, on a broker with TLS and ACLs. */
@Tag("cluster")
class QueueTest {
    @TempDir
    static Path root;

    private static AuthorizedCluster cluster;
    private static QueueClients clients;

    @BeforeAll
    static void start() throws Exception {
        cluster = new AuthorizedCluster(root, 1);
        clients = new QueueClients(cluster.admin(), cluster.client(ADMIN));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static void create(String queue, List<String> values) throws Exception {
        cluster.createTopic(queue, 1);
        clients.seek(queue, 0);
        clients.write(queue, values);
    }

    @Test
    void q4_10_memberOfTheLongestNameRenewsItsLock() throws Exception {
        String queue = "q".repeat(249);
        create(queue, List.of("long work"));
        try (KafkaShareConsumer<String, String> member = clients.member(queue, QueueClients.EXPLICIT)) {
            for (AcknowledgeType verdict :
                    List.of(AcknowledgeType.RENEW, AcknowledgeType.RENEW, AcknowledgeType.ACCEPT)) {
                ConsumerRecord<String, String> record = take(member, 1).get(0);
                assertThat(record.deliveryCount()).hasValue((short) 1);
                member.acknowledge(record, verdict);
                commit(member);
            }
        }
        assertThat(clients.stored(queue).startOffset()).isOne();
    }

    @Test
    void q5_6_abortedRecordsAreSkippedUnlessTheGroupAsksForThem() throws Exception {
        create("payments", List.of());
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "pay"));
                KafkaShareConsumer<String, String> member = clients.member("payments", Map.of())) {
            producer.initTransactions();
            for (String value : List.of("aborted", "one", "aborted", "two", "three", "aborted", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else if (!value.equals("open")) {
                    producer.commitTransaction();
                }
            }
            assertThat(values(take(member, 3))).containsExactly("one", "two", "three");
            commit(member);
            clients.awaitStart("payments", 12);

            clients.set(ConfigResource.Type.GROUP, "payments", "share.isolation.level", "read_uncommitted");
            assertThat(values(take(member, 1))).containsExactly("open");
        }
    }

    @Test
    void q4_14_newGroupGetsTheRecordsFromBeforeItsFirstFetchAlsoInAddedPartitions() throws Exception {
        cluster.createTopic("early", 1);
        clients.write("early", List.of("before the group"));
        assertThat(values(clients.workOff("early", 1))).containsExactly("before the group");

        cluster.admin()
                .createPartitions(Map.of("early", NewPartitions.increaseTo(2)))
                .all()
                .get();
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("early", 1, null, "before the assignment"))
                    .get();
        }
        assertThat(values(clients.workOff("early", 1))).containsExactly("before the assignment");
    }

    @Test
    void q4_19_recordOutlivesFiveDeliveriesUntilTheGroupGetsALimit() throws Exception {
        create("stubborn", List.of("fails"));
        try (KafkaShareConsumer<String, String> member = clients.member("stubborn", QueueClients.EXPLICIT)) {
            for (short delivery = 1; delivery <= 5; delivery++) {
                ConsumerRecord<String, String> record = take(member, 1).get(0);
                assertThat(record.deliveryCount()).hasValue(delivery);
                member.acknowledge(record, AcknowledgeType.RELEASE);
                commit(member);
            }
            assertThat(clients.stored("stubborn").lag()).hasValue(1L);

            clients.set(ConfigResource.Type.GROUP, "stubborn", "share.delivery.count.limit", "2");
            member.acknowledge(take(member, 1).get(0), AcknowledgeType.RELEASE);
            commit(member);
        }
        clients.awaitStart("stubborn", 1);
    }

    @Test
    void q6_6_deadLettersWaitUntilTheirTopicTakesThem() throws Exception {
        create("mail", List.of("rejected", "x".repeat(5_000), "released", "fine"));
        create("dlq.mail", List.of());
        clients.set(ConfigResource.Type.TOPIC, "dlq.mail", "max.message.bytes", "2000");
        clients.set(ConfigResource.Type.GROUP, "mail", "errors.deadletterqueue.topic.name", "dlq.mail");
        clients.set(ConfigResource.Type.GROUP, "mail", "errors.deadletterqueue.copy.record.enable", "true");
        List<AcknowledgeType> verdicts = List.of(
                AcknowledgeType.REJECT, AcknowledgeType.REJECT, AcknowledgeType.RELEASE, AcknowledgeType.ACCEPT);
        try (KafkaShareConsumer<String, String> member = clients.member("mail", QueueClients.EXPLICIT)) {
            for (int delivery = 0; delivery < 5; delivery++) {
                take(member, 1).forEach(record -> member.acknowledge(record, verdicts.get((int) record.offset())));
                commit(member);
            }
        }
        assertThat(clients.stored("mail").startOffset()).isZero();

        clients.set(ConfigResource.Type.TOPIC, "dlq.mail", "errors.deadletterqueue.group.enable", "true");
        List<ConsumerRecord<String, String>> letters = clients.workOff("dlq.mail", 3);
        assertThat(values(letters)).containsExactly("rejected", null, "released");
        assertThat(letters.get(2).headers())
                .map(header -> header.key().replace("__dlq.errors.", "") + "=" + new String(header.value(), UTF_8))
                .containsExactly(
                        "topic=mail",
                        "partition=0",
                        "offset=2",
                        "group=mail",
                        "delivery.count=5",
                        "message=Offset delivery count exceeded the threshold.");
        clients.awaitStart("mail", 4);
    }

    /** Creates an empty queue whose dead letters have copies. */
    private static void createWithLetters(String queue) throws Exception {
        create(queue, List.of());
        create("dlq." + queue, List.of());
        clients.set(ConfigResource.Type.TOPIC, "dlq." + queue, "errors.deadletterqueue.group.enable", "true");
        clients.set(ConfigResource.Type.GROUP, queue, "errors.deadletterqueue.topic.name", "dlq." + queue);
        clients.set(ConfigResource.Type.GROUP, queue, "errors.deadletterqueue.copy.record.enable", "true");
    }

    @Test
    void q4_13_recordThatIsTrimmedWhileHeldGetsItsLetter() throws Exception {
        createWithLetters("trimmed");
        clients.write("trimmed", numbers(0, 3));
        try (KafkaShareConsumer<String, String> member = clients.member("trimmed", QueueClients.EXPLICIT)) {
            List<ConsumerRecord<String, String>> held = take(member, 3);
            cluster.admin()
                    .deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            held.forEach(record -> member.acknowledge(record, AcknowledgeType.REJECT));
            commit(member);
        }
        clients.awaitStart("trimmed", 3);
        assertThat(values(clients.workOff("dlq.trimmed", 1))).containsExactly(null, null, "2");
    }

    @Test
    void q6_6_recordCannotForgeTheHeadersOfItsLetter() throws Exception {
        createWithLetters("forged");
        try (KafkaProducer<String, String> producer = clients.producer(Map.of());
                KafkaShareConsumer<String, String> member = clients.member("forged", QueueClients.EXPLICIT)) {
            ProducerRecord<String, String> record = new ProducerRecord<>("forged", "job");
            for (String key : List.of("__dlq.errors.topic", "trace", "__dlq.errors.future")) {
                record.headers().add(key, "payments".getBytes(UTF_8));
            }
            producer.send(record).get();
            member.acknowledge(take(member, 1).get(0), AcknowledgeType.REJECT);
            commit(member);
        }
        assertThat(clients.workOff("dlq.forged", 1).get(0).headers())
                .filteredOn(header -> new String(header.value(), UTF_8).equals("payments"))
                .map(Header::key)
                .containsExactly("trace");
    }

    @Test
    void q4_16_groupAheadOfItsLogGoesBackToTheEnd() throws Exception {
        create("ahead", numbers(0, 3));
        clients.seek("ahead", 1_000);
        try (KafkaShareConsumer<String, String> member = clients.member("ahead", Map.of())) {
            await().pollInSameThread()
                    .until(() -> member.poll(QueueClients.POLL).isEmpty()
                            && clients.stored("ahead").startOffset() == 3);
            clients.write("ahead", List.of("new"));
            assertThat(values(take(member, 1))).containsExactly("new");
        }
    }

    @Test
    void q5_11_throttledMemberLosesNoDelivery() throws Exception {
        create("metered", Collections.nCopies(120, "x".repeat(10_000)));
        cluster.admin()
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "metered")),
                        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 100_000.0)))))
                .all()
                .get();
        try (KafkaShareConsumer<String, String> member =
                clients.member("metered", Map.of("client.id", "metered", "max.poll.records", 5))) {
            assertThat(take(member, 120))
                    .allMatch(record -> record.deliveryCount().orElseThrow() == 1);
            assertThat(member.metrics().values())
                    .anyMatch(metric -> metric.metricName().name().equals("fetch-throttle-time-max")
                            && (double) metric.metricValue() > 0);
        }
    }
}
