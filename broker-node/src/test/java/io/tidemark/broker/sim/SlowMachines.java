package io.tidemark.broker.sim;

import java.util.stream.IntStream;

/** Makes one machine after the other slow for some seconds: by its disk, by its network, or by pauses. */
record SlowMachines(Simulation sim, Chance chance) {
    private static final long SECOND = 1_000_000;

    void next() {
        sim.queue().after(chance.between(3, 14) * SECOND, () -> {
            if (sim.faultsGoOn()) {
                slow(
                        sim.machine(chance.between(1, sim.profile().brokers())),
                        chance.between(3, 8) * SECOND,
                        this::next);
            }
        });
    }

    /** @param then runs when the machine is fast again */
    void slow(Machine machine, long lastsMicros, Runnable then) {
        int id = machine.id();
        int kind = chance.between(0, 2);
        long micros = chance.between(50, 300) * 1_000L;
        sim.trace().note("slow machine", id, kind, micros);
        switch (kind) {
            case 0 -> machine.diskMicros = micros;
            case 1 ->
                others(id).forEach(other -> {
                    sim.network().slow(id, other, micros);
                    sim.network().slow(other, id, micros);
                });
            default -> {
                for (long at = 0; at < lastsMicros; at += 4 * micros) {
                    sim.queue().after(at, () -> {
                        if (sim.faultsGoOn()) {
                            machine.pause(2 * micros);
                        }
                    });
                }
            }
        }
        sim.queue().after(lastsMicros, () -> {
            machine.diskMicros = 0;
            others(id).forEach(other -> sim.operator().heal(id, other));
            then.run();
        });
    }

    private IntStream others(int id) {
        return IntStream.rangeClosed(1, sim.profile().brokers()).filter(other -> other != id);
    }
}
