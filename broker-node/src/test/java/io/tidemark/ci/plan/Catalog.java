package io.tidemark.ci.plan;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Everything that CI can run, by part, name and subject. */
public final class Catalog {
    /** The upgrade tests and the seed of random tests read the history. */
    private static final String ALWAYS_NEEDED = "git";

    private final List<Entry> entries;
    private final Subjects subjects;
    private final TestSources sources;

    /**
     * The tests, drills and scripts that the argument of {@code .ci/run --only} selects.
     *
     * @param shortTests the classes of the rings that "mvn verify" runs
     */
    public record Selection(List<String> shortTests, List<Entry> entries) {
        public boolean isEmpty() {
            return shortTests.isEmpty() && entries.isEmpty();
        }
    }

    public Catalog(Path root) throws IOException {
        entries = Entry.readAll(root);
        subjects = new Subjects(root);
        sources = new TestSources(root);
    }

    public List<Entry> entries() {
        return entries;
    }

    public Subjects subjects() {
        return subjects;
    }

    public List<String> subjectsOf(Entry entry) {
        return switch (entry.kind()) {
            case "test" -> subjectsOfClass(entry.name());
            case "drill" -> subjects.of("config/drills/" + entry.name() + ".yaml");
            default -> subjects.of("scripts/dev/" + String.join(" ", entry.words()));
        };
    }

    private List<String> subjectsOfClass(String name) {
        return sources.pathsOf(name).stream()
                .flatMap(path -> subjects.of(path).stream())
                .distinct()
                .toList();
    }

    /** Returns the subjects of each part but part 0, which is in every run. */
    public SortedMap<Integer, Set<String>> parts() {
        SortedMap<Integer, Set<String>> parts = new TreeMap<>();
        entries.forEach(entry ->
                parts.computeIfAbsent(entry.part(), part -> new TreeSet<>()).addAll(subjectsOf(entry)));
        parts.remove(0);
        return parts;
    }

    /** Takes a subject, the number of a part, or the name of a test class, a drill or a script. */
    public Selection select(String word) {
        Optional<String> subject = subjects.named(word);
        List<String> shortTests = sources.names().stream()
                .filter(name -> subject.isPresent() ? subjectsOfClass(name).contains(subject.get()) : name.equals(word))
                .filter(name -> sources.ringsOf(name).stream().anyMatch(ring -> !ring.equals("long")))
                .toList();
        return new Selection(
                shortTests,
                entries.stream()
                        .filter(entry -> subject.isPresent()
                                ? subjectsOf(entry).contains(subject.get())
                                : entry.name().equals(word)
                                        || String.valueOf(entry.part()).equals(word))
                        .toList());
    }

    /** Returns the names of {@code test-software.sh} that a selection needs. */
    public Set<String> softwareOf(Selection selection) {
        Stream<String> longTests = selection.entries().stream()
                .filter(entry -> entry.kind().equals("test"))
                .map(Entry::name);
        Set<String> software = sources.softwareOf(
                Stream.concat(selection.shortTests().stream(), longTests).toList());
        software.add(ALWAYS_NEEDED);
        for (Entry entry : selection.entries()) {
            if (entry.kind().equals("drill")) {
                software.addAll(entry.words().subList(1, entry.words().size()));
            } else if (entry.kind().equals("script")) {
                // Some scripts start Node.js or Python. The one for Kubernetes installs its own software.
                software.addAll(List.of("node", "python"));
            }
        }
        return software;
    }
}
