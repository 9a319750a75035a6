package io.tidemark.model.metadata;

import io.tidemark.model.TopicId;
import java.util.List;

/**
 * The last deletion of a topic that is hidden now, or was restored (R7.84). A hidden topic is deleted for clients, but
 * keeps its logs until it is purged. A topic that is restored from a backup begins hidden, and so has such a value
 * before its first deletion; see {@link #fromBackup}.
 *
 * @param turn counts the deletions and restores of the topic; its first deletion is turn 1. A topic from a backup
 *     begins at -1, and gets its name in turn 0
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

    /** Returns the value for a topic that a restore creates hidden. Only a user purges it. */
    static Deletion of(MetadataRecord.RestoreBegun begun) {
        return new Deletion(begun.topicId(), -1, List.of(begun.name()), begun.timeMs(), begun.client(), Long.MAX_VALUE);
    }

    /** True if the topic was never deleted. Name, time and client are then those of its restore from a backup. */
    public boolean fromBackup() {
        return turn < 1;
    }

    public String name() {
        return names.getLast();
    }

    public Ref ref() {
        return new Ref(topicId, turn);
    }
}
