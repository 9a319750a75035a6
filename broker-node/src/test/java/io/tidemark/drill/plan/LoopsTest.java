package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class LoopsTest {
    private static List<Integer> ofFourBrokers(long seed, int first) {
        return IntStream.range(first, first + 4).mapToObj(new Loops(seed)::of).toList();
    }

    @Test
    void neighbouringBrokersGetUnequalLoops() {
        for (long seed = -50; seed < 50; seed++) {
            for (int first = 0; first < 8; first++) {
                assertThat(ofFourBrokers(seed, first)).containsExactlyInAnyOrder(1, 2, 3, 8);
            }
        }
    }

    @Test
    void smallSeedsReachEveryOrder() {
        assertThat(LongStream.range(0, 300)
                        .mapToObj(seed -> ofFourBrokers(seed, 1))
                        .distinct())
                .hasSize(24);
    }

    @Test
    void seedRepeatsItsDraw() {
        assertThat(new Loops(803809263).describe(List.of(1, 2, 3)))
                .isEqualTo("event loops: broker 1 has 1, broker 2 has 2, broker 3 has 8");
    }
}
