package io.tidemark.broker.sim;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Knows the logs that a broker has kept whole for the operator, because its disk had no room for a copy of the records
 * that it had to set aside (B27).
 */
final class KeptFolders {
    private static final Pattern ERROR = Pattern.compile(
            "\\[(\\S+)] the leader lacks .* The disk has no room for a copy, so the whole folder is kept; .*");

    /** The topics that have had each name. A broker that returns knows its logs by their former names. */
    private final SetMultimap<String, TopicId> topics = HashMultimap.create();

    private final List<PartitionId> kept = new ArrayList<>();

    void applied(ClusterImage image) {
        image.allTopics().forEach(topic -> topics.put(topic.name(), topic.id()));
    }

    /** Receives an error of a broker. Returns the partitions that its log may belong to; none for any other error. */
    List<PartitionId> logged(String message) {
        Matcher error = ERROR.matcher(message);
        List<PartitionId> ids = (error.matches() ? LogName.parse(error.group(1)) : Optional.<LogName>empty())
                .stream()
                        .flatMap(log ->
                                topics.get(log.topic()).stream().map(topic -> new PartitionId(topic, log.partition())))
                        .toList();
        kept.addAll(ids);
        return ids;
    }

    /** True if an error has announced a folder of this name. */
    boolean has(String folder) {
        return kept.stream().anyMatch(id -> isOf(id, folder, "-unknown"));
    }

    /** True if this is the name of a folder of that partition which a broker has set aside with that suffix. */
    static boolean isOf(PartitionId id, String folder, String suffix) {
        return folder.contains("-" + id.partition() + "." + id.topicId() + suffix);
    }
}
