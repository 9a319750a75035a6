package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The works of one process on one cluster. Their figures count only if no ISR has shrunk without a fault. */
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
            "self-check",
            "calm",
            "tls-calm",
            "memory",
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

    /** Returns false after it has told the reason and withdrawn the figures. */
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
