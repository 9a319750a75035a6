package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.FetchSessions.Outcome;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R4.30 to R4.33: how sessions open, continue, end and are evicted, and which of their partitions are read. */
@Tag("core")
class FetchSessionsTest {
    private static final TopicId TOPIC = new TopicId(1, 1);
    private static final FetchSession.Name A = new FetchSession.Name(TOPIC, "", 0);
    private static final FetchSession.Name B = new FetchSession.Name(TOPIC, "", 1);
    private static final FetchSession.Name C = new FetchSession.Name(TOPIC, "", 2);

    private int lastId;
    private final FetchSessions sessions = new FetchSessions(2, 3 * FetchSession.ROW_BYTES, () -> ++lastId);

    private static FetchSession.Row row(FetchSession.Name name, long offset) {
        return new FetchSession.Row(name, new FetchSession.Want(offset, 1 << 20, 0, -1, 0, 0, FetchAhead.OFF));
    }

    /** Takes the partitions to read and resolves the name of each. */
    private static List<FetchSession.Partition> look(FetchSession session) {
        List<FetchSession.Partition> dirty = session.takeDirty();
        dirty.forEach(partition -> session.found(partition, id(partition.name)));
        return dirty;
    }

    private static List<FetchSession.Name> dirty(FetchSession session) {
        return look(session).stream().map(partition -> partition.name).toList();
    }

    private static PartitionId id(FetchSession.Name name) {
        return new PartitionId(name.topicId(), name.partition());
    }

    private FetchSessions.Resolved request(int id, int epoch, boolean follower, FetchSession.Name... names) {
        List<FetchSession.Row> rows = Stream.of(names).map(name -> row(name, 0)).toList();
        FetchSessions.Resolved resolved = sessions.admit(sessions.resolve(id, epoch, follower, 0), rows, 0);
        if (resolved.session() != null) {
            resolved.session().update(rows, List.of(), new ArrayList<>());
        }
        return resolved;
    }

    /** X21. The budget is three rows. */
    @Test
    void consumersShareOneBudget() {
        int first = request(0, 0, false, A, B).session().id();
        assertThat(request(0, 0, false, A, B).outcome()).isEqualTo(Outcome.SESSIONLESS);
        FetchSession second = request(0, 0, false, A).session();
        assertThat(request(first, 1, false, A, B).outcome()).isEqualTo(Outcome.CONTINUED);
        assertThat(request(second.id(), 1, false, B))
                .isEqualTo(new FetchSessions.Resolved(Outcome.ID_NOT_FOUND, null, second));
        assertThat(request(first, 2, false, C).outcome()).isEqualTo(Outcome.CONTINUED);
        assertThat(request(0, 0, true, A, B, C).outcome()).as("a follower").isEqualTo(Outcome.OPENED);
    }

    /** X21. */
    @Test
    void longNamesAndGrownTablesCountForTheBudget() {
        FetchSession.Name large = new FetchSession.Name(TopicId.ZERO, "n".repeat(1_000), 0);
        assertThat(request(0, 0, false, large).outcome()).isEqualTo(Outcome.SESSIONLESS);
        FetchSession emptied = request(0, 0, false, A, B, C).session();
        emptied.update(List.of(), List.of(A, B, C), new ArrayList<>());
        assertThat(request(0, 0, false, A).outcome()).isEqualTo(Outcome.SESSIONLESS);
        assertThat(request(emptied.id(), 1, false, A).outcome()).isEqualTo(Outcome.CONTINUED);
    }

    @Test
    void r4_30_sessionContinuesWithTheNextEpoch() {
        FetchSessions.Resolved opened = sessions.resolve(0, 0, false, 0);
        assertThat(opened.outcome()).isEqualTo(Outcome.OPENED);
        int id = opened.session().id();
        assertThat(id).isPositive();
        FetchSessions.Resolved next = sessions.resolve(id, 1, false, 10);
        assertThat(next.outcome()).isEqualTo(Outcome.CONTINUED);
        assertThat(next.session()).isSameAs(opened.session());
        assertThat(sessions.resolve(id, 1, false, 20).outcome()).isEqualTo(Outcome.INVALID_EPOCH);
        assertThat(sessions.resolve(id, 3, false, 20).outcome()).isEqualTo(Outcome.INVALID_EPOCH);
        assertThat(sessions.resolve(id, 2, false, 20).outcome()).isEqualTo(Outcome.CONTINUED);
        assertThat(sessions.resolve(id + 7, 1, false, 20).outcome()).isEqualTo(Outcome.ID_NOT_FOUND);
        assertThat(sessions.resolve(0, 1, false, 20).outcome()).isEqualTo(Outcome.ID_NOT_FOUND);
    }

    @Test
    void r4_30_consumerCannotContinueAFollowersSession() {
        int id = sessions.resolve(0, 0, true, 0).session().id();
        assertThat(sessions.resolve(id, 1, false, 10).outcome()).isEqualTo(Outcome.ID_NOT_FOUND);
        assertThat(sessions.resolve(id, 1, true, 20).outcome()).isEqualTo(Outcome.CONTINUED);
    }

    @Test
    void newSessionIdsArePositiveAndUnused() {
        Iterator<Integer> chance = List.of(5, 5, 0, -3, 6).iterator();
        FetchSessions some = new FetchSessions(2, 0, chance::next);
        assertThat(some.resolve(0, 0, false, 0).session().id()).isEqualTo(5);
        assertThat(some.resolve(0, 0, false, 0).session().id()).isEqualTo(6);
    }

    @Test
    void r4_30_aFullFetchReplacesTheSessionItNames() {
        FetchSession old = sessions.resolve(0, 0, false, 0).session();
        FetchSessions.Resolved opened = sessions.resolve(old.id(), 0, false, 0);
        assertThat(opened.outcome()).isEqualTo(Outcome.OPENED);
        assertThat(opened.replaced()).isSameAs(old);
        assertThat(opened.session().id()).isNotEqualTo(old.id());
        assertThat(sessions.resolve(old.id(), 1, false, 0).outcome()).isEqualTo(Outcome.ID_NOT_FOUND);
        FetchSessions.Resolved closing = sessions.resolve(opened.session().id(), -1, false, 0);
        assertThat(closing.outcome()).isEqualTo(Outcome.SESSIONLESS);
        assertThat(closing.replaced()).isSameAs(opened.session());
        assertThat(closing.session().id()).isZero();
        assertThat(sessions.size()).isZero();
    }

    @Test
    void r4_30_theEpochCountsTheRequests() {
        FetchSession session = new FetchSession(5, false, 0);
        assertThat(session.nextEpoch()).isEqualTo(1);
        for (int i = 0; i < 3; i++) {
            session.advance(i);
        }
        assertThat(session.nextEpoch()).isEqualTo(4);
        assertThat(session.lastUsedMs()).isEqualTo(2);
    }

    @Test
    void r4_32_fullCacheEvictsOnlyIdleSessions() {
        FetchSession first = sessions.resolve(0, 0, false, 0).session();
        FetchSession second = sessions.resolve(0, 0, false, 10).session();
        assertThat(sessions.resolve(0, 0, false, 100).outcome()).isEqualTo(Outcome.SESSIONLESS);
        FetchSessions.Resolved later = sessions.resolve(0, 0, false, FetchSessions.EVICTION_MS + 11);
        assertThat(later.outcome()).isEqualTo(Outcome.OPENED);
        assertThat(later.replaced()).as("the longest idle").isSameAs(first);
        assertThat(sessions.resolve(second.id(), 1, false, FetchSessions.EVICTION_MS + 11)
                        .outcome())
                .isEqualTo(Outcome.CONTINUED);
    }

    @Test
    void r4_32_followersEvictConsumersButNotViceVersa() {
        FetchSession consumer = sessions.resolve(0, 0, false, 0).session();
        sessions.resolve(0, 0, true, 0);
        FetchSessions.Resolved follower = sessions.resolve(0, 0, true, 1);
        assertThat(follower.outcome()).isEqualTo(Outcome.OPENED);
        assertThat(follower.replaced()).isSameAs(consumer);
        assertThat(sessions.resolve(0, 0, true, 2).outcome()).isEqualTo(Outcome.SESSIONLESS);
        assertThat(sessions.resolve(0, 0, false, 2).outcome()).isEqualTo(Outcome.SESSIONLESS);
    }

    @Test
    void closingEndsThatSessionOnly() {
        FetchSession session = sessions.resolve(0, 0, false, 0).session();
        sessions.close(new FetchSession(session.id(), false, 0));
        assertThat(sessions.size()).isEqualTo(1);
        sessions.close(session);
        assertThat(sessions.size()).isZero();
    }

    @Test
    void r4_31_onlyChangedPartitionsAreRead() {
        FetchSession session = new FetchSession(5, false, 0);
        List<FetchSession.Partition> dropped = new ArrayList<>();
        assertThat(session.update(List.of(row(A, 1), row(B, 2)), List.of(), dropped))
                .hasSize(2);
        assertThat(dirty(session)).containsExactly(A, B);
        assertThat(dirty(session)).isEmpty();
        session.changed(id(B));
        session.changed(id(C));
        assertThat(dirty(session)).containsExactly(B);
        assertThat(session.update(List.of(row(A, 9)), List.of(), dropped)).isEmpty();
        assertThat(session.partition(A).want().offset()).isEqualTo(9);
        assertThat(dirty(session)).containsExactly(A);
    }

    @Test
    void r4_30_forgottenPartitionsAreRemoved() {
        FetchSession session = new FetchSession(5, false, 0);
        List<FetchSession.Partition> dropped = new ArrayList<>();
        session.update(List.of(row(A, 1), row(B, 2)), List.of(), dropped);
        FetchSession.Partition a = session.partition(A);
        session.update(List.of(), List.of(A, C), dropped);
        assertThat(dropped).containsExactly(a);
        assertThat(session.size()).isEqualTo(1);
        assertThat(dirty(session)).containsExactly(B);
        session.keepDirty(a);
        session.changed(id(A));
        assertThat(dirty(session)).isEmpty();
    }

    @Test
    void r4_24_partitionThatReturnedRecordsGoesLast() {
        FetchSession session = new FetchSession(5, false, 0);
        session.update(List.of(row(A, 1), row(B, 2), row(C, 3)), List.of(), new ArrayList<>());
        List<FetchSession.Partition> taken = look(session);
        session.changed(id(B));
        session.changed(id(C));
        session.keepDirty(taken.get(0));
        assertThat(dirty(session)).containsExactly(B, C, A);
    }

    @Test
    void r4_31_newHighWatermarkOrLogStartNeedsARow() {
        FetchSession session = new FetchSession(5, false, 0);
        session.update(List.of(row(A, 1)), List.of(), new ArrayList<>());
        FetchSession.Partition a = session.partition(A);
        assertThat(a.news(0, 0, 0)).isTrue();
        a.sent(10, 5, 2);
        assertThat(a.news(10, 5, 2)).isFalse();
        assertThat(a.news(11, 5, 2)).isTrue();
        assertThat(a.news(10, 6, 2)).isTrue();
        assertThat(a.news(10, 5, 3)).isTrue();
        a.sentError();
        assertThat(a.news(10, 5, 2)).as("after an error the next good answer").isTrue();
    }

    @Test
    void r4_31_followerLearnsTheHighWatermarkAgainAtANewPosition() {
        FetchSession session = new FetchSession(5, true, 0);
        session.update(List.of(row(A, 44)), List.of(), new ArrayList<>());
        session.partition(A).sent(45, 45, 0);

        session.update(List.of(row(A, 45)), List.of(), new ArrayList<>());

        assertThat(session.partition(A).news(45, 45, 0)).isTrue();
    }

    @Test
    void r4_32_sessionIsEvictedOnlyPastTheIdleLimit() {
        FetchSession old = sessions.resolve(0, 0, false, 0).session();
        sessions.resolve(0, 0, false, 1);
        assertThat(sessions.resolve(0, 0, false, FetchSessions.EVICTION_MS).outcome())
                .isEqualTo(Outcome.SESSIONLESS);
        assertThat(sessions.evictions()).isZero();
        assertThat(sessions.resolve(0, 0, false, FetchSessions.EVICTION_MS + 1).replaced())
                .isSameAs(old);
        assertThat(sessions.evictions()).isEqualTo(1);
        assertThat(sessions.size()).isEqualTo(2);
    }

    @Test
    void partitionsOfAllSessionsAreCounted() {
        sessions.resolve(0, 0, false, 0).session().update(List.of(row(A, 1), row(B, 2)), List.of(), new ArrayList<>());
        sessions.resolve(0, 0, true, 0).session().update(List.of(row(A, 1)), List.of(), new ArrayList<>());
        assertThat(sessions.partitions()).isEqualTo(3);
    }

    @Test
    void readerRegistersForChangesOnceUnlessThatFails() {
        FetchSession session = new FetchSession(5, false, 0);
        session.update(List.of(row(A, 1)), List.of(), new ArrayList<>());
        FetchSession.Partition partition = session.partition(A);
        assertThat(partition.takeWatch()).isTrue();
        assertThat(partition.takeWatch()).isFalse();
        partition.notWatched();
        assertThat(partition.takeWatch()).isTrue();
        assertThat(session.partitions()).containsExactly(partition);
    }

    @Test
    void r4_31_unacknowledgedAnswersAreSentAgain() {
        FetchSession session = new FetchSession(5, false, 0);
        List<FetchSession.Partition> dropped = new ArrayList<>();
        session.update(List.of(row(A, 1), row(B, 2), row(C, 3)), List.of(), dropped);
        session.takeDirty().forEach(session::unread);
        session.update(List.of(row(B, 4)), List.of(C), dropped);
        assertThat(dirty(session)).containsExactly(B, A);
        session.update(List.of(), List.of(), dropped);
        assertThat(dirty(session)).as("nothing was sent").isEmpty();
    }

    @Test
    void r4_31_followerHasTwoRequestsToAcknowledgeAnAnswer() {
        FetchSession session = new FetchSession(5, true, 0);
        List<FetchSession.Partition> dropped = new ArrayList<>();
        session.update(List.of(row(A, 1)), List.of(), dropped);
        session.takeDirty().forEach(session::unread);
        session.update(List.of(), List.of(), dropped);
        assertThat(dirty(session)).isEmpty();
        session.update(List.of(), List.of(), dropped);
        assertThat(dirty(session)).containsExactly(A);
    }

    @Test
    void r4_33_recreatedTopicStartsAfreshUnderItsName() {
        FetchSession session = new FetchSession(5, false, 0);
        FetchSession.Name name = new FetchSession.Name(TopicId.ZERO, "t", 0);
        session.update(List.of(row(name, 1)), List.of(), new ArrayList<>());
        FetchSession.Partition partition = session.takeDirty().get(0);
        PartitionId before = id(A);
        PartitionId after = new PartitionId(new TopicId(2, 2), 0);
        session.found(partition, before);
        partition.takeWatch();
        partition.takeTold();
        partition.sent(10, 5, 0);
        session.found(partition, before);
        assertThat(partition.takeWatch()).isFalse();

        session.found(partition, after);
        assertThat(partition.takeWatch()).isTrue();
        assertThat(partition.takeTold()).isTrue();
        assertThat(partition.news(10, 5, 0)).isTrue();
        session.changed(before);
        assertThat(session.takeDirty()).isEmpty();
        session.changed(after);
        assertThat(session.takeDirty()).containsExactly(partition);
    }
}
