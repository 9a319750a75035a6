package io.tidemark.broker.core.transaction;

import java.util.List;

/**
 * Holds the loaded transactional ids that have no open or ending transaction, until they are used or expire (T2.23).
 * Most ids of a large log are never used again, so a load does not create objects for them. Called on the coordinator's
 * thread only.
 */
public interface RestingIds {
    RestingIds NONE = new RestingIds() {
        @Override
        public long weight() {
            return 0;
        }

        @Override
        public StateRecord take(String id) {
            return null;
        }

        @Override
        public List<String> takeUnchangedSince(long wallMs, int limit) {
            return List.of();
        }

        @Override
        public int list(int from, int limit, List<StateRecord> records) {
            return -1;
        }
    };

    /** Returns as how many ids one of that many bytes counts (B45). */
    static int weightOf(int idBytes) {
        return 1 + idBytes / 128;
    }

    /** Returns the sum of {@link #weightOf} for the ids that are here. */
    long weight();

    /** Removes an id and returns its last record; null if the id is not here. */
    StateRecord take(String id);

    /** Removes and returns at most {@code limit} ids whose last record was written at or before this wall time. */
    List<String> takeUnchangedSince(long wallMs, int limit);

    /**
     * Adds the last records of the ids to {@code records}, until that has {@code limit} of them.
     *
     * @param from 0, or the result of the call before
     * @return the position of the next id; negative after the last
     */
    int list(int from, int limit, List<StateRecord> records);
}
