package io.tidemark.ci.plan;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The subjects of {@code .ci/subjects.txt}, which sort sources, tests, drills and scripts by their paths. */
public final class Subjects {
    private static final Pattern BEFORE_THE_PACKAGE = Pattern.compile(".*/io/tidemark/");

    private final Map<String, List<Pattern>> patterns = new LinkedHashMap<>();

    public Subjects(Path root) throws IOException {
        for (List<String> line : Entry.linesOf(root.resolve(".ci/subjects.txt"))) {
            List<Pattern> ofSubject = patterns.computeIfAbsent(line.get(0), subject -> new ArrayList<>());
            line.stream().skip(1).forEach(word -> ofSubject.add(Pattern.compile(word, Pattern.CASE_INSENSITIVE)));
        }
    }

    public List<String> names() {
        return List.copyOf(patterns.keySet());
    }

    /** Finds a subject by its name in the singular or the plural. */
    public Optional<String> named(String word) {
        return patterns.keySet().stream()
                .filter(name -> name.equals(word) || name.equals(word + "s") || word.equals(name + "s"))
                .findFirst();
    }

    /** Returns the subjects of a path from the root of the sources. Pages of the manual have none. */
    public List<String> of(String path) {
        String shortPath = BEFORE_THE_PACKAGE.matcher(path).replaceFirst("");
        return patterns.keySet().stream()
                .filter(name -> !path.endsWith(".md"))
                .filter(name -> patterns.get(name).stream()
                        .anyMatch(pattern -> pattern.matcher(shortPath).find()))
                .toList();
    }
}
