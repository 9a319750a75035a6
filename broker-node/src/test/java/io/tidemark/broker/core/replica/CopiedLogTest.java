package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.ReplicaEvent.FetchedBatch;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks copied logs that start above 0 or have thinned batches, which the exploration does not model (M10, M12). */
@Tag("core")
class CopiedLogTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);
    private static final MonoTime NOW = new MonoTime(0);
    private static final int EPOCH = 1_000;
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;

    private static Replica replica(int broker, long start, long end, EpochHistory epochs) {
        Replica replica = new Replica(ID, ReplicaSettings.defaults(broker), start, end, start, epochs, LogFacts.NONE);
        List<Integer> both = List.of(LEADER, FOLLOWER);
        PartitionState state = PartitionState.created(ID, both, both, LEADER).withCopy(CopyState.begun(true), EPOCH);
        replica.step(NOW, new ReplicaEvent.MetadataChanged(state, Map.of(), 0));
        return replica;
    }

    private static ReadVerdict fetch(Replica leader, long offset, int lastEpoch) {
        return leader.read(
                NOW,
                new Fetch.OfFollower(FOLLOWER, EPOCH, offset, lastEpoch, 0, new SessionClock(), true),
                new Effects());
    }

    private static List<Effect> receiveFiller(Replica follower, int epoch) {
        long end = follower.logEnd();
        FetchedBatch filler = new FetchedBatch(end, end + 4, epoch, 0, 61, FetchedBatch.Shape.THINNED);
        return follower.step(
                        NOW,
                        new ReplicaEvent.FetchAnswered(
                                EPOCH, end, ErrorCode.NONE, EpochAndOffset.UNDEFINED, 100, 0, List.of(filler)))
                .list();
    }

    @Test
    void leaderWithoutRecordsComparesNoEpoch() {
        Replica leader = replica(LEADER, 10, 10, EpochHistory.EMPTY);

        assertThat(fetch(leader, 10, 3)).isInstanceOf(ReadVerdict.Allowed.class);
        assertThat(fetch(leader, 9, 3)).isEqualTo(new ReadVerdict.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, 10, 10));
    }

    @Test
    void followerWithANewerEpochDiverges() {
        assertThat(fetch(replica(LEADER, 10, 20, EpochHistory.of(0, 10)), 15, 3))
                .isEqualTo(new ReadVerdict.Diverges(0, 20, 10, 10));
    }

    @Test
    void followerThatIsSentAnEarlierEpochDropsItsLaterOnes() {
        assertThat(receiveFiller(replica(FOLLOWER, 0, 15, EpochHistory.of(0, 0, 3, 8)), 0))
                .last()
                .isInstanceOfSatisfying(
                        Effect.Truncate.class, cut -> assertThat(cut.offset()).isEqualTo(8));
    }

    @Test
    void fillerLeavesAFollowerComplete() {
        assertThat(receiveFiller(replica(FOLLOWER, 0, 15, EpochHistory.of(3, 0)), 3))
                .containsExactly(new Effect.StageFetched(0, 61, 3));
    }

    @Test
    void leaderRefusesProducers() {
        ReplicaEvent produce = new ReplicaEvent.ProduceRequested(7, (short) 1, 0, 1, ProducerVerdict.FRESH);

        assertThat(replica(LEADER, 0, 0, EpochHistory.EMPTY).step(NOW, produce).list())
                .containsExactly(new Effect.ProduceAnswered(7, ErrorCode.NOT_LEADER_OR_FOLLOWER, -1, -1, null));
    }
}
