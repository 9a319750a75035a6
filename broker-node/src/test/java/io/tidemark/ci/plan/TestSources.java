package io.tidemark.ci.plan;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The source files among the tests of all modules, read as text, because nothing is compiled yet. */
public final class TestSources {
    private static final Pattern RING = Pattern.compile("(?m)^@.*Tag\\(\"(core|cluster|machine|long)\"\\)");
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^ *(/\\*|\\*|//).*");
    private static final Pattern CLASS_NAME = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern SOFTWARE = Pattern.compile("TestSoftware\\.(?!CACHE)([A-Z][A-Z0-9_]+|browser)\\b");

    private final Path root;

    /** The paths from the root by the simple name of the class. Several classes may share a name. */
    private final Map<String, List<String>> paths = new TreeMap<>();

    public TestSources(Path root) throws IOException {
        this.root = root;
        try (Stream<Path> modules = Files.list(root)) {
            for (Path tests : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(tests)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(this::add);
                }
            }
        }
    }

    private void add(Path file) {
        paths.computeIfAbsent(file.getFileName().toString().replace(".java", ""), name -> new ArrayList<>())
                .add(root.relativize(file).toString());
    }

    public Set<String> names() {
        return paths.keySet();
    }

    public List<String> pathsOf(String name) {
        return paths.getOrDefault(name, List.of());
    }

    /** Returns the text of all classes with this name. */
    public String textOf(String name) {
        StringBuilder text = new StringBuilder();
        pathsOf(name).forEach(path -> text.append(read(path)));
        return text.toString();
    }

    private String read(String path) {
        try {
            return Files.readString(root.resolve(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the rings of the classes with this name; none if they have no tests. */
    public List<String> ringsOf(String name) {
        return RING.matcher(textOf(name)).results().map(ring -> ring.group(1)).toList();
    }

    /** Returns the software that these classes require, or the classes among the tests that they use. */
    public Set<String> softwareOf(Collection<String> names) {
        Set<String> software = new TreeSet<>();
        Set<String> seen = new HashSet<>();
        Deque<String> next = new ArrayDeque<>();
        names.forEach(name -> next.addAll(pathsOf(name)));
        while (!next.isEmpty()) {
            String path = next.remove();
            if (seen.add(path)) {
                String code = COMMENT_LINE.matcher(read(path)).replaceAll("");
                SOFTWARE.matcher(code)
                        .results()
                        .forEach(use -> software.add(
                                use.group(1).toLowerCase(Locale.ROOT).replace('_', '-')));
                CLASS_NAME
                        .matcher(code)
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .flatMap(name -> pathsOf(name).stream())
                        .filter(other -> isVisible(other, path, code))
                        .forEach(next::add);
            }
        }
        return software;
    }

    /** A file sees the classes of its own package, and those whose full name it contains. */
    private static boolean isVisible(String other, String path, String code) {
        String fullName =
                other.replaceFirst(".*/src/test/java/(.*)\\.java", "$1").replace('/', '.');
        return Path.of(other).getParent().equals(Path.of(path).getParent()) || code.contains(fullName);
    }
}
