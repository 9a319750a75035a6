package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.files.MetadataSource;
import java.io.IOException;
import java.util.Optional;

/** Finds the state at a point of a source's log. */
final class Locator {
    private final MetadataSource source;
    private final Output output;
    private final Timeline timeline;

    /**
     * @param index of the last entry in the state, which can be one of Ratis itself
     * @param outage the one in which the wanted time lies; else null
     */
    record Located(ClusterImage image, long index, long term, Outage outage) {}

    Locator(MetadataSource source, Output output) throws IOException {
        this.source = source;
        this.output = output;
        this.timeline = new Timeline(source, output::finding);
    }

    /**
     * Returns the state at that point, or after the last committed entry if it is null. Throws IOException if that
     * state is unknown.
     */
    Located at(Point point) throws IOException {
        long committed = source.committed();
        Found found = new Found(point == null ? Point.ofIndex(Math.max(0, committed)) : point);
        timeline.run(found.startOf(timeline), found.lastIndex(), found);
        if (found.image == null || !found.wanted.isTime() && found.index < found.wanted.index()) {
            throw unknown(found);
        }
        if (found.index > committed) {
            output.remark("note: entries after index " + committed + " may not be committed");
        }
        return new Located(found.image, found.index, found.term, found.outage);
    }

    private IOException unknown(Found found) throws IOException {
        long begins = timeline.begins();
        String history = begins == Long.MAX_VALUE
                ? "neither an image nor the beginning of the log is here"
                : "history begins at index " + Math.max(0, begins);
        String why = !found.missing && !found.wanted.isTime() && found.index >= 0 && found.index < found.wanted.index()
                ? "the log ends at index " + found.index
                : "the state at this point is unknown";
        return new IOException(why + " (" + history + " in " + source.name() + ")");
    }

    private final class Found implements Timeline.Visitor {
        private final Point wanted;
        private ClusterImage image;
        private long index = -1;
        private long term;
        private boolean missing;
        private final Outage.Watch outages = new Outage.Watch();
        private Outage outage;

        Found(Point wanted) {
            this.wanted = wanted;
        }

        long startOf(Timeline line) throws IOException {
            return wanted.isTime() ? line.before(wanted.timeMs()) : wanted.index() + 1;
        }

        long lastIndex() {
            return wanted.isTime() ? Long.MAX_VALUE : wanted.index();
        }

        @Override
        public boolean step(Timeline.Step step) {
            output.progress(step.raw().index());
            Optional<Outage> ended = outages.meet(step);
            if (wanted.isTime() && step.entry() != null && step.entry().timestampMs() > wanted.timeMs()) {
                outage = ended.filter(one -> one.covers(wanted.timeMs())).orElse(null);
                return false;
            }
            image = step.after();
            missing = false;
            index = step.raw().index();
            term = step.raw().term();
            return true;
        }

        @Override
        public void known(ClusterImage now) throws IOException {
            if (wanted.isTime() && now.timestampMs() > wanted.timeMs()) {
                return;
            }
            image = now;
            missing = false;
            index = Math.max(index, now.index());
            for (MetadataSource.Keyframe keyframe : source.keyframes()) {
                if (keyframe.index() >= now.index() && keyframe.index() <= lastIndex()) {
                    term = keyframe.term();
                    index = Math.max(index, keyframe.index());
                    break;
                }
            }
        }

        @Override
        public void gap(long first, long last) {
            image = null;
            missing = true;
        }
    }
}
