package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * R4.10: a follower connects again whenever its loops change their threads, and the leader may read the first fetch of
 * an abandoned connection after that of the next. Here both followers have the leader's only record.
 */
@Tag("core")
class AbandonedSessionsTest {
    private final World world =
            new World(3, 1, 2, 3).with(1, "", 0).with(2, "", 0).with(3, "", 0);
    private final SessionClock inUse = new SessionClock();
    private World.Request withoutRecord;
    private World.Request withRecord;

    @BeforeEach
    void replicateOneRecord() {
        world.publish(world.state(1, 0, 0, List.of(1, 2, 3)));
        world.catchUp(2);
        world.catchUp(3);
        world.append(1, 1);
        withoutRecord = world.ask(2);
        world.fetch(2);
        world.fetch(3);
        withRecord = world.ask(2);
    }

    @Test
    void r4_10_markAdvancesIfTheLateFetchComesFirst() {
        abandon(says(new SessionClock(), withoutRecord));
        says(inUse, withRecord);
        world.fetch(3);

        assertThat(world.at(1).mark()).isEqualTo(1);
    }

    @Test
    void r4_10_markAdvancesAlthoughALateFetchHidAnAcknowledgement() {
        says(inUse, withRecord);
        SessionClock late = says(new SessionClock(), withoutRecord);
        world.fetch(3);
        abandon(late);
        goesOn(inUse);
        world.passTicking(1, 50);

        assertThat(world.at(1).mark()).isEqualTo(1);
    }

    @Test
    void r4_10_sessionInUseCountsWhenTheLateOneHasEnded() {
        says(inUse, withRecord);
        abandon(says(new SessionClock(), withoutRecord));
        goesOn(inUse);
        world.fetch(3);

        assertThat(world.at(1).mark()).isEqualTo(1);
    }

    @Test
    void r4_10_sessionsWithoutAConnectionDoNotDisplaceTheOneInUse() {
        for (int i = 0; i < 3; i++) {
            goesOn(says(new SessionClock(), withoutRecord)).disconnected();
        }
        says(inUse, withRecord);
        says(new SessionClock(), withoutRecord).disconnected();
        says(new SessionClock(), withoutRecord).disconnected();
        goesOn(inUse);
        world.fetch(3);

        assertThat(world.at(1).mark()).isEqualTo(1);
    }

    /** Follower 2 fetches in that session without naming the partition. */
    private SessionClock goesOn(SessionClock session) {
        session.fetched(++world.now, withRecord.brokerEpoch());
        return session;
    }

    private SessionClock says(SessionClock session, World.Request request) {
        FetchPosition at = request.position();
        Fetch fetch = new Fetch.OfFollower(
                2, at.leaderEpoch(), at.offset(), at.lastFetchedEpoch(), at.logStart(), goesOn(session), true);
        world.at(1).read(world.now, fetch);
        return session;
    }

    private void abandon(SessionClock session) {
        session.disconnected();
        world.at(1).step(world.now, new ReplicaEvent.SessionLeft(session));
    }
}
