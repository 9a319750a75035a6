package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Files;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new partition serves before its folder exists, and only its first batch waits for that (R5.26). */
@Tag("core")
class ManyNewLogsTest extends PendingFolders {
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

        FakeCall first = send(topic, 200);
        turn();
        assertThat(first.answer).isNotDone();
        workUntil(first.answer::isDone);

        assertThat(data().resolve("large-200/leader-epoch-checkpoint")).exists();
        assertThat(data().resolve("large-200/00000000000000000000.log")).isNotEmptyFile();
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
