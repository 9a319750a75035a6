package io.tidemark.drill.judge;

import io.tidemark.drill.judge.Attempt.Input;
import io.tidemark.drill.judge.Attempt.Outcome;
import io.tidemark.drill.judge.Attempt.Result;
import io.tidemark.drill.plan.Measure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks that readers with read_committed received one result for each input of a processor in each of its topics, and
 * whole committed transactions only (T4.1, T4.3). A violation counts once, however many readers saw it.
 *
 * @param processor its name, for examples
 * @param topics to which the processor writes
 * @param inputs all records of the topic that it reads
 */
public record ExactlyOnce(String processor, List<String> topics, List<Input> inputs, List<Attempt> attempts) {
    /**
     * @param readers for each reader, the keys of the records that it received, once for each offset. Keys of other
     *     writers are ignored.
     * @param excused the serials of transactions that a cut of power may have lost, also in part. Their inputs may have
     *     no results, or further ones. The results of an aborted one must not be read all the same.
     */
    public void judge(List<? extends Collection<Long>> readers, Set<Integer> excused, Findings findings) {
        findings.count(Measure.COMMITTED, count(Outcome.COMMITTED));
        findings.count(Measure.ABORTED, count(Outcome.ABORTED));
        findings.count(Measure.EXCUSED, excused.size());
        List<Attempt> judged = new ArrayList<>();
        Set<Input> due = new LinkedHashSet<>(inputs);
        for (Attempt attempt : attempts) {
            if (attempt.outcome() != Outcome.ABORTED && excused.contains(attempt.serial())) {
                attempt.results().forEach(result -> due.remove(result.input()));
            } else {
                judged.add(attempt);
            }
        }
        new ExactlyOnce(processor, topics, List.copyOf(due), judged)
                .judgeReadings(readers.stream().map(Reading::new).toList(), findings);
    }

    /**
     * Judges a cluster that was restored from a backup. The inputs are those below the group's offsets there: each needs
     * its results, and no other may have any, because the processor would produce them again.
     */
    public void judgeRestored(Collection<Long> numbers, Findings findings) {
        Reading reading = new Reading(numbers);
        // A transaction may have committed after the backup.
        List<Attempt> atTheCut = attempts.stream()
                .map(attempt -> attempt.outcome() == Outcome.COMMITTED ? attempt.with(Outcome.UNKNOWN) : attempt)
                .toList();
        new ExactlyOnce(processor, topics, inputs, atTheCut).judgeReadings(List.of(reading), findings);
        Set<Input> consumed = new HashSet<>(inputs);
        findings.addAll(
                Measure.RESULTS_DUPLICATED,
                attempts.stream()
                        .flatMap(attempt -> attempt.results().stream())
                        .filter(result -> reading.has(result) && !consumed.contains(result.input()))
                        .map(result -> processor + ": would process " + result.input() + " again for " + result.topic())
                        .toList());
    }

    private void judgeReadings(List<Reading> readings, Findings findings) {
        add(findings, Measure.TORN, readings, this::torn);
        add(findings, Measure.ABORTED_READ, readings, this::abortedRead);
        add(findings, Measure.RESULTS_MISSING, readings, this::missing);
        add(findings, Measure.RESULTS_DUPLICATED, readings, this::duplicated);
    }

    private long count(Outcome outcome) {
        return attempts.stream().filter(attempt -> attempt.outcome() == outcome).count();
    }

    private void add(Findings findings, Measure measure, List<Reading> readings, Function<Reading, List<String>> rule) {
        findings.addAll(
                measure,
                readings.stream()
                        .flatMap(reading -> rule.apply(reading).stream())
                        .distinct()
                        .map(words -> processor + ": " + words)
                        .toList());
    }

    private List<String> torn(Reading reading) {
        List<String> cases = new ArrayList<>();
        for (Attempt attempt : attempts) {
            long read = attempt.results().stream().filter(reading::has).count();
            if (read > 0 && read < attempt.results().size()) {
                cases.add(name(attempt) + " was read only in part");
            }
        }
        return cases;
    }

    private List<String> abortedRead(Reading reading) {
        return attempts.stream()
                .filter(attempt -> attempt.outcome() == Outcome.ABORTED)
                .flatMap(attempt -> attempt.results().stream()
                        .filter(reading::has)
                        .map(result -> name(result, attempt) + " was read"))
                .toList();
    }

    /** A result of a committed transaction is missing even if a later transaction has produced it again. */
    private List<String> missing(Reading reading) {
        Map<Slot, String> cases = new LinkedHashMap<>();
        for (Input input : inputs) {
            topics.forEach(topic -> cases.put(new Slot(input, topic), topic + " has no result for " + input));
        }
        attempts.stream()
                .flatMap(attempt -> attempt.results().stream())
                .filter(reading::has)
                .forEach(result -> cases.remove(Slot.of(result)));
        for (Attempt attempt : attempts) {
            if (attempt.outcome() == Outcome.COMMITTED) {
                attempt.results().stream()
                        .filter(result -> !reading.has(result))
                        .forEach(result -> cases.put(Slot.of(result), name(result, attempt) + " was not read"));
            }
        }
        return List.copyOf(cases.values());
    }

    private List<String> duplicated(Reading reading) {
        List<String> cases = new ArrayList<>();
        Map<Slot, Integer> copies = new HashMap<>();
        for (Attempt attempt : attempts) {
            for (Result result : attempt.results()) {
                for (int i = 0; i < reading.times(result); i++) {
                    int copy = copies.merge(Slot.of(result), 1, Integer::sum);
                    if (copy > 1) {
                        cases.add(name(result, attempt) + " is copy " + copy);
                    }
                }
            }
        }
        return cases;
    }

    private static String name(Attempt attempt) {
        return "transaction " + attempt.serial() + " ("
                + attempt.outcome().name().toLowerCase(Locale.ROOT) + ")";
    }

    private static String name(Result result, Attempt attempt) {
        return "the result of " + name(attempt) + " in " + result.topic() + " for " + result.input();
    }

    /** The place of exactly one result. */
    private record Slot(Input input, String topic) {
        static Slot of(Result result) {
            return new Slot(result.input(), result.topic());
        }
    }

    /** Counts how often one reader received each key. */
    private record Reading(Map<Long, Long> timesByNumber) {
        Reading(Collection<Long> numbers) {
            this(numbers.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting())));
        }

        long times(Result result) {
            return timesByNumber.getOrDefault(result.number(), 0L);
        }

        boolean has(Result result) {
            return times(result) > 0;
        }
    }
}
