package io.tidemark.model.metadata;

import com.google.common.primitives.Ints;

/**
 * A reason why the balancer makes no move, or not yet. The topic has a field of its own, so that a broker can hide it
 * from a client that may not describe it. A {@link BalanceReport} carries the obstacle as {@link #text}, the form that
 * every version sends and reads: the partition always comes first, however the rest is worded.
 *
 * @param topic as in {@link BalanceReport.Move}; empty if the obstacle concerns no partition
 * @param words the sentence, or its rest after the partition; never names a topic
 */
public record Obstacle(String topic, int partition, String words) {
    /** Creates an obstacle that concerns no partition. */
    public Obstacle(String words) {
        this("", -1, words);
    }

    /** Returns the sentence for operators. */
    public String text() {
        return topic.isEmpty() ? words : topic + "-" + partition + " " + words;
    }

    /** Returns the sentence for a client that may not know the topic. */
    public String textWithoutTopic() {
        return topic.isEmpty() ? words : "a partition " + words;
    }

    /** Reverses {@link #text}. */
    public static Obstacle parse(String text) {
        int end = text.indexOf(' ', text.startsWith(BalanceReport.DELETED) ? BalanceReport.DELETED.length() : 0);
        int dash = text.lastIndexOf('-', end);
        Integer partition = dash <= 0 ? null : Ints.tryParse(text.substring(dash + 1, end));
        return partition == null
                ? new Obstacle(text)
                : new Obstacle(text.substring(0, dash), partition, text.substring(end + 1));
    }
}
