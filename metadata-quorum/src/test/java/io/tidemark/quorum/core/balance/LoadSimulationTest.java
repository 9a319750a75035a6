package io.tidemark.quorum.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The balancer on random clusters. {@code -Dtidemark.balance.seeds=N} runs more of them; the figures are printed. */
@Tag("long")
class LoadSimulationTest {
    private static final int SEEDS = Integer.getInteger("tidemark.balance.seeds", 12);

    enum Event {
        ADD,
        LOSE,
        RETIRE
    }

    /** Half of the clusters have three racks, and a third have disks that differ by up to a half. */
    private static LoadedCluster cluster(int seed, int fewest, int most) {
        LoadedCluster c = new LoadedCluster(seed);
        int brokers = Math.max(seed % 2 == 0 && fewest > 3 ? 6 : fewest, (int)
                (3 * Math.pow((most + 1) / 3.0, Math.pow(c.random.nextDouble(), 2))));
        for (int i = 0; i < brokers; i++) {
            c.add(seed % 2 == 0 ? "r" + i % 3 : "", (seed % 3 == 0 ? 4 + c.random.nextInt(3) : 4) * LoadedCluster.TIB);
        }
        c.skewedTopics(Math.max(200, brokers * (30 + c.random.nextInt(70))));
        c.settle();
        return c;
    }

    @ParameterizedTest
    @EnumSource
    void movesLittleMoreThanItMust(Event event) {
        double[] ratios = IntStream.rangeClosed(1, SEEDS)
                .mapToDouble(seed -> ratio(event, seed))
                .sorted()
                .toArray();
        double mean = DoubleStream.of(ratios).average().orElseThrow();
        double p99 = ratios[(int) Math.ceil(0.99 * SEEDS) - 1];
        System.out.printf(
                "%s: %d seeds, bytes over the minimum: mean %.3f, p99 %.3f, worst %.3f%n",
                event, SEEDS, mean, p99, ratios[SEEDS - 1]);
        assertThat(mean).isBetween(0.999, 1.1);
        assertThat(p99).isLessThanOrEqualTo(1.2);
    }

    private static double ratio(Event event, int seed) {
        LoadedCluster c = cluster(seed, event == Event.ADD ? 3 : 4, 100);
        if (seed % 4 < 2) {
            IntStream.range(0, 26).forEach(hour -> c.step(3_600_000));
            c.settle();
        }

        int broker = event == Event.ADD ? c.add(c.image.broker(1).rack(), c.disks.get(2)) : 1;
        Map<Integer, Long> before = Maps.toMap(c.disks.keySet(), c::bytes);
        c.movedBytes = 0;
        if (event == Event.LOSE) {
            c.lose(broker);
        } else if (event == Event.RETIRE) {
            c.run(new QuorumCommand.RetireBroker(broker, true, ""));
        }
        c.minutes(3);
        if (c.random.nextBoolean()) {
            c.changeController();
        }
        c.settle();
        assertThat(c.image.partitionsOf(broker).isEmpty()).isEqualTo(event != Event.ADD);
        double least = 0;
        // With as many racks as replicas, only the brokers of one rack can exchange any.
        for (Collection<Integer> rack : Multimaps.index(
                        c.disks.keySet(), id -> c.image.broker(id).rack())
                .asMap()
                .values()) {
            List<Integer> staying = rack.stream()
                    .filter(id -> event == Event.ADD || id != broker)
                    .toList();
            double[] disks = staying.stream().mapToDouble(c.disks::get).toArray();
            double gap = LeastBytes.gap(staying.stream().mapToDouble(c::bytes).toArray(), disks);
            least += LeastBytes.of(
                    staying.stream().mapToDouble(before::get).toArray(),
                    disks,
                    staying.size() < rack.size() ? before.get(broker) : 0,
                    gap);
            assertEvenOrExplained(c, staying, gap, seed);
        }
        return c.movedBytes / least;
    }

    private static void assertEvenOrExplained(LoadedCluster c, List<Integer> rack, double gap, int seed) {
        List<Integer> all =
                c.disks.keySet().stream().filter(id -> c.bytes(id) > 0).toList();
        double filled = all.stream().mapToDouble(c::bytes).sum()
                / all.stream().mapToDouble(c.disks::get).sum();
        IntSummaryStatistics replicas =
                rack.stream().mapToInt(id -> c.image.partitionsOf(id).size()).summaryStatistics();
        if (all.size() > 3
                && (gap > 0.2 * filled
                        || replicas.getMax() - replicas.getMin() > 0.2 * 3 * c.traffic.size() / all.size())) {
            assertThat(c.report().obstacles()).as("seed %d", seed).anyMatch(obstacle -> obstacle.contains(", but "));
        }
    }

    @Test
    void steadyWeekWithPeaksRollsAndNewControllersMovesNothing() {
        for (int seed = 1; seed <= SEEDS / 2; seed++) {
            LoadedCluster c = cluster(seed, 4, 12);
            // The write rates count from the second day on.
            days(c, 3);
            c.moves = 0;
            days(c, 2);
            for (int id : c.disks.keySet()) {
                c.lose(id);
                c.minutes(3);
                c.back(id);
            }
            c.changeController();
            days(c, 5);

            assertThat(c.moves).as("seed %d", seed).isZero();
        }
    }

    private static void days(LoadedCluster c, int count) {
        IntStream.range(0, 96 * count).forEach(step -> c.step(900_000));
    }

    /** Tries every placement of eight replicas on three brokers. The bound is never beaten, and equal replicas nearly reach it. */
    @Test
    void minimumAgreesWithAnExhaustiveSearch() {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            boolean equal = round % 2 == 0;
            int[] sizes = random.ints(8, 1, equal ? 2 : 9).toArray();
            int[] homes = random.ints(8, 0, 2).toArray();
            double[] disks = {100, 100, equal ? 100 : 150};
            double[] before = new double[3];
            IntStream.range(0, 8).forEach(n -> before[homes[n]] += sizes[n]);
            Map<Double, Integer> cheapest = new TreeMap<>();
            for (int placement = 0; placement < 6_561; placement++) {
                double[] after = new double[3];
                int moved = 0;
                for (int n = 0, rest = placement; n < 8; n++, rest /= 3) {
                    after[rest % 3] += sizes[n];
                    moved += rest % 3 == homes[n] ? 0 : sizes[n];
                }
                cheapest.merge(LeastBytes.gap(after, disks), moved, Math::min);
            }
            int best = Integer.MAX_VALUE;
            for (Map.Entry<Double, Integer> found : cheapest.entrySet()) {
                best = Math.min(best, found.getValue());
                assertThat(LeastBytes.of(before, disks, 0, found.getKey()))
                        .isBetween(equal ? best - 1.001 : 0, best + 0.001);
            }
        }
    }
}
