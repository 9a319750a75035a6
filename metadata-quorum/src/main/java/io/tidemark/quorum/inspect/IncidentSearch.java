package io.tidemark.quorum.inspect;

import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Keeps the incidents of the last day for the console. It reads a little further at each call. Not thread-safe. */
public final class IncidentSearch {
    private static final long SPAN_MS = Duration.ofDays(1).toMillis();
    private static final int MOST = 100;

    private final Incidents incidents = new Incidents();
    private long first = Long.MIN_VALUE;

    /** The index of the next entry to read. */
    private long next;

    /** False at the beginning and after a gap. */
    private boolean known;

    /** Reads on while {@code goOn} allows it. Returns the share that has been read, from 0 to 1. */
    public double advance(HistoryWindow window, long nowMs, BooleanSupplier goOn) throws IOException {
        if (first == Long.MIN_VALUE) {
            first = window.indexAt(nowMs - SPAN_MS);
            next = first + 1;
        }
        while (next <= window.ends() && goOn.getAsBoolean()) {
            HistoryWindow.Stretch stretch = window.holding(next);
            if (stretch == null) {
                next = window.across(next, true);
                known = false;
            } else {
                read(stretch, stretch.hasRecords() || !known ? window.steps(stretch) : List.of());
            }
        }
        List<Incident> all = incidents.all();
        all.removeIf(incident -> incident.over && incident.changedMs < nowMs - SPAN_MS);
        all.removeAll(all.stream()
                .filter(incident -> incident.over)
                .limit(Math.max(0, all.size() - MOST))
                .toList());
        return next > window.ends() ? 1 : (double) (next - first - 1) / (window.ends() - first);
    }

    private void read(HistoryWindow.Stretch stretch, List<Timeline.Step> steps) {
        for (Timeline.Step step : steps) {
            long index = step.raw().index();
            if (index >= next) {
                if (!known) {
                    incidents.known(step.before());
                    known = true;
                }
                Optional.ofNullable(stretch.outages.get(index)).ifPresent(outage -> incidents.outage(outage, index));
                incidents.step(step);
            }
        }
        next = stretch.last + 1;
    }

    /**
     * Returns the incidents, newest first.
     *
     * @param topic null for the whole cluster
     */
    public List<IncidentStory> stories(String topic, Sight sight, ZoneId zone) {
        return incidents.all().reversed().stream()
                .map(incident -> IncidentStory.of(incident, topic, sight::topic, zone))
                .filter(Objects::nonNull)
                .toList();
    }
}
