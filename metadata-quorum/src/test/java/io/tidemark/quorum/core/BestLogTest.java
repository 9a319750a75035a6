package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R7.33: which of two members has the best log. */
@Tag("core")
class BestLogTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);

    /** Broker 1 has an incomplete compacted log. It reports only the complete part, with the epochs of all (G1.37). */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "nothing of it is complete,                 0,  0, 2",
        "nothing is complete behind its log start,  5,  5, 2",
        "the complete part is shorter,              0,  7, 2",
        "the complete part has a later epoch,       0, 25, 1",
        "it starts where the later epoch does,     20, 20, 1"
    })
    void epochsBehindTheReportedEndDoNotCount(String what, long start, long end, int winner) {
        ReplicaReport incomplete = new ReplicaReport(1, ID, start, end, EpochHistory.of(0, 0, 4, 20));
        ReplicaReport complete = new ReplicaReport(2, ID, 0, 15, EpochHistory.of(0, 0));

        assertThat(BestLog.of(List.of(incomplete, complete)).brokerId())
                .as(what)
                .isEqualTo(winner);
        assertThat(BestLog.of(List.of(complete, incomplete)).brokerId())
                .as(what)
                .isEqualTo(winner);
    }
}
