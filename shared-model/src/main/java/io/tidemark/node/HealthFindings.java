package io.tidemark.node;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the sources of a node's problems and warnings. The pages and the metric come from the same sources, so no line
 * can lack its series. A source runs on any thread but an event loop, and may wait for the loops or a disk.
 */
public final class HealthFindings {
    public static final String PROBLEMS = "/problems";
    public static final String WARNINGS = "/warnings";

    private final List<Supplier<List<HealthFinding>>> problems = new CopyOnWriteArrayList<>();
    private final List<Supplier<List<HealthFinding>>> warnings = new CopyOnWriteArrayList<>();
    private final List<Supplier<List<HealthFinding>>> unlisted = new CopyOnWriteArrayList<>();

    /** Adds a source of {@code /problems}, whose lines make {@code health} fail. */
    public void problems(Supplier<List<HealthFinding>> source) {
        problems.add(source);
    }

    public void problems(FindingKind kind, Supplier<List<String>> lines) {
        problems(() -> kind.ofEach(lines.get()));
    }

    /** Adds a source of {@code /warnings}. */
    public void warnings(Supplier<List<HealthFinding>> source) {
        warnings.add(source);
    }

    public void warnings(FindingKind kind, Supplier<List<String>> lines) {
        warnings(() -> kind.ofEach(lines.get()));
    }

    /** Adds findings that are only counted, because {@code health} computes their lines itself. */
    public void unlisted(Supplier<List<HealthFinding>> source) {
        unlisted.add(source);
    }

    public String problemsText() {
        return text(problems);
    }

    public String warningsText() {
        return text(warnings);
    }

    private static String text(List<Supplier<List<HealthFinding>>> sources) {
        return sources.stream()
                .flatMap(source -> source.get().stream())
                .sorted(Comparator.comparing(HealthFinding::kind))
                .map(finding -> finding.text() + "\n")
                .collect(Collectors.joining());
    }

    /** Counts the lines of each kind that has any. A source that fails hides no other, and is a finding itself. */
    Map<FindingKind, Integer> count() {
        Map<FindingKind, Integer> counts = new EnumMap<>(FindingKind.class);
        Stream.of(problems, warnings, unlisted).flatMap(List::stream).forEach(source -> {
            try {
                source.get().forEach(finding -> counts.merge(finding.kind(), 1, Integer::sum));
            } catch (RuntimeException e) {
                counts.merge(FindingKind.NODE_STUCK, 1, Integer::sum);
            }
        });
        return counts;
    }
}
