package io.tidemark.broker.explore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Visits each state of a cluster once, in the order of its distance from the first, until an invariant is broken. */
final class Explorer {
    private static final int PROGRESS_EVERY = 1 << 16;

    /**
     * The result of an exploration.
     *
     * @param states number of states seen
     * @param moves number of moves made
     * @param depth number of moves to the last state
     * @param exhausted true if no other states exist within the bounds
     * @param breach the broken invariant, or null
     * @param trace the shortest list of moves that leads to the breach
     */
    record Outcome(long states, long moves, int depth, boolean exhausted, String breach, List<Integer> trace) {}

    private final Cluster cluster;
    private final LongTable visited = new LongTable();
    /** For each state, the state from which it was first reached; {@code moves} has the move. */
    private int[] parents = new int[1 << 12];

    private int[] moves = new int[1 << 12];
    private int states;
    private long made;

    Explorer(Cluster cluster) {
        this.cluster = cluster;
    }

    /** @param progress receives the number of states and the depth from time to time */
    Outcome run(long most, Consumer<String> progress) {
        ArrayDeque<int[]> frontier = new ArrayDeque<>();
        int[] root = cluster.first();
        add(Draft.fingerprint(root), -1, 0);
        frontier.add(root);
        int current = 0;
        int depth = 0;
        int endOfDepth = 1;
        Successors successors = new Successors();
        while (!frontier.isEmpty() && states < most) {
            if (current == endOfDepth) {
                depth++;
                endOfDepth = states;
            }
            int[] packed = frontier.poll();
            successors.list(packed);
            for (int i = 0; i < successors.count; i++) {
                int move = successors.moves[i];
                Draft draft = Draft.of(packed);
                made++;
                try {
                    if (!cluster.make(draft, move)) {
                        continue;
                    }
                } catch (RuntimeException e) {
                    return new Outcome(states, made, depth + 1, false, words(e), trace(current, move));
                }
                int[] next = draft.pack();
                if (add(Draft.fingerprint(next), current, move)) {
                    frontier.add(next);
                    if (states % PROGRESS_EVERY == 0) {
                        progress.accept(String.format(
                                "%,d states, depth %d, %,d of brokers, %,d of the metadata",
                                states, depth + 1, cluster.brokers.size(), cluster.images.size()));
                    }
                }
            }
            current++;
        }
        return new Outcome(states, made, depth, frontier.isEmpty(), null, List.of());
    }

    static String words(RuntimeException problem) {
        return problem instanceof Breach ? problem.getMessage() : problem.toString();
    }

    private boolean add(long fingerprint, int parent, int move) {
        if (visited.putIfAbsent(fingerprint, states) != LongTable.ABSENT) {
            return false;
        }
        if (states == parents.length) {
            parents = Arrays.copyOf(parents, states * 2);
            moves = Arrays.copyOf(moves, states * 2);
        }
        parents[states] = parent;
        moves[states++] = move;
        return true;
    }

    private List<Integer> trace(int state, int last) {
        List<Integer> trace = new ArrayList<>(List.of(last));
        for (int at = state; parents[at] >= 0; at = parents[at]) {
            trace.add(moves[at]);
        }
        Collections.reverse(trace);
        return trace;
    }

    /** The moves of one state. */
    private final class Successors {
        int[] moves = new int[256];
        int count;

        void list(int[] packed) {
            count = 0;
            cluster.moves(Draft.of(packed), move -> {
                if (count == moves.length) {
                    moves = Arrays.copyOf(moves, count * 2);
                }
                moves[count++] = move;
            });
        }
    }
}
