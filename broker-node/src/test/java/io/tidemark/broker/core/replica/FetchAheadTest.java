package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.ReplicaEvent.FetchAnswered;
import io.tidemark.broker.core.replica.ReplicaEvent.FetchedBatch;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules of a follower that fetches while it syncs (B50). Both logs begin with ten records of epoch 4. */
@Tag("core")
class FetchAheadTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);
    private static final MonoTime NOW = new MonoTime(1_000);
    private static final List<Integer> BOTH = List.of(1, 2);
    private static final int EPOCH = 5;
    private static final int OLD = 4;
    private static final int MIB = 1 << 20;

    private Replica follower = replica(2, BOTH);

    private static Replica replica(int broker, List<Integer> isr) {
        Replica replica =
                new Replica(ID, ReplicaSettings.defaults(broker), 0, 10, 0, EpochHistory.of(OLD, 0), LogFacts.NONE);
        PartitionState state = PartitionState.created(ID, BOTH, isr, 1).withCopy(CopyState.NONE, EPOCH);
        replica.step(NOW, new ReplicaEvent.MetadataChanged(state, Map.of(), 0));
        return replica;
    }

    private static FetchAnswered answer(long offset, long highWatermark, long logStart, FetchedBatch... batches) {
        return new FetchAnswered(
                EPOCH, offset, ErrorCode.NONE, EpochAndOffset.UNDEFINED, highWatermark, logStart, List.of(batches));
    }

    private static FetchedBatch batch(long base, long last, int epoch) {
        return new FetchedBatch(base, last, epoch, 0, 100);
    }

    private void receive(long offset, int bytes) {
        follower.step(NOW, answer(offset, 0, 0, new FetchedBatch(offset, offset, OLD, 0, bytes)));
    }

    private void synced(long end) {
        follower.step(NOW, new ReplicaEvent.Written(end));
    }

    /** Returns the fetch offset and the written end; null if the follower does not fetch. */
    private List<Long> position() {
        FetchPosition position = follower.fetchPosition(NOW, true);
        return position == null ? null : List.of(position.offset(), position.writtenEnd());
    }

    @ParameterizedTest
    @CsvSource({"0, false", "500, false", "501, true", "10000, true"})
    void onlySlowSyncsAreWorthIt(long syncMicros, boolean pays) {
        assertThat(FetchAhead.pays(syncMicros, 9)).isEqualTo(pays);
        assertThat(FetchAhead.pays(syncMicros, 10)).isTrue();
    }

    @Test
    void fetchOffsetStaysTheSyncedEnd() {
        receive(10, 100);
        receive(11, 100);
        assertThat(position()).containsExactly(10L, 12L);
        assertThat(follower.fetchPosition(NOW, false)).isNull();

        synced(11);
        assertThat(position()).containsExactly(11L, 12L);
        synced(12);
        assertThat(position()).containsExactly(12L, 12L);
    }

    @Test
    void followerOutsideTheIsrWaitsForItsSync() {
        follower = replica(2, List.of(1));
        receive(10, 100);
        assertThat(position()).isNull();

        synced(11);
        assertThat(position()).containsExactly(11L, FetchAhead.OFF);
    }

    @Test
    void bothEndsMustLieInOneEpoch() {
        receive(10, 100);
        follower.step(NOW, answer(11, 0, 0, batch(11, 11, EPOCH), batch(12, 12, EPOCH)));
        assertThat(position()).isNull();
        synced(11);
        assertThat(position()).isNull();

        synced(12);
        assertThat(position()).containsExactly(12L, 13L);
        assertThat(follower.fetchPosition(NOW, true).lastFetchedEpoch()).isEqualTo(EPOCH);
    }

    @Test
    void limitCountsOnlyTheBytesThatAreNotSynced() {
        for (long offset = 10; offset < 14; offset++) {
            assertThat(position()).isNotNull();
            receive(offset, MIB);
        }
        assertThat(position()).isNull();

        synced(11);
        assertThat(position()).containsExactly(11L, 14L);
        for (long offset = 14; offset < 30; offset++) {
            receive(offset, MIB);
            synced(offset);
            assertThat(position()).containsExactly(offset, offset + 1);
        }
    }

    @Test
    void highWatermarkAndLogStartMoveThoughRecordsAreAlwaysUnsynced() {
        receive(10, 100);
        follower.step(NOW, answer(11, 12, 11, batch(11, 11, OLD)));
        synced(11);
        assertThat(follower.highWatermark()).isEqualTo(11);
        assertThat(follower.logStart()).isEqualTo(11);

        synced(12);
        assertThat(follower.highWatermark()).isEqualTo(12);
    }

    static Stream<Named<FetchAnswered>> answersThatDoMoreThanAppend() {
        CompactedTo compacted = new CompactedTo(30, new Settlement(25, 25), 25);
        FetchedBatch thinned = new FetchedBatch(12, 14, OLD, 0, 100, FetchedBatch.Shape.THINNED);
        EpochAndOffset none = EpochAndOffset.UNDEFINED;
        return Stream.of(
                Named.of(
                        "a divergence",
                        new FetchAnswered(EPOCH, 10, ErrorCode.NONE, new EpochAndOffset(OLD, 5), 0, 0, List.of())),
                Named.of(
                        "out of range",
                        new FetchAnswered(EPOCH, 10, ErrorCode.OFFSET_OUT_OF_RANGE, none, 0, 0, List.of())),
                Named.of(
                        "damaged batches",
                        new FetchAnswered(EPOCH, 12, ErrorCode.UNKNOWN_SERVER_ERROR, none, 0, 0, List.of())),
                Named.of("a batch around the end", answer(12, 0, 0, batch(11, 12, OLD))),
                Named.of("an earlier epoch", answer(12, 0, 0, batch(12, 12, OLD - 1))),
                Named.of("a gap", answer(13, 0, 0, batch(13, 13, OLD))),
                Named.of("old and new records", answer(10, 0, 0, batch(10, 11, OLD), batch(12, 12, OLD))),
                Named.of("thinned batches", answer(12, 30, 0, thinned)),
                Named.of(
                        "a purged log",
                        new FetchAnswered(
                                EPOCH, 12, ErrorCode.NONE, none, 30, 0, List.of(batch(12, 12, OLD)), compacted)));
    }

    @ParameterizedTest
    @MethodSource("answersThatDoMoreThanAppend")
    void answerThatDoesMoreThanAppendIsDroppedAndAskedForAgainAfterTheSync(FetchAnswered answer) {
        follower.step(NOW, answer(10, 0, 0, batch(10, 11, OLD)));

        assertThat(follower.step(NOW, answer).list()).isEmpty();
        assertThat(position()).isNull();

        synced(12);
        assertThat(position()).containsExactly(12L, FetchAhead.AGAIN);
        receive(12, 100);
        assertThat(position()).containsExactly(12L, 13L);
    }

    @Test
    void repeatedAnswerChangesNothing() {
        receive(10, 100);
        receive(10, 100);

        assertThat(position()).containsExactly(10L, 11L);
    }

    @Test
    void incompleteLogWaitsForItsSync() {
        follower.step(NOW, answer(10, 30, 0, new FetchedBatch(10, 14, OLD, 0, 100, FetchedBatch.Shape.THINNED)));

        assertThat(position()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"-1, 4", "0, 4", "4, 4", "7, 7", "10, 10", "11, 4"})
    void leaderReadsFromTheWrittenEndAndCommitsOnlyTheFetchOffset(long writtenEnd, long readFrom) {
        Replica leader = replica(1, BOTH);
        FetchPosition position = new FetchPosition(1, EPOCH, 4, OLD, 0, 0, writtenEnd);

        ReadVerdict verdict = leader.read(NOW, LeaderProbe.fetchAt(2, position, new SessionClock()), new Effects());

        assertThat(verdict instanceof ReadVerdict.Continues next ? next.from() : 4)
                .isEqualTo(readFrom);
        assertThat(leader.highWatermark()).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void followerStaysInTheIsrUnderSteadyLoadAsLongAsItsSyncsEnd(boolean syncsEnd, int shrinks) {
        Replica leader = replica(1, BOTH);
        SessionClock clock = new SessionClock();
        long proposals = 0;
        for (int second = 1; second < 100; second++) {
            MonoTime now = new MonoTime(NOW.ms() + 1_000L * second);
            leader.step(
                    now,
                    new ReplicaEvent.ProduceRequested(second, (short) 0, Long.MAX_VALUE, 1, ProducerVerdict.FRESH));
            long end = leader.stagedEnd();
            leader.step(now, new ReplicaEvent.Written(end));
            clock.fetched(now.ms(), -1);
            FetchPosition position = new FetchPosition(1, EPOCH, syncsEnd ? end - 3 : 8, -1, 0, 0, end - 1);
            leader.read(now, LeaderProbe.fetchAt(2, position, clock), new Effects());
            proposals += leader.step(now, new ReplicaEvent.Tick()).list().stream()
                    .filter(Effect.SendAlter.class::isInstance)
                    .count();
        }

        assertThat(proposals).isEqualTo(shrinks);
    }
}
