package io.tidemark.broker.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.MoveReason;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The target of a balancer's move is on trial until it keeps up: it neither joins the ISR nor delays producers (R7.112,
 * R7.114). Broker 1 leads, and the last replica of the ISR moves to broker 3.
 */
@Tag("core")
class MoveTrialTest {
    private World world;

    private void beginTrial(List<Integer> isr) {
        world.publish(
                world.state(1, 4, 1, isr).with(Moves.begun(World.PARTITION, null, isr.getLast(), 3, MoveReason.EVEN)));
        world.append(1, 1);
        isr.stream().skip(1).forEach(world::catchUp);
        world.catchUp(3);
    }

    private boolean producersWait() {
        return world.at(1).mark() < world.at(1).end();
    }

    @Test
    void producersDoNotWaitForATargetThatIsPaced() {
        world = new World(1, 1, 2, 3);
        world.slowMs = 100;
        world.with(1, "0..9@0", 10).with(2, "0..9@0", 10).with(3, "0..2@0", 3);
        beginTrial(List.of(1, 2));
        // The target is late once a second, so its trial lasts as long as it can.
        for (int second = 0; second < 45; second++) {
            world.append(1, 1);
            world.append(1, 1);
            world.catchUp(2);
            world.at(3).receive(world.now, world.serve(world.ask(3), 1));
            assertThat(producersWait() && world.at(3).replica.role().fetchIsPaced())
                    .as("producers wait for a paced target after %d s", second)
                    .isFalse();
            world.passTicking(1, 1_000);
            if (second < 20) {
                world.catchUp(3);
            }
        }
    }

    @Test
    void silentTargetOfASingleReplicaDoesNotPass() {
        world = new World(1, 1, 3);
        world.slowMs = 100;
        world.with(1, "0..9@0", 10).with(3, "0..2@0", 3);
        beginTrial(List.of(1));
        for (int second = 0; second < 20; second++) {
            world.append(1, 1);
            assertThat(producersWait()).as("producers wait after %d s", second).isFalse();
            world.passTicking(1, 1_000);
        }
    }
}
