package io.tidemark.drill.run;

import com.google.common.collect.Sets;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.plan.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records the faults of a drill in order: the nodes they affect, and their start and end. Not thread-safe. */
final class FaultLog {
    private final List<Open> faults = new ArrayList<>();

    /** A fault, with those of its nodes on which it has not been undone yet. */
    private static final class Open {
        private final Action action;
        private final long startMs = System.currentTimeMillis();
        private final Set<Integer> nodes;
        private final Set<Integer> left;
        private final String partition;
        private final String words;
        private long endMs;

        Open(Action action, Set<Integer> nodes, Set<Integer> peers, String partition, String words) {
            this.action = action;
            this.nodes = Sets.union(nodes, peers);
            this.left = new HashSet<>(nodes);
            this.partition = partition;
            this.words = words;
        }

        Fault fault() {
            return new Fault(action, startMs, endMs == 0 ? System.currentTimeMillis() : endMs, nodes, partition, words);
        }
    }

    /**
     * @param peers the other ends of harmed links, which suffer too but need no repair
     * @param partition as in {@link Fault}
     * @return a view of the nodes on which the fault has not been undone
     */
    Set<Integer> begin(Action action, Set<Integer> nodes, Set<Integer> peers, String partition, String words) {
        Open fault = new Open(action, nodes, peers, partition, words);
        faults.add(fault);
        return Collections.unmodifiableSet(fault.left);
    }

    /** Ends the fault that began last. */
    void endLast() {
        faults.getLast().endMs = System.currentTimeMillis();
    }

    /** Ends the effect of these actions on these nodes. A fault ends when none of its nodes is affected any more. */
    void over(Set<Integer> nodes, Action... actions) {
        for (Open fault : faults) {
            if (List.of(actions).contains(fault.action) && fault.left.removeAll(nodes) && fault.left.isEmpty()) {
                fault.endMs = System.currentTimeMillis();
            }
        }
    }

    /** Lets the faults of this kind that have ended last until now. */
    void prolong(Action action) {
        for (Open fault : faults) {
            if (fault.action == action && fault.endMs > 0) {
                fault.endMs = System.currentTimeMillis();
            }
        }
    }

    /** Returns all faults; those still in effect end now. */
    List<Fault> all() {
        return faults.stream().map(Open::fault).toList();
    }
}
