package io.tidemark.docs;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the pages for users are short, are free of developers' words, and can be found from the README. */
@Tag("core")
@Tag("repository")
class UserPagesTest {
    private static final Tree TREE = Tree.SOURCES;
    private static final Path README = TREE.root().resolve("README.md");
    private static final int MOST_BYTES = 12_000;

    /** The pages for users outside docs/. */
    private static final List<String> AT_THE_ROOT = List.of("README.md", "PERFORMANCE.md");

    /** On these pages S3 means the storage service, and not the scenario. */
    private static final Pattern RULE_OR_TEST = Pattern.compile(
            "\\b(?!S3\\b)([RGTU]\\d+\\.\\d+|(TX|[BIKSX])\\d{1,2}|[A-Z]\\w+Test|io\\.tidemark\\.[\\w.]+)\\b");
    /** Class names of one word are left out, because they are ordinary words too. */
    private static final Pattern CAMEL_CASE = Pattern.compile("\\b([A-Z][a-z]+){2,}\\b");

    /** The library for tests, and its example. */
    private static final String OF_APPLICATIONS =
            "io\\.tidemark\\.junit\\b|TidemarkCluster\\b|KafkaError\\b|BillingTest\\b";

    private static final Set<String> CLASSES = internalClasses();

    static List<String> pages() {
        Stream<String> docs = TREE.filesEndingIn(".md").stream()
                .map(TREE::name)
                .filter(name -> name.startsWith("docs/") && !name.startsWith("docs/internals/"));
        return Stream.concat(AT_THE_ROOT.stream(), docs).toList();
    }

    /** Leaves out the names that users see elsewhere: Kafka's requests, and the kinds and types in Tidemark's output. */
    private static Set<String> internalClasses() {
        List<Path> sources = TREE.filesEndingIn(".java");
        Set<String> classes = sources.stream()
                .filter(file -> !TREE.name(file).contains("/io/tidemark/model/metadata/"))
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .collect(toCollection(TreeSet::new));
        Stream.of(ApiKeys.values()).forEach(api -> classes.remove(api.name));
        MetricsPage.metrics().forEach(metric -> classes.removeAll(List.of(metric.type(), metric.name())));
        return classes;
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageIsShort(String page) {
        assertThat(TREE.root().resolve(page).toFile().length())
                .as("bytes of " + page)
                .isLessThanOrEqualTo(MOST_BYTES);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageNamesNoRuleTestOrClass(String page) {
        String text = Tree.read(TREE.root().resolve(page)).replaceAll(OF_APPLICATIONS, "");
        assertThat(Stream.concat(
                        found(RULE_OR_TEST, text), found(CAMEL_CASE, text).filter(CLASSES::contains)))
                .as(page)
                .isEmpty();
    }

    @Test
    void everyPageCanBeReachedFromTheReadme() {
        assertThat(new Links(TREE).reachableFrom(README))
                .containsAll(new Tree(TREE.root().resolve("docs")).filesEndingIn(".md"))
                .containsAll(AT_THE_ROOT.stream().map(TREE.root()::resolve).toList());
    }

    /** QuickstartScriptTest runs the other command of that section. */
    @Test
    void ciRunsTheTestCommandOfTheReadme() {
        List<String> commands = Page.read(README).commandsUnder("Install, run and test").stream()
                .filter(command -> command.startsWith("mvn "))
                .toList();
        List<List<String>> ofCi = Tree.read(TREE.root().resolve(".ci/run"))
                .lines()
                .map(line -> List.of(line.strip().split("\\s+", -1)))
                .filter(words -> words.get(0).equals("mvn"))
                .toList();
        assertThat(commands)
                .isNotEmpty()
                .allSatisfy(command -> assertThat(ofCi)
                        .anySatisfy(words -> assertThat(words).containsSubsequence(command.split(" ", -1))));
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group);
    }
}
