package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Work that waits for the folder of a new log comes first, and does not run if that folder is never created (R5.26). */
@Tag("cluster")
class WaitsForFoldersTest extends PendingFolders {
    @Test
    void batchThatWaitedForAFailedCreationChangesNoFile() throws IOException {
        TopicState topic = withoutFolders("t", 1);
        Path epochs = Files.createDirectory(data().resolve("t-0")).resolve("leader-epoch-checkpoint");
        Files.writeString(epochs, "0\n1\n7 500\n");

        assertThat(produce(topic).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());

        assertThat(epochs).hasContent("0\n1\n7 500\n");
    }

    @Test
    void moveDoesNotWaitForAllOtherFolders() throws IOException {
        TopicState topic = withoutFolders("large", 400);
        RealDisk disk = new RealDisk(OpenFiles.UNLIMITED);
        Path other = Files.createDirectory(root.resolve("other"));
        try (DataDirectory files = DataDirectory.open(disk, other, new MemoryOffsetIndex(), "boot", "run")) {
            files.startLoading();
            LogDirectory target = new LogDirectory(
                    "other",
                    files,
                    new DiskRoom(0),
                    new LogDirectory.Workers(blocking::add, blocking::add, blocking::add, Runnable::run),
                    (log, problem) -> {});
            target.recovered(1, List.of(), false);

            host(topic, 200).moveTo(target, "1", () -> {});
            workUntil(() -> Files.exists(data().resolve("large-200")));

            assertThat(folders("large").size()).isLessThan(100);
        }
    }

    @Test
    void firstBatchDoesNotWaitForAllFoldersOfATopicWithSyncs() throws IOException {
        create("synced", 400);
        quorum.apply(new MetadataRecord.ConfigSet(ConfigResource.topic("synced"), "flush.messages", "1"));
        TopicState small = withoutFolders("small", 1);

        FakeCall first = send(small, 0);
        workUntil(first.answer::isDone);

        assertThat(folders("synced").size()).isLessThan(100);
    }

    @Test
    void firstBatchDoesNotWaitForAllFoldersOfADeletedTopic() {
        withoutFolders("large", 400);
        TopicState small = withoutFolders("small", 1);
        delete("large");
        publishToLoop();
        assertThat(loop.leaving()).hasSize(400);

        FakeCall first = send(small, 0);
        workUntil(first.answer::isDone);

        assertThat(loop.leaving().size())
                .as("logs that are still to be removed")
                .isGreaterThan(300);
    }

    @Test
    void fetchOfAnOldPartitionIsNotHeldUntilALargeTopicTakesUpItsRoles() {
        TopicState old = open("old");
        produce(old);
        TopicState large = create("large", 400);
        publisher.publish(quorum.get());
        turn();
        turn();

        Map<TopicPartition, FetchRequest.PartitionData> rows = new LinkedHashMap<>();
        for (TopicState topic : List.of(old, large)) {
            rows.put(
                    new TopicPartition(topic.name(), 0),
                    new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), 0, 0, 1 << 20, Optional.empty()));
        }
        FakeCall both = fetch(FetchMetadata.INITIAL, 0, rows);
        long askedMs = nowMs;
        workUntil(both.answer::isDone);

        assertThat(nowMs - askedMs).isLessThan(20);
    }
}
