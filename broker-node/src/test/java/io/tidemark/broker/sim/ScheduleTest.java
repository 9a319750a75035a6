package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Draws, prints, reads and shrinks schedules, without running them. */
@Tag("cluster")
class ScheduleTest {
    private static List<Schedule> drawn(Schedule.Mode mode) {
        return LongStream.range(mode.firstSeed, mode.firstSeed + 200)
                .mapToObj(ScheduleDraw::of)
                .toList();
    }

    @Test
    void textOfEachDrawnScheduleMeansTheSameSchedule() {
        Set<Fault> faults = EnumSet.of(Fault.MIN_ISR);
        Stream.of(Fault.values()).filter(Fault::isOnlyByHand).forEach(faults::add);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Schedule.Mode mode : Schedule.Mode.values()) {
            for (Schedule schedule : drawn(mode)) {
                assertThat(Schedule.parse(schedule.toString())).isEqualTo(schedule);
                assertThat(schedule.steps()).noneMatch(step -> step.fault().isOnlyByHand());
                schedule.steps().forEach(step -> faults.add(step.fault()));
                features.addAll(schedule.features());
            }
        }
        assertThat(faults).containsExactly(Fault.values());
        assertThat(features).containsExactly(Feature.values());
    }

    @Test
    void onlyTheVictimLosesDataUnlessBrokersSync() {
        for (Schedule schedule : drawn(Schedule.Mode.STRICT)) {
            boolean syncs = schedule.get(Setting.FSYNC) == 1;
            assertThat(schedule.steps())
                    .filteredOn(
                            step -> step.fault().losesFiles() || (step.fault().losesPower() && !syncs))
                    .allMatch(step -> step.broker() == schedule.get(Setting.VICTIM));
        }
    }

    @Test
    void eachScheduleOfTheModeOfLossHasLossesAndAllMomentsAreDrawn() {
        Set<TellingMoment> moments = EnumSet.noneOf(TellingMoment.class);
        for (Schedule schedule : drawn(Schedule.Mode.LOSS)) {
            assertThat(schedule.steps())
                    .filteredOn(step -> step.fault().losesRecords())
                    .hasSize(2)
                    .allSatisfy(step -> moments.add(TellingMoment.of(step.subject())));
        }
        assertThat(moments).containsExactly(TellingMoment.values());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            at 4 s: broker 2 catches fire                | no fault has the sentence
            at 4 s: broker 7 pauses for 1.5 s            | lacks a broker
            at 4 s: a disk of broker 1 dies              | lacks a feature
            at 4 s in the twin: all brokers lose power   | lacks a feature
            at 4 s: broker 1 stops, and after a nap the others go down and the operator elects it | only the mode loss
            at 4 s: the operator begins no backup for 2 s | lacks a feature
            feature: disks                               | do not go together
            feature: wings                               | the class Feature lists the names
            wheels: 4                                    | the class Setting lists the names
            """)
    void badTextIsRefusedWithItsReason(String text, String reason) {
        assertThatThrownBy(() -> Schedule.parse(text)).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @MethodSource("io.tidemark.broker.sim.SavedSchedules#names")
    void savedScheduleCanBeRead(String name) {
        assertThat(SavedSchedules.read(name).situations()).isNotEmpty();
    }

    /** The model fails if two steps and one feature meet, and only with an even seed, as a race would. */
    @Test
    void shrinkingKeepsOnlyWhatTheFailureNeeds() {
        Schedule failing = LongStream.range(Schedule.Mode.STRICT.firstSeed, Schedule.Mode.LOSS.firstSeed)
                .mapToObj(ScheduleDraw::of)
                .filter(one -> one.steps().size() > 20 && one.features().contains(Feature.TIER) && one.seed() % 2 == 0)
                .filter(one -> one.steps().get(3).fault().needs == null
                        && one.steps().get(17).fault().needs == null)
                .filter(one -> one.get(Setting.BROKERS) == 3 && !one.features().contains(Feature.MIRROR))
                .findFirst()
                .orElseThrow();
        List<Step> causes = List.of(failing.steps().get(3), failing.steps().get(17));

        Schedule smallest = Shrinker.shrink(failing, candidate -> {
            boolean meet = candidate.steps().containsAll(causes)
                    && candidate.features().contains(Feature.TIER);
            String check =
                    meet && candidate.seed() % 2 == 0 ? "I3" : candidate.steps().size() == 1 ? "another" : null;
            return new Shrinker.Result(check, meet ? Set.of("upload", "cut") : Set.of("upload"));
        });

        assertThat(smallest.steps()).isEqualTo(causes);
        assertThat(smallest.features()).containsExactly(Feature.TIER);
        assertThat(smallest.settings().keySet()).isSubsetOf(Setting.VICTIM);
        assertThat(smallest.situations()).containsExactly("cut");
    }
}
