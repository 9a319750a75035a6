package io.tidemark.quorum.inspect;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Remembers the names of topics, deleted ones included: most records have only the id of a topic. */
final class TopicNames {
    /** A topic id, as it appears in the reasons of entries. */
    private static final Pattern ID = Pattern.compile("(?<![\\w-])[\\w-]{22}(?!\\w)");

    private final Map<TopicId, String> names = new HashMap<>();
    private final Set<TopicId> renamed = new HashSet<>();

    void learn(ClusterImage image) {
        image.topics().forEach((id, topic) -> names.put(id, topic.name()));
        image.hiddenTopics()
                .keySet()
                .forEach(id -> names.put(id, image.undo().deletion(id).name()));
    }

    /** Gives the topics that were restored under another name the one that they had in that state. */
    void asOf(ClusterImage image) {
        for (TopicId id : renamed) {
            TopicState topic = image.anyTopic(id);
            if (topic != null) {
                names.put(id, topic.hidden() ? image.undo().deletion(id).name() : topic.name());
            }
        }
    }

    void learn(MetadataEntry entry) {
        for (MetadataRecord record : entry.records()) {
            if (record instanceof MetadataRecord.TopicCreated created) {
                names.put(created.topicId(), created.name());
            } else if (record instanceof MetadataRecord.RestoreBegun begun) {
                names.put(begun.topicId(), begun.name());
            } else if (record instanceof MetadataRecord.TopicRestored restored) {
                names.put(restored.topicId(), restored.name());
                renamed.add(restored.topicId());
            }
        }
    }

    /** The name, or the id if the name is not known. */
    String of(TopicId id) {
        String name = names.get(id);
        return name == null ? id.toString() : name;
    }

    String of(PartitionId id) {
        return of(id.topicId()) + "-" + id.partition();
    }

    /** True if {@code nameOrId} is the topic's name or its id. */
    boolean isNamed(TopicId id, String nameOrId) {
        return nameOrId.equals(names.get(id)) || nameOrId.equals(id.toString());
    }

    /** True if {@code nameOrId} is that name, or the id of any topic that has had it. */
    boolean isNamed(String name, String nameOrId) {
        return nameOrId.equals(name)
                || names.entrySet().stream()
                        .anyMatch(topic -> topic.getValue().equals(name)
                                && topic.getKey().toString().equals(nameOrId));
    }

    /** True if this is the name or the id of a topic. */
    boolean contains(String nameOrId) {
        return names.containsValue(nameOrId) || names.containsKey(parsed(nameOrId));
    }

    /** All names, in order. */
    Set<String> all() {
        return new TreeSet<>(names.values());
    }

    /** Replaces the ids of known topics in the text by their names. */
    String inWords(String text) {
        return ID.matcher(text).replaceAll(found -> {
            String name = names.get(parsed(found.group()));
            return Matcher.quoteReplacement(name == null ? found.group() : name);
        });
    }

    /** The id, or null if the text is none. */
    private static TopicId parsed(String text) {
        try {
            return ID.matcher(text).matches() ? TopicId.parse(text) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
