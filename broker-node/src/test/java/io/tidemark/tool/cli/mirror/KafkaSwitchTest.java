package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.drill.run.SourceKafka;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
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
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Switches away from a real Kafka, with each of the two fences of M28. */
@Tag("long")
class KafkaSwitchTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({"2.8,false", "4.4,true"})
    void fenceRefusesWritesAndLeavesNoTrace(String release, boolean secure) throws Exception {
        try (var kafka = new SourceKafka(release, 1, secure, root.resolve("kafka"));
                var cluster = LoginCluster.start(root.resolve("copy"), 1, LoginCluster.ONE_BROKER)) {
            kafka.up(settings -> {});
            Shell admin = new Shell(Map.copyOf(kafka.client("admin")));
            Shell app = new Shell(Map.copyOf(kafka.client("app")));
            Shell copy = Shell.of(cluster);
            admin.run(0, "topic create orders --partitions 1 --config max.message.bytes=500000");
            admin.run(0, "topic create prices --partitions 3 --config cleanup.policy=compact");
            app.run(0, "produce orders", "a", "b");
            app.run(0, "consume orders --group billing --until end");
            List<Object> before = settingsAndAcls(admin, secure);
            copy.run(0, "mirror start old --from", kafka.clientFile("reader"));
            copy.run(0, "mirror verify old");
            if (secure) {
                assertThat(copy.run(1, "mirror switch old --admin", kafka.clientFile("reader"))
                                .err())
                        .contains("the source takes writes again", "needs the rights");
            }

            Map<String, Object> settings = new HashMap<>(app.client());
            settings.put("transactional.id", "open");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                AtStep write = new AtStep(
                        2,
                        () -> assertThat(producer.send(new ProducerRecord<>("orders", "c")))
                                .succeedsWithin(BrokerCluster.PATIENCE));
                assertThat(write.run(cluster, "mirror switch old --timeout 10 --admin " + kafka.clientFile("admin")))
                        .containsPattern("takes writes again: .*transaction");
                assertThat(settingsAndAcls(admin, secure)).isEqualTo(before);
                producer.commitTransaction();
            }

            copy.run(0, "mirror switch old --admin", kafka.clientFile("admin"));
            app.run(1, "produce orders", "a record that the fence refuses");
            admin.run(1, "produce orders", "a record of a super user, to whom no ACL applies");
            copy.run(0, "topic delete prices --yes");
            copy.run(0, "mirror undo old --admin", kafka.clientFile("admin"));
            assertThat(settingsAndAcls(admin, secure)).isEqualTo(before);
            app.run(0, "produce orders", "d");
            copy.run(0, "mirror verify old");

            copy.run(0, "mirror switch old --admin", kafka.clientFile("admin"));
            copy.run(0, "produce orders", "a record that the copy takes");
            copy.run(0, "mirror finish old");
            assertThat(copy.run(0, "consume orders --group billing --until end")
                            .out()
                            .lines())
                    .containsExactly("c", "d", "a record that the copy takes");
        }
    }

    /** Version 0.4 needs no AlterConfigs on a topic with ACLs, and scripts rely on that. */
    @Test
    void userWhoMayNotLimitATopicFencesItByTheAclAndIsWarned() throws Exception {
        try (var kafka = new SourceKafka("4.4", 1, true, root.resolve("kafka"));
                var cluster = LoginCluster.start(root.resolve("copy"), 1, LoginCluster.ONE_BROKER)) {
            kafka.up(settings -> {});
            Shell admin = new Shell(Map.copyOf(kafka.client("admin")));
            Shell copy = Shell.of(cluster);
            allowReader(admin, AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster");
            allowReader(admin, AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, "prices");
            admin.run(0, "topic create orders --partitions 1");
            admin.run(0, "topic create prices --partitions 1");
            List<Object> before = settingsAndAcls(admin, true);
            copy.run(0, "mirror start old --from", kafka.clientFile("reader"));

            String command = "mirror switch old --admin";
            assertThat(copy.run(0, command, kafka.clientFile("reader")).out())
                    .containsPattern("(?m)^warning: .*super users.*AlterConfigs.*: orders$");
            new Shell(Map.copyOf(kafka.client("app"))).run(1, "produce orders", "a record that the ACL refuses");
            admin.run(1, "produce prices", "a record that the limit refuses");
            copy.run(0, "mirror undo old --admin", kafka.clientFile("reader"));
            assertThat(settingsAndAcls(admin, true)).isEqualTo(before);

            allowReader(admin, AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, "orders");
            assertThat(copy.run(0, command, kafka.clientFile("reader")).out()).doesNotContain("super users");
            admin.run(1, "produce orders", "a record that the limit refuses");
        }
    }

    private static void allowReader(Shell side, AclOperation operation, ResourceType type, String name)
            throws Exception {
        try (Admin admin = Admin.create(side.client())) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(type, name, PatternType.LITERAL),
                            new AccessControlEntry("User:reader", "*", operation, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
    }

    /** Kafka stores a start offset that lags behind the last acknowledgements, and tells the rest only as the lag. */
    @Test
    void groupsRepeatOnlyWhatTheCommandsHaveNamed() throws Exception {
        try (var kafka = new SourceKafka("4.4", 1, false, root.resolve("kafka"));
                var cluster = LoginCluster.start(root.resolve("copy"), 1, LoginCluster.ONE_BROKER)) {
            kafka.up(settings -> {});
            Shell source = new Shell(Map.copyOf(kafka.client("admin")));
            Shell copy = Shell.of(cluster);
            try (Admin theirs = Admin.create(source.client());
                    Admin ours = Admin.create(copy.client())) {
                QueueClients there = new QueueClients(theirs, source.client());
                for (String queue : List.of("drained", "stuck")) {
                    source.run(0, "topic create --partitions 1 " + queue);
                    there.set(ConfigResource.Type.GROUP, queue, "share.auto.offset.reset", "earliest");
                    there.write(queue, QueueClients.numbers(0, 20));
                }
                there.workOff("drained", 20);
                there.write("drained", QueueClients.numbers(20, 25));
                there.workOff("drained", 5);
                try (var member = there.member("stuck", Map.of("share.acknowledgement.mode", "explicit"))) {
                    for (int finished = 0; finished < 19; ) {
                        for (var job : QueueClients.take(member, 1)) {
                            member.acknowledge(
                                    job, job.offset() == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                            finished += job.offset() == 0 ? 0 : 1;
                        }
                        QueueClients.commit(member);
                    }
                }
                theirs.alterConsumerGroupOffsets(
                                "late", Map.of(new TopicPartition("stuck", 0), new OffsetAndMetadata(5000)))
                        .all()
                        .get();

                copy.run(0, "mirror start old --from", kafka.clientFile("reader"));
                for (String command : List.of(
                        "mirror status old --wait 60",
                        "mirror verify old",
                        "mirror switch old --admin " + kafka.clientFile("admin"),
                        "mirror status old",
                        "mirror verify old")) {
                    assertThat(copy.run(0, command).out())
                            .as(command)
                            .containsOnlyOnce("share group stuck may get up to 19 finished records again")
                            .containsOnlyOnce("stuck-0 from 5000 to 20")
                            .doesNotContain("group drained");
                }
                assertThat(new QueueClients(ours, copy.client())
                                .stored("drained")
                                .startOffset())
                        .isEqualTo(25);
            }
        }
    }

    private static List<Object> settingsAndAcls(Shell side, boolean secure) throws Exception {
        try (Admin admin = Admin.create(side.client())) {
            return List.of(
                    admin.describeConfigs(Stream.of("orders", "prices")
                                    .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                                    .toList())
                            .all()
                            .get(),
                    secure
                            ? Set.copyOf(admin.describeAcls(AclBindingFilter.ANY)
                                    .values()
                                    .get())
                            : Set.of());
        }
    }
}
