package io.tidemark.broker.core.driver;

import io.tidemark.model.EpochAndOffset;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * The groups and topics of the source, as one round of the {@link Driver} has read them. The groups were read first, so all
 * output that they had written for their offsets lies below the topics' high watermarks (M24).
 *
 * @param token the last one that the driver had received before
 * @param wallMs the time before both were read
 */
record Reading(String token, long wallMs, SourceCluster.Groups groups, SortedMap<String, SourceCluster.Topic> topics) {
    /** True if the source has lost a topic or records since the earlier reading, so that no copy may ever reach that one. */
    boolean fallsShortOf(Reading earlier) {
        return earlier.topics.entrySet().stream().anyMatch(entry -> {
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
