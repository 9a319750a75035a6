package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the pages name only commands and options that exist, and spell them {@code tidemark ...}. */
@Tag("core")
class NamedCommandsTest {
    private static final Tree TREE = Tree.SOURCES;
    private static final Commands COMMANDS = new Commands();
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");
    /** Options of scripts/dist.sh and of Kafka's tools that pages name without their command. */
    private static final List<String> OF_OTHER_PROGRAMS = List.of(
            "--deb", "--jdk", "--junit", "--runtime", "--bootstrap-controller", "--describe", "--offsets-decoder");

    private static List<Path> pagesForUsers() {
        return Stream.concat(UserPagesTest.pages().stream(), Stream.of("CHANGELOG.md"))
                .map(TREE.root()::resolve)
                .toList();
    }

    /** Pages for developers have other languages too, such as that of scenarios, so short forms mean nothing there. */
    @Test
    void everyNamedCommandAndOptionExists() {
        List<Path> forUsers = pagesForUsers();
        assertThat(TREE.filesEndingIn(".md").stream()
                        .flatMap(page -> Page.read(page).code().stream()
                                .filter(line -> forUsers.contains(page) || line.contains("tidemark "))
                                .flatMap(line -> COMMANDS.unknownIn(line).stream()
                                        .map(word -> TREE.name(page) + ": " + word + " in: " + line))))
                .isEmpty();
    }

    @Test
    void optionThatStandsAloneBelongsToSomeCommand() {
        assertThat(pagesForUsers().stream()
                        .flatMap(page -> Page.read(page).code().stream()
                                .filter(line -> line.startsWith("--"))
                                .flatMap(line -> OPTION.matcher(line).results().map(MatchResult::group))
                                .filter(option -> !COMMANDS.hasOption(option) && !OF_OTHER_PROGRAMS.contains(option))
                                .map(option -> TREE.name(page) + ": " + option)))
                .isEmpty();
    }

    @Test
    void onlyTheTableOfPathsNamesScripts() {
        assertThat(pagesForUsers()).allSatisfy(page -> {
            String text = Tree.read(page).replace(ScriptHelp.paths(), "");
            assertThat(ScriptHelp.SCRIPT.matcher(text).results().map(MatchResult::group))
                    .isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            tidemark health, health
            tidemark cluster --inventory my quorum join 4, join
            tidemark topic list --wait, --wait
            echo a | scripts/tidemark produce t --keys=a, --keys=a
            tidemark drill run x --cluster-id "$(tidemark cluster id)", id
            tidemark quickstart [--keep] [--slow N], --slow
            tidemark kafka topic --list, topic
            tidemark balance off, off
            roll --wait, --wait
            disk remove 2 PATH, remove
            """)
    void unknownWordIsFound(String line, String word) {
        assertThat(COMMANDS.unknownIn(line)).containsExactly(word);
    }
}
