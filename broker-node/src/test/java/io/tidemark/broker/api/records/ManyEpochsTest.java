package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.EpochCheckpoint;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.metadata.TopicState;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When very many leader epochs begin at once, most are stored only before their first batch (R2.41, R5.24). */
@Tag("core")
class ManyEpochsTest extends HandDrivenBroker {
    @Test
    void postponedEpochIsStoredBeforeItsFirstBatch() {
        TopicState topic = create("t", 1);
        publisher.publish(quorum.get());
        turn();
        loop.post(() -> IntStream.range(0, 1_000).forEach(other -> loop.storesEpochAtOnce()));
        blocking.remove().run();
        settle();
        Path epochs = partitions.directories().only().path().resolve("t-0").resolve(EpochCheckpoint.NAME);
        Path segment = epochs.resolveSibling(Segment.fileName(0));

        send(topic, 0);
        turn();
        assertThat(epochs).doesNotExist();
        assertThat(segment).isEmptyFile();

        settle();
        assertThat(epochs).hasContent("0\n1\n0 0\n");
        assertThat(produce(topic).baseOffset()).isOne();
    }
}
