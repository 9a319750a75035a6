package io.tidemark.broker.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Shrinks a {@link Schedule} that fails: it removes steps, features and unusual settings for as long as the same check
 * fails. Each removal shifts the timing of all that follows, so a candidate is tried with several seeds.
 */
final class Shrinker {
    private static final int SEEDS_A_CANDIDATE = 4;
    private static final int SEEDS_FOR_SITUATIONS = 4;

    /**
     * What a run of a schedule has shown.
     *
     * @param failedCheck null if all checks held
     */
    record Result(String failedCheck, Set<String> situations) {}

    private final Function<Schedule, Result> simulation;
    private final String check;
    private Schedule smallest;
    private Set<String> situations;

    private Shrinker(Schedule schedule, Result failure, Function<Schedule, Result> simulation) {
        this.simulation = simulation;
        this.check = failure.failedCheck();
        this.smallest = schedule;
        this.situations = failure.situations();
    }

    /** Returns the smallest schedule found, with the situations that its steps bring about. */
    static Schedule shrink(Schedule schedule, Function<Schedule, Result> simulation) {
        Result failure = simulation.apply(schedule);
        if (failure.failedCheck() == null) {
            throw new IllegalArgumentException("all checks hold in this run, so there is nothing to shrink");
        }
        Shrinker shrinker = new Shrinker(schedule, failure, simulation);
        shrinker.removeSteps();
        schedule.features().forEach(feature -> shrinker.keepsFailing(shrinker.smallest.without(feature)));
        schedule.settings().keySet().stream()
                .filter(setting -> setting != Setting.VICTIM)
                .forEach(setting -> shrinker.keepsFailing(shrinker.smallest.withUsual(setting)));
        shrinker.removeSteps();
        return shrinker.smallest.withSituations(shrinker.causedBySteps());
    }

    /** Removes runs of steps, of ever smaller length. It begins at the end, where a removal shifts the least. */
    private void removeSteps() {
        for (int length = Integer.highestOneBit(smallest.steps().size()); length > 0; length /= 2) {
            for (int end = smallest.steps().size(); end > 0; end -= length) {
                List<Step> fewer = new ArrayList<>(smallest.steps());
                fewer.subList(Math.max(0, end - length), end).clear();
                keepsFailing(smallest.withSteps(fewer));
            }
        }
    }

    /** Takes the candidate as the smallest schedule if the same check fails with one of its seeds. */
    private void keepsFailing(Schedule candidate) {
        for (int i = 0; i < SEEDS_A_CANDIDATE && candidate.problem() == null; i++) {
            Schedule tried = candidate.withSeed(candidate.seed() + i);
            Result result = simulation.apply(tried);
            if (check.equals(result.failedCheck())) {
                smallest = tried;
                situations = result.situations();
                return;
            }
        }
    }

    /** Returns the situations of the failure that the same cluster does not reach without the steps. */
    private List<String> causedBySteps() {
        Set<String> caused = new TreeSet<>(situations);
        for (int i = 0; i < SEEDS_FOR_SITUATIONS; i++) {
            Schedule calm = smallest.withSteps(List.of()).withSeed(smallest.seed() + i);
            caused.removeAll(simulation.apply(calm).situations());
        }
        return List.copyOf(caused);
    }
}
