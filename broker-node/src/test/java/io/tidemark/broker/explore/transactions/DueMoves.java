package io.tidemark.broker.explore.transactions;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Records where the due moves of each state lead, to find states from which they never reach a state of rest. A marker
 * that is refused and sent again for ever is such a case. States are numbered from 0, and added in that order.
 */
final class DueMoves {
    static final int NO_STATE = -1;

    private int[] targets = new int[1 << 12];
    private int size;

    /** For each state, the index in {@code targets} behind its last move. */
    private int[] ends = new int[1 << 12];

    private int states;

    /** Adds a move of the present state that leads to another state. */
    void add(int target) {
        if (size == targets.length) {
            targets = Arrays.copyOf(targets, size + size / 2);
        }
        targets[size++] = target;
    }

    /** Ends the present state. Returns true if it is at rest. */
    boolean endState() {
        if (states == ends.length) {
            ends = Arrays.copyOf(ends, states + states / 2);
        }
        ends[states] = size;
        return start(states++) == size;
    }

    private int start(int state) {
        return state == 0 ? 0 : ends[state - 1];
    }

    /** Returns the first state that cannot come to rest, or {@link #NO_STATE}. All states must have been added. */
    int firstRestless() {
        BitSet rests = new BitSet(states);
        int before;
        do {
            before = rests.cardinality();
            for (int state = states - 1; state >= 0; state--) {
                boolean reaches = rests.get(state) || start(state) == ends[state];
                for (int move = start(state); move < ends[state] && !reaches; move++) {
                    reaches = rests.get(targets[move]);
                }
                rests.set(state, reaches);
            }
        } while (rests.cardinality() > before);
        return before == states ? NO_STATE : rests.nextClearBit(0);
    }
}
