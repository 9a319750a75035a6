package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.streams.StreamsCoordinatorRecordHelpers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A coordinator loads a group that has changed its type, although compaction has left only the tombstones of its
 * members of both types (Q1.9).
 */
@Tag("cluster")
class ConvertedGroupTest {
    @Test
    void tombstonesOfBothKindsDoNotStopTheLoad(@TempDir Path root) throws Exception {
        Map<String, String> settings =
                Map.of("offsets.topic.replication.factor", "1", "offsets.topic.num.partitions", "1");
        Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(7));
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, settings);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            GroupClients.createTopic(cluster, "t", 1, 1);
            admin.alterConsumerGroupOffsets("a", offsets).all().get();
            admin.alterConsumerGroupOffsets("b", offsets).all().get();
            cluster.kill(1);
            append(
                    cluster.directory(1).resolve("__consumer_offsets-0/00000000000000000000.log"),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupMemberTombstoneRecord("a", "m"),
                    GroupCoordinatorRecordHelpers.newConsumerGroupMemberSubscriptionTombstoneRecord("a", "m"),
                    GroupCoordinatorRecordHelpers.newConsumerGroupMemberSubscriptionTombstoneRecord("b", "m"),
                    StreamsCoordinatorRecordHelpers.newStreamsGroupMemberTombstoneRecord("b", "m"));

            cluster.start(1);

            for (String group : List.of("a", "b")) {
                assertThat(admin.listConsumerGroupOffsets(group)
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .isEqualTo(offsets);
            }
        }
    }

    private static void append(Path segment, CoordinatorRecord... tombstones) throws IOException {
        SimpleRecord[] records = Stream.of(tombstones)
                .map(record -> new SimpleRecord(
                        System.currentTimeMillis(), new GroupCoordinatorRecordSerde().serializeKey(record), null))
                .toArray(SimpleRecord[]::new);
        try (FileRecords file = FileRecords.open(segment.toFile())) {
            RecordBatch last = file.lastBatch().orElseThrow();
            file.append(MemoryRecords.withRecords(
                    last.nextOffset(), Compression.NONE, last.partitionLeaderEpoch(), records));
        }
    }
}
