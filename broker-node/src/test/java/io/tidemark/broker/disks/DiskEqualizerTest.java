package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.DiskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replicas move from a full disk to an emptier one until the gap is small (D11). Both disks hold 100 bytes. */
@Tag("core")
class DiskEqualizerTest {
    private static DiskState disk(String id, long used, boolean cordoned) {
        return new DiskState(id, id, DiskState.Status.ONLINE, cordoned, 100, 100 - used, "");
    }

    /** The number of a partition is its size. */
    @ParameterizedTest
    @CsvSource({
        "70, 0, false, 10,",
        "80, 66, false, 5,",
        "80, 60, false, 2 9 15, 9",
        "80, 60, false, 15, 15",
        "80, 60, false, 0 20 30,",
        "80, 0, true, 10,"
    })
    void movesTheReplicaThatLeavesTheSmallestGap(long full, long empty, boolean cordoned, String sizes, Integer moved) {
        Map<PartitionId, Long> bytes = Stream.of(sizes.split(" "))
                .collect(Collectors.toMap(
                        size -> new PartitionId(new TopicId(1, 1), Integer.parseInt(size)), Long::valueOf));

        assertThat(DiskEqualizer.uneven(List.of(disk("a", full, false), disk("b", empty, cordoned)), false).stream()
                        .findFirst()
                        .flatMap(pair -> DiskEqualizer.best(pair, bytes))
                        .map(PartitionId::partition))
                .isEqualTo(Optional.ofNullable(moved));
    }

    @ParameterizedTest
    @CsvSource({"60, 40, 1", "60, 46, 0"})
    void goesOnUntilTheGapIsClosed(long full, long empty, int pairs) {
        assertThat(DiskEqualizer.uneven(List.of(disk("a", full, false), disk("b", empty, false)), true))
                .hasSize(pairs);
    }
}
