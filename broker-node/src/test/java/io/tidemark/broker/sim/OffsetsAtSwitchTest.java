package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.mirror.driver.SourceCluster.Offset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class OffsetsAtSwitchTest {
    private static final TopicId TOPIC = TopicId.parse("8TEJLEkjC9zt1GWQcQD4uA");

    @ParameterizedTest
    @CsvSource({"60, 70, 59", "43, 44, 43", "70, 43, 43"})
    void aSwitchOwesLessOnlyWhereTheGroupHasGoneBack(long first, long second, long owed) {
        PartitionId read = new PartitionId(TOPIC, 0);
        PartitionId idle = new PartitionId(TOPIC, 1);
        OffsetsAtSwitch offsets = new OffsetsAtSwitch(Map.of(read, at(read, 59), idle, at(idle, 59)));

        offsets.committed(read, at(read, first));
        offsets.committed(read, at(read, second));

        assertThat(offsets.of(read)).isEqualTo(at(read, owed));
        assertThat(offsets.of(idle)).isEqualTo(at(idle, 59));
    }

    private static Offset at(PartitionId id, long offset) {
        return new Offset("m-keys", id.partition(), offset, 0, "");
    }
}
