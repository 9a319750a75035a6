package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that pages and messages name only commands and options that exist, and spell them {@code tidemark ...}. */
@Tag("core")
@Tag("repository")
class NamedCommandsTest {
    private static final Tree TREE = Tree.SOURCES;
    private static final Commands COMMANDS = new Commands();
    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");
    /** The file of a broker's charts begins with these words, which are no command. */
    private static final String HEADER_OF_CHARTS = "tidemark charts ";
    /** Only the sources that contain one of these are parsed, which saves time. */
    private static final List<Pattern> MAY_NAME_A_COMMAND = Stream.of("tidemark[ \"]", "Command\\.of", "\\.sh\\b")
            .map(Pattern::compile)
            .toList();
    /** Options of scripts/dist.sh, of the benchmark, of Helm and of Kafka's tools that pages name without their command. */
    private static final List<String> OF_OTHER_PROGRAMS = List.of(
            "--against-loops",
            "--base",
            "--chart",
            "--deb",
            "--image",
            "--no-hooks",
            "--java",
            "--jdk",
            "--junit",
            "--loops",
            "--release",
            "--runtime",
            "--set-string",
            "--bootstrap-controller",
            "--describe",
            "--offsets-decoder");

    private static List<Path> pagesForUsers() {
        return Stream.concat(UserPagesTest.pages().stream(), Stream.of("CHANGELOG.md"))
                .map(TREE.root()::resolve)
                .toList();
    }

    private static boolean mayNameACommand(String source) {
        return MAY_NAME_A_COMMAND.stream()
                .anyMatch(pattern -> pattern.matcher(source).find());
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

    @Test
    void messagesNameCommandsThatExistAndNoScripts() throws IOException {
        List<String> messages = Messages.of(TREE.filesEndingIn(".java").stream()
                .filter(file -> TREE.name(file).contains("/src/main/"))
                .filter(file -> mayNameACommand(Tree.read(file)))
                .toList());

        assertThat(messages.stream().flatMap(Messages::commandsIn).toList())
                .isNotEmpty()
                .filteredOn(command -> !command.startsWith(HEADER_OF_CHARTS))
                .filteredOn(command -> !COMMANDS.unknownIn(command).isEmpty())
                .isEmpty();
        // A single word is the name of a file or of a client.
        assertThat(messages.stream()
                        .filter(text -> text.contains(" ")
                                && ScriptHelp.SCRIPT.matcher(text).find()))
                .isEmpty();
    }

    @Test
    void unknownWordInAMessageIsFound(@TempDir Path folder) throws IOException {
        Path source = Files.writeString(folder.resolve("A.java"), """
                class A {
                    // tidemark comment
                    String a = "run 'tidemark retire " + id + " --now' or 'tidemark " + "topic' again";
                    String b = "run " + (one ? ClusterCommand.of("begin " + id) : OwnCommand.of("start", "--env"));
                }
                """);

        assertThat(Messages.of(List.of(source)).stream()
                        .flatMap(Messages::commandsIn)
                        .flatMap(command -> COMMANDS.unknownIn(command).stream()))
                .containsExactly("--now", "begin", "--env");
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
