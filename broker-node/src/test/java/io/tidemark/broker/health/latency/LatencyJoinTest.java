package io.tidemark.broker.health.latency;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.latency.LatencyReport;
import io.tidemark.broker.latency.RequestStamps;
import io.tidemark.broker.latency.TimedBroker;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.LatencySummary;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the sentences that the reports of a leader, broker 1, and of its follower, broker 3, yield together. */
@Tag("core")
class LatencyJoinTest {
    private static final LatencyReport.Wanted ALL = new LatencyReport.Wanted(60_000, null, -1, null);

    private final TimedBroker leader = new TimedBroker();
    private final TimedBroker follower = new TimedBroker();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WRITE        |  1 | 390 | broker 3: writes to /data/2 took up to 390 ms
            WRITE        | 20 |  20 | broker 3: writes to /data/2 took up to 20 ms
            COLLECTION   |  2 | 200 | broker 3 stood still: garbage collection, 2 pauses, up to 200 ms
            NO_PROCESSOR |  1 | 400 | broker 3 stood still: it got no processor, 1 pause, up to 400 ms
            COLLECTION   |  2 |  15 | the network, or broker 3 is busy
            WRITE        |  0 |   0 | the network, or broker 3 is busy
            """)
    void followersStallsExplainTheWaitIfTheyAreLongEnough(Cause stall, int times, long ms, String words) {
        leader.produce("billing-7", TimedBroker.ORDERS, () -> leader.pass(411));
        IntStream.range(0, times).forEach(i -> follower.stand(stall, ms));

        assertThat(summary(ALL).verdict())
                .isEqualTo("1 slow Produce request, main cause: waiting for broker 3, on 1 partition; " + words);
        assertThat(summary(ALL).kinds().get(0).slowest().get(0).text())
                .isEqualTo("412 ms = queue 0.1 ms, write 0.2 ms, broker 3: 411 ms (broker 2 had it after 0.4 ms)");
    }

    @Test
    void slowFrameOfTheLeaderIsBlamedOnTheJournalOfThatDirectory() {
        leader.produce(
                "a", TimedBroker.ORDERS, Cause.JOURNAL, () -> leader.block(Cause.JOURNAL, TimedBroker.ORDERS, 400));

        assertThat(summary(ALL).verdict()).endsWith("main cause: broker 1: the journal of /data/2 took up to 400 ms");
        assertThat(summary(ALL).kinds().get(0).causes().get(0))
                .extracting("cause", "broker", "detail")
                .containsExactly("journal", 1, "/data/2");
        assertThat(summary(ALL).kinds().get(0).slowest().get(0).text()).contains("journal 400 ms");
    }

    @Test
    void slowFrameOfAFollowerExplainsTheWaitForIt() {
        leader.produce("a", TimedBroker.ORDERS, () -> leader.pass(411));
        follower.block(Cause.JOURNAL, TimedBroker.ORDERS, 400);

        assertThat(summary(ALL).verdict()).endsWith("; broker 3: the journal of /data/2 took up to 400 ms");
    }

    @Test
    void stallAtAnotherTimeExplainsNothing() {
        follower.stand(Cause.WRITE, 400);
        follower.pass(20_000);
        leader.produce("a", TimedBroker.ORDERS, () -> leader.pass(400));

        assertThat(summary(ALL).verdict()).endsWith("the network, or broker 3 is busy");
    }

    @Test
    void causeOutlastsThousandsOfLaterStalls() {
        leader.produce("a", TimedBroker.ORDERS, () -> leader.pass(400));
        follower.stand(Cause.COLLECTION, 400);
        follower.pass(10_000);
        IntStream.range(0, 2_000).forEach(i -> follower.stand(Cause.WRITE, 20));
        leader.pass(50_000);

        assertThat(summary(ALL).verdict()).contains("broker 3 stood still: garbage collection");
    }

    @Test
    void missingFollowerIsNamedAsSuch() {
        leader.produce("a", TimedBroker.ORDERS, () -> leader.pass(400));

        LatencySummary summary = new LatencyJoin(
                        ALL,
                        Map.of(1, leader.times.report(ALL, leader.now, 0)),
                        Map.of(3, "broker 3 is out of service"))
                .summary();
        assertThat(summary.verdict()).endsWith("; the reason is unknown, because now broker 3 is out of service");
        assertThat(summary.notes()).containsExactly("broker 3 is out of service; its requests are missing");
    }

    @Test
    void quotaShowsForAsLongAsItHoldsTheClient() {
        throttle("a", 200_000);
        leader.pass(190_000);

        assertThat(summary(ALL).verdict())
                .endsWith("broker 1: the quota producer_byte_rate=1024 of client a held connections for up to 200.0 s");
    }

    @Test
    void sharesArePartsOfTheTimeOfTheSelectedRequests() {
        leader.produce("old", TimedBroker.ORDERS, () -> leader.pass(900));
        leader.pass(70_000);
        leader.produce("a", TimedBroker.ORDERS, () -> leader.pass(300));
        leader.produce("b", new LogName("other", 0), () -> leader.stand(Cause.COLLECTION, 100));

        assertThat(summary(ALL).kinds().get(0).causes())
                .extracting(share -> Math.round(share.percent()) + " " + share.cause() + " " + share.broker())
                .containsExactly("75 follower 3", "25 collection 1");
        assertThat(summary(new LatencyReport.Wanted(60_000, "other", -1, null)).verdict())
                .startsWith("1 slow Produce request for topic other, main cause: broker 1 stood still");
        assertThat(summary(new LatencyReport.Wanted(60_000, null, -1, "old")).verdict())
                .startsWith("No request of client old was slow (50 ms or more).")
                .contains("own queue", "network");
    }

    @Test
    void throttleCountsOnlyAsFarAsItLiesInThePeriod() {
        throttle("old", 200_000);
        leader.pass(250_000);
        leader.produce("b", TimedBroker.ORDERS, () -> leader.pass(7_000));
        throttle("new", 200_000);
        leader.pass(1_000);

        assertThat(summary(ALL).kinds().get(0).causes())
                .extracting(share -> share.cause() + " " + Math.round(share.seconds()))
                .containsExactly("follower 7", "quota 2", "quota 1");
    }

    @Test
    void heldClientsDoNotHideWhatTheOthersWaitFor() {
        IntStream.range(0, 20).forEach(i -> throttle("held-" + i, 50_000));
        leader.pass(40_000);
        assertThat(summary(ALL).verdict()).endsWith("held connections for up to 50.0 s");

        leader.produce("b", TimedBroker.ORDERS, () -> leader.pass(400));
        assertThat(summary(ALL).verdict()).contains("the quota", ". Other Produce requests: waiting for broker 3");
    }

    @Test
    void calmVerdictDoesNotSpeakForAMissingBroker() {
        LatencyJoin join = new LatencyJoin(
                ALL, Map.of(1, leader.times.report(ALL, leader.now, 0)), Map.of(3, "broker 3 does not answer in time"));

        assertThat(join.summary().verdict())
                .startsWith("No request was slow (50 ms or more), but the requests of broker 3 are missing.");
    }

    private void throttle(String client, int ms) {
        RequestStamps request = leader.receive(ApiKeys.PRODUCE, client);
        request.throttled(ms, "producer_byte_rate=1024 of client " + client);
        leader.respond(request);
    }

    private LatencySummary summary(LatencyReport.Wanted wanted) {
        return new LatencyJoin(
                        wanted,
                        Map.of(
                                1,
                                leader.times.report(wanted, leader.now, 0),
                                3,
                                follower.times.report(wanted, follower.now, 0)),
                        Map.of())
                .summary();
    }

    /** Lets a broker hold the response for a client whose socket is full. */
    private static void sendSlowly(TimedBroker broker, String client, int ms) {
        RequestStamps request = broker.receive(ApiKeys.PRODUCE, client);
        request.answered(broker.now);
        request.released(broker.now);
        request.socketWasFull(true);
        broker.pass(ms);
        broker.loop.finished(request, broker.now);
    }

    @Test
    void slowClientIsOneCauseAtAllBrokers() {
        sendSlowly(leader, "slow", 300);
        sendSlowly(follower, "slow", 400);
        sendSlowly(follower, "other", 100);
        leader.produce("b", TimedBroker.ORDERS, () -> leader.stand(Cause.BUSY, 500));

        LatencySummary summary = summary(ALL);
        assertThat(summary.verdict())
                .contains(
                        "main cause: client slow did not read its responses, or its network is slow (at brokers 1, 3)");
        assertThat(summary.kinds().get(0).causes())
                .filteredOn(share -> share.cause().equals("client"))
                .extracting(share -> share.detail() + " " + Math.round(share.seconds() * 10) + " " + share.broker())
                .containsExactly("slow 7 3", "other 1 3");
    }

    @Test
    void quotaIsOneCauseAtAllBrokers() {
        for (TimedBroker broker : List.of(leader, follower)) {
            RequestStamps request = broker.receive(ApiKeys.PRODUCE, "a");
            request.throttled(300, "producer_byte_rate=1024 of client a");
            broker.respond(request);
            broker.pass(1_000);
        }

        assertThat(summary(ALL).kinds().get(0).causes())
                .extracting(LatencySummary.Share::text)
                .containsExactly(
                        "the quota producer_byte_rate=1024 of client a held connections for up to 300 ms (at brokers 1, 3)");
    }
}
