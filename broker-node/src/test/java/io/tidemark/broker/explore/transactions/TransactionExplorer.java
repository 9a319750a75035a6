package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.explore.Breach;
import io.tidemark.broker.explore.LongTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Visits each {@link World} once, in the order of its distance from the first, until a promise is broken. */
public final class TransactionExplorer {
    /**
     * The result of an exploration.
     *
     * @param atRest the number of states in which no move is due
     * @param exhausted true if no other states exist within the bounds
     * @param breach the broken promise, or null
     * @param story the events on the shortest way to the breach
     */
    record Outcome(int states, int atRest, int depth, boolean exhausted, String breach, List<String> story) {}

    private final NodeStates nodeStates = new NodeStates();
    private final World first;
    private final LongTable visited = new LongTable();
    private final DueMoves dueMoves = new DueMoves();
    private final ArrayDeque<World> frontier = new ArrayDeque<>();

    /** For each state, the state from which it was first reached; {@code moves} has the index of the move. */
    private int[] parents = new int[1 << 12];

    private short[] moves = new short[1 << 12];
    private int states;
    private int atRest;
    private int depth;

    TransactionExplorer(String bounds) {
        first = new World(Bounds.of(bounds), nodeStates);
    }

    /** Explores at most about {@code most} states and prints the result. Returns true if all promises hold. */
    public static boolean report(String bounds, long most) {
        System.out.println("bounds: " + bounds + "; defaults: " + Bounds.DEFAULTS);
        long start = System.nanoTime();
        TransactionExplorer explorer = new TransactionExplorer(bounds);
        Outcome outcome = explorer.run(most);
        outcome.story().forEach(System.out::println);
        System.out.printf(
                "%,d states in %.1f s, %,d at rest, depth %d, %s; %,d states of nodes%n",
                outcome.states(),
                (System.nanoTime() - start) / 1e9,
                outcome.atRest(),
                outcome.depth(),
                outcome.breach() != null ? "BROKEN" : outcome.exhausted() ? "EXHAUSTED" : "not exhausted",
                explorer.nodeStates.size());
        if (outcome.breach() != null) {
            System.out.println("broken after " + outcome.story().size() + " events: " + outcome.breach());
        }
        return outcome.breach() == null;
    }

    Outcome run(long most) {
        visit(first, -1, 0);
        int endOfDepth = 1;
        for (int state = 0; !frontier.isEmpty() && states < most; state++) {
            if (state == endOfDepth) {
                depth++;
                endOfDepth = states;
            }
            Outcome broken = expand(state, frontier.poll());
            if (broken != null) {
                return broken;
            }
        }
        int restless = frontier.isEmpty() ? dueMoves.firstRestless() : DueMoves.NO_STATE;
        if (restless != DueMoves.NO_STATE) {
            return broken("none hangs: the retries never end", way(restless));
        }
        return new Outcome(states, atRest, depth, frontier.isEmpty(), null, List.of());
    }

    /** Makes all moves of a state. Returns null if no promise is broken. */
    private Outcome expand(int state, World world) {
        List<Moves.Move> possible = Moves.of(world);
        for (int index = 0; index < possible.size(); index++) {
            try {
                int next = visit(possible.get(index).from(world), state, index);
                if (possible.get(index).due() && next != state) {
                    dueMoves.add(next);
                }
            } catch (RuntimeException e) {
                List<Integer> way = way(state);
                way.add(index);
                return broken(e instanceof Breach ? e.getMessage() : e.toString(), way);
            }
        }
        try {
            if (dueMoves.endState()) {
                atRest++;
                Promises.atRest(world);
            }
            return null;
        } catch (Breach e) {
            return broken(e.getMessage(), way(state));
        }
    }

    /** Returns the number of the state. */
    private int visit(World world, int parent, int move) {
        int known = visited.putIfAbsent(world.code(), states);
        if (known != LongTable.ABSENT) {
            return known;
        }
        if (world.visible) {
            Promises.always(world);
        }
        if (states == parents.length) {
            parents = Arrays.copyOf(parents, states + states / 2);
            moves = Arrays.copyOf(moves, parents.length);
        }
        parents[states] = parent;
        moves[states] = (short) move;
        frontier.add(world);
        return states++;
    }

    private List<Integer> way(int state) {
        List<Integer> way = new ArrayList<>();
        for (int at = state; parents[at] >= 0; at = parents[at]) {
            way.add(0, (int) moves[at]);
        }
        return way;
    }

    private Outcome broken(String breach, List<Integer> way) {
        List<String> story = new ArrayList<>();
        World world = new World(first);
        world.story = story;
        try {
            for (int move : way) {
                world = Moves.of(world).get(move).from(world);
            }
        } catch (Breach e) {
            story.add("the cut is checked");
        } catch (RuntimeException e) {
            story.add("the next event fails at " + Arrays.toString(e.getStackTrace()));
        }
        return new Outcome(states, atRest, depth, false, breach, story);
    }
}
