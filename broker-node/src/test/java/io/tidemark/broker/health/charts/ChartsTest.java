package io.tidemark.broker.health.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the time series behind the console's charts: gaps, clocks, bounds, copies, and their file. */
@Tag("core")
class ChartsTest {
    private static final long NOW_MS = TimeUnit.DAYS.toMillis(20_000);

    private final Charts charts = new Charts(1);
    private final ChartFile file = new ChartFile(charts, "cluster", 1);
    private final DiskRoom room = new DiskRoom(1_000);

    @TempDir
    private Path directory;

    @BeforeEach
    void format() throws IOException {
        Files.createFile(directory.resolve(DirectoryIdentity.FILE));
    }

    /** Gives the chart "t" of every kind this value in both lines. */
    private static void add(Charts to, long seconds, double value) {
        Sample sample = new Sample();
        for (Kind kind : Kind.values()) {
            sample.add(kind, "t", value, value);
        }
        to.add(NOW_MS + 1_000 * seconds, sample);
    }

    private static Charts.Answer answer(Charts of, Kind kind, Period period, long seconds) {
        return of.answer(new Charts.Wanted(kind, "t", period, NOW_MS + 1_000 * seconds));
    }

    /** Returns the line of the topic without its gaps. */
    private static List<Float> values(Charts of, Period period, long seconds) {
        return answer(of, Kind.TOPIC, period, seconds).first().stream()
                .filter(Objects::nonNull)
                .toList();
    }

    private Charts restarted() throws IOException {
        Charts next = new Charts(1);
        new ChartFile(next, "cluster", 1).load(directory);
        return next;
    }

    @Test
    void lateSampleLeavesNoGapButAPauseDoes() {
        add(charts, 4, 1);
        add(charts, 10, 2);
        add(charts, 25, 7);

        assertThat(answer(charts, Kind.TOPIC, Period.QUARTER_HOUR, 30).first())
                .endsWith(null, 1f, 2f, 2f, null, null, 7f, null);
        assertThat(answer(charts, Kind.TOPIC, Period.DAY, 30).first()).endsWith(null, 3f);
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400, -60, 900, 905, 86_400})
    void pointNeverReappearsAtAnotherTime(long seconds) {
        add(charts, 0, 1);
        add(charts, seconds, 2);

        assertThat(values(charts, Period.QUARTER_HOUR, seconds)).containsExactly(2f);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1_000_000_000, 1_000_000_000})
    void chartGoesOnWhenAWrongClockIsCorrected(long seconds) {
        add(charts, 0, 1);
        add(charts, seconds, 2);
        add(charts, 300, 3);

        assertThat(values(charts, Period.DAY, 300)).containsExactly(1f, 3f);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longStepHasTheMeanButTheHighestP99(boolean ended) {
        add(charts, 0, 2);
        add(charts, 5, 10);
        charts.add(NOW_MS + 10_000, new Sample());
        if (ended) {
            add(charts, 900, 0);
        }

        assertThat(answer(charts, Kind.PRODUCE, Period.DAY, 0).first()).endsWith(6f);
        assertThat(answer(charts, Kind.PRODUCE, Period.DAY, 0).second()).endsWith(10f);
        assertThat(answer(charts, Kind.GROUP, Period.DAY, 0).second()).endsWith(6f);
        assertThat(answer(charts, Kind.TOPIC, Period.DAY, 0).second()).endsWith(4f);
    }

    @Test
    void frameKeepsTheBusiestTopicsAndGroupsInBoundedRoom() {
        Sample sample = new Sample();
        for (int i = 0; i < 9_000; i++) {
            sample.add(Kind.TOPIC, "n".repeat(240) + i, 1, 0);
            sample.add(Kind.GROUP, "n".repeat(240) + i, 9, 9);
        }
        sample.add(Kind.TOPIC, "t", 2, 0);
        charts.add(NOW_MS, sample);

        assertThat(values(charts, Period.DAY, 0)).containsExactly(2f);
        assertThat(charts.ownFrames().get(0).encode()).hasSizeLessThan(32_100);
    }

    @Test
    void copiesOfTheLongestSilentBrokerMakeRoom() {
        for (int broker : List.of(2, 3, 4, 2, 5)) {
            charts.keep(ChartFrame.of(broker, Period.DAY, 0, new Sample()));
        }

        assertThat(answer(charts, Kind.BROKER, Period.DAY, 0).copies()).containsOnlyKeys(2, 4, 5);
    }

    @Test
    void movedGroupHasOnePointInEachStep() {
        Charts dead = new Charts(2);
        add(dead, 0, 7);
        add(dead, 5, 8);
        dead.ownFrames().forEach(charts::keep);
        add(charts, 5, 8);
        Charts.Answer ofIdleBroker = new Charts.Answer(List.of(), List.of(), Map.of());

        Map<Integer, ChartLines> joined =
                Charts.join(Kind.GROUP, Map.of(1, answer(charts, Kind.GROUP, Period.QUARTER_HOUR, 5), 3, ofIdleBroker));

        assertThat(joined).containsOnlyKeys(1, 2);
        assertThat(joined.get(1).first()).endsWith(null, 8f);
        assertThat(joined.get(2).first()).endsWith(null, 7f, null);
    }

    @Test
    void fileHoldsADayAndStopsGrowing() throws IOException {
        int end = 2 * 86_400;
        for (int seconds = 0; seconds <= end; seconds += 155) {
            add(charts, seconds, seconds);
            file.store(directory, room);
            assertThat(Files.size(directory.resolve(ChartFile.NAME))).isLessThan(180_000);
        }

        assertThat(values(restarted(), Period.DAY, end - 1))
                .hasSize(288)
                .isEqualTo(values(charts, Period.DAY, end - 1));
    }

    @Test
    void stepInWhichTheBrokerDiedIsClosedAfterItsRestart() throws IOException {
        add(charts, 0, 1);
        file.store(directory, room);

        Charts next = restarted();
        add(next, 3_600, 2);

        assertThat(values(next, Period.DAY, 3_600)).containsExactly(1f, 2f);
    }

    @Test
    void damageAtAnyByteCostsOnlyTheFramesFromThereOn() throws IOException {
        Path path = directory.resolve(ChartFile.NAME);
        add(charts, 0, 1);
        file.store(directory, room);
        long firstEnds = Files.size(path);
        add(charts, 5, 2);
        file.store(directory, room);
        byte[] whole = Files.readAllBytes(path);

        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] = (byte) ~flipped[at];
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
                Files.delete(path);
                Files.write(path, damaged);
                assertThat(values(restarted(), Period.QUARTER_HOUR, 5))
                        .isEqualTo(at < firstEnds ? List.of() : List.of(1f));
            }
        }
    }

    @Test
    void fileOfAnotherClusterIsIgnoredAndReplaced() throws IOException {
        add(charts, 0, 1);
        new ChartFile(charts, "another", 1).store(directory, room);
        assertThat(restarted().allFrames()).isEmpty();

        file.store(directory, room);
        assertThat(values(restarted(), Period.DAY, 0)).containsExactly(1f);
    }

    @Test
    void fileCatchesUpAfterAFullDiskAndAFailedWrite() throws IOException {
        add(charts, 0, 1);
        room.update(1_000_000, 1_100);
        assertThat(file.store(directory, room)).isFalse();

        room.update(1_000_000, 500_000);
        Path obstacle = Files.createDirectory(directory.resolve(ChartFile.NAME));
        assertThat(file.store(obstacle, room)).as("an empty mount point").isFalse();
        assertThatIOException().isThrownBy(() -> file.store(directory, room));
        assertThat(directory).isDirectoryNotContaining("glob:**.tmp");

        Files.delete(obstacle);
        file.store(directory, room);
        assertThat(values(restarted(), Period.DAY, 0)).containsExactly(1f);
    }
}
