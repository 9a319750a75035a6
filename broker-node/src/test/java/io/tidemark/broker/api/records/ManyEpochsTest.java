package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.EpochCheckpoint;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TopicState;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * When very many leader epochs begin at once, most are stored only before their first batch. So is every epoch of a log
 * that was never written (R2.41, R5.24).
 */
@Tag("core")
class ManyEpochsTest extends HandDrivenBroker {
    private Path epochs() {
        return partitions.directories().only().path().resolve("t-0").resolve(EpochCheckpoint.NAME);
    }

    @Test
    void newLogHasNoFileOfEpochsUntilItsFirstBatch() {
        TopicState topic = create("t", 1);
        publisher.publish(quorum.get());
        settle();
        send(topic, 0);
        turn();
        assertThat(epochs()).doesNotExist();
        assertThat(epochs().resolveSibling(Segment.fileName(0))).isEmptyFile();

        settle();
        assertThat(epochs()).hasContent("0\n1\n0 0\n");
        assertThat(produce(topic).baseOffset()).isOne();
    }

    @Test
    void postponedEpochIsStoredBeforeItsFirstBatch() {
        TopicState topic = open("t");
        send(topic, 0);
        settle();
        quorum.apply(new MetadataRecord.PartitionChanged(
                topic.partition(0).id(), 1, null, null, null, null, null, null, null, null, null));
        loop.post(() -> IntStream.range(0, 1_000).forEach(other -> loop.storesEpochAtOnce()));
        publisher.publish(quorum.get());
        settle();
        Path segment = epochs().resolveSibling(Segment.fileName(0));
        long size = segment.toFile().length();

        send(topic, 0);
        turn();
        assertThat(epochs()).hasContent("0\n1\n0 0\n");
        assertThat(segment).hasSize(size);

        settle();
        assertThat(epochs()).hasContent("0\n2\n0 0\n1 1\n");
        assertThat(produce(topic).baseOffset()).isEqualTo(2);
    }
}
