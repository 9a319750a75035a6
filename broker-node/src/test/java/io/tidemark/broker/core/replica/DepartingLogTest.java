package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.LeaderHistory.Basis;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.RackRule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * B27. The log that leaves broker 1 has the epochs 0, 2 and 4 from the offsets 0, 10 and 20, and ends at 30. Its high
 * watermark is 25. Broker 2 was elected in leader epoch 5.
 */
@Tag("core")
class DepartingLogTest {
    private static final DepartingLog.Leave NOTHING = new DepartingLog.Leave(null);

    private static DepartingLog departure(int confirmedIn) {
        return new DepartingLog(
                1, new LogView(0, 30, 25, EpochHistory.of(0, 0, 2, 10, 4, 20), LogFacts.NONE), confirmedIn);
    }

    private static PartitionState state(int leader, LeaderHistory history) {
        return new PartitionState(
                new PartitionId(new TopicId(1, 2), 0),
                List.of(2),
                List.of(2),
                List.of(),
                List.of(),
                leader,
                6,
                9,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                1,
                history,
                PlacementChoice.FREE,
                CopyState.NONE,
                RackRule.NONE);
    }

    private static PartitionState after(Basis basis) {
        return state(2, new LeaderHistory(List.of(new LeaderHistory.Election(5, 2, basis)), -1));
    }

    private static long keptFrom(DepartingLog.Step step) {
        Effect.SetAside keep = ((DepartingLog.Leave) step).keep();
        return keep == null ? -1 : keep.offset();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            the leader has everything          | UNCLEAN | 0 0 2 10 4 20 5 30 | 1 | -1
            it has more                        | UNCLEAN | 0 0 2 10 4 20 5 35 | 1 | -1
            it lacks uncommitted records       | UNCLEAN | 0 0 2 10 4 20 5 25 | 1 | -1
            it lacks a committed record        | UNCLEAN | 0 0 2 10 4 20 5 24 | 1 | 24
            it has more of an earlier epoch    | UNCLEAN | 0 0 2 10 5 28      | 1 | 20
            it has epochs that this log lacks  | UNCLEAN | 0 0 1 7 3 15 5 40  | 3 | 7
            it began with an empty log         | UNCLEAN | 5 0                | 1 | 0
            it has deleted all these offsets   | UNCLEAN | 5 50               | 1 | -1
            it came from the ELR on a snapshot | ELR     | 0 0 2 10 5 12      | 1 | 12
            it was in the ISR                  | ISR     | 0 0 2 10 4 20 5 26 | 0 | -1
            """)
    void recordsThatTheLeaderLacksAreKeptIfTheyMayBeCommitted(
            String situation, Basis basis, String leaderEpochs, int questions, long keptFrom) {
        EpochHistory leader = EpochHistory.of(
                Stream.of(leaderEpochs.split(" ")).mapToLong(Long::parseLong).toArray());
        DepartingLog departure = departure(-1);
        int asked = 0;
        while (departure.next(after(basis), false) instanceof DepartingLog.Ask ask && asked++ < 10) {
            departure.answered(leader.endOffsetFor(ask.epoch(), 100));
        }
        assertThat(asked).isEqualTo(questions);
        assertThat(keptFrom(departure.next(after(basis), false))).isEqualTo(keptFrom);
    }

    @ParameterizedTest
    @CsvSource({"UNCLEAN, 4, 0", "UNCLEAN, 5, -1", "ELR, 4, -1"})
    void withoutAnAnswerOnlyALogThatHasMissedAnUncleanElectionIsKept(Basis basis, int confirmedIn, long keptFrom) {
        assertThat(keptFrom(departure(confirmedIn).next(after(basis), true))).isEqualTo(keptFrom);
    }

    @Test
    void lossThatHasDroppedOutOfTheElectionsStillCounts() {
        LeaderHistory history = new LeaderHistory(List.of(), -1, 5, -1);
        assertThat(departure(-1).next(state(2, history), false)).isEqualTo(new DepartingLog.Ask(2, 6, 4));
        assertThat(departure(-1).next(state(PartitionState.NO_LEADER, history), false))
                .isEqualTo(new DepartingLog.Wait());
    }

    @Test
    void logOfADeletedTopicOrOfACopyLeavesAtOnce() {
        assertThat(departure(-1).next(null, false)).isEqualTo(NOTHING);
        assertThat(departure(-1).next(after(Basis.UNCLEAN).withCopy(CopyState.MIRRORED, 1_000), false))
                .isEqualTo(NOTHING);
    }
}
