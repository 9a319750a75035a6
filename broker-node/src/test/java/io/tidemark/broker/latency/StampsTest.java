package io.tidemark.broker.latency;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.LogName;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks on a fake clock that the stages of a request add up, and which cause gets the blame for them. */
@Tag("core")
class StampsTest {
    private final TimedBroker broker = new TimedBroker();

    /** Errors, timeouts, duplicates, acks=0 and closed connections leave stamps out; workers set them in another order. */
    @Test
    void stagesAddUpWhicheverStampsAreSetInWhicheverOrder() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            RequestStamps request = broker.receive(ApiKeys.PRODUCE, null);
            long began = broker.now;
            List<LongConsumer> stamps = List.of(
                    request::handedOver,
                    request::handlerReturned,
                    request::answered,
                    request::released,
                    request::awaitsRecords,
                    now -> request.resumes(Cause.BUSY, now),
                    now -> broker.stamper.begins(request, TimedBroker.ORDERS, TimedBroker.DISK, now));
            for (int left = random.nextInt(9); left > 0; left--) {
                broker.now += random.nextInt(25_000); // Histograms are exact below 256 microseconds.
                stamps.get(random.nextInt(stamps.size())).accept(broker.now);
            }
            broker.loop.finished(request, broker.now);
            broker.watch.probe(broker.now);

            List<Long> sums = new ArrayList<>();
            broker.loop.drain(counts -> {
                sums.add(EnumSet.range(RequestMeasure.QUEUE, RequestMeasure.SEND).stream()
                        .mapToLong(stage -> counts.of(stage).getMaxValue())
                        .sum());
                sums.add(counts.of(RequestMeasure.TOTAL).getMaxValue());
            });
            assertThat(sums).hasSize(2).containsOnly(broker.now / 1_000 - began / 1_000);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"COLLECTION", "WRITE", "NO_PROCESSOR", "BUSY"})
    void leaderThatStoodStillDoesNotBlameItsFollower(Cause stall) {
        broker.produce("a", TimedBroker.ORDERS, () -> broker.stand(stall, 400));

        assertThat(blamedMs()).isEqualTo(Map.of(stall, 400L));
    }

    /** A loop reports its stall at the end of its turn, when the loop of the connection has sent the response already. */
    @Test
    void stallThatAnotherLoopReportsAfterTheResponseTakesTheBlame() {
        LoopWatch other = broker.times.addLoop().watch();
        other.probe(broker.now);
        other.turnBegins(broker.now);
        broker.produce("a", TimedBroker.ORDERS, () -> broker.pass(400));
        other.wrote(TimedBroker.DISK, 400_000_000);
        other.turnEnds(broker.now);

        assertThat(blamedMs()).isEqualTo(Map.of(Cause.WRITE, 400L));
    }

    @Test
    void syncsOfManyPartitionsDoNotDisplaceTheStallOfALoop() {
        broker.produce("a", TimedBroker.ORDERS, () -> {
            long from = broker.now;
            broker.stand(Cause.COLLECTION, 400);
            for (int i = 0; i < 9_000; i++) {
                broker.watch.ended(Cause.SYNC, new LogName("other", i), TimedBroker.DISK, from, broker.now);
            }
        });

        assertThat(blamedMs()).isEqualTo(Map.of(Cause.COLLECTION, 400L));
    }

    @Test
    void floodOfSlowRequestsDoesNotMakeTheLoopWaitForAReader() {
        RequestStamps request = broker.receive(ApiKeys.PRODUCE, "a");
        broker.pass(60);
        synchronized (broker.times.history()) {
            assertThat(CompletableFuture.runAsync(
                            () -> IntStream.range(0, 50_000).forEach(i -> broker.respond(request))))
                    .succeedsWithin(PATIENCE);
        }

        assertThat(Histograms.sum(Stream.of(report(Explained.PRODUCE, null).delays()))
                        .getTotalCount())
                .isEqualTo(50_000);
    }

    @Test
    void stallTakesOnlyTheTimeThatItOverlaps() {
        broker.produce("a", TimedBroker.ORDERS, () -> {
            broker.block(Cause.ROLL, new LogName("other", 3), 100);
            broker.block(Cause.COLD_READ, TimedBroker.ORDERS, 100);
            broker.block(Cause.SYNC, TimedBroker.ORDERS, 100);
            broker.block(Cause.ROLL, TimedBroker.ORDERS, 20);
            broker.stand(Cause.COLLECTION, 60);
        });

        assertThat(blamedMs()).isEqualTo(Map.of(Cause.FOLLOWER, 300L, Cause.ROLL, 20L, Cause.COLLECTION, 60L));
    }

    @Test
    void processThatIsSuspendedInAWriteDoesNotBlameItsDisk() {
        broker.produce("a", TimedBroker.ORDERS, () -> {
            broker.now += 600_000_000;
            broker.beat(250_000_000, broker.now);
            broker.watch.wrote(TimedBroker.DISK, 600_000_000);
        });

        assertThat(blamedMs()).isEqualTo(Map.of(Cause.NO_PROCESSOR, 600L));
    }

    @Test
    void requestThatIsReadRightAfterAStallCountsItOutsideKafkasMetrics() {
        broker.stand(Cause.COLLECTION, 300);
        assertThat(broker.watch.unreadSince(broker.now, broker.now))
                .as("after a response")
                .isEqualTo(broker.now);
        broker.produce("a", TimedBroker.ORDERS, () -> broker.pass(0.1));
        broker.pass(10);
        broker.produce("a", TimedBroker.ORDERS, () -> {});

        assertThat(blamedMs()).isEqualTo(Map.of(Cause.COLLECTION, 300L));
        broker.times.read((request, series) -> assertThat(
                        series.since(RequestMeasure.TOTAL, Long.MIN_VALUE).getMaxValue())
                .isLessThan(1_000));
    }

    @Test
    void waitsThatWereAskedForAreNotSlow() {
        RequestStamps fetch = broker.receive(ApiKeys.FETCH, "a");
        RequestStamps join = broker.receive(ApiKeys.JOIN_GROUP, "a");
        fetch.awaitsRecords(broker.now);
        broker.stand(Cause.COLLECTION, 100);
        broker.pass(400);
        broker.respond(fetch);
        broker.respond(join);

        assertThat(blamedMs()).isEmpty();
    }

    @Test
    void commitNamesTheFollowerOfItsCoordinatorWhileThatIsRegistered() {
        RequestStamps commit = broker.receive(ApiKeys.OFFSET_COMMIT, "a");
        RequestStamps end = broker.receive(ApiKeys.END_TXN, "a");
        commit.handlerReturned(broker.now);
        end.handlerReturned(broker.now);
        broker.pass(200);
        broker.stamper.awaited(Cause.FOLLOWER, 3, 200);
        broker.stamper.highWatermarkMoved(new LogName("__consumer_offsets", 7), broker.watch, () -> broker.now);
        broker.respond(commit);
        broker.respond(end);

        assertThat(broker.times.history().totals())
                .containsOnlyKeys(
                        new SlowHistory.Label(Explained.OFFSET_COMMIT, Cause.FOLLOWER, 3),
                        new SlowHistory.Label(Explained.END_TXN, Cause.COORDINATOR, -1));

        broker.times.history().keepFollowers(Set.of(1, 2, 3));
        assertThat(broker.times.history().totals()).hasSize(2);
        broker.times.history().keepFollowers(Set.of(1, 2));
        assertThat(broker.times.history().totals())
                .containsOnlyKeys(new SlowHistory.Label(Explained.END_TXN, Cause.COORDINATOR, -1));
    }

    @Test
    void responseThatIsStuckCountsOnceAndBeforeItEnds() {
        RequestStamps fetch = broker.receive(ApiKeys.FETCH, "a");
        fetch.answered(broker.now);
        fetch.released(broker.now);
        fetch.socketWasFull(true);
        broker.pass(5_000);
        broker.loop.stillSending(fetch, broker.now);
        assertThat(blamedMs()).isEqualTo(Map.of(Cause.CLIENT, 5_000L));
        broker.pass(6_000);
        broker.loop.finished(fetch, broker.now);

        assertThat(blamedMs()).isEqualTo(Map.of(Cause.CLIENT, 11_000L));
        assertThat(report(Explained.FETCH, null).slow()).isOne();
    }

    @Test
    void historyKeepsAllSumsButOnlyTheNewestNamesAndEndsAfterAnHour() {
        for (int i = 0; i < SlowHistory.MOST_NAMED + 7; i++) {
            broker.produce("client-" + i, TimedBroker.ORDERS, () -> broker.pass(60));
        }
        assertThat(report(Explained.PRODUCE, null).slow()).isEqualTo(SlowHistory.MOST_NAMED + 7);
        assertThat(report(Explained.PRODUCE, "client-7"))
                .extracting(LatencyReport.OfKind::slow, LatencyReport.OfKind::unnamed)
                .containsExactly(1L, 7L);
        broker.pass(3_610_000);

        assertThat(broker.times
                        .history()
                        .report(
                                Explained.PRODUCE,
                                null,
                                new LatencyReport.Wanted(0, null, -1, null),
                                Long.MIN_VALUE,
                                broker.now)
                        .causes())
                .isEmpty();
        assertThat(broker.times.recent(Explained.PRODUCE, 2 * RequestTimes.KEPT_NANOS, broker.now))
                .isEmpty();
    }

    @Test
    void fastRequestsAllocateNothing() {
        StampsBenchmark requests = new StampsBenchmark();
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        requests.produce();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 200_000; i++) {
            requests.produce();
        }

        // A histogram grows now and then. One object for each request would be 16 bytes at least.
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 200_000)
                .isLessThan(8);
    }

    private LatencyReport.OfKind report(Explained kind, String client) {
        return broker.times
                .report(new LatencyReport.Wanted(3_600_000, null, -1, client), broker.now, 0)
                .kinds()
                .get(kind.ordinal());
    }

    private Map<Cause, Long> blamedMs() {
        Map<Cause, Long> ms = new EnumMap<>(Cause.class);
        broker.times
                .history()
                .totals()
                .forEach((label, nanos) -> ms.merge(label.cause(), nanos / 1_000_000, Long::sum));
        return ms;
    }
}
