package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the replicas of a mirrored partition: their comparison after an election or a rewind, and their answers to consumers. */
@Tag("core")
class MirroredLogTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);
    private static final MonoTime NOW = new MonoTime(0);
    private static final int EPOCH = 1_000;
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;

    private static Replica replica(int broker, long start, long end, EpochHistory epochs, CopyState copy) {
        Replica replica = new Replica(ID, ReplicaSettings.defaults(broker), start, end, end, epochs, LogFacts.NONE);
        List<Integer> both = List.of(LEADER, FOLLOWER);
        PartitionState state = PartitionState.created(ID, both, both, LEADER).withCopy(copy, EPOCH);
        replica.step(NOW, new ReplicaEvent.MetadataChanged(state, Map.of(), 0));
        return replica;
    }

    /** @param log the start, the end, and then each epoch with its first offset */
    private static Replica replica(int broker, String log) {
        long[] numbers =
                Arrays.stream(log.split("\\D+", -1)).mapToLong(Long::parseLong).toArray();
        EpochHistory epochs = EpochHistory.of(Arrays.copyOfRange(numbers, 2, numbers.length));
        return replica(broker, numbers[0], numbers[1], epochs, CopyState.MIRRORED);
    }

    @ParameterizedTest
    @CsvSource({
        "0-50 5:0,             0-50 5:0,             50",
        "0-50 5:0 6:40,        0-30 5:0,             30",
        "0-10 5:0,             0-99 5:0,             10",
        "0-15 5:0 6:10,        0-99 5:0,             10",
        "0-20 5:0,             0-99 5:0 7:10,        10",
        "0-60 3:0 6:10 8:50,   0-99 3:0 5:20 7:30,   10",
        "0-50 5:0 900:50,      0-50 5:0 901:50,      50",
        "40-40,                0-50 5:0,             40",
        "0-50 5:0,             40-40,                40",
        "0-0,                  0-50 5:0,             0"
    })
    void followerNamesItsEndOnlyOnceItsLogBeginsTheLeaders(String ofLeader, String ofFollower, long commonEnd) {
        Replica leader = replica(LEADER, ofLeader);
        Replica follower = replica(FOLLOWER, ofFollower);
        FetchPosition position = follower.fetchPosition(NOW);
        for (int round = 0; round < 5 && position.offset() != follower.logEnd(); round++) {
            ReadVerdict.Diverges verdict = (ReadVerdict.Diverges) fetch(leader, position);
            EpochAndOffset diverging = new EpochAndOffset(verdict.epoch(), verdict.endOffset());
            ReplicaEvent answer = new ReplicaEvent.FetchAnswered(
                    EPOCH, position.offset(), ErrorCode.NONE, diverging, 0, verdict.logStart(), List.of());
            for (Effect effect : follower.step(NOW, answer).list()) {
                if (effect instanceof Effect.Truncate cut) {
                    follower.step(
                            NOW,
                            new ReplicaEvent.LogTruncated(
                                    follower.logStart(),
                                    cut.offset(),
                                    follower.epochs().truncateFromEnd(cut.offset())));
                }
            }
            assertThat(follower.step(NOW, answer).list())
                    .as("the same answer again")
                    .isEmpty();
            position = follower.fetchPosition(NOW);
        }
        assertThat(position.offset()).isEqualTo(commonEnd);
        assertThat(fetch(leader, position)).isInstanceOf(ReadVerdict.Allowed.class);
    }

    private static ReadVerdict fetch(Replica leader, FetchPosition at) {
        return leader.read(
                NOW,
                new Fetch.OfFollower(FOLLOWER, EPOCH, at.offset(), at.lastFetchedEpoch(), 0, new SessionClock(), true),
                new Effects());
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void consumerAheadOfTheCopyWaits(int broker) {
        assertThat(replica(broker, "0-50 5:0")
                        .read(NOW, new Fetch.OfConsumer(EPOCH, 60, -1, false, "", true), new Effects()))
                .isEqualTo(new ReadVerdict.Refused(ErrorCode.OFFSET_NOT_AVAILABLE));
    }

    @ParameterizedTest
    @CsvSource({"3, 20", "4, 20", "5, " + Long.MAX_VALUE, "6, " + Long.MAX_VALUE, EPOCH + ", 50"})
    void consumerAheadOfTheCopySeesNoTruncation(int epoch, long end) {
        assertThat(replica(LEADER, "0-50 3:0 5:20")
                        .epochEnd(new EpochQuery(EPOCH, epoch))
                        .endOffset())
                .isEqualTo(end);
    }

    @Test
    void consumerSeesARewind() {
        Replica leader = replica(LEADER, 0, 50, EpochHistory.of(5, 0), CopyState.MIRRORED.rewound(EPOCH, 50));
        assertThat(leader.epochEnd(new EpochQuery(EPOCH, 6))).isEqualTo(new EpochQuery.Answer(ErrorCode.NONE, 5, 50));
    }

    @Test
    void latestOffsetHasTheEpochOfTheLastBatch() {
        assertThat(replica(LEADER, "0-50 3:0 5:20").offset(NOW, new OffsetQuery(EPOCH, OffsetQuery.Bound.LATEST, true)))
                .isEqualTo(new OffsetQuery.Answer(ErrorCode.NONE, 50, 5));
    }

    @Test
    void followerIsIncompleteWhileItTakesWhatItsLeaderHasCompacted() {
        ReplicaEvent answer = new ReplicaEvent.FetchAnswered(
                EPOCH,
                0,
                ErrorCode.NONE,
                EpochAndOffset.UNDEFINED,
                99,
                0,
                List.of(new ReplicaEvent.FetchedBatch(0, 4, 5, 0, 61)),
                new CompactedTo(40, Settlement.NONE, 0));
        assertThat(replica(FOLLOWER, "0-0").step(NOW, answer).list()).contains(new Effect.StoreCompleteFrom(40));
    }
}
