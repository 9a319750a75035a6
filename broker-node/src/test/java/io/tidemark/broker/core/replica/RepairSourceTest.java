package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** G3.5: compacted batches of another replica fit only a log that is known to be the same. */
@Tag("core")
class RepairSourceTest {
    @Test
    void followerTakesCompactedBatchesOnlyAfterItsLeaderHasConfirmedItsLog() {
        PartitionId id = new PartitionId(new TopicId(1, 1), 0);
        MonoTime now = new MonoTime(0);
        Replica replica =
                new Replica(id, ReplicaSettings.defaults(1), 0, 39, 39, EpochHistory.EMPTY.assign(0, 0), LogFacts.NONE);
        PartitionState afterUncleanElection = new PartitionState(
                id,
                List.of(1, 2),
                List.of(2),
                List.of(),
                List.of(),
                2,
                1,
                1,
                false,
                List.of(),
                List.of(),
                Floor.NONE,
                List.of(),
                1);
        replica.step(now, new ReplicaEvent.MetadataChanged(afterUncleanElection, Map.of(), 1));
        assertThat(replica.repairSources().mayRepairWith(2, 0)).isTrue();
        assertThat(replica.repairSources().mayLearnEpochsFrom(2, 33)).isFalse();
        assertThat(replica.repairSources().mayRepairWith(2, 33)).isFalse();
        replica.step(
                now, new ReplicaEvent.FetchAnswered(1, 39, ErrorCode.NONE, EpochAndOffset.UNDEFINED, 39, 0, List.of()));
        assertThat(replica.repairSources().mayRepairWith(2, 33)).isTrue();
        assertThat(replica.repairSources().mayLearnEpochsFrom(2, 33)).isTrue();
        assertThat(replica.repairSources().mayLearnEpochsFrom(3, 33)).isFalse();
    }

    /** G3.15: epoch 1 has ended, and epoch 2 may have begun, anywhere in the offsets 10 to 19. */
    @Test
    void nobodyIsJudgedByGuessedEpochsUntilARepairHasFoundThem() {
        EpochGuesses[] guesses = {new EpochGuesses(List.of(new OffsetRange(10, 20)), List.of())};
        LogView log = new LogView(0, 30, 30, EpochHistory.of(0, 0, 1, 5, 3, 10), Facts.guesses(() -> guesses[0]));
        assertThat(log.cannotCompare(1, 11)).isTrue();
        assertThat(log.cannotCompare(2, 20)).isTrue();
        assertThat(log.cannotCompare(1, 10)).isFalse();
        assertThat(log.cannotCompare(0, 15)).isFalse();
        assertThat(log.cannotCompare(3, 25)).isFalse();
        Fetch consumer = new Fetch.OfConsumer(-1, 20, 2, false);
        assertThat(ReadRules.refusal(ErrorCode.NONE, consumer, log)).isNull();

        guesses[0] = guesses[0].with(List.of(new EpochGuesses.Run(1, 10, 12), new EpochGuesses.Run(2, 12, 20)));

        assertThat(log.epochs()).isEqualTo(EpochHistory.of(0, 0, 1, 5, 2, 12, 3, 20));
        assertThat(log.cannotCompare(1, 15)).isFalse();
    }
}
