package io.tidemark.tool.watch.judge;

import com.google.common.collect.Range;
import java.util.List;

/**
 * A time in which a broker answered no poll.
 *
 * @param goneMs when it first refused a connection; {@code toMs} if it was only silent
 * @param backMs when it last refused one; {@code fromMs} if it was only silent
 * @param forgot true if its sightings of that time are lost, as with its process
 */
public record Absence(int broker, long fromMs, long goneMs, long backMs, long toMs, boolean forgot) {
    Range<Long> span() {
        return Range.closedOpen(fromMs, toMs);
    }

    /** The time in which its connections stayed open, or seemed to. */
    Range<Long> silence() {
        return Range.closedOpen(fromMs, goneMs);
    }

    /** The times in which it may have served clients unseen. */
    List<Range<Long>> blindSpots() {
        return forgot ? List.of(silence(), Range.closedOpen(backMs, toMs)) : List.of();
    }
}
