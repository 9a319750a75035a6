package io.tidemark.model.metadata;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A {@link LossNotice} as users see it, under the name of its topic. Tools and the console show these, and {@link
 * OwnResource#LOSS} describes as a list of them.
 *
 * @param lastOffset the last offset that may be missing; null if it is unknown
 */
public record PossibleLoss(
        String topic, int partition, long firstOffset, Long lastOffset, long timeMs, int leaderEpoch, long index) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss z", Locale.ROOT);

    /** The internal topics come last, because their many partitions would hide the others in a short list. */
    private static final Comparator<PossibleLoss> ORDER = Comparator.comparing(
                    (PossibleLoss loss) -> loss.topic().startsWith("__"))
            .thenComparing(PossibleLoss::topic)
            .thenComparingInt(PossibleLoss::partition)
            .thenComparingLong(PossibleLoss::index);

    /** Returns the notices of all topics but the hidden ones, by topic, partition and time. */
    public static List<PossibleLoss> in(ClusterImage image) {
        return image.losses()
                .all()
                .filter(notice -> image.topic(notice.id().topicId()) != null)
                .map(notice -> of(image.topic(notice.id().topicId()).name(), notice))
                .sorted(ORDER)
                .toList();
    }

    /** Returns the notices of the topics that a user may describe, and all for a user who may dismiss them. */
    public static List<PossibleLoss> visibleIn(ClusterImage image, boolean mayDismiss, Predicate<String> mayDescribe) {
        return in(image).stream()
                .filter(loss -> mayDismiss || mayDescribe.test(loss.topic()))
                .toList();
    }

    public static PossibleLoss of(String topic, LossNotice notice) {
        return new PossibleLoss(
                topic,
                notice.id().partition(),
                notice.fromOffset(),
                notice.endOffset() == LossNotice.NO_END ? null : notice.endOffset() - 1,
                notice.timeMs(),
                notice.leaderEpoch(),
                notice.index());
    }

    /** Counts the partitions that these notices name. */
    public static long partitions(List<PossibleLoss> losses) {
        return losses.stream().map(PossibleLoss::name).distinct().count();
    }

    /** Returns the name of the partition, such as {@code orders-3}. */
    public String name() {
        return topic + "-" + partition;
    }

    public String time(ZoneId zone) {
        return TIME.format(Instant.ofEpochMilli(timeMs).atZone(zone));
    }

    /** Returns the notice as a sentence. */
    public String words(ZoneId zone) {
        return "acknowledged records of " + name() + " may be missing from offset " + firstOffset
                + (lastOffset == null ? " on" : " to " + lastOffset) + ", after an unclean election at " + time(zone);
    }

    public Map<String, Object> json() {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", topic);
        row.put("partition", partition);
        row.put("firstOffset", firstOffset);
        row.put("lastOffset", lastOffset);
        row.put("timeMs", timeMs);
        row.put("leaderEpoch", leaderEpoch);
        row.put("index", index);
        return row;
    }
}
