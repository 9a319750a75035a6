package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import io.tidemark.drill.bench.Departures.Departure;
import java.util.List;

/**
 * A benchmark of stability without faults. It produces at full speed for a long time, and counts the ISR shrinks and
 * leader changes that this load alone causes.
 */
record CalmWork(String bootstrap, Servers servers, Departures departures, int seconds) {
    private static final String TOPIC = "bench-calm";
    private static final int PARTITIONS = 6;

    /** With segments of 1 GB, a replica then holds about 1.5 GB at most. */
    private static final long RETENTION_BYTES = 500_000_000;

    void run(Login login, Figures figures, Figure speed, Figure shrinks, Figure handOvers) {
        try (Topics topics = new Topics(bootstrap, login)) {
            topics.createReplicated(TOPIC, PARTITIONS);
            topics.configure(TOPIC, "retention.bytes", Long.toString(RETENTION_BYTES));
        }
        figures.add(speed, new Throughput(bootstrap, servers, login).megabytesPerSecond(TOPIC, seconds));
        List<Departure> all = departures.of(TOPIC, PARTITIONS);
        all.forEach(departure -> figures.tell(departure.text()));
        long handedOver = all.stream().filter(Departure::handOver).count();
        figures.add(shrinks, (double) (all.size() - handedOver));
        figures.add(handOvers, (double) handedOver);
    }
}
