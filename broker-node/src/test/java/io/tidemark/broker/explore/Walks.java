package io.tidemark.broker.explore;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Explores the model of a cluster along random paths from its first state. A breadth-first search ends after about ten
 * moves, but the return of three brokers from an outage takes thirty. Each path is drawn from its number, so a run can
 * be repeated.
 */
final class Walks {
    private static final int LENGTH = 140;

    private final Cluster cluster;
    private long made;

    Walks(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The outcome counts paths as its states, and its trace need not be the shortest. */
    Explorer.Outcome run(long paths) {
        for (long path = 1; path <= paths; path++) {
            List<Integer> trace = new ArrayList<>();
            try {
                walk(new Random(LongTable.mix(path)), trace);
            } catch (RuntimeException e) {
                return new Explorer.Outcome(path, made, trace.size(), false, Explorer.words(e), trace);
            }
        }
        return new Explorer.Outcome(paths, made, LENGTH, false, null, List.of());
    }

    private void walk(Random random, List<Integer> trace) {
        int[] state = cluster.first();
        // One broker stays away after a crash, so that the others go on without it.
        int late = Move.of(Move.Kind.START, 1 + random.nextInt(Cluster.BROKERS), 0);
        int returnsAt = random.nextInt(LENGTH);
        for (int i = 0; i < LENGTH; i++) {
            int barred = i < returnsAt ? late : -1;
            Draft draft = Draft.of(state);
            List<Integer> weighted = new ArrayList<>();
            cluster.moves(draft, move -> {
                for (int times = move == barred ? 0 : weight(Move.kind(move)); times > 0; times--) {
                    weighted.add(move);
                }
            });
            if (weighted.isEmpty()) {
                continue;
            }
            int move = weighted.get(random.nextInt(weighted.size()));
            trace.add(move);
            made++;
            if (cluster.make(draft, move) && !Arrays.equals(state, draft.pack())) {
                state = draft.pack();
            } else {
                trace.removeLast();
            }
        }
    }

    /** Faults are rare, so that records are committed before their budget is spent. */
    private static int weight(Move.Kind kind) {
        return switch (kind) {
            case RESTORE -> 30;
            case LEARN, FETCH, DECIDE, ANSWER, UNFENCE, SYNC -> 12;
            case FENCE, FENCE_BOTH, START, COPY -> 4;
            case APPEND, FILL, FETCH_ARRIVES -> 2;
            default -> 1;
        };
    }
}
