package io.tidemark.console.api;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import io.tidemark.console.cluster.Past;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.MonoTime;
import io.tidemark.node.Amounts;
import io.tidemark.node.Moment;
import io.tidemark.node.MonoClock;
import io.tidemark.quorum.inspect.EventSearch;
import io.tidemark.quorum.inspect.HistoryOutline;
import io.tidemark.quorum.inspect.IncidentStory;
import io.tidemark.quorum.inspect.Outage;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves {@code /api/v1/history}: searches the metadata log for events, and summarizes it as an outline. The browser
 * draws the outline behind the slider with which a user selects a past moment. A call reads only for a short time, and
 * the browser continues with further calls.
 */
record HistoryApi(Past past) {
    /** A search ends after this time, so that a step of the slider does not wait behind it. */
    private static final long SEARCH_MS = 60;

    private static final long OUTLINE_MS = 100;
    /** The tolerated clock skew: a time that lies at most this far ahead is taken as it is. */
    private static final long CLOCKS_APART_MS = 60_000;

    private static final int PARTS = 120;
    private static final long LATEST_MS = Long.MAX_VALUE / 2;

    /**
     * @param read the share of the log that the outline covers so far; each call reads on
     * @param changes of partitions in equal parts of the time; empty unless the user may describe everything
     */
    record Outline(
            long beginsMs,
            long nowMs,
            long fromMs,
            long toMs,
            double read,
            List<HistoryOutline.Turn> turns,
            long[] changes,
            List<Outage> outages) {}

    /** @param read as in {@link Outline} */
    record Incidents(double read, List<IncidentStory> incidents) {}

    Incidents incidents(User user, Request request) {
        EventSearch search = search(user, request);
        long nowMs = user.image().timestampMs();
        return past.use(reading -> new Incidents(
                reading.incidents().advance(reading.window(), nowMs, within(past.sliderMoves() ? 0 : OUTLINE_MS)),
                reading.incidents().stories(search.topic(), user, search.zone())));
    }

    EventSearch.Found events(User user, Request request) {
        EventSearch search = search(user, request);
        boolean forward = request.oneOf("direction", "back", "forward").equals("forward");
        int most = (int) request.number("limit", 50, 500);
        return past.use(
                reading -> search.from(reading.window(), index(reading, request), forward, most, within(SEARCH_MS)));
    }

    Outline outline(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        return past.use(reading -> {
            HistoryOutline outline = reading.outline();
            double read = outline.advance(
                    reading.source(),
                    reading.window(),
                    within(past.sliderMoves() && outline.isFarFrom(reading.source()) ? 0 : OUTLINE_MS));
            long nowMs = Math.max(System.currentTimeMillis(), user.image().timestampMs());
            long toMs = Math.max(outline.beginsMs() + 1, Math.min(nowMs, request.number("to", nowMs, LATEST_MS)));
            long fromMs =
                    Math.max(outline.beginsMs(), toMs - Math.max(1, request.number("span", LATEST_MS, LATEST_MS)));
            return new Outline(
                    outline.beginsMs(),
                    nowMs,
                    fromMs,
                    toMs,
                    read,
                    outline.turns(fromMs, toMs),
                    user.seesEverything() ? outline.changes(fromMs, toMs, PARTS) : new long[0],
                    outline.outages(fromMs, toMs));
        });
    }

    /** Checks the rights, and reads the parameters {@code topic} and {@code partition}. The topic may be a deleted one. */
    static EventSearch search(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        String topic = request.text("topic", null);
        if (topic == null) {
            return new EventSearch(user, null, -1, request.zone());
        }
        user.need(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
        return new EventSearch(user, topic, (int) request.number("partition", -1, Integer.MAX_VALUE), request.zone());
    }

    /** Returns the time that the parameter {@code at} names; nothing for an index, and for the present. */
    static Optional<Long> time(Request request) {
        String at = Amounts.withoutCommas(request.text("at", "now").strip());
        if (Ascii.equalsIgnoreCase(at, "now") || at.matches("\\d+")) {
            return Optional.empty();
        }
        ZonedDateTime now = ZonedDateTime.now(request.zone());
        Function<String, RuntimeException> refusal = why -> Refusal.badInput(
                "'" + at + "' is neither an index nor a time such as -10m, 10:42 or 2026-11-30T12:03:04Z" + why);
        long timeMs = Moment.parse(at, now.getZone(), now.toInstant(), refusal).timeMs();
        // A time of day that is still to come means yesterday's.
        if (timeMs > now.toInstant().toEpochMilli() + CLOCKS_APART_MS) {
            long earlier = Moment.parse(at, now.getZone(), now.minusDays(1).toInstant(), refusal)
                    .timeMs();
            if (earlier >= timeMs) {
                throw Refusal.badInput(at + " lies in the future");
            }
            return Optional.of(earlier);
        }
        return Optional.of(timeMs);
    }

    /** Returns the entry that the parameter {@code at} names. It may lie ahead. */
    static long index(Past.Reading reading, Request request) throws IOException {
        Optional<Long> timeMs = time(request);
        if (timeMs.isPresent()) {
            return reading.window().indexAt(timeMs.get());
        }
        return Objects.requireNonNullElse(
                Longs.tryParse(Amounts.withoutCommas(request.text("at", "").strip())), Long.MAX_VALUE);
    }

    private static BooleanSupplier within(long ms) {
        MonoTime began = MonoClock.SYSTEM.now();
        return () -> MonoClock.SYSTEM.now().since(began) < ms;
    }
}
