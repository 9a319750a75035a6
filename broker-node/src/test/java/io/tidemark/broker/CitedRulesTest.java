package io.tidemark.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the files of rules define every rule, requirement, invariant and scenario that this module's code and
 * scenarios cite.
 */
@Tag("core")
@Tag("repository")
class CitedRulesTest {
    private static final List<String> FILES = List.of(
            "RULES.md", "RULES-MIRRORS.md", "RULES-TIER.md", "RULES-BACKUPS.md", "RULES-RACKS.md", "RULES-JOURNAL.md");

    /** S256 is a method of PKCE, and no scenario. */
    private static final Pattern NUMBER =
            Pattern.compile("\\b(?!S256)([RGTQ]\\d+\\.\\d+|TX\\d+|[BHJMW]\\d+|RK\\d+|I\\d+|S\\d+)\\b");
    /** Test names may begin with their scenario or rule: "s6a_...", "r4_12_...", "b14_...". */
    private static final Pattern TEST_NAME = Pattern.compile("void ((?:[srbthmw]|tx)\\d+(_\\d+)?)[a-z]?_");
    /** A file of rules defines a number where it is in bold. */
    private static final Pattern DEFINED =
            Pattern.compile("\\*\\*([RGTQ]\\d+\\.\\d+|TX\\d+|[BHJMW]\\d+|RK\\d+|I\\d+|S\\d+)\\*\\*");

    private static final Pattern SECURITY = Pattern.compile("\\b(U[1-8]\\.\\d+|X[12]?\\d)\\b");

    private static Set<String> found(Pattern pattern, String text) {
        Set<String> numbers = new TreeSet<>();
        for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
            numbers.add(matcher.group(1).toUpperCase(java.util.Locale.ROOT).replace('_', '.'));
        }
        return numbers;
    }

    /** Returns the lines in which a digit follows a capital letter, because the patterns are slow on all sources. */
    private static String linesWithNumbers(String text) {
        StringBuilder lines = new StringBuilder();
        for (int i = 1; i < text.length(); i++) {
            char before = text.charAt(i - 1);
            if (before >= 'A' && before <= 'Z' && Character.isDigit(text.charAt(i))) {
                int end = text.indexOf('\n', i) < 0 ? text.length() : text.indexOf('\n', i);
                lines.append(text, text.lastIndexOf('\n', i) + 1, end).append('\n');
                i = end;
            }
        }
        return lines.toString();
    }

    private static Set<String> cited(String suffix, UnaryOperator<String> part) throws IOException {
        Set<String> numbers = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src"))) {
            for (Path file : files.filter(path -> path.toString().endsWith(suffix))
                    .filter(path -> !path.endsWith("CitedRulesTest.java"))
                    .toList()) {
                String text = part.apply(Files.readString(file));
                numbers.addAll(found(NUMBER, linesWithNumbers(text)));
                numbers.addAll(found(TEST_NAME, text));
            }
        }
        return numbers;
    }

    private static String comments(String scenario) {
        return scenario.lines().filter(line -> line.startsWith("#")).collect(Collectors.joining("\n"));
    }

    private static Set<String> defined(String page) throws IOException {
        return found(DEFINED, Files.readString(Path.of(page)));
    }

    private static Set<String> definedForBrokers() throws IOException {
        Set<String> numbers = new TreeSet<>();
        for (String file : FILES) {
            numbers.addAll(defined(file));
        }
        return numbers;
    }

    @Test
    void citedRulesOfTheCodeAreDefined() throws IOException {
        Set<String> cited = cited(".java", text -> text);
        assertThat(cited).contains("R4.12", "B19", "I9", "S36", "S6", "M9", "H6", "W4");
        assertThat(definedForBrokers()).containsAll(cited);
    }

    /** The rules of security are on one page for all modules. */
    @Test
    void citedRulesOfSecurityAreDefined() throws IOException {
        Set<String> cited = new TreeSet<>();
        for (String module : List.of("shared-model", "metadata-quorum", "broker-node")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    cited.addAll(found(SECURITY, linesWithNumbers(Files.readString(file))));
                }
            }
        }
        assertThat(cited).contains("U3.5", "X12");
        Pattern defined = Pattern.compile("\\*\\*" + SECURITY.pattern() + "\\*\\*");
        assertThat(found(defined, Files.readString(Path.of("../docs/internals/security-rules.md"))))
                .containsAll(cited);
    }

    /** Scenarios may cite the rules of brokers and of controllers. */
    @Test
    void citedRulesOfScenariosAreDefined() throws IOException {
        Set<String> cited = cited(".scenario", CitedRulesTest::comments);
        assertThat(cited).contains("R4.12", "B19", "S36", "R7.41");
        Set<String> defined = definedForBrokers();
        defined.addAll(defined("../metadata-quorum/RULES.md"));
        assertThat(defined).containsAll(cited);
    }
}
