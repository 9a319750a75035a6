package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R3.26: the leader deletes records at once, and answers when no crash can bring them back. */
@Tag("core")
class DeletionScenariosTest {
    private static final long TIMEOUT_MS = 10_000;

    /** Broker 1 leads, 2 and 3 are in sync, and all ten records are committed. */
    private final World world =
            new World(1, 1, 2, 3).with(1, "0..9@0", 10).with(2, "0..9@0", 10).with(3, "0..9@0", 10);

    private long token = 1_000_000;

    DeletionScenariosTest() {
        world.publish(world.state(1, 1, 1, List.of(1, 2, 3)));
        world.catchUp(2);
        world.catchUp(3);
    }

    private long giveUp(int broker, long offset) {
        token++;
        world.at(broker).step(world.now, new ReplicaEvent.RecordsGivenUp(token, offset, world.now + TIMEOUT_MS));
        return token;
    }

    private Effect.RecordsDeleted answer(int broker, long asked) {
        return world.at(broker).deletions.get(asked);
    }

    private void done(long asked, long lowWatermark) {
        assertThat(answer(1, asked)).isEqualTo(new Effect.RecordsDeleted(asked, ErrorCode.NONE, lowWatermark));
    }

    /** The follower's broker is fenced and has left the ISR. */
    private void away(int follower) {
        world.active(follower, false);
        world.publish(world.state(1, 1, 2, List.of(1, 2)), 1, 2);
    }

    private Explanation.Absence absence(int follower) {
        return world.at(1).replica.explain(new MonoTime(world.now)).leadership().followers().stream()
                .filter(other -> other.broker() == follower)
                .findFirst()
                .orElseThrow()
                .absence();
    }

    /** Two fetches: the first brings the leader's log start, the second reports the follower's own. */
    private void hearAndTell(int follower) {
        world.fetch(follower);
        world.fetch(follower);
    }

    @Test
    void deletionIsAnsweredOnceEveryReplicaHasDeleted() {
        long asked = giveUp(1, 4);
        assertThat(world.at(1).replica.logStart()).isEqualTo(4);
        assertThat(world.consume(1, 3).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(world.consume(1, 4).error()).isEqualTo(ErrorCode.NONE);
        hearAndTell(2);
        assertThat(answer(1, asked)).as("3 has not heard of it").isNull();
        world.fetch(3);
        assertThat(world.at(3).replica.logStart()).isEqualTo(4);
        assertThat(answer(1, asked)).as("3 has not said so").isNull();
        world.fetch(3);
        done(asked, 4);
    }

    @Test
    void deletionDoesNotWaitForAFencedBroker() {
        away(3);
        long asked = giveUp(1, -1);
        hearAndTell(2);
        done(asked, 10);
        assertThat(world.at(1).replica.logStart()).as("-1 is the mark").isEqualTo(10);
    }

    @Test
    void deletionStopsWaitingWhenABrokerIsFenced() {
        long asked = giveUp(1, 4);
        hearAndTell(2);
        away(3);
        done(asked, 4);
    }

    /** After a power failure each replica starts at its checkpointed log start, so only that one counts. */
    @Test
    void replicaCountsOnlyOnceItsLogStartIsDurable() {
        world.at(1).storesAtOnce = false;
        world.at(3).storesAtOnce = false;
        long asked = giveUp(1, 4);
        hearAndTell(2);
        hearAndTell(3);
        assertThat(world.at(3).replica.logStart()).isEqualTo(4);
        assertThat(world.ask(3).position().logStart())
                .as("what 3 tells its leader")
                .isZero();
        world.at(3).step(world.now, new ReplicaEvent.LogStartStored(4));
        world.fetch(3);
        assertThat(answer(1, asked)).as("the leader's own start is not stored").isNull();
        world.at(1).step(world.now, new ReplicaEvent.LogStartStored(4));
        done(asked, 4);
    }

    /** The replica is in the ELR: if the others were gone, it would lead again with all records. */
    @Test
    void deletionWaitsForAFencedReplicaInTheElr() {
        world.active(3, false);
        world.publish(world.state(3, 1, 1, 2, List.of(1, 2), 3), 1, 2);
        long asked = giveUp(1, 4);
        hearAndTell(2);
        assertThat(answer(1, asked)).as("3 has not heard of it").isNull();
        world.active(3, true);
        world.publishBrokers(1);
        hearAndTell(3);
        done(asked, 4);
    }

    @Test
    void returningReplicaJoinsOnceItsLogStartIsDurable() {
        away(3);
        long asked = giveUp(1, 4);
        hearAndTell(2);
        done(asked, 4);
        world.at(3).storesAtOnce = false;
        world.active(3, true);
        world.publishBrokers(1);
        hearAndTell(3);
        assertThat(world.at(3).replica.logStart()).isEqualTo(4);
        assertThat(world.at(1).takeAlter()).as("3 would bring the records back").isNull();
        assertThat(absence(3)).isEqualTo(Explanation.Absence.KEEPS_DELETED);
        world.at(3).step(world.now, new ReplicaEvent.LogStartStored(4));
        world.fetch(3);
        assertThat(world.at(1).takeAlter().request().isr()).hasSize(3);
    }

    /**
     * The new leader has answered no deletion itself: its own log start shows what earlier leaders may have answered.
     */
    @Test
    void newLeaderAdmitsNoReplicaThatKeepsDeletedRecords() {
        away(3);
        long asked = giveUp(1, 4);
        hearAndTell(2);
        done(asked, 4);
        world.active(3, true);
        world.at(3).storesAtOnce = false;
        world.publish(world.state(2, 2, 3, List.of(1, 2)));
        hearAndTell(3);
        assertThat(world.at(2).takeAlter()).isNull();
        world.at(3).step(world.now, new ReplicaEvent.LogStartStored(4));
        world.fetch(3);
        assertThat(world.at(2).takeAlter()).isNotNull();
    }

    /**
     * The leader's log starts at 8 and its history no longer has epoch 0, but the follower still has 4 to 7 of epoch 0.
     */
    @Test
    void replicaJoinsOnlyWithTheLogStartOfItsLeader() {
        World other = new World(1, 1, 2, 3).with(2, "0..3@0 4..9@1", 10).with(3, "0..9@0", 4);
        ModelLog leader = ModelLog.of("0..3@0 4..9@1");
        leader.start(8);
        other.restart(1, leader, 10, 14);
        other.publish(other.state(1, 2, 1, List.of(1, 2)));
        Node follower = other.at(3);
        follower.storesAtOnce = false;
        for (int i = 0; i < 5; i++) {
            other.fetch(3);
        }
        assertThat(follower.end()).isEqualTo(10);
        assertThat(other.at(1).takeAlter()).isNull();
        follower.step(other.now, new ReplicaEvent.LogStartStored(8));
        other.fetch(3);
        assertThat(other.at(1).takeAlter()).isNotNull();
    }

    /** A log start that was stored before a truncation is not valid for the log after it. */
    @Test
    void logStartLoweredByTruncationIsStoredAgain() {
        long asked = giveUp(1, 8);
        hearAndTell(2);
        hearAndTell(3);
        done(asked, 8);
        Node follower = world.at(2);
        follower.storesAtOnce = false;
        follower.log.truncate(6);
        follower.step(world.now, new ReplicaEvent.LogTruncated(6, 6, follower.log.epochs()));
        assertThat(world.ask(2).position().logStart()).isEqualTo(6);
        follower.log.truncateFully(9);
        follower.effects.clear();
        follower.step(world.now, new ReplicaEvent.LogTruncated(9, 9, follower.log.epochs()));
        assertThat(world.ask(2).position().logStart()).isEqualTo(6);
        assertThat(follower.effects).contains(new Effect.StoreLogStart(9));
        follower.step(world.now, new ReplicaEvent.LogStartStored(9));
        assertThat(world.ask(2).position().logStart()).isEqualTo(9);
    }

    /** The deletion of the segments makes the log start durable, so no checkpoint is needed. */
    @Test
    void followersDeleteWhatRetentionDeletesAtTheLeader() {
        world.at(1).step(world.now, new ReplicaEvent.Watch(77, true));
        world.at(1).effects.clear();
        world.at(1).step(world.now, new ReplicaEvent.LogStartMoved(5));
        assertThat(world.at(1).effects)
                .as("followers that wait are told")
                .singleElement()
                .isInstanceOf(Effect.Notify.class);
        long asked = giveUp(1, 5);
        assertThat(answer(1, asked)).isNull();
        hearAndTell(2);
        hearAndTell(3);
        assertThat(answer(1, asked)).as("the leader still has the files").isNull();
        world.at(1).step(world.now, new ReplicaEvent.LogStartStored(5));
        done(asked, 5);
        assertThat(world.at(2).replica.logStart()).isEqualTo(5);
    }

    @Test
    void repeatedDeletionIsAnsweredAtOnce() {
        long first = giveUp(1, 4);
        hearAndTell(2);
        hearAndTell(3);
        done(first, 4);
        long again = giveUp(1, 2);
        done(again, 4);
        assertThat(world.at(1).replica.logStart()).isEqualTo(4);
    }

    @Test
    void onlyCommittedRecordsCanBeDeletedAndOnlyAtTheLeader() {
        world.produce(1, 1, "not exposed yet");
        assertThat(answer(1, giveUp(1, 11)).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(answer(1, giveUp(1, -2)).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(answer(2, giveUp(2, 4)).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(world.at(1).replica.logStart()).isZero();
    }

    @Test
    void deletionTimesOut() {
        long asked = giveUp(1, 4);
        world.fetch(2);
        world.fetch(3);
        world.passTicking(1, TIMEOUT_MS - 1);
        assertThat(answer(1, asked)).isNull();
        world.passTicking(1, 1);
        assertThat(answer(1, asked).error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void deletionFailsWhenTheLeaderIsReplaced() {
        long asked = giveUp(1, 4);
        world.publish(world.state(2, 2, 2, List.of(1, 2, 3)));
        assertThat(answer(1, asked).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
}
