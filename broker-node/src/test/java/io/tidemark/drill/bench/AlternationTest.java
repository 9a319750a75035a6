package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.tidemark.drill.bench.Alternation.Block;
import io.tidemark.drill.bench.Alternation.Contender;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the method against a made-up machine, which gets slower all the time and has noise. */
@Tag("core")
class AlternationTest {
    private static final long SLICE = 1_000_000_000;

    private final Random noise = new Random(1);
    private final StringBuilder order = new StringBuilder();

    private final class Cluster implements SlicedLoad {
        private final char name;
        private final double cost;
        private double spent;

        Cluster(char name, double cost) {
            this.name = name;
            this.cost = cost;
        }

        @Override
        public long write(long nanos) {
            order.append(name);
            spent += nanos / 1e9 * cost * (1 + 0.01 * order.length()) * (1 + 0.03 * noise.nextGaussian());
            return nanos;
        }

        @Override
        public List<Double> ackMs() {
            return List.of(cost, 2 * cost, 9.0);
        }

        Contender planted(double share) {
            return new Contender(this, this::lap, share);
        }

        private Effort lap() {
            Effort effort = new Effort(spent, 1, 1, 1, 1);
            spent = 0;
            return effort;
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @CsvSource({"1.00, 0, 1.00", "1.05, 0, 1.05", "0.95, 0, 0.95", "1.00, 0.05, 1.05"})
    void findsFivePercentAndNothingBetweenEqualClusters(double cost, double planted, double expected) {
        List<Block> blocks =
                new Alternation(new Cluster('A', cost).planted(planted), new Cluster('B', 1).planted(0), SLICE).run(30);

        Ratio ratio = Alternation.ratio(blocks, done -> done.effort().loops() / done.gb());

        assertThat(expected).isBetween(ratio.low(), ratio.high());
        assertThat(ratio.differs()).isEqualTo(expected != 1);
        assertThat(AgainstReport.of("steady", List.of(blocks))).contains("event loops", ratio.toString());
    }

    @Test
    void reportComparesTheTimesOfAcks() {
        List<Block> blocks =
                new Alternation(new Cluster('A', 2).planted(0), new Cluster('B', 3).planted(0), SLICE).run(2);

        assertThat(AgainstReport.of("latency", List.of(blocks)))
                .containsPattern("median, ms +4.00 +6.00 +0.667")
                .containsPattern("p99 +9.00 +9.00 +1.000");
    }

    @Test
    void theOrderChangesFromBlockToBlock() {
        new Alternation(new Cluster('A', 1).planted(0), new Cluster('B', 1).planted(0), SLICE).run(3);

        assertThat(order).hasToString("ABBABAABABBA");
    }

    @Test
    void aRangeFromTwoBlocksIsWide() {
        Ratio ratio = Ratio.of(List.of(1.0, 1.21));

        assertThat(ratio.mean()).isCloseTo(1.1, within(1e-9));
        assertThat(ratio.high()).isCloseTo(Math.pow(1.1, 13.71), within(1e-6));
    }
}
