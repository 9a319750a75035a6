package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.MoveReason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Limits the replica moves that run on a broker at the same time (R7.112). A move occupies the leader, which sends, and
 * the target. {@link Planner} creates one for each pass, and starts only the moves that it admits.
 */
final class Admission {
    static final int MOVES_PER_BROKER = 4;
    /** More moves may run while together they have fewer bytes. */
    static final long SMALL_BYTES = 1 << 30;

    /** The number of moves that occupy each broker, by its id; {@link #bytes} has the size of their partitions. */
    private final Map<Integer, Integer> moves = new HashMap<>();

    private final Map<Integer, Long> bytes = new HashMap<>();

    /** A move that waits for a broker copies nothing, and must not hold up a repair. */
    Admission(List<Move> running) {
        running.stream()
                .filter(move -> move.to().present && RunningMoves.isDispensable(move.part().state, move.to().id))
                .forEach(this::occupy);
    }

    /** Counts the move if it may begin. */
    boolean admits(Move move) {
        if (move.reason() == MoveReason.LEADERS) {
            return true;
        }
        boolean room = brokers(move)
                .allMatch(id -> moves.getOrDefault(id, 0) < MOVES_PER_BROKER
                        || moves.getOrDefault(id, 0) < Layout.MOST_MOVES
                                && bytes.get(id) + move.part().bytes < SMALL_BYTES);
        if (room) {
            occupy(move);
        }
        return room;
    }

    private void occupy(Move move) {
        brokers(move).forEach(id -> {
            moves.merge(id, 1, Integer::sum);
            bytes.merge(id, move.part().bytes, Long::sum);
        });
    }

    private static Stream<Integer> brokers(Move move) {
        return Stream.of(move.part().state.leader(), move.to().id);
    }
}
