package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.ImSet;
import org.organicdesign.fp.collections.PersistentHashMap;
import org.organicdesign.fp.collections.PersistentHashSet;

/**
 * The part of the cluster image with the {@link LossNotice}s that nobody has dismissed, including those of hidden
 * topics. It lies beside the topics, so that a dismissal changes no partition's state. Immutable.
 */
public final class LossNotices {
    static final LossNotices EMPTY = new LossNotices(PersistentHashMap.empty(), PersistentHashSet.empty(), 0);

    /** The most notices of one partition. With one more, the two oldest are joined. */
    private static final int KEPT = 4;

    private final ImMap<PartitionId, List<LossNotice>> notices;
    private final ImSet<PartitionId> provisional;
    /** The sum of the {@link StateDigest}s of the notices. */
    private final long digest;

    private LossNotices(ImMap<PartitionId, List<LossNotice>> notices, ImSet<PartitionId> provisional, long digest) {
        this.notices = notices;
        this.provisional = provisional;
        this.digest = digest;
    }

    /** Returns the notices of a partition, oldest first; mostly none. */
    public List<LossNotice> of(PartitionId id) {
        return notices.getOrElse(id, List.of());
    }

    /** Returns all notices; those of one partition oldest first. */
    public Stream<LossNotice> all() {
        return notices.keySet().stream().flatMap(id -> of(id).stream());
    }

    /** The partitions whose newest notice is provisional. */
    public Set<PartitionId> provisional() {
        return provisional;
    }

    /** True if the broker leads by an unclean election whose notice still lacks the report of its log. */
    public boolean wantsReportOf(int broker, PartitionState state) {
        if (state.leader() != broker || !provisional.contains(state.id())) {
            return false;
        }
        List<LossNotice> own = of(state.id());
        return own.getLast().leaderEpoch() == state.leaderEpoch();
    }

    long digest() {
        return digest;
    }

    LossNotices with(LossNotice notice) {
        List<LossNotice> more = new ArrayList<>(of(notice.id()));
        more.add(notice);
        if (more.size() > KEPT) {
            LossNotice oldest = more.remove(0);
            more.set(0, oldest.joined(more.get(0)));
        }
        return with(notice.id(), more);
    }

    /** Raises the first offset of the partition's provisional notice, and drops the notice if no offset remains. */
    LossNotices narrowed(PartitionId id, long fromOffset) {
        if (!provisional.contains(id)) {
            return this;
        }
        List<LossNotice> own = new ArrayList<>(of(id));
        LossNotice narrower = own.removeLast().narrowed(fromOffset);
        if (narrower.covers(narrower.fromOffset())) {
            own.add(narrower);
        }
        return with(id, own);
    }

    /** Drops those notices of one partition that match. */
    LossNotices without(PartitionId id, Predicate<LossNotice> dropped) {
        List<LossNotice> own = of(id);
        return own.stream().noneMatch(dropped)
                ? this
                : with(id, own.stream().filter(dropped.negate()).toList());
    }

    /** Drops all notices that match. */
    LossNotices without(Predicate<LossNotice> dropped) {
        LossNotices rest = this;
        for (PartitionId id : notices.keySet()) {
            rest = rest.without(id, dropped);
        }
        return rest;
    }

    private LossNotices with(PartitionId id, List<LossNotice> own) {
        return new LossNotices(
                own.isEmpty() ? notices.without(id) : notices.assoc(id, List.copyOf(own)),
                !own.isEmpty() && own.getLast().provisional() ? provisional.put(id) : provisional.without(id),
                digest + digestOf(own) - digestOf(of(id)));
    }

    private static long digestOf(List<LossNotice> own) {
        return own.stream().mapToLong(StateDigest::of).sum();
    }
}
