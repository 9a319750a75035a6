package io.tidemark.quorum.inspect;

import io.tidemark.config.Typos;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.RawEntry;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The topic or partition that a user named: {@code orders}, {@code orders 3} or {@code orders-3}.
 *
 * @param topic name or id; null for all topics
 * @param partition -1 for all partitions
 */
record Named(String topic, int partition) {
    private static final Pattern PARTITION = Pattern.compile("(.+)-(\\d{1,9})");
    private static final int LISTED = 10;

    /** Returns the topic or partition, or null if {@code exists} knows no such topic. */
    static Named find(String text, int partition, Predicate<String> exists) {
        if (text == null || exists.test(text)) {
            return new Named(text, partition);
        }
        Matcher parts = PARTITION.matcher(text);
        return partition < 0 && parts.matches() && exists.test(parts.group(1))
                ? new Named(parts.group(1), Integer.parseInt(parts.group(2)))
                : null;
    }

    /** Like {@link #find}, in a state. Throws IOException if that has no such topic or partition. */
    static Named in(ClusterImage image, String text, int partition) throws IOException {
        Named named = find(text, partition, name -> image.topic(name) != null);
        if (named == null) {
            throw unknown(
                    text,
                    image.topics().values().stream()
                            .map(topic -> topic.name())
                            .sorted()
                            .toList());
        }
        int count =
                named.topic == null ? 0 : image.topic(named.topic).partitions().size();
        if (named.partition >= count && named.partition >= 0) {
            throw new IOException(noPartition(named.topic, named.partition, count));
        }
        return named;
    }

    /**
     * Like {@link #find}, among all topics that exist or existed in the history of the source. Throws IOException if
     * there was no such topic.
     *
     * @param ids true if the text may also be the id of a topic
     */
    static Named in(MetadataSource source, String text, int partition, boolean ids) throws IOException {
        if (text == null) {
            return new Named(null, partition);
        }
        // Usually the topic still exists: then the newest snapshot and the entries behind it are enough.
        long start = source.behindImageBefore(Long.MAX_VALUE);
        Named named = find(text, partition, known(names(source, start), ids));
        if (named == null) {
            TopicNames names = names(source, 0);
            named = find(text, partition, known(names, ids));
            if (named == null) {
                throw unknown(text, names.all());
            }
        }
        return named;
    }

    private static Predicate<String> known(TopicNames names, boolean ids) {
        return ids ? names::contains : names.all()::contains;
    }

    private static TopicNames names(MetadataSource source, long from) throws IOException {
        TopicNames names = new TopicNames();
        List<MetadataSource.Keyframe> keyframes = source.keyframes();
        for (int i = 0; i < keyframes.size(); i++) {
            boolean ofUse = i == keyframes.size() - 1 || i == 0 && from == 0;
            ClusterImage image = ofUse ? keyframes.get(i).load() : null;
            if (image != null) {
                names.learn(image);
            }
        }
        // Whatever is wrong with an entry is reported when the command reads it.
        new EntryStream(source, finding -> {}).read(from, Long.MAX_VALUE, new EntryStream.Visitor() {
            @Override
            public boolean entry(RawEntry raw, MetadataEntry entry, boolean unreadable) {
                if (entry != null) {
                    names.learn(entry);
                }
                return true;
            }
        });
        return names;
    }

    /** @param count number of partitions that the topic has */
    static String noPartition(String topic, int partition, int count) {
        return "topic " + topic + " has no partition " + partition + ", only "
                + (count == 1 ? "0" : "0 to " + (count - 1));
    }

    /** Thrown if there is no topic of that name. */
    static final class UnknownTopicException extends IOException {
        private static final long serialVersionUID = 1L;

        UnknownTopicException(String message) {
            super(message);
        }
    }

    private static UnknownTopicException unknown(String text, Collection<String> names) {
        Matcher parts = PARTITION.matcher(text);
        String hint = Typos.hint(parts.matches() ? parts.group(1) : text, names);
        if (hint.isEmpty() && !names.isEmpty()) {
            hint = "; the topics are "
                    + String.join(", ", names.stream().limit(LISTED).toList())
                    + (names.size() > LISTED ? " and " + (names.size() - LISTED) + " more" : "");
        }
        return new UnknownTopicException("there is no topic " + text + hint);
    }
}
