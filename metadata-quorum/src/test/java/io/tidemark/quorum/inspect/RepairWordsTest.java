package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RepairOrder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The metadata log says who gave up damaged records, and why. */
@Tag("core")
class RepairWordsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "7 skip 5-9: both disks failed | gave up the damaged offsets 5 to 9 of orders-3: both disks failed",
                "7 check                       | asked for a check and repair of orders-3",
                "                              | ended the repair of orders-3",
                "7 skip 9-5: no range          | changed the configuration"
            })
    void orderIsToldWithItsAuthor(String value, String words) {
        MetadataEntry entry = new MetadataEntry(
                0,
                0,
                new MetadataEntry.Cause("AlterConfigs", -1, -1, "log.sh-ann@10.0.0.1", ""),
                List.of(new MetadataRecord.ConfigSet(
                        ConfigResource.CLUSTER_DEFAULT, RepairOrder.PREFIX + "orders-3", value)),
                new QuorumReply.Done());
        assertThat(CauseWords.of(entry, 1)).startsWith("client log.sh-ann (10.0.0.1) " + words);
    }
}
