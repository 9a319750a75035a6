package io.tidemark.quorum.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands with which an operator shows and changes the quorum. */
@Tag("long")
class QuorumToolTest {
    @TempDir
    private Path folder;

    private record Run(int status, String out, String err) {}

    private static Run run(QuorumHarness quorum, String command, String... more) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of(more));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = QuorumTool.run(
                quorum.resolved(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                words.toArray(String[]::new));
        return new Run(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void membersCanBeShownTransferredAndRemoved() {
        try (QuorumHarness quorum = QuorumHarness.withCore(folder, 3, QuorumHarness.SESSION_MS)) {
            int acting = quorum.leader().nodeId();
            int first = quorum.follower().nodeId();
            int second = 101 + 102 + 103 - acting - first;
            Awaitility.await("all have the log")
                    .atMost(QuorumHarness.PATIENCE)
                    .until(() -> run(quorum, "members", "--json").out().split("\"hasLog\":true", -1).length == 4);
            assertThat(run(quorum, "members").out())
                    .contains(
                            "controller " + acting + " is active in term",
                            quorum.voters().get(0).address(),
                            "the quorum tolerates the loss of 1 more controller")
                    .doesNotContain("behind");
            assertThat(run(quorum, "may-join", "999")).isEqualTo(new Run(0, "new" + System.lineSeparator(), ""));
            aPlanIsPrintedLineByLine(quorum, first);
            // The first controller loses its directory: it may join again.
            quorum.kill(first);
            assertThat(run(quorum, "may-join", String.valueOf(first)).out()).startsWith("member");
            // Until it is back, a second controller must not join with an empty directory.
            Awaitility.await("its absence is noticed")
                    .atMost(QuorumHarness.PATIENCE)
                    .until(() -> run(quorum, "may-join", String.valueOf(second)).status() == 1);
            assertThat(run(quorum, "may-join", String.valueOf(second)).err())
                    .contains("Bring [" + first + "] back first");
            quorum.startNode(first);
            Awaitility.await("it is back")
                    .atMost(QuorumHarness.PATIENCE)
                    .until(() -> run(quorum, "may-join", String.valueOf(second)).status() == 0);

            assertThat(run(quorum, "transfer", String.valueOf(first)).out())
                    .startsWith("controller " + first + " is the active controller");
            Run unknown = run(quorum, "transfer", "999");
            assertThat(unknown.status()).isEqualTo(1);
            assertThat(unknown.err()).contains("is not a member of the quorum");
            assertThat(run(quorum, "remove", "999").out()).contains("was not a member");
            assertThat(run(quorum, "remove", String.valueOf(second)).out())
                    .contains("is no longer a member", "the quorum tolerates NO further loss", "quorum add N");
            quorum.kill(second);
            assertThat(run(quorum, "members").out()).doesNotContain("\n" + second + " ");
            assertThat(run(quorum, "frobnicate").status()).isEqualTo(2);
        }
    }

    private static void aPlanIsPrintedLineByLine(QuorumHarness quorum, int member) {
        String[] blank = {"999", "--state", "stopped", "--pid", "-", "--marks", ",", "--directory", "d"};
        Run plan = run(quorum, "plan", blank);
        assertThat(plan.out().lines()).as(plan.err()).containsExactly("format 999", "start 999", "await 999");
        assertThat(run(quorum, "plan", ObjectArrays.concat(blank, "--timeout=2m"))
                        .out())
                .startsWith("timeout 120");
        String[] used = {"999", "--state", "stopped", "--pid", "-", "--marks", ",meta.properties,", "--directory", "d"};
        Run refused = run(quorum, "plan", used);
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).startsWith("d is the directory of a controller that has been a member");
        assertThat(run(quorum, "await", String.valueOf(member), "--timeout", "0")
                        .status())
                .isZero();
        assertThat(run(quorum, "await", "999", "--timeout", "0").status()).isEqualTo(1);
    }

    @Test
    void withoutAQuorumEachControllersReasonIsShown() {
        try (QuorumHarness quorum = QuorumHarness.withCore(folder, 1, QuorumHarness.SESSION_MS)) {
            quorum.leader();
            quorum.kill(101);
            Run run = run(quorum, "members");
            assertThat(run.status()).isEqualTo(1);
            assertThat(run.err()).startsWith("there is no active controller (controller 101: ");
        }
    }
}
