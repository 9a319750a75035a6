package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which follower {@link Role#holdup} names while a write waits at broker 1, and when it names none. */
@Tag("core")
class HoldupTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                    | min ISR | synced | have it | ms  | ISR then | awaited
            paused follower           | 2       | true   | 2       | 400 | 123      | 3
            the other one is paused   | 2       | true   | 3       | 10  | 123      | 2
            short wait                | 2       | true   | 2       | 9   | 123      |
            committed                 | 2       | true   | 23      | 400 | 123      |
            shrink has ended the wait | 2       | true   | 2       | 400 | 12       |
            shrink leaves a slow one  | 2       | true   | ''      | 400 | 13       | 3
            under min ISR             | 3       | true   | 2       | 400 | 12       | 3
            own sync                  | 2       | false  | 23      | 400 | 123      |
            """)
    void namesTheFollowerThatHoldsTheHighWatermark(
            String name, int minIsr, boolean synced, String haveIt, long ms, String isr, Integer awaited) {
        World world = new World(minIsr, 1, 2, 3);
        ids("123").forEach(id -> world.with(id, "0..99@0", 100));
        world.publish(world.state(1, 0, 0, ids("123")));
        ids("23").forEach(world::fetch);
        world.now += 1_000; // Idle time is no wait.
        world.at(1).writesAtOnce = synced;
        world.produce(1, -1, "x");
        world.at(1).step(world.now, new ReplicaEvent.Unsynced(101));
        ids(haveIt.repeat(2)).forEach(world::fetch); // The second fetch reports the record.
        world.now += ms;
        ids("23").forEach(id -> world.active(id, ids(isr).contains(id)));
        world.publish(world.state(1, 0, 1, ids(isr)));

        assertThat(world.at(1).replica.role().holdup(new MonoTime(world.now)))
                .isEqualTo(awaited == null ? null : new Role.Holdup(awaited, ms));
        assertThat(world.at(2).replica.role().holdup(new MonoTime(world.now)))
                .as("at a follower")
                .isNull();
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(Character::getNumericValue).toList();
    }
}
