package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;

/**
 * A benchmark of three brokers with 9,000 partitions of one record each. It measures their CPU and memory while idle,
 * and the time of a controlled shutdown.
 */
record LargeCluster(String bootstrap, Servers servers) {
    private static final int TOPICS = 9;
    private static final int PARTITIONS = 1_000;
    private static final int BROKERS = 3;

    /** Creates the partitions, rests for so many seconds, and measures twice as long. */
    void idle(int seconds, Figures figures) {
        for (int topic = 1; topic <= TOPICS; topic++) {
            new ManyPartitions(bootstrap).run("large-" + topic, PARTITIONS);
        }
        Waiting.seconds(seconds);
        double before = servers.brokerCpuSeconds();
        double measured = 2.0 * seconds;
        Waiting.seconds(measured);
        figures.add(Figure.LARGE_CPU, (servers.brokerCpuSeconds() - before) / measured / BROKERS * 100);
        figures.add(Figure.LARGE_MEMORY, servers.brokerResidentMb() / BROKERS);
    }

    /** Stops one broker in order, after {@link #idle}. */
    void stop(Figures figures) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.awaitInSync("large-" + TOPICS);
        }
        long start = System.nanoTime();
        servers.signal(1, "TERM");
        servers.awaitGone(1);
        figures.add(Figure.LARGE_STOP, (System.nanoTime() - start) / 1e9);
    }
}
