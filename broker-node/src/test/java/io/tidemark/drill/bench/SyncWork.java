package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import java.nio.file.Path;

/** Measures the cost of a sync before each ack ({@code flush.messages=1}), beside the same work without it. */
record SyncWork(String bootstrap, Servers servers, Path data, int seconds) {
    private static final String PLAIN = "bench-unsynced";
    private static final String SYNCED = "bench-synced";

    /** @param cpu of all servers, in percent of a core */
    private record Steady(double p50, double p99, double cpu) {}

    void run(long warmUp, long measured, Figures figures) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(PLAIN, 6);
            topics.createReplicated(SYNCED, 6);
            topics.configure(SYNCED, "flush.messages", "1");
        }
        // Small batches first: they give the compilers their work, and leave no data for the disk to catch up with.
        Steady synced = steady(SYNCED, 2 * seconds);
        Steady plain = steady(PLAIN, seconds / 3);
        double bare = Latency.percentile(new BareSyncs(data, seconds / 3).run(false), 99);
        figures.add(Figure.SYNC_P50, synced.p50);
        figures.add(Figure.SYNC_P99, synced.p99);
        figures.add(Figure.BARE_SYNC_P99, bare);
        figures.add(Figure.PREALLOCATED_P99, Latency.percentile(new BareSyncs(data, seconds / 3).run(true), 99));
        figures.add(Figure.SYNC_TO_BARE, synced.p99 / bare);
        figures.add(Figure.SYNC_CPU, synced.cpu);
        figures.add(Figure.SYNC_CPU_RATIO, synced.cpu / plain.cpu);
        new Throughput(bootstrap, servers).run(PLAIN, 1000, warmUp, warmUp);
        Throughput.Outcome with = new Throughput(bootstrap, servers).run(SYNCED, 1000, warmUp, measured);
        Throughput.Outcome without = new Throughput(bootstrap, servers).run(PLAIN, 1000, warmUp, measured);
        figures.add(Figure.SYNC_THROUGHPUT, with.megabytesPerSecond());
        figures.add(Figure.SYNC_THROUGHPUT_RATIO, with.megabytesPerSecond() / without.megabytesPerSecond());
        figures.add(Figure.SYNC_THROUGHPUT_CPU, with.cpuSecondsPerGb() / without.cpuSecondsPerGb());
    }

    private Steady steady(String topic, int warmUpSeconds) {
        double[] cpuBefore = new double[1];
        double[] sorted = Latency.sorted(
                new Latency(bootstrap)
                        .inOrder(topic, warmUpSeconds, () -> cpuBefore[0] = servers.cpuSeconds(), seconds, () -> true),
                0);
        return new Steady(
                Latency.percentile(sorted, 50),
                Latency.percentile(sorted, 99),
                100 * (servers.cpuSeconds() - cpuBefore[0]) / seconds);
    }
}
