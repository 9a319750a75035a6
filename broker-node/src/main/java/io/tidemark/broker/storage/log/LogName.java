package io.tidemark.broker.storage.log;

import java.util.Optional;

/** Topic name and partition number, as in the names of directories and in checkpoint files. */
public record LogName(String topic, int partition) implements Comparable<LogName> {
    /** Reads {@code <topic>-<partition>}; empty for any other name. */
    public static Optional<LogName> parse(String directoryName) {
        int dash = directoryName.lastIndexOf('-');
        if (dash < 1 || !directoryName.substring(dash + 1).matches("\\d{1,9}")) {
            return Optional.empty();
        }
        LogName name =
                new LogName(directoryName.substring(0, dash), Integer.parseInt(directoryName.substring(dash + 1)));
        return name.toString().equals(directoryName) ? Optional.of(name) : Optional.empty();
    }

    /** Written by hand for the reason given at {@link io.tidemark.model.TopicId#equals}. */
    @Override
    public boolean equals(Object other) {
        return other instanceof LogName name && partition == name.partition && topic.equals(name.topic);
    }

    @Override
    public int hashCode() {
        // With a small factor, the partitions of topics such as a-1 and a-2 would collide.
        return 1_000_003 * topic.hashCode() + partition;
    }

    @Override
    public int compareTo(LogName other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
