package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares our controller with Kafka's on random lists of steps. A failure prints its seed and the shortest list found
 * that still fails; {@code -Ddifferential.seed=N} runs only that seed. {@code -Ddifferential.lists=N} runs more lists,
 * for changes of the controller's rules.
 */
@Tag("cluster")
class DifferentialTest {
    private static final int STEPS = 200;
    private static final int LISTS = Integer.getInteger("differential.lists", 500);
    /** This many lists reach every intended difference. */
    private static final int MANY_LISTS = 2_000;
    /** Random steps reach these differences only once in a thousand lists. */
    private static final Set<String> RARE =
            Set.of("R7.53 the same members in another order are the same ISR", IntendedDifferences.NO_ELECTION);

    private final Map<String, Integer> explained = new TreeMap<>();
    private final Map<String, Integer> answers = new TreeMap<>();

    private static List<Long> seeds(long seed) {
        Seeded chance = new Seeded(seed);
        List<Long> seeds = new ArrayList<>();
        for (int i = 0; i < STEPS; i++) {
            seeds.add(chance.next());
        }
        return seeds;
    }

    /** Returns the first failure of that list, or null. The steps are added to {@code told}. */
    private RuntimeException run(List<Long> seeds, List<Step> told) {
        SideBySide both = new SideBySide(explained, answers);
        for (long seed : seeds) {
            Step step = StepChance.step(seed, both.ours.image);
            told.add(step);
            try {
                both.run(step);
            } catch (RuntimeException e) {
                return e;
            }
        }
        return null;
    }

    @Test
    void onlyIntendedDifferencesFromKafka() {
        Long only = Long.getLong("differential.seed");
        for (long seed = only == null ? 0 : only; seed < (only == null ? LISTS : only + 1); seed++) {
            List<Step> told = new ArrayList<>();
            RuntimeException failure = run(seeds(seed), told);
            if (failure != null) {
                fail(shortened(seed, told.size()), failure);
            }
        }
        if (only == null) {
            System.out.println(
                    "compared " + LISTS * STEPS + " steps; intended differences " + explained + "; answers " + answers);
            requireVariety();
        }
    }

    /** Fails if nearly all steps were refused, or if an intended difference was never reached. */
    private void requireVariety() {
        assertThat(LISTS * STEPS).isGreaterThanOrEqualTo(100_000);
        Set<String> expected = new TreeSet<>(IntendedDifferences.names());
        if (LISTS < MANY_LISTS) {
            assertThat(expected).containsAll(RARE);
            expected.removeAll(RARE);
        }
        assertThat(explained.keySet()).containsAll(expected);
        assertThat(answers)
                .containsKeys(
                        "Alter NEW_LEADER_ELECTED",
                        "Alter INELIGIBLE_REPLICA",
                        "Alter INVALID_UPDATE_VERSION",
                        "Alter FENCED_LEADER_EPOCH",
                        "Alter NOT_CONTROLLER",
                        "Alter STALE_BROKER_EPOCH",
                        "Reassign INVALID_REPLICATION_FACTOR",
                        "Reassign NO_REASSIGNMENT_IN_PROGRESS",
                        "Elect PREFERRED_LEADER_NOT_AVAILABLE",
                        "Elect ELIGIBLE_LEADERS_NOT_AVAILABLE",
                        "Register DUPLICATE_BROKER_REGISTRATION",
                        "Register INVALID_REGISTRATION");
        for (String kind :
                List.of("Alter", "Config", "Create", "Elect", "Fence", "Grow", "Heartbeat", "Reassign", "Register")) {
            assertThat(answers.get(kind + " NONE")).as(kind).isGreaterThan(LISTS * 3 / 20);
        }
    }

    /** Shortens a failing list: leaves out smaller and smaller pieces while it still fails. */
    private String shortened(long seed, int failedAt) {
        List<Long> seeds = new ArrayList<>(seeds(seed).subList(0, failedAt));
        for (int piece = Math.max(1, seeds.size() / 2); piece >= 1; piece /= 2) {
            for (int from = 0; from + piece <= seeds.size(); ) {
                List<Long> fewer = new ArrayList<>(seeds);
                fewer.subList(from, from + piece).clear();
                List<Step> told = new ArrayList<>();
                if (run(fewer, told) != null) {
                    seeds = new ArrayList<>(fewer.subList(0, told.size()));
                } else {
                    from += piece;
                }
            }
        }
        List<Step> told = new ArrayList<>();
        RuntimeException failure = run(seeds, told);
        StringBuilder text = new StringBuilder("seed " + seed + ":");
        told.forEach(step -> text.append("\n  ").append(step));
        return text.append("\n").append(failure).toString();
    }
}
