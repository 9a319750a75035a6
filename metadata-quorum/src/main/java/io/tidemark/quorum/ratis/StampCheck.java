package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.Stamp;
import io.tidemark.model.metadata.StampTrail;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Notices stamps that contradict this controller's, in entries and in the questions of other nodes, and holds the
 * result of the {@link Inquiry} that follows. Thread-safe.
 */
final class StampCheck {
    private static final long LANDMARK_MS = 300_000;

    private final StampTrail trail = new StampTrail();
    private volatile Stamp landmark;
    /** The highest index at which a question contradicted this controller. */
    private final AtomicLong contradicted = new AtomicLong(-1);

    private volatile Runnable suspect = () -> {};
    private volatile Optional<Difference> difference = Optional.empty();

    StampTrail trail() {
        return trail;
    }

    /** Runs the task after each contradiction, and now if the last stamp differs. The task must not block. */
    void onContradiction(Runnable task) {
        suspect = task;
        suspectIfDifferent();
    }

    /** See {@link QuorumServer#landmark}. Unlike the trail, it exists at every metadata level. */
    Optional<Stamp> landmark() {
        return Optional.ofNullable(landmark);
    }

    /** See {@link StampTrail#apply}. */
    ClusterImage apply(ClusterImage image, long index, MetadataEntry entry) {
        ClusterImage after = trail.apply(image, index, entry);
        if (after.timestampMs() / LANDMARK_MS != image.timestampMs() / LANDMARK_MS) {
            landmark = new Stamp(index, after.digest());
        }
        suspectIfDifferent();
        return after;
    }

    private void suspectIfDifferent() {
        if (trail.latest().differs()) {
            suspect.run();
        }
    }

    /** Returns this controller's stamp at the same index. Only so does a wrong active controller learn of its fault. */
    Stamp answer(Stamp theirs) {
        Stamp own = trail.at(theirs.index());
        if (own.contradicts(theirs)) {
            contradicted.accumulateAndGet(own.index(), Math::max);
            suspect.run();
        }
        return own;
    }

    /** Returns the newest stamp about which the other controllers can be asked. */
    StampTrail.Comparison question() {
        StampTrail.Comparison latest = trail.latest();
        Stamp asked = trail.at(contradicted.get());
        return asked.index() > latest.own().index() ? new StampTrail.Comparison(-1, Stamp.NONE, asked) : latest;
    }

    Optional<Difference> difference() {
        return difference;
    }

    void found(Optional<Difference> found) {
        difference = found;
    }

    /** Returns why this controller serves nobody (R7.122); empty unless it is outvoted. */
    Optional<String> refusal() {
        return difference.filter(Difference::outvoted).map(Difference::problem);
    }

    /** Returns why this controller refuses that command. In a dispute its entries may be void on the others (R7.121). */
    Optional<String> refusal(QuorumCommand command) {
        boolean changesNothing =
                command instanceof QuorumCommand.NoOp || command instanceof QuorumCommand.NoteDifference;
        return difference.filter(found -> found.outvoted() || !changesNothing).map(Difference::problem);
    }

    /** True if this controller's metadata may be wrong. A snapshot would make that permanent, and pass it on. */
    boolean inDoubt() {
        return difference.isPresent() || trail.latest().differs();
    }
}
