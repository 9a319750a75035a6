package io.tidemark.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.GroupKeys;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.DrillReader;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Gauge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the index of docs/reference, and that its generated parts agree with the code, or rewrites them. */
@Tag("core")
@Tag("repository")
class ReferencePagesTest {
    private static final String REWRITE = "tidemark.docs.rewrite";
    private static final Tree REFERENCE = new Tree(Tree.SOURCES.root().resolve("docs/reference"));
    private static final Pattern PART = Pattern.compile("(?s)<!-- generated: ([\\w-]+) -->\n.*?<!-- end -->");

    private static final List<String> SCRIPTS =
            List.of("quickstart.sh", "tidemark.sh", "kafka.sh", "metadata-log.sh", "log.sh", "drill.sh", "dist.sh");

    private static final Map<String, Supplier<String>> PARTS = Map.ofEntries(
            Map.entry(
                    "commands", () -> SCRIPTS.stream().map(ScriptHelp::section).collect(joining("\n"))),
            Map.entry("cluster-commands", () -> ScriptHelp.section("cluster.sh")),
            Map.entry("script-paths", ScriptHelp::paths),
            Map.entry("node-keys", KeyTables::ofAllNodes),
            Map.entry("controller-keys", KeyTables::ofControllers),
            Map.entry("broker-keys", KeyTables::ofBrokers),
            Map.entry("tier-keys", KeyTables::ofTier),
            Map.entry("group-keys", () -> Table.code(GroupKeys.names()) + "\n"),
            Map.entry("topic-keys", KeyTables::ofTopics),
            Map.entry("idle-topic-keys", KeyTables::ofTopicsWithoutEffect),
            Map.entry("soak-breaches", ReferencePagesTest::breaches),
            Map.entry("soak-curves", ReferencePagesTest::curves),
            Map.entry("idle-keys", KeyTables::ofNodesWithoutEffect),
            Map.entry(
                    "drills",
                    () -> drills(drill ->
                            drill.tier().isEmpty() && !drill.cutsPower() && !hasSites(drill) && !hasDisks(drill))),
            Map.entry(
                    "disk-drills",
                    () -> drills(drill -> hasDisks(drill) && drill.tier().isEmpty() && !drill.cutsPower())),
            Map.entry("site-drills", () -> drills(ReferencePagesTest::hasSites)),
            Map.entry("power-drills", () -> drills(Drill::cutsPower)),
            Map.entry("tier-drills", () -> drills(drill -> drill.tier().isPresent())));

    private static boolean hasSites(Drill drill) {
        return drill.cluster().distanceMs() > 0;
    }

    private static boolean hasDisks(Drill drill) {
        return !drill.cluster().directories().isEmpty();
    }

    static Stream<String> pages() {
        return REFERENCE.filesEndingIn(".md").stream()
                .filter(page -> PART.matcher(Tree.read(page)).find())
                .map(REFERENCE::name);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageAgreesWithTheCode(String name) throws IOException {
        Path page = REFERENCE.root().resolve(name);
        String fresh = PART.matcher(Tree.read(page))
                .replaceAll(part -> Matcher.quoteReplacement("<!-- generated: %s -->\n\n%s\n<!-- end -->"
                        .formatted(part.group(1), PARTS.get(part.group(1)).get())));
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(page, fresh);
        }
        assertThat(page)
                .as("%s is stale; run: mvn -Dtest=ReferencePagesTest -D%s=true test", name, REWRITE)
                .hasContent(fresh);
    }

    @Test
    void everyPartIsOnOnePage() {
        assertThat(REFERENCE.filesEndingIn(".md").stream()
                        .flatMap(page -> PART.matcher(Tree.read(page)).results())
                        .map(part -> part.group(1)))
                .containsExactlyInAnyOrderElementsOf(PARTS.keySet());
    }

    @Test
    void indexListsEveryPageOnce() {
        Path index = REFERENCE.root().resolve("README.md");
        assertThat(Page.read(index).links())
                .filteredOn(link -> !link.startsWith("../"))
                .containsExactlyInAnyOrderElementsOf(REFERENCE.filesEndingIn(".md").stream()
                        .filter(page -> !page.equals(index))
                        .map(REFERENCE::name)
                        .toList());
    }

    /** CustomaryMetricsTest checks the other direction with a running node. */
    @Test
    void everyListedMetricIsInTheCode() {
        String code = Tree.SOURCES.filesEndingIn(".java").stream()
                .filter(file -> Tree.SOURCES.name(file).contains("/src/main/"))
                .map(Tree::read)
                .collect(joining());
        assertThat(MetricsPage.metrics())
                .isNotEmpty()
                .filteredOn(metric -> !code.contains('"' + metric.name() + '"'))
                .isEmpty();
    }

    private static String breaches() {
        Table table = new Table("breach", "counts");
        Stream.of(Breach.values()).forEach(breach -> table.row(Table.code(breach.key()), breach.meaning()));
        return table.toString();
    }

    private static String curves() {
        Table table = new Table("curve", "measures", "slack");
        for (Gauge gauge : Gauge.values()) {
            table.row(Table.code(gauge.key()), gauge.meaning(), gauge.slack() + " " + gauge.unit());
        }
        return table.toString();
    }

    private static String drills(Predicate<Drill> listed) {
        Table table = new Table("drill", "promise");
        for (Path file : new Tree(Tree.SOURCES.root().resolve("config/drills")).filesEndingIn(".yaml")) {
            Drill drill = DrillReader.read(file.toString(), Tree.read(file));
            if (drill.soak().isEmpty() && listed.test(drill)) {
                table.row(Table.code(drill.name()), drill.promise().strip());
            }
        }
        return table.toString();
    }
}
