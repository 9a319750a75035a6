package io.tidemark.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.tidemark.console.http.Refusal;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Turns the place at which a search continues into a text for the browser, and back. That text holds the offsets
 * themselves, so a search goes on after a restart of the broker. The offsets of hundreds of partitions would not fit
 * into an address; this broker keeps those, and the text is their id. Thread-safe.
 */
final class Cursors {
    private static final int LONGEST = 2_000;
    private static final int KEPT_BYTES = 8 << 20;

    /**
     * Both maps are by partition.
     *
     * @param ends where a search of the committed records ends; empty for a search that follows the topic
     */
    record Cursor(Map<Integer, Long> positions, Map<Integer, Long> ends) {}

    private final Cache<String, String> kept = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(KEPT_BYTES)
            .weigher((String id, String text) -> 256 + text.length())
            .build();

    String write(TopicState topic, Cursor cursor) {
        String text = name(topic) + "_" + write(topic, cursor.positions()) + "_" + write(topic, cursor.ends());
        if (text.length() <= LONGEST) {
            return text;
        }
        // The same offsets get the same id, so a browser can tell that a search has not moved.
        String id = Hashing.sha256().hashString(text, UTF_8).toString();
        kept.put(id, text);
        return id;
    }

    /** A new topic with the name of a deleted one has other offsets. */
    private static String name(TopicState topic) {
        return Integer.toHexString(topic.id().toString().hashCode());
    }

    private static String write(TopicState topic, Map<Integer, Long> offsets) {
        return offsets.isEmpty()
                ? ""
                : Placement.numbers(topic).stream()
                        .map(partition -> offsets.containsKey(partition)
                                ? Long.toString(offsets.get(partition), Character.MAX_RADIX)
                                : "")
                        .collect(Collectors.joining("."));
    }

    /** Returns empty maps for null. Throws a Refusal for a text that is unknown, or that is about another topic. */
    Cursor read(TopicState topic, String given) {
        if (given == null) {
            return new Cursor(new TreeMap<>(), new TreeMap<>());
        }
        List<String> parts = Splitter.on('_').splitToList(kept.asMap().getOrDefault(given, given));
        if (parts.size() != 3 || !parts.getFirst().equals(name(topic))) {
            throw unknown();
        }
        return new Cursor(offsets(topic, parts.get(1)), offsets(topic, parts.get(2)));
    }

    private static Map<Integer, Long> offsets(TopicState topic, String text) {
        Map<Integer, Long> offsets = new TreeMap<>();
        List<String> words = Splitter.on('.').splitToList(text);
        for (int partition = 0; partition < words.size(); partition++) {
            Long offset = Longs.tryParse(words.get(partition), Character.MAX_RADIX);
            if (offset != null && offset >= 0 && partition < topic.partitions().size()) {
                offsets.put(partition, offset);
            } else if (!words.get(partition).isEmpty()) {
                throw unknown();
            }
        }
        return offsets;
    }

    private static Refusal unknown() {
        return new Refusal(410, "this broker no longer knows the cursor; begin the search again");
    }
}
