package io.tidemark.ci.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A line of {@code .ci/parts.txt}: a test class, a drill or a script of the ring long.
 *
 * @param kind "test", "drill" or "script"
 * @param words the name, and after it the software of a drill or the arguments of a script
 */
public record Entry(int part, String kind, List<String> words) {
    public static List<Entry> readAll(Path root) throws IOException {
        return linesOf(root.resolve(".ci/parts.txt")).stream()
                .map(line -> new Entry(Integer.parseInt(line.get(0)), line.get(1), line.subList(2, line.size())))
                .toList();
    }

    /** Returns the words of each line of a list that is neither empty nor a comment. */
    public static List<List<String>> linesOf(Path list) throws IOException {
        return Files.readAllLines(list).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split("\\s+", -1)))
                .toList();
    }

    public String name() {
        return words.get(0);
    }

    /** Returns the line without its part. */
    @Override
    public String toString() {
        return kind + " " + String.join(" ", words);
    }
}
