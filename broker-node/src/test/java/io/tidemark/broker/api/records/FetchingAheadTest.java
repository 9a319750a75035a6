package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.core.replica.FetchAhead;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.traffic.AheadField;
import io.tidemark.model.metadata.MetadataLevel;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real follower whose syncs take ten round trips copies from a real leader (B50). The test moves the clock. */
@Tag("core")
class FetchingAheadTest extends LinkedBrokers {
    private static final int SYNC_MS = 20;

    FetchingAheadTest() {
        super(1);
    }

    private void begin(int level, String... configs) throws Exception {
        createTopicAt(level, "flush.messages", "1");
        configure(configs);
        startFollower(false, MIB);
        taskMs = SYNC_MS;
        writeSteadily(1, 100, 1);
    }

    private List<FetchRequestData.FetchPartition> rows() {
        return requests.stream()
                .flatMap(request -> request.data().topics().stream())
                .flatMap(named -> named.partitions().stream())
                .toList();
    }

    private Replica copy() {
        return follower.loop.host(id).replica();
    }

    private long highWatermark() {
        return loop.host(id).replica().highWatermark();
    }

    /** Lets time pass, in which the high watermark must stay within what the follower has synced. */
    private void pass(int ms) throws Exception {
        for (int i = 0; i < ms; i++) {
            tick();
            assertThat(highWatermark()).isLessThanOrEqualTo(copy().logEnd());
        }
    }

    @ParameterizedTest(name = "level {0}: {1} records")
    @CsvSource({"6, 1", "7, 10"})
    void recordsArriveDuringOneSyncAndAreAcknowledgedOnlyAfterTheirs(int level, int arrived) throws Exception {
        begin(level);
        diskStandsUntilMs = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++) {
            write(100);
            pass(10);
        }
        assertThat(copied()).isEqualTo(1 + arrived);
        assertThat(highWatermark()).isEqualTo(1);

        diskStandsUntilMs = 0;
        pass(3 * SYNC_MS);
        assertThat(highWatermark()).isEqualTo(11);
    }

    @Test
    void nothingNewIsSentBelowLevelSeven() throws Exception {
        begin(MetadataLevel.FETCH_AHEAD - 1);
        for (int i = 0; i < 50; i++) {
            write(100);
            pass(3);
        }

        assertThat(rows())
                .hasSizeGreaterThan(3)
                .allMatch(row -> row.unknownTaggedFields().isEmpty());
    }

    @Test
    void followerWithAFastDiskNamesNoWrittenEnd() throws Exception {
        createTopicAt(MetadataLevel.LATEST, "flush.messages", "1");
        startFollower(false, MIB);
        writeSteadily(50, 100, 3);

        assertThat(rows()).isNotEmpty().allMatch(row -> AheadField.writtenEnd(row) == FetchAhead.OFF);
    }

    @Test
    void farFollowerGetsEachRecordOnceThoughItsFetchesOverlapToo() throws Exception {
        createTopicAt(MetadataLevel.LATEST, "flush.messages", "1", "min.insync.racks", "2");
        oneWayMs = 25;
        startFollower(true, MIB);
        taskMs = SYNC_MS;
        writeSteadily(1, 100, 1);
        for (int i = 0; i < 200; i++) {
            write(10_000);
            pass(3);
        }
        pass(200);

        assertThat(highWatermark()).isEqualTo(201);
        assertThat(sentBytes).isEqualTo(loop.host(id).sizeInBytes());
    }

    @Test
    void topicWithoutSyncsNamesNoWrittenEnd() throws Exception {
        createTopicAt(MetadataLevel.LATEST);
        startFollower(false, MIB);
        taskMs = SYNC_MS;
        writeSteadily(50, 100, 3);

        assertThat(rows()).isNotEmpty().allMatch(row -> AheadField.writtenEnd(row) == FetchAhead.OFF);
    }

    @Test
    void followerWithoutASessionDoesNotFetchAhead() throws Exception {
        fetch = new FetchHandler(quorum, partitions, TestBroker.LISTENER, 1, MIB, true);
        createTopicAt(MetadataLevel.LATEST, "flush.messages", "1");
        fetch.handle(new FakeCall(FetchRequest.Builder.forReplica(FETCH_VERSION, 3, 1, 0, 1, Map.of())
                .metadata(FetchMetadata.INITIAL)
                .build(FETCH_VERSION)));
        startFollower(false, MIB);
        taskMs = SYNC_MS;
        writeSteadily(50, 100, 3);

        assertThat(requests).allMatch(request -> request.data().sessionId() == 0);
        assertThat(rows()).allMatch(row -> AheadField.writtenEnd(row) <= row.fetchOffset());
    }

    @ParameterizedTest(name = "segments of {0} bytes")
    @ValueSource(ints = {1 << 30, 1 << 20})
    void eachRecordCrossesTheLinkOnceUnderSteadyLoad(int segmentBytes) throws Exception {
        begin(MetadataLevel.LATEST, "segment.bytes", Integer.toString(segmentBytes));
        for (int i = 0; i < 400; i++) {
            write(10_000);
            pass(1);
        }
        assertThat(copy().highWatermark())
                .as("the follower's high watermark under load")
                .isGreaterThan(300);
        pass(5 * SYNC_MS);

        assertThat(highWatermark()).isEqualTo(401);
        assertThat(sentBytes).isEqualTo(loop.host(id).sizeInBytes());
        assertThat(checked)
                .as("the batches that the leader has checked for damage")
                .isEmpty();
    }

    @Test
    void followerStopsFetchingWhileFourMebibytesAreUnsynced() throws Exception {
        begin(MetadataLevel.LATEST);
        diskStandsUntilMs = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            write(100_000);
            pass(1);
        }
        pass(100);
        // The answer to a second fetch in flight may exceed the limit.
        assertThat(follower.loop.host(id).sizeInBytes()).isBetween(4L * MIB, 6L * MIB);

        diskStandsUntilMs = 0;
        pass(10 * SYNC_MS);
        assertThat(highWatermark()).isEqualTo(101);
        assertThat(sentBytes).isEqualTo(loop.host(id).sizeInBytes());
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void followerGetsEveryRecordThoughItsLinkAndDiskStandStillAtTimes(int seed) throws Exception {
        begin(MetadataLevel.LATEST, "segment.bytes", Integer.toString(MIB));
        Random random = new Random(seed);
        int written = 1;
        for (int ms = 0; ms < 3_000; ms++) {
            if (random.nextInt(8) == 0) {
                write(30_000);
                written++;
            }
            if (random.nextInt(300) == 0) {
                linkStandsUntilMs = nowMs + random.nextInt(200);
            }
            if (random.nextInt(200) == 0) {
                diskStandsUntilMs = nowMs + random.nextInt(200);
            }
            pass(1);
            assertThat(inFlight()).isLessThanOrEqualTo(2);
        }
        pass(450);

        assertThat(highWatermark()).isEqualTo(written);
    }
}
