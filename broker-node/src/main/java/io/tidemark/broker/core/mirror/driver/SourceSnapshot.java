package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.EpochAndOffset;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * The groups and topics of the source, as one round of the {@link Driver} has read them. The groups were read first, so all
 * output that they had written for their offsets lies below the topics' high watermarks (M24).
 *
 * @param token the last token of the mirror tool that the driver had received before it read them
 * @param wallMs the time before both were read
 * @param unread a sentence for each topic that exists, but is missing from {@code topics}
 * @param earlier the topics as they were before the groups were read
 */
record SourceSnapshot(
        String token,
        long wallMs,
        SourceCluster.Groups groups,
        SortedMap<String, SourceCluster.Topic> topics,
        List<String> unread,
        Map<String, SourceCluster.Topic> earlier) {
    /** Returns the partition's high watermark after the groups were read; negative if it is unknown. */
    long endAfter(String topic, int partition) {
        return end(topics.get(topic), partition);
    }

    /** Returns its high watermark before that; negative if it is unknown, or if the source has lost records since. */
    long endBefore(String topic, int partition) {
        SourceCluster.Topic before = earlier.get(topic);
        long end = end(before, partition);
        return end >= 0
                        && end <= endAfter(topic, partition)
                        && before.id().equals(topics.get(topic).id())
                ? end
                : -1;
    }

    private static long end(SourceCluster.Topic topic, int partition) {
        return topic == null || partition >= topic.ends().size()
                ? -1
                : topic.ends().get(partition).offset();
    }

    /**
     * True if the source has lost a topic or records since the older snapshot. The copy may then never get all records
     * of that snapshot.
     */
    boolean fallsShortOf(SourceSnapshot older) {
        return older.topics.entrySet().stream().anyMatch(entry -> {
            SourceCluster.Topic now = topics.get(entry.getKey());
            List<EpochAndOffset> before = entry.getValue().ends();
            return now == null
                    || !now.id().equals(entry.getValue().id())
                    || now.ends().size() < before.size()
                    || IntStream.range(0, before.size())
                            .anyMatch(i -> now.ends().get(i).offset() >= 0
                                    && now.ends().get(i).offset()
                                            < before.get(i).offset());
        });
    }
}
