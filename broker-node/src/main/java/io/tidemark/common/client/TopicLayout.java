package io.tidemark.common.client;

import com.google.common.collect.Lists;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.requests.MetadataResponse;

/** A topic's id, with the leader (-1 for none) and the leader epoch of each partition. */
public record TopicLayout(String id, List<Integer> leaders, List<Integer> leaderEpochs) {
    /** Returns the topics of the response by name. */
    public static Map<String, TopicLayout> of(MetadataResponse response) {
        Map<String, TopicLayout> topics = new TreeMap<>();
        for (var topic : response.data().topics()) {
            topic.partitions().sort(Comparator.comparingInt(row -> row.partitionIndex()));
            topics.put(
                    topic.name(),
                    new TopicLayout(
                            topic.topicId().toString(),
                            Lists.transform(topic.partitions(), row -> row.leaderId()),
                            Lists.transform(topic.partitions(), row -> row.leaderEpoch())));
        }
        return topics;
    }
}
