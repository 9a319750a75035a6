package io.tidemark.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.ImageBuilder;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the limit on the partitions of one request allows for those of restorable deleted topics. */
@Tag("core")
class RowLimitTest {
    @Test
    void hiddenPartitionsCountBecauseFollowersFetchThem() {
        TopicId id = new TopicId(1, 1);
        ImageBuilder builder = new ImageBuilder(ClusterImage.EMPTY, 0);
        builder.restore(HiddenName.of(id), id);
        for (int number = 0; number < 9_000; number++) {
            builder.restore(PartitionState.created(new PartitionId(id, number), List.of(1), List.of(1), 1));
        }
        ClusterImage image = builder.build();
        assertThat(image.topics()).isEmpty();
        assertThat(RowLimit.tooMany(14_000, image)).isFalse();
        assertThat(RowLimit.tooMany(14_001, image)).isTrue();
    }
}
