package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Validates the benchmarks (works) that one run of {@link BenchMain} makes on one cluster. It notes when each ran, and
 * withdraws all figures if an ISR shrank during one that injects no fault: with fewer replicas in sync, results are not
 * comparable.
 */
final class Round {
    /** These works cause a fault, count the shrinks themselves, or use no partition. */
    private static final Set<String> UNCHECKED = Set.of(
            "kill",
            "pause",
            "term",
            "controller",
            "restart",
            "slow",
            "roll",
            "tx-coordinator",
            "queue-kill",
            "queue-first",
            "large-stop",
            "huge-kill",
            "self-check",
            "calm",
            "tls-calm",
            "memory",
            "disk",
            "bare");

    private record Work(String name, long fromMs, long toMs) {}

    private final Figures figures;
    private final List<Work> checked = new ArrayList<>();

    Round(Figures figures) {
        this.figures = figures;
    }

    /** Takes times of the wall clock. */
    void ran(String work, long fromMs, long toMs) {
        if (!UNCHECKED.contains(work)) {
            checked.add(new Work(work, fromMs, toMs));
        }
    }

    /** Returns true if the figures count. Otherwise it prints the reason and withdraws them. */
    boolean verify(Supplier<List<Shrinks.Shrink>> log) {
        Optional<String> problem;
        try {
            problem = checked.isEmpty() ? Optional.empty() : firstOf(log.get());
        } catch (DrillException e) {
            problem = Optional.of(e.getMessage());
        }
        problem.ifPresent(text -> {
            figures.tell("FAILED: " + text + ". The figures of this cluster are left out.");
            figures.withdraw();
        });
        return problem.isEmpty();
    }

    private Optional<String> firstOf(List<Shrinks.Shrink> shrinks) {
        return checked.stream()
                .flatMap(work -> shrinks.stream()
                        .filter(shrink -> shrink.atMs() >= work.fromMs() && shrink.atMs() < work.toMs())
                        .map(shrink -> work.name() + ": " + shrink.text()))
                .findFirst();
    }
}
