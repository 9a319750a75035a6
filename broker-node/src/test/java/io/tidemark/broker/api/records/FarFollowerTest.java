package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real follower copies from a real leader over a link with a round trip of 50 ms (RK11). The test moves the clock. */
@Tag("core")
class FarFollowerTest extends LinkedBrokers {
    FarFollowerTest() {
        super(25);
    }

    private void createTopic(String... configs) {
        createTopicAt(MetadataLevel.LATEST, "min.insync.racks", "2");
        configure(configs);
        assertThat(quorum.get().topic("t").partition(0).racks().applies()).isTrue();
    }

    @ParameterizedTest(name = "the fetches overlap: {0}")
    @ValueSource(booleans = {false, true})
    void followerOutsideTheIsrCopiesFasterWithALargerLimitForEachPartition(boolean overlaps) throws Exception {
        createTopic();
        for (int i = 0; i < 400; i++) {
            write(100_000);
            settle();
        }
        quorum.silence();
        quorum.apply(new MetadataRecord.PartitionChanged(
                id, null, List.of(1), null, null, null, null, null, null, null, null));
        configure();
        startFollower(overlaps, 8 * MIB);

        long beganMs = nowMs;
        while (copied() < 400 && nowMs < beganMs + 3_000) {
            tick();
        }

        assertThat(nowMs - beganMs).as("the milliseconds for 40 MB").isLessThan(500);
    }

    @ParameterizedTest(name = "the fetches overlap: {0}")
    @ValueSource(booleans = {false, true})
    void leaderSuspectsNoDamageWhileAFollowerTakesEveryRecord(boolean overlaps) throws Exception {
        createTopic();
        startFollower(overlaps, MIB);
        writeSteadily(400, 100, 10);

        assertThat(checked.size()).as("the batches that were checked").isZero();
    }

    @ParameterizedTest(name = "the fetches overlap: {0}")
    @ValueSource(booleans = {false, true})
    void leaderSuspectsNoDamageWhileAFollowerSyncsEveryRecord(boolean overlaps) throws Exception {
        createTopic("flush.messages", "1");
        startFollower(overlaps, MIB);
        writeSteadily(400, 100, 5);

        assertThat(checked.size()).as("the batches that were checked").isZero();
    }

    @Test
    void recordsCrossTheLinkAboutOnceWhileSegmentsRoll() throws Exception {
        createTopic("segment.bytes", Integer.toString(MIB));
        startFollower(true, MIB);
        writeSteadily(400, 50_000, 5);

        assertThat(sentBytes).isLessThan(400 * 50_000 * 11L / 10);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void followerGetsEveryRecordThoughItsLinkAndDiskStandStillAtTimes(int seed) throws Exception {
        createTopic("segment.bytes", Integer.toString(MIB));
        startFollower(true, 200_000);
        Random random = new Random(seed);
        int written = 0;
        for (int ms = 0; ms < 12_000; ms++) {
            if (ms < 9_000 && random.nextInt(15) == 0) {
                write(30_000);
                written++;
            }
            if (ms < 9_000 && random.nextInt(600) == 0) {
                linkStandsUntilMs = nowMs + random.nextInt(700);
            }
            if (ms < 9_000 && random.nextInt(300) == 0) {
                diskStandsUntilMs = nowMs + random.nextInt(300);
            }
            tick();
            assertThat(loop.host(id).replica().highWatermark()).isLessThanOrEqualTo(copied());
            assertThat(inFlight()).isLessThanOrEqualTo(8);
        }

        assertThat(follower.loop.host(id).replica().highWatermark()).isEqualTo(written);
    }
}
