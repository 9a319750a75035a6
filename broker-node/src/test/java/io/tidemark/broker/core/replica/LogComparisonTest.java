package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader from the ELR with a min ISR of 1 waits for a second replica once, whatever epochs begin meanwhile (B26). */
@Tag("core")
class LogComparisonTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);
    private static final ReplicaSettings SETTINGS = ReplicaSettings.defaults(1);

    private final Replica leader = new Replica(ID, SETTINGS, 0, 10, 10, EpochHistory.of(0, 0), LogFacts.NONE);

    /** The election has the epoch 3. A broker may learn of it together with the next epoch. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void epochWithoutAnElectionNeitherEndsNorRenewsTheWait(int firstSeen) {
        leadIn(firstSeen, 0);
        leadIn(5, 1_000);
        assertThat(leader.role().waitsForSecond()).isTrue();

        leader.step(new MonoTime(SETTINGS.lagTimeMaxMs()), new ReplicaEvent.Tick(0));
        leadIn(6, SETTINGS.lagTimeMaxMs());
        assertThat(leader.role().waitsForSecond()).isFalse();
    }

    private void leadIn(int epoch, long nowMs) {
        leader.step(
                new MonoTime(nowMs), new ReplicaEvent.MetadataChanged(electedFromTheElr(3, epoch), Map.of(), epoch));
    }

    static PartitionState electedFromTheElr(int electionEpoch, int epoch) {
        PartitionState base = PartitionState.created(ID, List.of(1, 2), List.of(1), 1);
        LeaderHistory history =
                new LeaderHistory(List.of(new LeaderHistory.Election(electionEpoch, 1, LeaderHistory.Basis.ELR)), -1);
        return new PartitionState(
                ID,
                base.replicas(),
                base.isr(),
                List.of(),
                List.of(),
                1,
                epoch,
                epoch,
                false,
                List.of(),
                List.of(),
                base.floor(),
                List.of(),
                1,
                history,
                base.placing(),
                base.copy(),
                base.racks());
    }
}
