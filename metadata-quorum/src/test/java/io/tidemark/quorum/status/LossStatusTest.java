package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.LossNotice;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.QuorumReply;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The health check warns of records that may be missing: briefly in text, and of all in JSON. */
@Tag("core")
class LossStatusTest {
    private static final ZoneId UTC = ZoneId.of("UTC");
    private final List<MetadataRecord> records = new ArrayList<>();

    private void topic(String name, int partitions, long fromOffset, long endOffset) {
        TopicId topic = new TopicId(1, records.size());
        records.add(new MetadataRecord.TopicCreated(name, topic));
        for (int i = 0; i < partitions; i++) {
            PartitionId id = new PartitionId(topic, i);
            records.add(new MetadataRecord.PartitionCreated(PartitionState.created(id, List.of(1), List.of(1), 1)));
            records.add(new MetadataRecord.LossNoted(id, fromOffset, endOffset, false));
        }
    }

    private ClusterImage image() {
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        return ClusterImage.EMPTY.apply(7, new MetadataEntry(-1, 61_000, cause, records, new QuorumReply.Done()));
    }

    private static ClusterStatus status(ClusterImage image) {
        return new ClusterStatus(List.of(), 101, image, List.of(), List.of());
    }

    @Test
    void warningNamesPartitionOffsetsAndTimeAndIsNoProblem() {
        ClusterStatus before = status(image());
        assertThat(StatusJson.of(before)).contains("\"possibleLosses\":[],\"warnings\":[]");
        topic("orders", 1, 120, LossNotice.NO_END);
        topic("payments", 1, 80, 100);
        assertThat(LossStatus.warnings(PossibleLoss.in(image()), UTC))
                .hasSize(3)
                .startsWith(
                        "acknowledged records of orders-0 may be missing from offset 120 on,"
                                + " after an unclean election at 1970-01-01 00:01:01 UTC",
                        "acknowledged records of payments-0 may be missing from offset 80 to 99,"
                                + " after an unclean election at 1970-01-01 00:01:01 UTC");
        ClusterStatus after = status(image());
        assertThat(after.warnings().get(2)).contains("2 partitions of 2 topics", "loss dismiss");
        assertThat(after.problems()).isEqualTo(before.problems());
        assertThat(StatusJson.of(after))
                .contains("{\"topic\":\"orders\",\"partition\":0,\"firstOffset\":120,\"lastOffset\":null,"
                        + "\"timeMs\":61000,\"leaderEpoch\":0,\"index\":7}");
    }

    @Test
    void thousandsOfNoticesAreCountedAndInternalTopicsComeLast() {
        topic("__consumer_offsets", 50, 0, LossNotice.NO_END);
        topic("orders", 8_950, 0, LossNotice.NO_END);
        ClusterStatus status = status(image());
        assertThat(status.warnings()).hasSize(11).first().asString().contains("orders-0 ");
        assertThat(status.warnings().get(10)).contains("9000 partitions of 2 topics", "loss list");
        assertThat(StatusJson.of(status).split("firstOffset", -1)).hasSize(9_001);
    }
}
