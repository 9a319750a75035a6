package io.tidemark.broker.core.cut;

import io.tidemark.model.Cut;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One broker's part of a cut. Every fact comes with the leader epoch in which it was noted, because the broker may have
 * been deposed without knowing it.
 *
 * @param holds of the transaction coordinators that the broker runs
 * @param unreadable the partitions that it leads according to its metadata, and that are not in {@code ends}
 * @param heldMs for how long it has held commits back
 */
public record Notes(List<Hold> holds, Groups groups, List<Cut.End> ends, List<Cut.Unreadable> unreadable, long heldMs) {
    public static final Notes NONE = new Notes(List.of(), Groups.NONE, List.of(), List.of(), 0);

    /**
     * @param partition of {@code __transaction_state}
     * @param problem null if the coordinator has held its commits throughout, or in a rehearsal if it could
     */
    public record Hold(int partition, int leaderEpoch, String problem) {}

    /** @param epochs the leader epoch of each partition of {@code __consumer_offsets} whose groups were all read */
    public record Groups(Map<Integer, Integer> epochs, List<Cut.GroupOffsets> offsets) {
        public static final Groups NONE = new Groups(Map.of(), List.of());

        /** Joins the offsets of two kinds of groups: share groups, and all others. */
        public Groups and(Groups other) {
            Map<Integer, Integer> both = new TreeMap<>(epochs);
            both.entrySet().retainAll(other.epochs.entrySet());
            return new Groups(
                    both,
                    Stream.concat(offsets.stream(), other.offsets.stream()).toList());
        }

        public Groups withoutOffsets() {
            return new Groups(epochs, List.of());
        }
    }
}
