package io.tidemark.broker.sim;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.scrub.Scrubber;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Flips bits in cold segments of one process, whose scrubber must find them (G6.3). */
record Decay(Simulation sim, Machine machine, Chance chance, Scrubber scrubber) {
    static final long STEP_MS = 500;
    static final long INTERVAL_MS = 4_000;

    /** Called on the loop of the partition, once a step. */
    void visit(PartitionHost host) {
        if (host.failed() || host.paused() || host.state() == null) {
            return;
        }
        host.scrub().offerTo(scrubber);
        Explanation.Damage damage = host.replica().damage();
        if (damage != null && damage.repair() == Explanation.Repair.KEPT) {
            // Other faults have taken the other copies. The bit flips back, so that the cluster can come to rest.
            rotten(machine, host).forEach(file -> machine.disk().rot(file, -1));
            host.receive(new ReplicaEvent.RepairOrdered(null));
            sim.flippedBack++;
        }
        List<SealedSegment> sealed = host.log()
                .sealed(Math.min(host.highWatermark(), storedRecoveryPoint(host)))
                .segments();
        boolean mayRot = !sim.scheduled() || sim.operator().atlas().mayLose(machine.id());
        if (mayRot && sim.faultsGoOn() && sealed.size() > 1 && chance.oneIn(6)) {
            SealedSegment segment = sealed.get(chance.between(0, sealed.size() - 2));
            Path file = file(machine, host, segment);
            if (machine.disk().exists(file)
                    && segment.size() > 0
                    && damage == null
                    && IntStream.rangeClosed(1, sim.profile().brokers())
                            .allMatch(id -> rotten(sim.machine(id), host).isEmpty())) {
                int position = chance.between(0, segment.size() - 1);
                sim.trace().note("a bit flips in " + file, machine.id(), position);
                segment.cool();
                machine.disk().rot(file, position);
                machine.decayed.add(host.id());
                sim.flips++;
            }
        }
    }

    /** G3.10: above this offset, recovery takes a flipped bit for a write that was cut short. */
    private long storedRecoveryPoint(PartitionHost host) {
        ByteBuffer file = machine.file(Path.of("recovery-point-offset-checkpoint"));
        String prefix =
                LogName.parse(machine.folder(host).toString()).orElseThrow().topic() + " "
                        + host.name().partition() + " ";
        return file == null
                ? 0
                : StandardCharsets.UTF_8
                        .decode(file)
                        .toString()
                        .lines()
                        .filter(line -> line.startsWith(prefix))
                        .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                        .sum();
    }

    /** Returns the files of the log that have a flipped bit. */
    static List<Path> rotten(Machine machine, PartitionHost host) {
        return machine.segments(machine.folder(host)).stream()
                .map(Machine.ROOT::resolve)
                .filter(machine.disk()::isRotten)
                .toList();
    }

    /** True if damage waits for its repair. A segment that begins with deleted records may keep damage in them. */
    static boolean isLeft(Machine machine, PartitionHost host) {
        return host.replica().damage() != null
                || host.log().sealed(Long.MAX_VALUE).segments().stream()
                        .anyMatch(segment -> segment.base() >= host.replica().logStart()
                                && machine.disk().isRotten(file(machine, host, segment)));
    }

    private static Path file(Machine machine, PartitionHost host, SealedSegment segment) {
        return Machine.ROOT.resolve(machine.folder(host)).resolve(String.format("%020d.log", segment.base()));
    }
}
