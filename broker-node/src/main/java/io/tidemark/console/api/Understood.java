package io.tidemark.console.api;

import io.tidemark.console.cluster.OffsetLookup;
import io.tidemark.node.Position;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;

/**
 * Tells a user which moment a typed time was taken for.
 *
 * @param instant that moment in UTC, for a command that means the same in every time zone
 * @param doubtful true if the moment lies in the future, or outside the log
 */
record Understood(String instant, String words, boolean doubtful) {
    /**
     * Returns null unless the position is a time.
     *
     * @param found the offsets for that time, by partition, for each topic
     */
    static Understood of(Position position, ZoneId zone, Map<OffsetLookup, Map<Integer, Long>> found) {
        if (position.time() == null) {
            return null;
        }
        Position.Place place = Position.Place.of(
                found.entrySet().stream()
                        .allMatch(topic -> topic.getValue()
                                .equals(topic.getKey().starts(topic.getValue().keySet()))),
                found.entrySet().stream()
                        .allMatch(topic ->
                                topic
                                        .getKey()
                                        .ends(topic.getValue().keySet(), IsolationLevel.READ_COMMITTED)
                                        .entrySet()
                                        .stream()
                                        .allMatch(end -> topic.getValue().get(end.getKey()) >= end.getValue())));
        return new Understood(
                Instant.ofEpochMilli(position.time().timeMs()).toString(),
                position.timeInWords(zone, place),
                position.isInTheFuture() || place != Position.Place.INSIDE);
    }
}
