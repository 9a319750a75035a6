package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All machines lose power again and again. Only the records of the last moments before a cut may be lost (G2.9). */
@Tag("long")
@Tag("simulation")
class BoundedLossTest {
    private static final long LOOK_MICROS = 50_000;
    private static final long BOUND_MICROS = Process.UNSYNCED_MAX_MS * 1_000L;

    /** The last committed record of a partition at one time. Its offset and epoch stand for all records up to it. */
    private record Committed(PartitionId id, long offset, int epoch, long atMicros) {}

    private final List<Committed> committed = new ArrayList<>();
    private final TreeSet<Long> cuts = new TreeSet<>();

    @Test
    void recordsThatAreOlderThanTheBoundSurviveTheCutAndTheElections() {
        int older = 0;
        int lost = 0;
        for (long seed = Simulation.LATE_EPOCHS_FROM; seed < Simulation.LATE_EPOCHS_FROM + 6; seed++) {
            committed.clear();
            cuts.clear();
            Simulation sim = new Simulation(seed, new Trial(Trial.Durability.REPLICATED, Machine.Crash.POWER, true));
            look(sim);
            assertThat(sim.run(0).breach()).as("seed %d", seed).isNull();

            List<PartitionHost> leaders = leaders(sim);
            for (Committed record : committed) {
                Long cut = cuts.ceiling(record.atMicros());
                boolean missing = leaders.stream().noneMatch(leader -> accountsFor(leader, record));
                if (cut != null && cut - record.atMicros() <= BOUND_MICROS) {
                    lost += missing ? 1 : 0;
                } else {
                    assertThat(missing)
                            .as("seed %d has lost %s in the cut at %d", seed, record, cut)
                            .isFalse();
                    older += cut == null ? 0 : 1;
                }
            }
        }
        assertThat(older).as("records that had to survive a cut").isPositive();
        assertThat(lost).as("younger records that a cut has taken").isPositive();
    }

    private void look(Simulation sim) {
        cuts.add(sim.machine(1).powerLostAt());
        for (PartitionHost leader : leaders(sim)) {
            long last = leader.highWatermark() - 1;
            if (last >= leader.log().logStartOffset()) {
                committed.add(new Committed(
                        leader.id(),
                        last,
                        leader.log().epochs().epochAt(last),
                        sim.queue().now()));
            }
        }
        sim.queue().after(LOOK_MICROS, () -> look(sim));
    }

    private static List<PartitionHost> leaders(Simulation sim) {
        return sim.processes().stream()
                .filter(Objects::nonNull)
                .flatMap(process -> process.hosts().stream())
                .filter(host -> host.replica() != null && host.replica().leads())
                .toList();
    }

    /** True if the leader has the record, or if retention has deleted its offset. */
    private static boolean accountsFor(PartitionHost leader, Committed record) {
        return leader.id().equals(record.id())
                && record.offset() < leader.log().logEndOffset()
                && (record.offset() < leader.log().logStartOffset()
                        || leader.log().epochs().epochAt(record.offset()) == record.epoch());
    }
}
