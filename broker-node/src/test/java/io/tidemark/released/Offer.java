package io.tidemark.released;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The names that a build offers to programs. A heading says where they were found, such as a command. Below it, each
 * subject has its words: a JSON object its fields, a metric its labels, a command its flags.
 *
 * <pre>
 * cluster status --json
 *   .brokers[]: id=number host=string
 * </pre>
 */
final class Offer {
    private static final int WIDTH = 120;
    /** Every subject has this word, so that a subject without other words can be missed too. */
    private static final String EXISTS = "";

    private final Map<String, Map<String, Set<String>>> headings = new TreeMap<>();

    void add(String heading, String subject, Collection<String> words) {
        Set<String> known = words(heading, subject);
        known.add(EXISTS);
        known.addAll(words);
    }

    void addAll(Offer other) {
        other.headings.forEach(
                (heading, subjects) -> subjects.forEach((subject, words) -> add(heading, subject, words)));
    }

    private Set<String> words(String heading, String subject) {
        return headings.computeIfAbsent(heading, any -> new TreeMap<>())
                .computeIfAbsent(subject, any -> new TreeSet<>());
    }

    /** Returns the part of this offer below one heading. */
    Offer below(String heading) {
        Offer part = new Offer();
        headings.getOrDefault(heading, Map.of()).forEach((subject, words) -> part.add(heading, subject, words));
        return part;
    }

    /** Returns the names that the other offer lacks. */
    Offer without(Offer other) {
        Offer rest = new Offer();
        headings.forEach((heading, subjects) -> subjects.forEach((subject, words) -> {
            Set<String> offered = other.headings.getOrDefault(heading, Map.of()).getOrDefault(subject, Set.of());
            List<String> lacking =
                    words.stream().filter(word -> !isAmong(word, offered)).toList();
            if (!lacking.isEmpty()) {
                rest.add(heading, subject, lacking);
            }
        }));
        return rest;
    }

    /** A word without a type stands for any type: the release answered null. */
    private static boolean isAmong(String word, Set<String> offered) {
        return offered.contains(word)
                || !word.startsWith("-") && offered.stream().anyMatch(other -> other.startsWith(word + "="));
    }

    Set<String> headings() {
        return headings.keySet();
    }

    boolean isEmpty() {
        return headings.isEmpty();
    }

    /** Reads the file of that name from the recording of the last release. */
    static Offer recorded(String name) throws IOException {
        Offer offer = new Offer();
        String heading = "";
        for (String line : Files.readAllLines(Build.RECORDED.resolve(name))) {
            if (line.startsWith("  ")) {
                String[] parts = line.strip().split(": ", 2);
                offer.add(heading, parts[0], parts.length == 1 ? List.of() : List.of(parts[1].split(" ")));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                heading = line;
            }
        }
        return offer;
    }

    /** Returns the lines that {@link #recorded} reads. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        headings.forEach((heading, subjects) -> {
            lines.add(heading);
            subjects.forEach((subject, words) -> lines.addAll(linesOf(subject, words)));
        });
        return lines;
    }

    private static List<String> linesOf(String subject, Set<String> words) {
        List<String> lines = new ArrayList<>();
        String start = "  " + subject + ":";
        String line = start;
        for (String word : words) {
            if (!line.equals(start) && line.length() + word.length() >= WIDTH) {
                lines.add(line);
                line = start;
            }
            line += word.equals(EXISTS) ? "" : " " + word;
        }
        lines.add(line.equals(start) ? "  " + subject : line);
        return lines;
    }
}
