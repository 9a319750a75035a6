package io.tidemark.broker.core.transaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The coordinator's view of its log: the records decided in this turn, and the actions that wait until records are
 * replicated (T0.1). The coordinator is the only writer of the log in its leader epoch, so it knows all offsets.
 */
final class StateLog {
    /** No client can use the empty transactional id. */
    private static final String NO_ID = "";

    /** Waits until the high watermark has reached {@code end}. */
    sealed interface Waiter {
        long end();
    }

    record HeldAnswer(long end, long token, Answer answer) implements Waiter {}

    record HeldMarkers(long end, StateRecord decision) implements Waiter {}

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private List<StateRecord> unwritten = new ArrayList<>();
    private long end;
    private long highWatermark;

    StateLog(long end) {
        this.end = end;
    }

    /** The offset of the next record. */
    long end() {
        return end;
    }

    long highWatermark() {
        return highWatermark;
    }

    /**
     * Adds a record. Partitions that are added to a transaction in one turn share a record, since each record names all
     * partitions (T2.11).
     *
     * @param before the last record of the id, or null
     */
    StateRecord append(String id, Transaction next, int idAfterLoss, StateRecord before) {
        long firstUnwritten = end - unwritten.size();
        if (before != null && before.offset() >= firstUnwritten && isOpen(before.transaction()) && isOpen(next)) {
            StateRecord merged = new StateRecord(before.offset(), id, next, idAfterLoss);
            unwritten.set((int) (before.offset() - firstUnwritten), merged);
            return merged;
        }
        StateRecord record = new StateRecord(end++, id, next, idAfterLoss);
        unwritten.add(record);
        return record;
    }

    void appendTombstone(String id) {
        unwritten.add(new StateRecord(end++, id, null));
    }

    private static boolean isOpen(Transaction transaction) {
        return transaction != null && transaction.state() == TransactionState.ONGOING;
    }

    /**
     * T2.28: makes sure that this turn writes a record. Its replication proves that no other coordinator had taken
     * over when the turn began.
     */
    void proveLeadership() {
        if (unwritten.isEmpty()) {
            appendTombstone(NO_ID);
        }
    }

    boolean hasUnwritten() {
        return !unwritten.isEmpty();
    }

    List<StateRecord> takeUnwritten() {
        List<StateRecord> taken = unwritten;
        unwritten = new ArrayList<>();
        return taken;
    }

    /** Holds an answer until all records so far are replicated. */
    void hold(long token, Answer answer) {
        waiters.add(new HeldAnswer(end, token, answer));
    }

    /** Holds the markers of a Prepare record until all records so far are replicated (T2.14). */
    void holdMarkers(StateRecord decision) {
        waiters.add(new HeldMarkers(end, decision));
    }

    void highWatermarkMoved(long offset, Consumer<Waiter> release) {
        highWatermark = offset;
        while (!waiters.isEmpty() && waiters.peek().end() <= offset) {
            release.accept(waiters.poll());
        }
    }

    /** Removes the held answers and passes them on. Held markers stay. */
    void abandonAnswers(Consumer<HeldAnswer> each) {
        for (int left = waiters.size(); left > 0; left--) {
            Waiter waiter = waiters.poll();
            if (waiter instanceof HeldAnswer held) {
                each.accept(held);
            } else {
                waiters.add(waiter);
            }
        }
    }
}
