package io.tidemark.model.metadata;

import io.tidemark.model.TopicId;
import java.util.List;

/**
 * The last deletion of a topic that is hidden now, or was restored (R7.84). A hidden topic is deleted for clients, but
 * keeps its logs until it is purged.
 *
 * @param turn counts the deletions and restores of the topic
 * @param names all names under which it was deleted, the newest last: an absent broker may have its logs under any
 * @param client the {@link Requester} that deleted it
 * @param untilMs when a hidden topic is purged, or a restored one loses its saved offsets
 */
public record Deletion(TopicId topicId, int turn, List<String> names, long timeMs, String client, long untilMs) {
    /** How long a deleted topic stays; a key of topics and of the cluster. */
    public static final String RETENTION = "undo.retention.ms";

    /** A command with this reference does nothing once the topic has been restored or deleted again. */
    public record Ref(TopicId topicId, int turn) {}

    public Deletion {
        names = List.copyOf(names);
    }

    public String name() {
        return names.get(names.size() - 1);
    }

    public Ref ref() {
        return new Ref(topicId, turn);
    }
}
