package io.tidemark.broker.sim;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A run of the simulation as data: its features, its settings and its faults. Its text can be read, edited and saved,
 * and means the same at later commits.
 *
 * @param seed decides all that the steps leave open, such as the delay of each message
 * @param settings those that differ from their usual values
 * @param situations what a run must reach for this schedule to be of use as a test
 */
record Schedule(
        Mode mode,
        long seed,
        Set<Feature> features,
        Map<Setting, Integer> settings,
        List<String> situations,
        List<Step> steps) {
    /** The first fault comes no earlier, and the last one no later. */
    static final int FAULTS_FROM_MS = 3_300;

    static final int FAULTS_UNTIL_MS = 18_000;

    enum Mode {
        /** Only one machine loses data, and the judge accepts no loss. */
        STRICT(16_000_000_000L),
        /** A log loses its committed end. */
        LOSS(17_000_000_000L),
        /** Like {@link #STRICT}, but the topics want several racks, and a whole site may lose data ({@link Sites}). */
        SITES(18_000_000_000L);

        /** The seeds from this one on draw schedules of this mode. */
        final long firstSeed;

        Mode(long firstSeed) {
            this.firstSeed = firstSeed;
        }

        /** Returns null for the seeds that draw their faults while they run. */
        static Mode of(long seed) {
            return Stream.of(values()).filter(mode -> seed >= mode.firstSeed).reduce(null, (earlier, later) -> later);
        }
    }

    int get(Setting setting) {
        return settings.getOrDefault(setting, setting.usual);
    }

    Schedule withSeed(long other) {
        return new Schedule(mode, other, features, settings, situations, steps);
    }

    Schedule withSteps(List<Step> others) {
        return new Schedule(mode, seed, features, settings, situations, List.copyOf(others));
    }

    Schedule withSituations(List<String> others) {
        return new Schedule(mode, seed, features, settings, List.copyOf(others), steps);
    }

    Schedule without(Feature feature) {
        Set<Feature> others = EnumSet.noneOf(Feature.class);
        features.stream().filter(one -> one != feature).forEach(others::add);
        return new Schedule(mode, seed, others, settings, situations, steps);
    }

    Schedule withUsual(Setting setting) {
        Map<Setting, Integer> others = new EnumMap<>(Setting.class);
        others.putAll(settings);
        others.remove(setting);
        return new Schedule(mode, seed, features, others, situations, steps);
    }

    /** Returns why this schedule cannot run; null if it can. */
    String problem() {
        if (!Feature.goTogether(features)) {
            return "the features " + features + " do not go together";
        } else if (get(Setting.UNSET_RETENTION_MS) >= 0 && !UnsetTimesWork.suits(features)) {
            return "the features " + features + " do not go with an unset retention";
        }
        for (Step step : steps) {
            int other = step.other() < Controllers.FIRST_ID ? step.other() : 0;
            if (Math.max(step.broker(), other) > get(Setting.BROKERS)) {
                return "the cluster lacks a broker of the step " + step;
            } else if ((step.fault().needs != null && !features.contains(step.fault().needs))
                    || (step.inTwin() && !features.contains(Feature.TWIN))) {
                return "the cluster lacks a feature for the step " + step;
            } else if ((step.fault().losesRecords() || step.fault() == Fault.SHARED_EPOCH) && mode != Mode.LOSS) {
                return "only the mode loss has the step " + step;
            } else if (step.fault().isOfSites() && mode != Mode.SITES) {
                return "only the mode sites has the step " + step;
            } else if (step.fault().losesRecords() && TellingMoment.of(step.subject()) == null) {
                return "\"" + step.subject() + "\" is unknown; the class TellingMoment lists the moments";
            }
        }
        return null;
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>(List.of("mode: " + word(mode), "seed: " + seed));
        features.forEach(feature -> lines.add("feature: " + word(feature)));
        settings.forEach((setting, value) -> lines.add(word(setting) + ": " + value));
        situations.forEach(situation -> lines.add("situation: " + situation));
        steps.forEach(step -> lines.add(step.toString()));
        return String.join("\n", lines) + "\n";
    }

    /** Reads what {@link #toString} has written. Empty lines, and lines that begin with "#", are comments. */
    static Schedule parse(String text) {
        Mode mode = Mode.STRICT;
        long seed = 0;
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        Map<Setting, Integer> settings = new EnumMap<>(Setting.class);
        List<String> situations = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (String line : text.lines().map(String::strip).toList()) {
            String[] parts = line.split(": ", 2);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            } else if (line.startsWith("at ") || parts.length < 2) {
                steps.add(Step.parse(line));
                continue;
            }
            switch (parts[0]) {
                case "mode" -> mode = constant(Mode.class, parts[1]);
                case "seed" -> seed = Long.parseLong(parts[1]);
                case "feature" -> features.add(constant(Feature.class, parts[1]));
                case "situation" -> situations.add(parts[1]);
                default -> settings.put(constant(Setting.class, parts[0]), Integer.parseInt(parts[1]));
            }
        }
        Schedule schedule = new Schedule(mode, seed, features, settings, situations, steps);
        if (schedule.problem() != null) {
            throw new IllegalArgumentException(schedule.problem());
        }
        return schedule;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static <E extends Enum<E>> E constant(Class<E> type, String word) {
        return EnumSet.allOf(type).stream()
                .filter(constant -> word(constant).equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "\"" + word + "\" is unknown; the class " + type.getSimpleName() + " lists the names"));
    }
}
