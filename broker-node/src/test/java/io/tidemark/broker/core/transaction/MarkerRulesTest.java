package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which markers a leader writes (T0.5, T0.6, T3.6). */
@Tag("core")
class MarkerRulesTest {
    private final DrivenParticipant leader = new DrivenParticipant();

    /** Returns the error, "repeated", or the outcome and coordinator epoch of the marker that is written. */
    private String verdict(Marker marker, int coordinatorEpochInMetadata) {
        MarkerVerdict verdict = leader.core.judge(marker, coordinatorEpochInMetadata);
        if (verdict instanceof MarkerVerdict.Write write) {
            Marker written = write.marker();
            assertThat(written)
                    .extracting(Marker::producer, Marker::newClient, Marker::decisionOffset)
                    .containsExactly(marker.producer(), marker.newClient(), marker.decisionOffset());
            return (written.commit() ? "commit " : "abort ") + written.coordinatorEpoch();
        }
        return verdict instanceof MarkerVerdict.Refused refused
                ? refused.error().name()
                : "repeated";
    }

    /** The marker commits with epoch 5. */
    @ParameterizedTest
    @CsvSource({
        "-1, false, commit 0, commit 0",
        "3,  true,  abort 0,  abort 0",
        "4,  true,  abort 0,  commit 0",
        "4,  false, commit 0, commit 0",
        "5,  true,  commit 0, repeated",
        "5,  false, commit 0, repeated",
        "6,  true,  repeated, repeated",
        "6,  false, repeated, repeated"
    })
    void t0_5_t3_6_markerCommitsOnlyItsOwnEpoch(short known, boolean open, String ofOldClient, String ofNewClient) {
        leader.known = new ProducerView(known, open, -1);
        assertThat(verdict(new Marker(epoch(5), COMMIT, 0, OLD, 9), 0)).isEqualTo(ofOldClient);
        assertThat(verdict(new Marker(epoch(5), COMMIT, 0, NEW, 9), 0)).isEqualTo(ofNewClient);
    }

    /** The marker has coordinator epoch 3. */
    @ParameterizedTest
    @CsvSource({
        "3, 3,  abort 3",
        "2, -1, abort 3",
        "4, 3,  TRANSACTION_COORDINATOR_FENCED",
        "3, 4,  TRANSACTION_COORDINATOR_FENCED"
    })
    void t0_6_logAndMetadataFenceACoordinator(int inLog, int inMetadata, String expected) {
        leader.known = new ProducerView((short) 5, true, inLog);
        assertThat(verdict(new Marker(epoch(6), ABORT, 3, NEW, 9), inMetadata)).isEqualTo(expected);
    }

    @Test
    void tx5_lateMarkersOfAnOldClientDoNotEndItsNextTransaction() {
        Marker first = new Marker(epoch(5), COMMIT, 0, OLD, 10);
        Marker second = new Marker(epoch(5), ABORT, 0, OLD, 13);
        leader.write(first);
        leader.write(second);
        leader.open(5);
        assertThat(verdict(first, 0)).isEqualTo("repeated");
        assertThat(verdict(second, 0)).isEqualTo("repeated");
        assertThat(verdict(new Marker(epoch(5), COMMIT, 0, OLD, 16), 0)).isEqualTo("commit 0");
    }

    @Test
    void tx5_decisionOffsetOutlastsThoseOfExpiredProducers() {
        Marker own = new Marker(epoch(5), COMMIT, 0, OLD, 10);
        leader.write(own);
        for (int other = 1; other <= 2_000; other++) {
            leader.step(new ParticipantEvent.MarkerWritten(new Marker(Producer.first(PID + other), ABORT, 0, OLD, 11)));
        }
        assertThat(verdict(own, 0)).isEqualTo("repeated");
    }

    /** An old client's marker is written again, because it fences the delayed markers of the predecessor. */
    @ParameterizedTest
    @CsvSource({"false, commit 1", "true, repeated"})
    void tx6_markerOfANewCoordinatorIsNeverRefused(boolean newClient, String expected) {
        leader.write(new Marker(epoch(5), COMMIT, 0, newClient, 10));
        assertThat(verdict(new Marker(epoch(5), COMMIT, 1, newClient, 10), 1)).isEqualTo(expected);
    }

    /** The open transaction has epoch 5. The coordinator epoch is 2 in the log and 4 in the metadata. */
    @ParameterizedTest
    @CsvSource({
        "5, 2,  false, abort 2",
        "6, 3,  false, abort 3",
        "5, 99, false, abort 4",
        "5, 1,  false, TRANSACTION_COORDINATOR_FENCED",
        "4, 2,  false, INVALID_PRODUCER_EPOCH",
        "5, 2,  true,  INVALID_PRODUCER_EPOCH"
    })
    void t3_6_administratorNeedsTheEpochsOfTheLog(int epoch, int coordinatorEpoch, boolean newClient, String expected) {
        leader.known = new ProducerView((short) 5, true, 2);
        assertThat(verdict(new Marker(epoch(epoch), ABORT, coordinatorEpoch, newClient, Marker.NO_DECISION), 4))
                .isEqualTo(expected);
    }
}
