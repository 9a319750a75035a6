package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Protects the clients of a running cluster: refuses steps that take away nodes which are not safe to stop. */
final class StopGuard {
    /** Allows every step: for a cluster that the drill has started, and with --force. */
    static final StopGuard NONE = new StopGuard(nodes -> Optional.empty());

    /** A node that an earlier step has started needs this long at most to get back in sync. */
    private static final int CATCH_UP_S = 30;

    private final Function<Set<Integer>, Optional<String>> objection;

    /** @param objection returns why these nodes must not be down together; empty if they may */
    StopGuard(Function<Set<Integer>, Optional<String>> objection) {
        this.objection = objection;
    }

    /**
     * Goes through all steps before the first is done, and throws DrillException if one would be refused.
     *
     * @param finder returns the nodes of a step as they would be without the given nodes
     */
    void rehearse(List<Step> steps, BiFunction<Step, Set<Integer>, Set<Integer>> finder) {
        Map<Integer, Long> goneUntilMs = new TreeMap<>();
        long nowMs = 0;
        for (Step step : steps) {
            nowMs = Math.max(step.atMs(), nowMs + step.number("after"));
            long startMs = nowMs;
            goneUntilMs.values().removeIf(untilMs -> untilMs <= startMs);
            Set<Integer> nodes = finder.apply(step, goneUntilMs.keySet());
            if (step.action().undoes()) {
                goneUntilMs.keySet().removeAll(nodes);
            } else if (step.action() == Action.ROLL) {
                nodes.forEach(node -> require(step, Set.of(node), goneUntilMs::keySet, () -> false));
            } else if (step.harms()) {
                require(step, nodes, goneUntilMs::keySet, () -> false);
                if (step.action().lasts()) {
                    long untilMs = step.arguments().containsKey("for") ? nowMs + step.number("for") : Long.MAX_VALUE;
                    nodes.forEach(node -> goneUntilMs.put(node, untilMs));
                }
            }
        }
    }

    /**
     * Waits until the targets are safe to stop, and throws DrillException if they are not after 30 s.
     *
     * @param gone nodes that the drill has taken away already
     * @param between runs between two questions, and may end the waiting with an exception
     */
    void await(Step step, Set<Integer> targets, Supplier<Set<Integer>> gone, Runnable between) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CATCH_UP_S);
        require(step, targets, gone, () -> {
            between.run();
            return System.nanoTime() < deadline;
        });
    }

    private void require(Step step, Set<Integer> targets, Supplier<Set<Integer>> gone, BooleanSupplier retry) {
        Optional<String> answer;
        do {
            Set<Integer> nodes = new TreeSet<>(gone.get());
            nodes.addAll(targets);
            answer = objection.apply(nodes);
        } while (answer.isPresent() && retry.getAsBoolean());
        if (answer.isPresent()) {
            throw new DrillException("the step in line " + step.line() + " (" + step.words() + ") is refused: "
                    + answer.get() + "\n--force runs the drill all the same");
        }
    }
}
