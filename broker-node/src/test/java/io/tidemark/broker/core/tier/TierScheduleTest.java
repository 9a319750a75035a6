package io.tidemark.broker.core.tier;

import static io.tidemark.broker.core.tier.StoreListingTest.listing;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.tier.TierSchedule.Step;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class TierScheduleTest {
    private final LeaderViewTest.Log log = new LeaderViewTest.Log();
    private final TierSchedule schedule = new TierSchedule(LeaderViewTest.LIMITS);

    private Step at(long nowMs) {
        return schedule.next(log.view(), false, nowMs);
    }

    private void swept(String... files) {
        schedule.listed(listing(files));
        schedule.swept(true, 0);
    }

    @Test
    void nothingIsCommittedUntilAListingAgreesWithThePointer() {
        log.local = new RetentionLimit(0, 0);
        assertThat(at(0)).isEqualTo(Step.SWEEP);
        schedule.listed(listing("m7", "m8", "m9"));
        schedule.failed(Step.SWEEP, 0);
        assertThat(at(59)).isEqualTo(Step.NONE);
        assertThat(at(60)).isEqualTo(Step.SWEEP);
    }

    @Test
    void missingFilesAreSoughtAgainSooner() {
        schedule.listed(listing("m7"));
        schedule.swept(false, 0);
        assertThat(List.of(at(599), at(600))).containsExactly(Step.ROUND, Step.SWEEP);
    }

    @Test
    void gapStopsAllSteps() {
        swept("m7");
        log.localStart = 50;
        assertThat(at(5_000)).isEqualTo(Step.NONE);
    }

    @Test
    void failedRoundIsRepeatedAndThenSwept() {
        swept("m7");
        schedule.failed(Step.ROUND, 0);
        assertThat(schedule.nextLookMs(1)).isEqualTo(5);
        assertThat(List.of(at(4), at(5), at(40))).containsExactly(Step.NONE, Step.ROUND, Step.SWEEP);
    }

    @Test
    void sweepThatFailsAfterItsListingStopsNoUpload() {
        schedule.listed(listing("m7"));
        schedule.failed(Step.SWEEP, 0);
        assertThat(at(5)).isEqualTo(Step.ROUND);
    }

    @Test
    void localStartDoesNotWaitForUploadsThatFailOrQueue() {
        swept("m7");
        log.local = new RetentionLimit(0, 0);
        assertThat(at(0)).isEqualTo(Step.ROUND);
        assertThat(schedule.next(log.view(), true, 0)).isEqualTo(Step.RELEASE);
        schedule.failed(Step.ROUND, 0);
        assertThat(at(5)).isEqualTo(Step.RELEASE);
    }

    @Test
    void checkThatFailsHoldsUpNeitherUploadsNorTheSweepThatFindsItsCause() {
        swept("m7");
        log.local = new RetentionLimit(0, 0);
        schedule.failed(Step.RELEASE, 0);
        assertThat(schedule.next(log.view(), true, 5)).isEqualTo(Step.ROUND);
        schedule.checkFailed(5);
        assertThat(schedule.next(log.view(), true, 10)).isEqualTo(Step.SWEEP);
    }

    @Test
    void missingObjectStopsTheChecksUntilASweepFindsItAgain() {
        swept("m7");
        log.uploads = false;
        log.local = new RetentionLimit(0, 0);
        schedule.missingTo(30);
        assertThat(at(0)).isEqualTo(Step.NONE);
        schedule.missingTo(0);
        assertThat(at(0)).isEqualTo(Step.RELEASE);
    }

    @Test
    void emptyCommitMakesTheGarbageOfAnIdlePartitionDead() {
        log.uploads = false;
        swept("m7", "o8");
        assertThat(at(0)).isEqualTo(Step.COMMIT);
        schedule.committed(true);
        assertThat(at(0)).isEqualTo(Step.SWEEP);
        swept("m7");
        assertThat(List.of(at(999), at(1_000))).containsExactly(Step.NONE, Step.SWEEP);
    }

    @Test
    void lostObjectGoesFirstAndASweepConfirmsItsReturn() {
        RetentionUnit onDisk = new RetentionUnit(20, 30, 1, 1);
        swept("m7");
        schedule.lost(List.of(new RetentionUnit(0, 20, 1, 1), onDisk));

        assertThat(at(0)).isEqualTo(Step.REUPLOAD);
        assertThat(schedule.takeLost(log.view())).containsExactly(onDisk);
        schedule.committed(true);
        assertThat(at(1)).isEqualTo(Step.SWEEP);
    }

    @Test
    void lostObjectThatCannotBeUploadedHoldsUpNoNewRecords() {
        schedule.listed(listing("m7"));
        schedule.swept(false, 0);
        schedule.lost(List.of(new RetentionUnit(20, 30, 1, 1)));
        schedule.takeLost(log.view());
        schedule.failed(Step.REUPLOAD, 0);

        assertThat(List.of(at(5), at(599), at(600))).containsExactly(Step.ROUND, Step.ROUND, Step.SWEEP);
    }
}
