package io.tidemark.cli;

import io.tidemark.node.Moment;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine;

/**
 * A place in each partition: its start, its end, an offset, or a time.
 *
 * @param offset counts from the end if it is negative
 * @param time null for an offset
 */
record Position(long offset, Moment time) {
    static final String FORMS =
            "start, end, an offset, -5 for five before the end, or a time such as -10m, 10:42 or 2026-11-30T12:03:04Z";
    static final Position START = new Position(Long.MIN_VALUE, null);
    static final Position END = new Position(Long.MAX_VALUE, null);

    static Position parse(String text) {
        return switch (text) {
            case "start", "beginning", "earliest" -> START;
            case "end", "latest" -> END;
            default ->
                text.matches("\\d{1,18}|-[1-9]\\d{0,17}")
                        ? new Position(Long.parseLong(text), null)
                        : new Position(
                                -1,
                                Moment.parse(text, ZoneId.systemDefault(), Instant.now())
                                        .orElseThrow(() -> new CommandLine.TypeConversionException(
                                                "'" + text + "' is no position; give " + FORMS)));
        };
    }

    boolean isOffset() {
        return time == null && offset >= 0 && !equals(END);
    }

    boolean isInTheFuture() {
        return time != null && time.timeMs() > System.currentTimeMillis();
    }

    /** Returns the first place behind a time: {@code --until 10:42} includes that minute. */
    Position behind() {
        return time == null ? this : new Position(-1, new Moment(time.endMs() + 1, time.endMs() + 1));
    }

    /** Returns an offset in each log. A time stands for the first record that is not older. An offset beyond a log fails. */
    Map<TopicPartition, Long> in(Cluster cluster, Collection<TopicPartition> partitions, IsolationLevel isolation) {
        if (equals(START)) {
            return cluster.offsets(partitions, OffsetSpec.earliest(), isolation);
        }
        // The end is read first, so that a record that arrives in between is not skipped.
        Map<TopicPartition, Long> offsets = cluster.offsets(
                partitions, OffsetSpec.latest(), isOffset() ? IsolationLevel.READ_UNCOMMITTED : isolation);
        if (time != null) {
            cluster.offsets(partitions, OffsetSpec.forTimestamp(Math.max(0, time.timeMs())), isolation)
                    .forEach((partition, found) ->
                            offsets.merge(partition, found, (end, first) -> first < 0 ? end : first));
        } else if (!equals(END)) {
            START.in(cluster, partitions, isolation).forEach((partition, start) -> {
                if (offset > offsets.get(partition)) {
                    throw new Failure(partition + " ends at the offset " + offsets.get(partition) + ", before " + offset
                            + "; -p selects partitions");
                }
                offsets.put(partition, Math.max(start, offset < 0 ? offsets.get(partition) + offset : offset));
            });
        }
        return offsets;
    }
}
