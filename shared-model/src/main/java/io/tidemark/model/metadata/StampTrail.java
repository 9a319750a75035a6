package io.tidemark.model.metadata;

import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Remembers the latest digests of one node's image, and compares them with the stamps of the entries (R7.120). A stamp
 * describes an applied image, which depends on committed entries only. So the comparison also holds for void entries.
 * Thread-safe.
 */
public final class StampTrail {
    /** Twice the number of entries that the active controller can have decided and not applied. */
    private static final int LENGTH = 8_192;

    /**
     * The stamp of an entry, beside this node's own for the same index.
     *
     * @param author the controller that wrote the entry
     */
    public record Comparison(int author, Stamp written, Stamp own) {
        public static final Comparison NONE = new Comparison(-1, Stamp.NONE, Stamp.NONE);

        public boolean differs() {
            return written.contradicts(own);
        }
    }

    private final TreeMap<Long, Long> digests = new TreeMap<>();
    private Comparison latest = Comparison.NONE;
    private long mismatches;
    private volatile UnaryOperator<MetadataEntry> misreading;

    /** Forgets all digests, because the node continues from that whole image. */
    public synchronized void restart(ClusterImage image) {
        digests.clear();
        latest = Comparison.NONE;
        add(image);
    }

    /**
     * Compares the entry's stamp, and returns the image after the entry. An entry that was decided on other metadata may
     * not fit this image. It is then void here: a wrong active controller must not stop the nodes that are right. The same
     * holds if the stamp is older than the trail. If that entry was valid, the tips differ, and so do all later stamps.
     */
    public ClusterImage apply(ClusterImage image, long index, MetadataEntry entry) {
        Comparison compared = compare(entry);
        ClusterImage after;
        try {
            after = image.apply(index, read(entry));
        } catch (RuntimeException e) {
            boolean stamped = entry.stamp().isKnown() && Stamp.of(image).isKnown();
            if (!stamped || compared.own().equals(entry.stamp())) {
                throw e;
            }
            after = image.apply(index, new MetadataEntry(index, 0, entry.cause(), List.of(), entry.reply()));
        }
        add(after);
        return after;
    }

    /** Returns {@link Comparison#NONE} if the entry has no stamp, or if its index is not in the trail. */
    public synchronized Comparison compare(MetadataEntry entry) {
        Stamp own = at(entry.stamp().index());
        if (!own.isKnown()) {
            return Comparison.NONE;
        }
        latest = new Comparison(entry.cause().controllerId(), entry.stamp(), own);
        mismatches += latest.differs() ? 1 : 0;
        return latest;
    }

    /** Remembers the digest of an image that the caller has computed itself. */
    public void add(ClusterImage image) {
        Stamp stamp = Stamp.of(image);
        if (stamp.isKnown()) {
            synchronized (this) {
                digests.put(stamp.index(), stamp.digest());
                if (digests.size() > LENGTH) {
                    digests.pollFirstEntry();
                }
            }
        }
    }

    /** Returns this node's stamp for that index, or {@link Stamp#NONE}. */
    public synchronized Stamp at(long index) {
        Long digest = digests.get(index);
        return digest == null ? Stamp.NONE : new Stamp(index, digest);
    }

    /** The last comparison. Earlier ones say nothing about the present: their author may have been repaired since. */
    public synchronized Comparison latest() {
        return latest;
    }

    /** The number of entries whose stamp differed, including old ones that were replayed. */
    public synchronized long mismatches() {
        return mismatches;
    }

    /** For fault tests: this node applies the result of {@code fault} in place of the next entry. */
    public void misreadNext(UnaryOperator<MetadataEntry> fault) {
        misreading = fault;
    }

    private MetadataEntry read(MetadataEntry entry) {
        UnaryOperator<MetadataEntry> fault = misreading;
        if (fault == null) {
            return entry;
        }
        misreading = null;
        return fault.apply(entry);
    }
}
