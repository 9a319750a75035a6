package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.bench.Departures.Departure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Measures the latency of a steady producer while one follower stutters, and while all brokers restart in turn. */
record Disturbed(String bootstrap, Servers servers, int seconds) {
    private static final int FOLLOWER = 3;
    private static final int PARTITIONS = 2;
    private static final int LONGEST_ROLL_S = 600;

    /** The times are those of the wall clock, as in the metadata log. */
    record Stall(long fromMs, long toMs) {}

    /** @param departures empty for Kafka */
    void slowFollower(Figures figures, Optional<Departures> departures) {
        String topic = "bench-slow";
        try (Topics topics = new Topics(bootstrap)) {
            topics.createAssigned(topic, Map.of(0, List.of(1, 2, FOLLOWER), 1, List.of(2, 1, FOLLOWER)));
        }
        double usual = Latency.percentile(new Latency(bootstrap).run(topic, seconds, seconds), 99);
        List<Stall> stalls = new ArrayList<>();
        double[] times = beside(topic, seconds / 3, seconds, () -> {
            for (int i = 0; i < seconds / 2; i++) {
                long fromMs = System.currentTimeMillis();
                servers.signal(FOLLOWER, "STOP");
                Waiting.seconds(1);
                stalls.add(new Stall(fromMs, System.currentTimeMillis()));
                servers.signal(FOLLOWER, "CONT");
                Waiting.seconds(1);
            }
        });
        // One record is due each millisecond.
        int early = (int) (stalls.get(1).toMs() - stalls.get(0).fromMs());
        double later = Latency.percentile(Latency.sorted(times, early), 99);
        figures.add(Figure.SLOW_LONGEST, Latency.percentile(Latency.sorted(times, 0), 100));
        figures.add(Figure.SLOW_P99, later);
        figures.add(Figure.SLOW_RATIO, later / usual);
        departures.ifPresent(log -> {
            List<Departure> all = log.of(topic, PARTITIONS);
            all.forEach(departure -> figures.tell(departure.text()));
            List<Long> leftMs = all.stream()
                    .map(Departure::atMs)
                    .filter(atMs -> atMs >= stalls.get(0).fromMs())
                    .toList();
            figures.add(Figure.SLOW_LEFT_IN, leftIn(stalls, leftMs));
            figures.add(Figure.SLOW_LEFT_AGAIN, Math.max(0, leftMs.size() - PARTITIONS));
        });
    }

    /** Returns the number of the stall by whose end the follower had left all ISRs; one more than there are if never. */
    static int leftIn(List<Stall> stalls, List<Long> leftMs) {
        long outMs = leftMs.size() < PARTITIONS ? Long.MAX_VALUE : leftMs.get(PARTITIONS - 1);
        return 1 + (int) stalls.stream().filter(stall -> stall.toMs() < outMs).count();
    }

    void roll(Figures figures) {
        String topic = "bench-roll";
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(topic, 6);
            topics.configure(topic, "flush.messages", "1");
            double[] during = Latency.sorted(
                    beside(topic, seconds, LONGEST_ROLL_S, () -> {
                        for (int broker = 1; broker <= 3; broker++) {
                            servers.signal(broker, "TERM");
                            servers.awaitGone(broker);
                            servers.start(broker);
                            topics.awaitInSync(topic);
                        }
                    }),
                    0);
            figures.add(Figure.ROLL_P50, Latency.percentile(during, 50));
            figures.add(Figure.ROLL_P99, Latency.percentile(during, 99));
        }
        double[] after = new Latency(bootstrap).run(topic, 1, seconds);
        figures.add(Figure.ROLLED_P50, Latency.percentile(after, 50));
        figures.add(Figure.ROLLED_P99, Latency.percentile(after, 99));
    }

    /** Starts the disturbance after the warm-up, and measures until it ends. */
    private double[] beside(String topic, int warmUpSeconds, int longestSeconds, Runnable disturbance) {
        CompletableFuture<Void> warm = new CompletableFuture<>();
        CompletableFuture<Void> done = warm.thenRunAsync(disturbance);
        double[] times = new Latency(bootstrap)
                .inOrder(topic, warmUpSeconds, () -> warm.complete(null), longestSeconds, () -> !done.isDone());
        done.join();
        return times;
    }
}
