package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.StampTrail;
import io.tidemark.quorum.files.Finding;
import io.tidemark.quorum.files.RawEntry;
import java.util.function.Consumer;

/**
 * Compares the stamps of a source's entries with the states that the entries lead to (R7.120). A difference that later
 * stamps end is only a note: the log keeps the stamps of a wrong active controller after its repair.
 */
final class StampComparison {
    private final StampTrail trail = new StampTrail();
    private final Consumer<Finding> findings;
    private long compared;

    /** The first entry of the present run of stamps that differ, and its comparison; null outside such a run. */
    private RawEntry first;

    private StampTrail.Comparison began;

    StampComparison(Consumer<Finding> findings) {
        this.findings = findings;
    }

    /** Called where the state becomes known. */
    void known(ClusterImage image) {
        trail.restart(image);
    }

    /** Takes the next step that has a metadata entry. */
    void meet(Timeline.Step step) {
        if (!step.known()) {
            return;
        }
        StampTrail.Comparison comparison = trail.compare(step.entry());
        trail.add(step.after());
        if (!comparison.own().isKnown()) {
            return;
        }
        compared++;
        if (comparison.differs() && first == null) {
            first = step.raw();
            began = comparison;
        } else if (!comparison.differs() && first != null) {
            findings.accept(Finding.note(
                    first.file(),
                    first.position(),
                    words() + "; they agree again from entry " + step.raw().index()));
            first = null;
        }
    }

    /** Called after the last entry. */
    void end() {
        if (first != null) {
            findings.accept(Finding.damage(
                    first.file(),
                    first.position(),
                    words() + "; verify the other controllers too, to find the one that is wrong"));
        }
    }

    private String words() {
        return String.format(
                "entry %d: controller %d had the digest %016x at index %d, the entries lead to %016x",
                first.index(),
                began.author(),
                began.written().digest(),
                began.own().index(),
                began.own().digest());
    }

    /** The number of stamps that could be compared. */
    long compared() {
        return compared;
    }
}
