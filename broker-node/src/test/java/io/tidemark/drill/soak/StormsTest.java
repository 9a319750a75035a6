package io.tidemark.drill.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.plan.Layout;
import io.tidemark.drill.soak.Storms.Blow;
import io.tidemark.drill.soak.Trouble.Victim;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

@Tag("core")
class StormsTest {
    private static final Layout LAYOUT = new Layout(List.of(1, 2, 3), List.of(101, 102, 103), Map.of());

    private static List<List<Blow>> storms(long seed) {
        return Stream.generate(new Storms(LAYOUT, seed)::next).limit(40).toList();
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
        Storms witnesses = new Storms(LAYOUT, seed);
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

    /** A record has two sure copies, and a disk can only be filled or broken while it has power. */
    @Property(tries = 200)
    void aCutOfPowerMeetsNoOtherLossAndNoTroubleOfItsDisks(@ForAll long seed) {
        for (List<Blow> storm : storms(seed)) {
            List<Blow> cuts = storm.stream()
                    .filter(blow -> blow.trouble() == Trouble.CUT_POWER_OF_BROKER)
                    .toList();
            for (Blow cut : cuts) {
                assertThat(Storms.destroysACopy(storm)).isTrue();
                assertThat(storm)
                        .noneMatch(blow -> blow.trouble() == Trouble.REPLACE_DISK)
                        .noneMatch(blow -> blow.trouble().victim == Victim.DISK && blow.node() == cut.node());
            }
        }
    }

    @Property(tries = 50)
    void aLongerSoakHasMoreBlackoutsAndNoneMeetsATroubleOfADisk(@ForAll long seed) {
        Map.of(5, 1, 120, 9, 1440, 10)
                .forEach((minutes, count) -> assertThat(new Storms(LAYOUT, seed).blackouts(minutes * 60_000L))
                        .hasSize(count)
                        .allSatisfy(storm -> assertThat(storm)
                                .extracting(Blow::trouble)
                                .containsOnlyOnce(Trouble.CUT_ALL_POWER)
                                .hasSize(2)
                                .noneMatch(trouble -> trouble.victim == Victim.DISK)));
    }
}
