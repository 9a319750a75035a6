package io.tidemark.tool.cli.hold;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.node.Threads;
import io.tidemark.tool.cli.common.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds a cluster whose machines are folders, each with a real shell. */
@Tag("cluster")
class ClusterHoldTest {
    private static final String AWAY = "echo 'No route to host' >&2; exit 255";

    @TempDir
    private Path folder;

    private final List<ClusterHold> holds = new CopyOnWriteArrayList<>();

    @AfterEach
    void release() {
        holds.forEach(ClusterHold::close);
    }

    private String shell(char machine) {
        return "bash -s '" + folder + "/home of " + machine + "/data'";
    }

    /** @param reach a letter for each machine; a capital one is away */
    private ClusterHold hold(String user, long sinceMs, String reach) {
        SortedMap<String, String> machines = new TreeMap<>();
        for (char machine : reach.toCharArray()) {
            machines.put(
                    String.valueOf(Character.toLowerCase(machine)),
                    Character.isUpperCase(machine) ? AWAY : shell(machine));
        }
        ClusterHold hold = new ClusterHold(machines, holder(user, sinceMs), ClusterHold.LEASE);
        holds.add(hold);
        return hold;
    }

    private static Holder holder(String user, long sinceMs) {
        return new Holder(sinceMs, user, "laptop", "42", "deploy --tarball 'ü, *$(x)'");
    }

    private static boolean takes(ClusterHold hold) {
        try {
            hold.take();
            hold.requireMajority();
            return true;
        } catch (Failure | InterruptedException e) {
            hold.close();
            return false;
        }
    }

    @Test
    void secondCommandNamesTheFirstAndTakesOverAfterIt() throws Exception {
        ClusterHold first = hold("anna", 1_000, "abc");
        first.take();
        assertThatThrownBy(hold("ben", 2_000, "Abc")::take)
                .hasMessageContaining("anna on laptop holds the cluster for \"deploy --tarball 'ü, *$(x)'\" since"
                        + " 1970-01-01T00:00:01Z (process 42)");
        assertThat(first.confirm()).isTrue();

        first.close();
        assertThat(takes(hold("ben", 2_000, "Abc"))).isTrue();
    }

    @Test
    void clockThatIsBehindTakesNothingAway() throws Exception {
        hold("anna", 2_000, "a").take();
        assertThatThrownBy(hold("ben", 1_000, "a")::take).hasMessageContaining("anna on laptop");
    }

    @Test
    void ofCommandsThatBeginTogetherExactlyOneHolds() {
        assertThat(Threads.inParallel(List.of("anna", "ben", "cem"), "hold", user -> takes(hold(user, 1_000, "abc"))))
                .containsOnlyOnce(true);
    }

    @ParameterizedTest
    @CsvSource({"abC, true", "Abc, true", "aBC, false", "aB, true", "Ab, false", "A, false"})
    void holderNeedsAMajorityOrTheHalfWithTheFirstMachine(String reach, boolean enough) {
        assertThat(takes(hold("anna", 1_000, reach))).isEqualTo(enough);
    }

    @Test
    void missingMachinesAreNamed() throws Exception {
        ClusterHold hold = hold("anna", 1_000, "aBC");
        hold.take();
        assertThatThrownBy(hold::requireMajority).hasMessageContaining("(b: No route to host; c: No route to host)");
    }

    @Test
    void holderThatHasLostTheMajorityKnowsIt() throws Exception {
        ClusterHold hold = hold("anna", 1_000, "abc");
        hold.take();
        cut('a');
        assertThat(hold.confirm()).isTrue();
        cut('c');
        assertThat(hold.confirm()).isFalse();
    }

    private void cut(char machine) {
        List<ProcessHandle> shells = ProcessHandle.current()
                .descendants()
                .filter(process -> process.info().commandLine().orElse("").contains(folder + "/home of " + machine))
                .toList();
        assertThat(shells).isNotEmpty();
        shells.forEach(ProcessHandle::destroyForcibly);
        shells.forEach(shell -> shell.onExit().join());
    }

    /** A connection that is cut off does not end, but falls silent. */
    @Test
    void silentHolderLosesItsClaim() {
        try (Claim silent = new Claim(shell('a'), holder("anna", 1_000), Duration.ofSeconds(1)).decided(PATIENCE)) {
            assertThat(silent.granted()).isTrue();
            await().atMost(PATIENCE).until(() -> takes(hold("ben", 2_000, "a")));
            assertThat(silent.confirm(PATIENCE)).isFalse();
        }
    }
}
