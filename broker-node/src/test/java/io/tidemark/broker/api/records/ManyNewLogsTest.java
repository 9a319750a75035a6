package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new partition serves before its folder exists, and only its first batch waits for that (R5.26). */
@Tag("core")
class ManyNewLogsTest extends HandDrivenBroker {
    /** Creates a topic and lets the loop work, but not the threads that create folders. */
    private TopicState withoutFolders(String name, int count) {
        TopicState topic = create(name, count);
        publisher.publish(quorum.get());
        for (int turns = 0; turns < 1_000 && !isOpen(topic, count - 1); turns++) {
            turn();
        }
        return topic;
    }

    private boolean isOpen(TopicState topic, int partition) {
        var host = loop.host(new PartitionId(topic.id(), partition));
        return host != null && host.log() != null;
    }

    private Path data() {
        return root.resolve("data-1false");
    }

    private List<String> folders(String topic) throws IOException {
        try (Stream<Path> all = Files.list(data())) {
            return all.map(folder -> folder.getFileName().toString())
                    .filter(name -> name.startsWith(topic))
                    .toList();
        }
    }

    @Test
    void consumerIsServedBeforeTheFolderExists() throws IOException {
        TopicState topic = withoutFolders("large", 40);

        FakeCall early = fetchFrom(topic, FetchMetadata.INITIAL, 0, 0, 39);
        turn();
        assertThat(row(early).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(row(early).highWatermark()).isZero();
        assertThat(folders("large")).isEmpty();

        settle();
        assertThat(folders("large")).hasSize(40);
    }

    @Test
    void firstBatchWaitsForItsOwnFolderAndNotForAllOthers() throws IOException {
        TopicState topic = withoutFolders("large", 400);

        FakeCall first = send(topic, 399);
        turn();
        assertThat(first.answer).isNotDone();
        while (!first.answer.isDone()) {
            blocking.remove().run();
            turn();
        }

        assertThat(data().resolve("large-399/leader-epoch-checkpoint")).exists();
        assertThat(data().resolve("large-399/00000000000000000000.log")).isNotEmptyFile();
        assertThat(folders("large")).hasSizeLessThan(100);
    }

    @Test
    void fetchIsAskedToReturnWhileItsPartitionWaitsAmongMany() {
        TopicState topic = withoutFolders("large", 40);
        send(topic, 39);
        turn();

        FakeCall early = fetch(topic, FetchMetadata.INITIAL, 39);
        turn();
        assertThat(row(early).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());

        settle();
        FakeCall later = fetch(topic, FetchMetadata.newIncremental(session(early)));
        settle();
        assertThat(row(later).records().sizeInBytes()).isPositive();
    }

    @Test
    void topicThatIsDeletedBeforeItHasFoldersLeavesItsNameFree() throws IOException {
        withoutFolders("short", 40);
        delete("short");
        publisher.publish(quorum.get());
        turn();

        TopicState again = create("short", 1);
        publisher.publish(quorum.get());
        settle();

        assertThat(produce(again).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(folders("short")).containsExactly("short-0");
    }

    @Test
    void batchIsRefusedIfTheFolderCannotBeCreated() throws IOException {
        TopicState topic = withoutFolders("blocked", 1);
        Files.createFile(data().resolve("blocked-0"));

        assertThat(produce(topic).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
    }
}
