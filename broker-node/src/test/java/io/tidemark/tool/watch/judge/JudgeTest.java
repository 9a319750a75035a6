package io.tidemark.tool.watch.judge;

import static io.tidemark.tool.watch.judge.Course.SAFE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Producer;
import io.tidemark.tool.watch.judge.StoredLog.Type;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each mistake gets its finding, and each course that only looks like one gets none. */
@Tag("core")
class JudgeTest {
    private static final Producer HASTY = new Producer("shop", "", 1, -1, null, 0);
    private static final Producer PLAIN = new Producer("shop", "librdkafka", -1, -1, null, 0);
    private static final Producer ATOMIC = new Producer("bank", "", -1, 9, "bank-1", 0);

    private static Arguments row(String name, UnaryOperator<Course> course, String finding) {
        return Arguments.of(name, course, finding);
    }

    private static Course reading(Course course) {
        return course.join("books", -1).write(SAFE, 10).deliver(0, 10).commit(10);
    }

    private static Course stop(Course course, long ms) {
        course.stopped.add(Range.closedOpen(course.nowMs, course.nowMs + ms));
        return course.later(ms);
    }

    static Stream<Arguments> courses() {
        return Stream.of(
                row("a prompt client", c -> c.write(SAFE, 9).failOver(0, 0).write(SAFE, 9), null),
                row("no client", c -> c, "unseen: no client has written"),
                row("acks=1 without harm", c -> c.write(HASTY, 9), "acks: shop writes with acks=1, so a failover can"),
                row(
                        "acks=1, overwritten",
                        c -> c.write(HASTY, 9).failOver(3, 0).write(HASTY, 9),
                        "and 3 acknowledged records were truncated: set acks=all"),
                row(
                        "acks=1, behind the end",
                        c -> c.write(HASTY, 9).failOver(1, 0),
                        "and 1 acknowledged record was truncated"),
                row(
                        "acks=all, truncated",
                        c -> c.write(SAFE, 9).failOver(2, 0).write(SAFE, 9),
                        "lost: shop writes with acks=all, but 2"),
                row(
                        "a retry without idempotence",
                        c -> c.write(PLAIN, 9).store(PLAIN, c.lastId()),
                        "no idempotence, and 1 record was stored again with the same key: set enable.idempotence"),
                row(
                        "a retry by the application",
                        c -> c.write(SAFE, 9).store(SAFE, 2).store(SAFE, 2),
                        "resent: shop is idempotent, but 2 records"),
                row(
                        "refused twice, and sent again",
                        c -> c.write(SAFE, 3).refuse(SAFE, 50).refuse(SAFE, 50).store(SAFE, 50),
                        null),
                row(
                        "refused twice, and given up",
                        c -> c.write(SAFE, 3).refuse(SAFE, 50).refuse(SAFE, 50),
                        "refused: shop gave up 1 record that a broker had refused with NOT_ENOUGH_REPLICAS"),
                row(
                        "refused, and then killed",
                        c -> stop(c.write(SAFE, 3).refuse(SAFE, 50).later(5), 100),
                        null),
                row(
                        "a wait for a silent broker",
                        c -> c.write(SAFE, 9).failOver(0, 40_000).later(28_000).write(SAFE, 9),
                        "waited 30.1 s for the silent broker 1, although the cluster was unavailable for only 2.0 s: lower request.timeout.ms, which is 30000"),
                row(
                        "a long backoff",
                        c -> c.write(SAFE, 9).failOver(0, 0).later(9_000).write(SAFE, 9),
                        "waited: shop added 9.1 s to the 2.0 s"),
                row(
                        "a client that never writes again",
                        c -> c.write(SAFE, 9).failOver(0, 0).later(60_000),
                        "waited: shop wrote nothing in the"),
                row(
                        "a client that had finished",
                        c -> c.write(SAFE, 9).later(3_000).failOver(0, 0).later(60_000),
                        null),
                row(
                        "a pause without a fault",
                        c -> c.write(SAFE, 9).later(20_000).write(SAFE, 9),
                        null),
                row(
                        "a slow rhythm",
                        c -> c.write(SAFE, 9)
                                .later(20_000)
                                .write(SAFE, 1)
                                .later(200)
                                .failOver(0, 0)
                                .later(18_000)
                                .write(SAFE, 1),
                        null),
                row(
                        "a program that a step had stopped",
                        c -> stop(c.write(SAFE, 9).failOver(0, 0), 9_000)
                                .later(9_000)
                                .write(SAFE, 1),
                        null),
                row(
                        "a transaction that stays open",
                        c -> c.write(ATOMIC, 2).later(9_000),
                        "open-transaction: bank left 1 transaction open for up to 9.0 s"),
                row("a transaction in progress", c -> c.write(ATOMIC, 2).later(1_000), null),
                row(
                        "a transaction that timed out",
                        c -> c.write(ATOMIC, 2).later(60_000).append(Type.ABORT, ATOMIC, null),
                        "open-transaction: bank left 1"),
                row(
                        "a late abort by the client",
                        c -> c.write(ATOMIC, 2)
                                .later(9_000)
                                .see(new Sighting.Abort("bank-1"))
                                .append(Type.ABORT, ATOMIC, null),
                        null),
                row(
                        "a copy that was aborted",
                        c -> c.store(ATOMIC, 1)
                                .append(Type.ABORT, ATOMIC, null)
                                .store(ATOMIC, 1)
                                .append(Type.COMMIT, ATOMIC, null),
                        null),
                row(
                        "a group that reads all",
                        c -> reading(c).write(SAFE, 5).deliver(10, 15).commit(15),
                        null),
                row(
                        "a seek to the end",
                        c -> reading(c).write(SAFE, 5).deliver(14, 15).commit(15),
                        "skipped: group books skipped 4 records that no broker had sent it, first in pay-0 at offset 10: go on at"),
                row("a commit ahead", c -> reading(c).write(SAFE, 5).commit(15), "skipped 5 records"),
                row(
                        "a late start at the end",
                        c -> c.write(SAFE, 5)
                                .join("books", -1)
                                .write(SAFE, 1)
                                .deliver(5, 6)
                                .commit(6),
                        "had no committed offset, and skipped 5 records that no broker had sent it, first in pay-0 at offset 0: set auto.offset.reset=earliest"),
                row(
                        "a jump over aborted records",
                        c -> reading(c)
                                .write(ATOMIC, 2)
                                .append(Type.ABORT, ATOMIC, null)
                                .write(SAFE, 1)
                                .deliver(13, 14)
                                .commit(14),
                        null),
                row(
                        "a fetch that died with its broker",
                        c -> reading(c)
                                .write(SAFE, 1)
                                .failOver(0, 0)
                                .write(SAFE, 1)
                                .deliver(11, 12)
                                .commit(12),
                        null),
                row(
                        "a seek after a failover",
                        c -> reading(c)
                                .write(SAFE, 1)
                                .failOver(0, 0)
                                .write(SAFE, 4)
                                .deliver(14, 15)
                                .commit(15),
                        "skipped 3 records"),
                row(
                        "a group that has stopped",
                        c -> reading(c)
                                .write(SAFE, 4)
                                .deliver(10, 14)
                                .failOver(0, 0)
                                .write(SAFE, 9),
                        "behind: group books had not committed 4 records"),
                row(
                        "a group that never commits",
                        c -> c.join("books", -1)
                                .write(SAFE, 4)
                                .deliver(0, 4)
                                .failOver(0, 0)
                                .write(SAFE, 1),
                        "behind: group books has read 4 records and committed none"),
                row(
                        "more traffic than room",
                        c -> reading(c)
                                .write(SAFE, 4)
                                .later(900)
                                .see(new Sighting.Missed(2_000))
                                .failOver(0, 0)
                                .write(SAFE, 1),
                        "unseen: the brokers had more requests"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("courses")
    void courseHasExactlyItsFinding(String name, UnaryOperator<Course> course, String finding) {
        List<String> findings = course.apply(new Course()).findings();
        assertThat(findings).hasSize(finding == null ? 0 : 1).allMatch(words -> words.contains(finding), finding + "");
    }

    /** It has written to other partitions during the failover, and only then turns to the former leader. */
    @Test
    void waitForASilentBrokerCountsAlsoIfItBeginsAfterTheFailover() {
        Course course = new Course()
                .write(SAFE, 9)
                .failOver(0, 20_000)
                .write(SAFE, 1)
                .later(18_000)
                .write(SAFE, 9);
        assertThat(course.findings())
                .singleElement()
                .asString()
                .contains("waited 18.1 s for the silent broker 1, although other brokers");
    }

    @Test
    void slowReturnOfAGroupAfterAKillIsExplained() {
        Course course =
                reading(new Course()).write(SAFE, 1).deliver(10, 11).commit(11).write(SAFE, 1);
        WatchReport report =
                stop(course, 3_000).later(27_000).deliver(11, 12).commit(12).report();
        assertThat(report.findings()).isEmpty();
        assertThat(report.limits())
                .anyMatch(note -> note.contains("took 27.0 s more") && note.contains("session.timeout.ms"));
    }

    @Test
    void waitIsSplitBetweenClusterAndClient() {
        Wait wait = new Course()
                .write(SAFE, 9)
                .failOver(0, 10_000)
                .later(1_400)
                .write(SAFE, 1)
                .report()
                .writers()
                .getFirst()
                .longestWait();
        assertThat(wait.words()).isEqualTo("3.5 s (cluster 2.0 s, client 1.5 s)");
    }

    @Test
    void groupHasItsLagAndTheRecordsThatItGotAgain() {
        Course course = reading(new Course())
                .write(SAFE, 20)
                .deliver(10, 18)
                .failOver(0, 0)
                .later(498);
        WatchReport.Group group =
                course.deliver(10, 30).commit(30).report().groups().getFirst();
        assertThat(List.of(group.records(), group.readAgain(), group.mostLag(), group.caughtUpMs()))
                .containsExactly(30L, 8L, 20L, 2_501L);
    }

    @Test
    void groupsWithOneClientIdAreNotToldApart() {
        WatchReport report =
                reading(new Course().join("audit", -1)).deliver(0, 10).report();
        assertThat(report.groups()).extracting(WatchReport.Group::readAgain).containsExactly(null, null);
        assertThat(report.limits()).anyMatch(limit -> limit.contains("its own client.id"));
    }

    /** Java's client numbers its producers if they have no client.id. */
    @Test
    void producerThatIsMadeAnewIsNotBlamed() {
        Course course = new Course()
                .write(new Producer("producer-1", "apache-kafka-java", -1, 7, null, 30_000), 9)
                .failOver(0, 0)
                .write(new Producer("producer-2", "apache-kafka-java", -1, 8, null, 30_000), 600);
        assertThat(course.findings()).isEmpty();
    }

    @Test
    void recordsThatWereFetchedBeforeTheWatchAreNotSkipped() {
        Place backlog = new Place("pay", 1);
        Course course = reading(new Course())
                .see(new Sighting.Commit("reader", "books", backlog, 100, 1, null))
                .later(5_000)
                .see(new Sighting.Commit("reader", "books", backlog, 200, 1, null));
        assertThat(course.findings()).isEmpty();
    }

    @Test
    void commitThatDiedWithItsCoordinatorLeavesNoGroupBehind() {
        Course course = reading(new Course()).write(SAFE, 4).deliver(10, 14).later(3_000);
        assertThat(course.failOver(0, 0).join("books", 14).later(60_000).findings())
                .isEmpty();
    }

    @Test
    void refusedRecordThatWasStoredAndPurgedIsNotGivenUp() {
        Course course = new Course().write(SAFE, 3).refuse(SAFE, 50).store(SAFE, 50);
        assertThat(course.purge().write(SAFE, 3).findings()).isEmpty();
    }

    @Test
    void refusalAfterAKillIsNotGivenUp() {
        Course course = new Course().write(SAFE, 3);
        course.stopped.add(Range.closedOpen(course.nowMs, course.nowMs + 3_000));
        assertThat(course.later(500)
                        .refuse(SAFE, 50)
                        .later(2_500)
                        .write(SAFE, 3)
                        .findings())
                .isEmpty();
    }

    @Test
    void idleClientIsNotBlamedForARecordWithAnOldTimestamp() {
        Course course = new Course().write(SAFE, 9).later(20_000).failOver(0, 0);
        course.ageMs = 60_000;
        course.write(SAFE, 1).ageMs = 0;
        assertThat(course.write(SAFE, 9).findings()).isEmpty();
    }

    @Test
    void groupOfOtherTopicsIsNotBlamedForAReaderWithItsClientId() {
        Course course = new Course()
                .see(new Sighting.Member("reader", "librdkafka", "mail"))
                .write(SAFE, 4)
                .deliver(0, 4);
        assertThat(course.failOver(0, 0).write(SAFE, 1).findings()).isEmpty();
    }

    @Test
    void groupThatCommitsWithoutAnyFetchHasSkipped() {
        Course course = new Course().join("books", 0).write(SAFE, 9).commit(9);
        assertThat(course.findings()).anyMatch(words -> words.startsWith("skipped"));
    }

    @Test
    void groupThatJoinsAndNeverReadsIsBehind() {
        Course course = new Course().join("books", 0).write(SAFE, 9).failOver(0, 0);
        assertThat(course.write(SAFE, 600).findings()).anyMatch(words -> words.startsWith("behind"));
    }

    @Test
    void shortStopOfAProgramHidesNoClientThatNeverWritesAgain() {
        WatchReport report = stop(new Course().write(SAFE, 9).failOver(0, 0).later(10_000), 100)
                .later(60_000)
                .report();
        assertThat(report.findings())
                .as("longest wait %s", report.writers().getFirst().longestWait().words())
                .isNotEmpty();
    }

    @Test
    void transactionalClientWhoseWritesAreAllRefusedDoesNotPass() {
        Course course = new Course().refuse(ATOMIC, 1).later(100).refuse(ATOMIC, 2);
        assertThat(course.failOver(0, 0).later(60_000).findings()).isNotEmpty();
    }

    /** The brokers fail at random moments, and take their last sightings with them. */
    @Test
    void soundApplicationIsNeverBlamed() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            Course course = reading(new Course());
            long position = course.end;
            for (int round = 0; round < 8; round++) {
                course.write(SAFE, 1 + random.nextInt(9));
                switch (random.nextInt(4)) {
                    case 0 -> {
                        position = course.end;
                        course.failOver(0, 0).later(random.nextInt(4_000));
                    }
                    case 1 ->
                        course.refuse(SAFE, -round)
                                .failOver(0, 3_000)
                                .later(1_000)
                                .store(SAFE, -round);
                    case 2 -> position = Math.max(0, position - random.nextInt(5));
                    default -> {}
                }
                course.write(SAFE, 1).deliver(position, course.end).commit(course.end);
                position = course.end;
            }
            assertThat(course.findings()).as("seed %d", seed).isEmpty();
        }
    }
}
