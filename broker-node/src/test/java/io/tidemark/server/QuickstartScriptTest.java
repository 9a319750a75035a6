package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.console.ConsoleClient;
import io.tidemark.docs.Page;
import io.tidemark.docs.ScratchTree;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's quickstart, and the manual's recipes that add, retire and replace nodes. */
@Tag("long")
class QuickstartScriptTest {
    private static final Path ROOT = ScratchTree.ROOT;
    private static final String QUICKSTART = "scripts/tidemark quickstart";

    @TempDir
    private Path tree;

    private ScratchTree shell;

    @BeforeEach
    void aSourceTree() throws IOException {
        shell = new ScratchTree(tree);
        shell.export("PATH", tree.resolve("scripts") + ":" + System.getenv("PATH"));
    }

    @AfterEach
    void stop() throws Exception {
        shell.stopCluster();
    }

    @Test
    void theNextCommandsWorkAsTheyAreShown() throws Exception {
        assertThat(Page.read(ROOT.resolve("README.md")).commandsUnder("Install, run and test"))
                .contains(QUICKSTART);
        demonstrate(QUICKSTART + " --keep");

        succeeds("tidemark cluster format && tidemark cluster up");
        succeeds("tidemark topic create t --partitions 6");
        succeeds("echo hello | tidemark produce t");
        assertThat(succeeds("tidemark consume t --from -10m --until end")).contains("hello");
        succeeds("tidemark console");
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
        assertThat(succeeds("tidemark cluster down")).contains("stopped: ");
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
        assertThat(shell.run(quickstart).output()).contains("already holds a cluster");
        for (String command : commands(parts[2])) {
            succeeds(command);
        }
        assertThat(tree.resolve(ScratchTree.DATA)).doesNotExist();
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
        Run run = shell.run(command);
        assertThat(run.status()).as(command + ": " + run.output()).isZero();
        return run.output();
    }
}
