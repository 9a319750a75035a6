package io.tidemark.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.docs.Page.Example;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/start.md and of the README's first record, and compares their output with the pages. Words,
 * records and the lengths of lists must agree. Numbers need not, because ports, times and the leader differ in each run.
 */
@Tag("long")
class TutorialTest {
    private static final String STANDALONE = "scripts/tidemark standalone";
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export )?(\\w+)=.*");
    /** These commands show a state that the cluster may reach a moment later: the test is quicker than a reader. */
    private static final Pattern SHOWS_STATE = Pattern.compile(" (describe|deleted|health|why)\\b");
    /** These commands order their lines by broker, or may add lines, such as a warning about the machine's disk. */
    private static final Pattern REPORT = Pattern.compile(" (health|wait-healthy|why)\\b");

    @TempDir
    private Path tree;

    private ScratchTree shell;

    @BeforeEach
    void aSourceTree() throws Exception {
        TestSoftware.require(TestSoftware.KCAT);
        shell = new ScratchTree(tree);
    }

    @Test
    void readmeLeadsToAFirstRecord() throws Exception {
        Page readme = Page.read(ScratchTree.ROOT.resolve("README.md"));
        assertThat(readme.commandsUnder("Your first record")).startsWith(STANDALONE);
        assertThat(readme.examples()).isNotEmpty();
        int port = firstOfTwoFreePorts();
        shell.export("TIDEMARK_BOOTSTRAP", "127.0.0.1:" + port);
        Path output = tree.resolve("standalone.out");
        Process node = shell.start(STANDALONE + " --port " + port, output);
        try {
            eventually(() -> assertThat(output).content().contains("TIDEMARK READY"));
            for (Example example : readme.examples()) {
                type(new Example(example.command().replace(":9092", ":" + port), example.output()));
            }
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void tutorialWorksAsPrinted() throws Exception {
        List<Example> examples =
                Page.read(ScratchTree.ROOT.resolve("docs/start.md")).examples();
        assertThat(examples).isNotEmpty();
        try {
            for (Example example : examples) {
                type(example);
            }
        } finally {
            shell.stopCluster();
        }
    }

    private void type(Example example) throws Exception {
        Matcher assignment = ASSIGNMENT.matcher(example.command());
        if (assignment.matches()) {
            String name = assignment.group(1);
            Run run = shell.run(example.command() + " && printf %s \"$" + name + "\"");
            assertThat(run.status())
                    .as("%s: %s", example.command(), run.output())
                    .isZero();
            shell.export(name, run.output());
        } else if (SHOWS_STATE.matcher(example.command()).find()) {
            eventually(() -> check(example));
        } else {
            check(example);
        }
    }

    private void check(Example example) throws Exception {
        String command = example.command();
        Run run = shell.run(command);
        // The tutorial asks for the health while a broker is down.
        int status = command.equals("tidemark cluster health") ? 1 : 0;
        assertThat(run.status()).as("%s: %s", command, run.output()).isEqualTo(status);
        if (REPORT.matcher(command).find()) {
            assertThat(comparable(run.output())).as(command).containsAll(comparable(example.output()));
        } else {
            assertThat(comparable(run.output())).as(command).isEqualTo(comparable(example.output()));
        }
    }

    /** Drops kcat's log and the line that names the cluster, and masks the parts that differ from run to run. */
    private static List<String> comparable(String output) {
        return output.lines()
                .filter(line -> !line.startsWith("%") && !line.startsWith("cluster 127.0.0.1:"))
                .map(line -> line.replaceAll("\\S+/data/", "data/")
                        .replaceAll("(?<= )[\\w-]{22}(?= |$)", "ID")
                        .replaceAll("^\\d{4}-\\d\\d-\\d\\d .*", "DATE")
                        .replaceAll("( ?[\\d.]+ (ms|s|min|h|d)\\b)+", " DURATION")
                        .replaceAll("\\d+", "N")
                        .replaceAll(" +", " "))
                .toList();
    }

    /** The controller of a standalone node takes the port after the broker's. */
    private static int firstOfTwoFreePorts() {
        int port = FreePorts.next();
        return FreePorts.next() == port + 1 ? port : firstOfTwoFreePorts();
    }

    private static void eventually(ThrowingRunnable check) {
        Awaitility.await().pollInSameThread().atMost(ProcessCluster.PATIENCE).untilAsserted(check);
    }
}
