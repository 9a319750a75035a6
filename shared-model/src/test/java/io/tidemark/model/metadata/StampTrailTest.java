package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.Check;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** R7.120: one node applies the entries of an active controller. */
@Tag("core")
class StampTrailTest {
    private static final MetadataRecord UNFIT = new MetadataRecord.BrokerFenced(9, 9);

    private final StampTrail trail = new StampTrail();
    private ClusterImage leader = ClusterImage.EMPTY;
    private ClusterImage own = ClusterImage.EMPTY;

    private MetadataEntry entry(long basedOn, MetadataRecord... records) {
        MetadataEntry.Cause cause = new MetadataEntry.Cause("Test", -1, -1, "", "", 101);
        return new MetadataEntry(basedOn, 0, cause, List.of(records), new QuorumReply.Done(), Stamp.of(leader));
    }

    private void commit(MetadataEntry entry) {
        long index = leader.index() + 1;
        leader = leader.apply(index, entry);
        own = trail.apply(own, index, entry);
    }

    private void commit(MetadataRecord... records) {
        commit(entry(leader.tip(), records));
    }

    private void begin() {
        commit(new MetadataRecord.LevelFinalized(MetadataLevel.STAMPS));
    }

    @Test
    void entriesHaveNoStampBelowTheirLevel() {
        commit(new MetadataRecord.LevelFinalized(MetadataLevel.STAMPS - 1));
        assertThat(Stamp.of(leader)).isEqualTo(Stamp.NONE);
        begin();
        assertThat(Stamp.of(leader)).isEqualTo(new Stamp(1, leader.digest()));
    }

    @Test
    void nextEntryRevealsAWrongRecord() {
        begin();
        trail.misreadNext(entry -> entry(entry.basedOn(), new MetadataRecord.BrokerRetiring(1, true)));
        commit();
        assertThat(trail.latest().differs()).isFalse();
        commit();
        assertThat(trail.latest().differs()).isTrue();
        assertThat(trail.latest().author()).isEqualTo(101);
    }

    @Test
    void entryThatIsVoidOnlyHereDiffers() {
        begin();
        trail.misreadNext(entry -> entry(99));
        commit();
        commit();
        assertThat(own.tip()).isZero();
        assertThat(trail.latest().differs()).isTrue();
    }

    @Test
    void entryThatIsVoidEverywhereDoesNotDiffer() {
        begin();
        commit(entry(99));
        commit();
        assertThat(trail.latest().own().index()).isEqualTo(1);
        assertThat(trail.mismatches()).isZero();
    }

    @Test
    void laterStampThatAgreesEndsADifference() {
        begin();
        commit(entry(leader.tip()).with(new Stamp(0, 1)));
        commit();
        assertThat(trail.mismatches()).isOne();
        assertThat(trail.latest().differs()).isFalse();
    }

    @Test
    void stampFromBeforeAWholeImageIsNotCompared() {
        begin();
        commit();
        trail.restart(own);
        commit(entry(leader.tip()).with(new Stamp(0, 1)));
        assertThat(trail.mismatches()).isZero();
    }

    @Test
    void unfitEntryIsVoidOnlyIfItsStampDiffers() {
        begin();
        assertThatThrownBy(() -> trail.apply(own, 1, entry(0, UNFIT))).isInstanceOf(Check.Violation.class);
        ClusterImage after = trail.apply(own, 1, entry(0, UNFIT).with(new Stamp(0, 1)));
        assertThat(after.index()).isOne();
        assertThat(after.digest()).isEqualTo(own.digest());
    }

    @Test
    void unfitEntryIsVoidAlsoAfterAStartFromASnapshot() {
        begin();
        commit();
        MetadataEntry wrong = entry(1, UNFIT).with(new Stamp(0, 1));
        ClusterImage running = trail.apply(own, 2, wrong);

        trail.restart(own);

        assertThat(trail.apply(own, 2, wrong).digest()).isEqualTo(running.digest());
    }

    @Test
    void nextStampRevealsAValidEntryThatWasVoidAfterAStart() {
        begin();
        MetadataEntry late = entry(1);
        commit();
        trail.restart(own);
        trail.misreadNext(entry -> entry(entry.basedOn(), UNFIT));
        commit(late);
        assertThat(own.tip()).isOne();

        commit();
        assertThat(trail.latest().differs()).isTrue();
    }

    @Test
    void unfitEntryWithoutAStampIsNeverVoid() {
        begin();
        assertThatThrownBy(() -> trail.apply(own, 1, entry(0, UNFIT).with(Stamp.NONE)))
                .isInstanceOf(Check.Violation.class);
    }

    @Test
    void trailForgetsItsOldestDigests() {
        begin();
        for (int i = 0; i < 10_000; i++) {
            commit();
        }
        assertThat(trail.at(0)).isEqualTo(Stamp.NONE);
        assertThat(trail.at(5_000).isKnown()).isTrue();
    }
}
