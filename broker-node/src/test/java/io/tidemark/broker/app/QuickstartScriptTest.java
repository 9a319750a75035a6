package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.ProcessCluster.Run;
import io.tidemark.docs.Page;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a newcomer's first commands: those of the README's first screen, and two recipes of the manual. */
@Tag("long")
class QuickstartScriptTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** A source tree of its own, since the cluster lies in its default place; the default ports may be taken. */
    @TempDir
    private Path tree;

    @BeforeEach
    void aSourceTree() throws IOException {
        Path scripts = Files.createDirectory(tree.resolve("scripts"));
        try (Stream<Path> files = Files.list(ROOT.resolve("scripts"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, scripts.resolve(file.getFileName()));
            }
        }
        Files.createSymbolicLink(scripts.resolve("kafka-tools"), ROOT.resolve("scripts/kafka-tools"));
        Path config = Files.createDirectory(tree.resolve("config"));
        Files.copy(ROOT.resolve("config/log4j2.xml"), config.resolve("log4j2.xml"));
        Files.copy(ROOT.resolve("config/log4j2-tools.xml"), config.resolve("log4j2-tools.xml"));
        Files.write(config.resolve("local-3x3.conf"), ProcessCluster.onFreePorts());
    }

    @AfterEach
    void stop() throws Exception {
        run("! test -e data || scripts/cluster.sh down");
    }

    @Test
    void theNextCommandsWorkAsTheyAreShown() throws Exception {
        List<String> readme = Page.read(ROOT.resolve("README.md")).commandsUnder("Install, run and test").stream()
                .filter(command -> !command.startsWith("mvn "))
                .toList();
        demonstrate(readme.get(0) + " --keep");

        for (String command : readme.subList(1, readme.size() - 1)) {
            assertThat(succeeds(command)).as(command).doesNotContain("stopped ");
        }
        succeeds("scripts/tidemark topic grow t --partitions 12");
        paste("docs/operating/brokers.md", "## Add a broker", "## Retire a broker", "19095");
        succeeds("scripts/cluster.sh wait-healthy");
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(succeeds("scripts/kafka.sh topics --describe --topic t"))
                        .containsPattern("Replicas: [0-9,]*4"));
        assertThat(succeeds(Page.read(ROOT.resolve("docs/operating/brokers.md"))
                        .commandsUnder("Retire a broker")
                        .get(0)))
                .contains("broker 4 is retired");
        succeeds("scripts/cluster.sh wait-healthy");
        assertThat(succeeds("scripts/tidemark balance")).doesNotContain("\n4 ");
        paste("docs/operating/controllers.md", "For example, controller 104", "If the new controller", "19104");
        assertThat(succeeds("scripts/cluster.sh quorum members"))
                .contains("\n104 ", "tolerates the loss of 1 more")
                .doesNotContain("\n103 ");
        assertThat(succeeds(readme.get(readme.size() - 1))).contains("stopped: ");
    }

    /** Runs the demonstration, and then the commands that it prints to use and to remove its cluster. */
    private void demonstrate(String quickstart) throws Exception {
        String printed = succeeds(quickstart);
        String[] parts = printed.split("To use it:\n|To end it:\n");
        assertThat(parts).as(printed).hasSize(3);
        assertThat(new ConsoleClient(parts[0].substring(parts[0].lastIndexOf("http://"))
                                .strip())
                        .get("history?topic=quickstart")
                        .toString())
                .contains(" lost: process gone");
        for (String command : commands(parts[1])) {
            succeeds(command);
        }
        assertThat(run(quickstart).output()).contains("already holds a cluster");
        for (String command : commands(parts[2])) {
            succeeds(command);
        }
        assertThat(tree.resolve("data/local-3x3")).doesNotExist();
    }

    /** Runs the commands of a part of a page as they are, but for the inventory and the port. */
    private void paste(String page, String from, String to, String port) throws Exception {
        String text = Files.readString(ROOT.resolve(page));
        String part = text.substring(text.indexOf(from), text.indexOf(to));
        String commands = part.lines()
                .filter(line -> line.startsWith("    "))
                .collect(Collectors.joining("\n", "set -e -o pipefail\n", "\n"));
        assertThat(commands).contains(port, "my.conf");
        Path script = Files.writeString(
                tree.resolve("pasted"),
                commands.replace(port, Integer.toString(FreePorts.next())).replace("my.conf", "config/local-3x3.conf"));
        succeeds("bash " + script);
    }

    /** The indented lines; a backslash joins one to the next. */
    private static List<String> commands(String text) {
        List<String> commands = text.replaceAll("\\\\\n *", "")
                .lines()
                .filter(line -> line.startsWith("  "))
                .map(String::strip)
                .toList();
        assertThat(commands).as(text).isNotEmpty();
        return commands;
    }

    private String succeeds(String command) throws Exception {
        Run run = run(command);
        assertThat(run.status()).as(command + ": " + run.output()).isZero();
        return run.output();
    }

    private Run run(String command) throws Exception {
        return ProcessCluster.run(
                List.of("bash", "-c", "cd '" + tree + "' && " + command), NodeClasses.environment(), tree, 240);
    }
}
