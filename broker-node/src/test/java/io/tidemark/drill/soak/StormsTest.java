package io.tidemark.drill.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.plan.Layout;
import io.tidemark.drill.soak.Storms.Blow;
import io.tidemark.drill.soak.Trouble.Victim;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

@Tag("core")
class StormsTest {
    private static final Layout LAYOUT = new Layout(List.of(1, 2, 3), List.of(101, 102, 103), Map.of());

    private static List<List<Blow>> storms(long seed) {
        return storms(new Storms(LAYOUT, seed, true));
    }

    private static List<List<Blow>> storms(Storms storms) {
        return Stream.generate(storms::next).limit(40).toList();
    }

    @Property(tries = 50)
    void theSeedAloneDecides(@ForAll long seed) {
        assertThat(storms(seed)).isEqualTo(storms(seed)).isNotEqualTo(storms(seed + 1));
    }

    @Property(tries = 50)
    void eachKindComesOnceBeforeAnyComesAgain(@ForAll long seed) {
        EnumSet<Trouble> kinds = EnumSet.complementOf(EnumSet.range(Trouble.ADD_BROKER, Trouble.CUT_ALL_POWER));
        assertThat(storms(seed).stream()
                        .flatMap(List::stream)
                        .map(Blow::trouble)
                        .limit(kinds.size()))
                .containsExactlyInAnyOrderElementsOf(kinds);
    }

    @Property(tries = 50)
    void noWitnessIsKilledAndNoBrokerHasAReasonToShutDown(@ForAll long seed) {
        Storms witnesses = new Storms(LAYOUT, seed, true);
        for (List<Blow> storm : storms(seed)) {
            assertThat(storm).isNotEmpty();
            assertThat(storm)
                    .filteredOn(blow -> blow.trouble().key().matches("(kill|cut-power|replace-controller).*"))
                    .allMatch(blow -> witnesses.isMortal(blow.node()));
            assertThat(storm)
                    .filteredOn(blow ->
                            blow.trouble().victim == Victim.DISK || blow.trouble().victim == Victim.SILENT_BROKER)
                    .extracting(Blow::node)
                    .doesNotHaveDuplicates();
        }
    }

    /** A disk can only be filled or broken while it has power. */
    @Property(tries = 200)
    void aCutOfPowerMeetsNoTroubleOfItsDisks(@ForAll long seed) {
        for (List<Blow> storm : storms(seed)) {
            assertThat(storm)
                    .filteredOn(blow ->
                            blow.trouble() == Trouble.CUT_POWER_OF_BROKER || blow.trouble().victim == Victim.DISK)
                    .extracting(Blow::node)
                    .doesNotHaveDuplicates();
        }
    }

    @Property(tries = 200)
    void withoutSyncsACutOfPowerDestroysACopyAndMeetsNoOtherLoss(@ForAll long seed) {
        Storms unsynced = new Storms(LAYOUT, seed, false);
        for (List<Blow> storm : storms(unsynced)) {
            if (storm.stream().anyMatch(blow -> blow.trouble() == Trouble.CUT_POWER_OF_BROKER)) {
                assertThat(unsynced.destroysACopy(storm)).isTrue();
                assertThat(storm).noneMatch(blow -> blow.trouble() == Trouble.REPLACE_DISK);
            }
        }
    }

    /** A record has two sure copies, and a cut of power takes one of them unless it was synced. */
    @Property
    void aCutOfPowerMeetsAReplacedDiskOnlyIfRecordsAreSynced(@ForAll boolean synced) {
        List<Trouble> both = List.of(Trouble.CUT_POWER_OF_BROKER, Trouble.REPLACE_DISK);
        boolean met = LongStream.range(0, 50)
                .mapToObj(seed -> storms(new Storms(LAYOUT, seed, synced)))
                .flatMap(List::stream)
                .anyMatch(storm -> storm.stream().map(Blow::trouble).toList().containsAll(both));
        assertThat(met).isEqualTo(synced);
    }

    @Property(tries = 50)
    void aLongerSoakHasMoreBlackoutsAndNoneMeetsATroubleOfADisk(@ForAll long seed) {
        Map.of(5, 1, 120, 9, 1440, 10)
                .forEach((minutes, count) -> assertThat(new Storms(LAYOUT, seed, true).blackouts(minutes * 60_000L))
                        .hasSize(count)
                        .allSatisfy(storm -> assertThat(storm)
                                .extracting(Blow::trouble)
                                .containsOnlyOnce(Trouble.CUT_ALL_POWER)
                                .hasSize(2)
                                .noneMatch(trouble -> trouble.victim == Victim.DISK)));
    }
}
