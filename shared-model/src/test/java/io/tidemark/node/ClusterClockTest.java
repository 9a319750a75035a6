package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ClockReading;
import io.tidemark.model.MonoTime;
import io.tidemark.model.TrustedTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No single machine's clock makes anything older than it is (R3.18). */
@Tag("core")
class ClusterClockTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;
    private static final long WEEK = 7 * DAY;

    @TempDir
    Path folder;

    private long trueMs = 20_000 * DAY;
    private final Map<String, Long> errors = new HashMap<>();
    private final Map<Integer, ClusterClock> nodes = new TreeMap<>();

    private ClockFile file(int node) {
        return new ClockFile(folder.resolve("clock-" + node));
    }

    private void start(int node, String machine) {
        long startedMs = trueMs;
        ClusterClock clock = new ClusterClock(
                node, machine, () -> trueMs + errors.getOrDefault(machine, 0L), () -> new MonoTime(trueMs - startedMs));
        file(node).read().ifPresent(clock::recall);
        nodes.put(node, clock);
    }

    private void stop(int node) {
        file(node).write(nodes.remove(node).memory());
    }

    /** Lets the time pass, and then all nodes compare their clocks. */
    private void pass(long ms) {
        trueMs += ms;
        nodes.forEach((id, clock) -> nodes.values().forEach(other -> clock.hear(other.tell(id))));
        nodes.values().forEach(ClusterClock::judge);
    }

    /** The nodes 1 and 4, as a broker and the active controller, share a machine. */
    private void threeMachines() {
        start(1, "a");
        start(4, "a");
        start(2, "b");
        start(3, "c");
        pass(0);
    }

    private boolean expired(int node, long dateMs, long keepMs) {
        return dateMs + keepMs < nodes.get(node).trusted().judging(keepMs);
    }

    private List<Integer> warning() {
        return nodes.keySet().stream()
                .filter(id -> nodes.get(id).warning().isPresent())
                .toList();
    }

    private void assertAllHaveTheTrueTime() {
        assertThat(nodes.values()).allSatisfy(clock -> {
            assertThat(clock.wallMs()).isEqualTo(trueMs);
            assertThat(clock.earliestMs()).isEqualTo(trueMs);
            assertThat(clock.trusted()).isEqualTo(TrustedTime.at(trueMs));
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {8 * DAY, -8 * DAY, 61_000})
    void machineThatJumpsIsOutvotedAndNamed(long errorMs) {
        threeMachines();
        errors.put("a", errorMs);
        assertAllHaveTheTrueTime();
        pass(3_000);
        assertAllHaveTheTrueTime();
        assertThat(warning()).containsExactly(1, 4);
        assertThat(nodes.get(1).warning().orElseThrow())
                .startsWith("the clock of node 1 is ")
                .contains(errorMs > 0 ? " ahead of " : " behind ");
        errors.clear();
        pass(3_000);
        assertAllHaveTheTrueTime();
        assertThat(warning()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {8 * DAY, -8 * DAY})
    void machineThatStartsWithAWrongClockWaitsForTheOthers(long errorMs) {
        threeMachines();
        List.of(1, 2, 3, 4).forEach(this::stop);
        trueMs += HOUR;
        errors.put("a", errorMs);
        start(1, "a");
        start(4, "a");
        pass(1_000);
        assertThat(nodes.get(1).trusted()).isEqualTo(TrustedTime.NONE);
        assertThat(nodes.get(4).earliestMs()).isLessThanOrEqualTo(trueMs);
        assertThat(nodes.get(4).wallMs()).isGreaterThanOrEqualTo(trueMs - HOUR);
        start(2, "b");
        start(3, "c");
        pass(20_000);
        assertAllHaveTheTrueTime();
        assertThat(warning()).containsExactly(1, 4);
    }

    @Test
    void ofTwoMachinesTheOneThatJumpsIsWrong() {
        start(1, "a");
        start(2, "b");
        pass(0);
        errors.put("a", 8 * DAY);
        pass(3_000);
        pass(2 * DAY);
        assertAllHaveTheTrueTime();
        assertThat(warning()).containsExactly(1);
    }

    @Test
    void twoMachinesThatDifferFromTheStartDeleteNothingAndDateNothingTooEarly() {
        errors.put("a", -8 * DAY);
        start(1, "a");
        start(2, "b");
        pass(0);
        assertThat(nodes.values()).allSatisfy(clock -> {
            assertThat(clock.trusted()).isEqualTo(TrustedTime.NONE);
            assertThat(clock.wallMs()).isEqualTo(trueMs);
            assertThat(clock.warning().orElseThrow())
                    .startsWith("the clock of node 2 is 8 d 0 h ahead of that of node 1");
        });
    }

    @Test
    void processWithAClockOfItsOwnIsOutvotedOnOneMachine() {
        start(2, "a");
        start(3, "a");
        nodes.put(1, new ClusterClock(1, "a", () -> trueMs + 8 * DAY, () -> new MonoTime(trueMs)));
        pass(0);
        assertAllHaveTheTrueTime();
        assertThat(warning()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jumpOfTheOnlyMachineAddsToNoAge(boolean whileDown) {
        start(1, "a");
        pass(0);
        long writtenMs = trueMs;
        if (whileDown) {
            stop(1);
        }
        errors.put("a", 8 * DAY);
        if (whileDown) {
            start(1, "a");
        }
        assertThat(expired(1, writtenMs, WEEK)).isFalse();
        pass(0);
        assertThat(nodes.get(1).wallMs()).isEqualTo(trueMs + 8 * DAY);
        assertThat(nodes.get(1).warning().orElseThrow()).startsWith("the clock of node 1 has jumped ahead by 8 d 0 h");
        stop(1);
        start(1, "a");
        pass(WEEK);
        assertThat(expired(1, writtenMs, WEEK)).isFalse();
        assertThat(warning()).isEmpty();
        pass(1);
        assertThat(expired(1, writtenMs, WEEK)).isTrue();
    }

    @Test
    void rightTimestampsSurviveADayOfAWrongClockAndItsCorrectionLeavesNoTrace() {
        start(1, "a");
        pass(0);
        errors.put("a", 8 * DAY);
        pass(0);
        pass(DAY);
        assertThat(expired(1, trueMs - HOUR, HOUR)).isFalse();
        assertThat(expired(1, trueMs - HOUR - 1, HOUR)).isTrue();
        errors.put("a", -DAY);
        pass(0);
        assertThat(nodes.get(1).trusted().gaps()).isEmpty();
    }

    @Test
    void correctionOfAClockThatWasBehindAddsToNoAge() {
        errors.put("a", -8 * DAY);
        start(1, "a");
        pass(0);
        long writtenMs = nodes.get(1).wallMs();
        errors.clear();
        pass(HOUR);
        assertThat(expired(1, writtenMs, DAY)).isFalse();
        pass(DAY);
        assertThat(expired(1, writtenMs, DAY)).isTrue();
    }

    @Test
    void recordsExpireOnAMachineThatRunsAnHourADay() {
        long writtenMs = trueMs;
        for (int hours = 0; hours < 100; hours++) {
            start(1, "a");
            pass(0);
            assertThat(expired(1, writtenMs, 3 * DAY)).as("after %d h", hours).isEqualTo(hours > 72);
            pass(HOUR);
            stop(1);
            trueMs += 23 * HOUR;
        }
    }

    @Test
    void machineThatIsLeftAloneTrustsItselfAfterADay() {
        threeMachines();
        List.of(1, 2, 3, 4).forEach(this::stop);
        start(1, "a");
        pass(DAY - 1);
        assertThat(nodes.get(1).trusted()).isEqualTo(TrustedTime.NONE);
        assertThat(nodes.get(1).warning().orElseThrow()).startsWith("no other machine has confirmed the time");
        pass(1);
        assertAllHaveTheTrueTime();
    }

    @Test
    void messageThatWasLongOnItsWayDoesNotCount() {
        threeMachines();
        List<ClockReading> late = nodes.get(2).tell(1);
        trueMs += HOUR;
        nodes.get(1).hear(late);
        nodes.get(1).judge();
        assertAllHaveTheTrueTime();
    }

    @Test
    void damagedFileIsNoMemory() throws IOException {
        threeMachines();
        stop(1);
        byte[] bytes = Files.readAllBytes(folder.resolve("clock-1"));
        bytes[10] ^= 1;
        Files.write(folder.resolve("clock-1"), bytes);
        Files.write(folder.resolve("clock-2"), new byte[0]);
        assertThat(file(1).read()).isEmpty();
        assertThat(file(2).read()).isEmpty();
    }
}
