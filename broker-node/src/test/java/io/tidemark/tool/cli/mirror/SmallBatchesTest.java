package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies and lowers the offsets of a group in clusters whose coordinators write only small batches. */
@Tag("long")
class SmallBatchesTest {
    private static final int PARTITIONS = 12;
    /** Each offset takes the room of this name, so at most four fit a batch. */
    private static final String GROUP = "g".repeat(1_000);

    @TempDir
    Path root;

    @Test
    void offsetsAreDividedUntilTheyFitAndARefusalNamesItsReason() throws Exception {
        Map<String, String> small = new HashMap<>(LoginCluster.ONE_BROKER);
        small.put("message.max.bytes", "5000");
        try (var eastCluster = new BrokerCluster(root.resolve("east"), 1, 1, small);
                var westCluster = new BrokerCluster(root.resolve("west"), 1, 1, small);
                Admin eastAdmin = Admin.create(Shell.of(eastCluster).client());
                Admin westAdmin = Admin.create(Shell.of(westCluster).client())) {
            Shell east = Shell.of(eastCluster);
            Shell west = Shell.of(westCluster);
            east.run(0, "topic create jobs --partitions " + PARTITIONS);
            advance(eastAdmin, east, 1);
            west.run(0, "mirror start east --from", file(eastCluster, "east"));
            west.run(0, "mirror status east --wait 30");
            assertThat(offsets(westAdmin)).hasSize(PARTITIONS).containsOnly(1L);

            west.run(0, "mirror switch east --force --yes");
            advance(eastAdmin, east, 2);
            Path westFile = file(westCluster, "west");
            QueueClients queues = new QueueClients(eastAdmin, east.client());
            new QueueClients(westAdmin, west.client()).seek("jobs", 0);
            queues.seek("jobs", 1);
            try (var member = queues.member("jobs", Map.of())) {
                QueueClients.take(member, 1);
                assertThat(east.run(1, "mirror rejoin west --yes --timeout 3 --from", westFile)
                                .err())
                        .contains("cannot lower the offsets of group jobs: it has members; stop them");
                assertThat(offsets(eastAdmin)).hasSize(PARTITIONS).containsOnly(1L);
            }
            east.run(0, "mirror rejoin west --yes --from", westFile);
            queues.awaitStart("jobs", 0);
        }
    }

    private Path file(BrokerCluster cluster, String name) throws Exception {
        return Files.writeString(root.resolve(name + ".properties"), "bootstrap.servers=" + cluster.bootstrap());
    }

    /** Writes a record to each partition, and commits this offset there. */
    private static void advance(Admin admin, Shell side, long offset) throws Exception {
        try (var producer = new QueueClients(admin, side.client()).producer(Map.of())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>("jobs", partition, "key", "job"))
                        .get();
                admin.alterConsumerGroupOffsets(
                                GROUP, Map.of(new TopicPartition("jobs", partition), new OffsetAndMetadata(offset)))
                        .all()
                        .get();
            }
        }
    }

    private static List<Long> offsets(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get().values().stream()
                .map(OffsetAndMetadata::offset)
                .toList();
    }
}
