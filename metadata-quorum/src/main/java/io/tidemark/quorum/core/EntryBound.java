package io.tidemark.quorum.core;

import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Limits how much of a change that is too large for one entry goes into one (R7.98). Both number and size are limited:
 * a change that carries log reports is as long as the epoch histories in them.
 *
 * @param changes number of partition changes, 1 or more
 * @param bytes their estimated size, 1 or more. An entry may be somewhat longer than twice that, for which the log has
 *     room: no record takes twice its estimate
 */
record EntryBound(int changes, int bytes) {
    /**
     * The active controller sends no heartbeats while it decides. A decision that outlasts the election timeout is lost with
     * the election, and so is each repetition; on a busy machine, 20,000 changes take that long.
     */
    static final EntryBound USUAL = new EntryBound(5_000, 2 * 1024 * 1024);

    /** The estimated size of a record without its texts. */
    private static final int RECORD_BYTES = 24;

    /** Returns the first changes, as many as fit into one entry; at least one if there are any. */
    List<PartitionChanged> first(List<PartitionChanged> all) {
        Part part = part();
        for (PartitionChanged change : all) {
            if (!part.add(change)) {
                break;
            }
        }
        return part.changes();
    }

    /**
     * True if these changes are more than one entry takes. A decision then builds no further ones, so that its time does not
     * grow with the cluster.
     */
    boolean exceededBy(List<PartitionChanged> built) {
        return built.size() > changes;
    }

    /** Returns an empty entry to fill. */
    Part part() {
        return new Part(this);
    }

    /** Returns what remains of this limit in an entry that already has those records. */
    EntryBound beside(List<MetadataRecord> records) {
        long left = bytes;
        for (MetadataRecord record : records) {
            left -= record instanceof ConfigSet set ? size(set) : RECORD_BYTES;
        }
        return new EntryBound(changes, (int) Math.max(1, left));
    }

    /** The partition changes of one entry. Lives for one decision. */
    static final class Part {
        private final EntryBound bound;
        private final List<PartitionChanged> changes = new ArrayList<>();
        private long bytes;

        private Part(EntryBound bound) {
            this.bound = bound;
        }

        /** Returns false and adds nothing if the entry is full. The first change always fits. */
        boolean add(PartitionChanged change) {
            long after = bytes + size(change);
            if (!changes.isEmpty() && (changes.size() == bound.changes() || after > bound.bytes())) {
                return false;
            }
            changes.add(change);
            bytes = after;
            return true;
        }

        List<PartitionChanged> changes() {
            return changes;
        }
    }

    /** Estimates the encoded size in bytes. The estimate is more than half of the size, and cheaper than encoding. */
    static int size(PartitionChanged change) {
        int ids = count(change.isr())
                + count(change.elr())
                + count(change.lastKnownElr())
                + count(change.replicas())
                + count(change.adding())
                + count(change.removing());
        int size = 64 + 3 * ids;
        if (change.unproven() != null) {
            for (ReplicaReport report : change.unproven()) {
                size += 48 + 12 * report.epochs().entries().size();
            }
        }
        return size;
    }

    static int size(ConfigSet set) {
        return RECORD_BYTES
                + set.resource().name().length()
                + set.key().length()
                + (set.value() == null ? 0 : set.value().length());
    }

    private static int count(Collection<Integer> ids) {
        return ids == null ? 0 : ids.size();
    }
}
