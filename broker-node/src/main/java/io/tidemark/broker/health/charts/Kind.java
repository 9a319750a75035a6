package io.tidemark.broker.health.charts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.util.List;

/**
 * The subject of a chart, which gives the two values of each {@link ChartPoint} their meaning. Files hold the ordinal
 * and questions the name, so a new kind goes last.
 */
public enum Kind {
    /** The bytes per second that clients write to and read from a broker. */
    BROKER,
    /** The same for one topic. */
    TOPIC,
    /** The lag of one group, in records and in seconds. */
    GROUP,
    /** The median and the p99 of Produce requests, in milliseconds. */
    PRODUCE,
    /** The same for the Fetch requests of consumers. */
    FETCH,
    /** The processor cores and the bytes of heap that the broker's process uses. */
    PROCESS,
    /** The open connections, and the new ones per second. */
    CONNECTIONS;

    private static final List<Kind> ALL = List.of(values());

    /**
     * Returns the key of a chart in a {@link ChartFrame}: a hash of the name, and the kind in the last byte. So a long
     * name takes no more room than a short one. The hash is cryptographic, so that a user cannot simply make up a name
     * that shows another's chart.
     *
     * @param name of the topic or group; empty for the other kinds
     */
    long key(String name) {
        return (Hashing.sha256().hashString(name, UTF_8).asLong() << Byte.SIZE) | ALL.indexOf(this);
    }

    boolean owns(long key) {
        return (byte) key == ALL.indexOf(this);
    }

    /**
     * Combines the points of short steps into that of a long one: their mean, but the highest p99.
     *
     * @param steps the number of steps that were measured; a topic without a point in one had no traffic to speak of
     */
    ChartPoint combine(List<ChartPoint> points, int steps) {
        int count = this == TOPIC ? steps : points.size();
        double first = 0;
        double second = 0;
        for (ChartPoint point : points) {
            first += point.first() / count;
            second = this == PRODUCE || this == FETCH
                    ? Math.max(second, point.second())
                    : second + point.second() / count;
        }
        return new ChartPoint(first, second);
    }
}
