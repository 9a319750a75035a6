package io.tidemark.model.metadata;

import io.tidemark.model.TopicId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says whose files define a topic, a user, the settings of a group or a default of the cluster (R7.150).
 * {@code tidemark apply} sets these marks, and deletes only what they show to be its own.
 *
 * @param made true if an apply of this owner has created the thing; false if it existed before
 * @param topicId keeps the mark from applying to a later topic of the same name; empty for the other kinds
 */
public record Ownership(String owner, boolean made, String topicId) {
    /** The form of an owner's name, and of a commit's. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,99}");

    private static final String CLIENT = "tidemark-apply owner=";
    private static final Pattern OF_APPLY = Pattern.compile(CLIENT + "(" + NAME + ")(?: commit=.*)?");

    /** The kinds of things that files define. */
    public enum Kind {
        TOPIC,
        USER,
        GROUP,
        DEFAULT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One thing that files define. The name of a default is its key. */
    public record Subject(Kind kind, String name) {
        /** Reads a {@link #key}. Throws IllegalArgumentException. */
        public static Subject of(String key) {
            int colon = key.indexOf(':');
            if (colon < 0 || colon == key.length() - 1) {
                throw new IllegalArgumentException("a mark needs a kind and a name, such as topic:orders");
            }
            return new Subject(
                    Kind.valueOf(key.substring(0, colon).toUpperCase(Locale.ROOT)), key.substring(colon + 1));
        }

        /** Returns the key of its mark in {@link ConfigResource#OWNERS}. */
        public String key() {
            return kind + ":" + name;
        }

        @Override
        public String toString() {
            return kind + " " + name;
        }
    }

    /** Reads the text of {@link #stored}. Throws IllegalArgumentException. */
    public static Ownership parse(String stored) {
        String[] words = stored.split(" ", 3);
        if (words.length < 2
                || !NAME.matcher(words[0]).matches()
                || !stored.matches("\\S+ (made|adopted)( [\\w-]{22})?")) {
            throw new IllegalArgumentException("a mark is OWNER made|adopted [TOPIC_ID]");
        }
        return new Ownership(words[0], words[1].equals("made"), words.length > 2 ? words[2] : "");
    }

    /**
     * Returns the client id of an apply. The metadata log and the audit log have it with every change.
     *
     * @param commit null for none
     */
    public static String clientId(String owner, String commit) {
        return CLIENT + owner + (commit == null ? "" : " commit=" + commit);
    }

    /** Returns the record that marks a new topic, if an apply creates it. */
    public static Optional<MetadataRecord> ofNewTopic(Requester creator, String name, TopicId id) {
        Matcher apply = OF_APPLY.matcher(creator.clientId());
        return apply.matches()
                ? Optional.of(new MetadataRecord.ConfigSet(
                        ConfigResource.OWNERS,
                        new Subject(Kind.TOPIC, name).key(),
                        new Ownership(apply.group(1), true, id.toString()).stored()))
                : Optional.empty();
    }

    /** Returns the owner whose files define this topic. */
    public static Optional<String> ownerOf(ClusterImage image, TopicState topic) {
        return Optional.ofNullable(
                        image.configs(ConfigResource.OWNERS).get(new Subject(Kind.TOPIC, topic.name()).key()))
                .map(Ownership::parse)
                .filter(mark -> mark.topicId.equals(topic.id().toString()))
                .map(Ownership::owner);
    }

    /** Returns the value that the metadata has. */
    public String stored() {
        return owner + (made ? " made" : " adopted") + (topicId.isEmpty() ? "" : " " + topicId);
    }
}
