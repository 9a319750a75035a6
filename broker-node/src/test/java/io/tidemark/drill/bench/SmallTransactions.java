package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import io.tidemark.drill.SteadyWriter;
import io.tidemark.drill.Waiting;
import java.util.stream.DoubleStream;

/** Measures transactions of one 100 B record a partition, back to back: their latency, their rate, and a failover. */
record SmallTransactions(String bootstrap, Servers servers, int seconds) {
    private static final int MOST_PARTITIONS = 100;
    private static final int MANY_PRODUCERS = 200;
    private static final int SOME_PRODUCERS = 20;
    private static final int WARM_UP_TRANSACTIONS = 1000;

    void latency(Figures figures) {
        String topic = create("bench-tx-latency", MOST_PARTITIONS);
        // Several producers share the warm-up, because one alone needs a minute for it on Kafka.
        try (Crowd crowd = new Crowd(Committer.prompt(bootstrap), topic, SOME_PRODUCERS)) {
            warmUp(crowd, SOME_PRODUCERS);
        }
        try (Committer committer = new Committer(Committer.prompt(bootstrap))) {
            Times one = measure(committer, topic, 1);
            add(figures, one.commitMs, Figure.TX_COMMIT_1_P50, Figure.TX_COMMIT_1_P99);
            add(figures, one.cycleMs, Figure.TX_CYCLE_1_P50, Figure.TX_CYCLE_1_P99);
            Times ten = measure(committer, topic, 10);
            add(figures, ten.commitMs, Figure.TX_COMMIT_10_P50, Figure.TX_COMMIT_10_P99);
            add(figures, ten.cycleMs, Figure.TX_CYCLE_10_P50, Figure.TX_CYCLE_10_P99);
            Times hundred = measure(committer, topic, MOST_PARTITIONS);
            add(figures, hundred.commitMs, Figure.TX_COMMIT_100_P50, Figure.TX_COMMIT_100_P99);
            add(figures, hundred.cycleMs, Figure.TX_CYCLE_100_P50, Figure.TX_CYCLE_100_P99);
        }
    }

    /** Collects the durations of {@code commitTransaction}, and the times from one begin to the next. */
    private static final class Times {
        private final DoubleStream.Builder commitMs = DoubleStream.builder();
        private final DoubleStream.Builder cycleMs = DoubleStream.builder();
    }

    private Times measure(Committer committer, String topic, int partitions) {
        repeat(committer, topic, partitions, seconds / 10.0);
        return repeat(committer, topic, partitions, seconds / 2.0);
    }

    private static Times repeat(Committer committer, String topic, int partitions, double forSeconds) {
        Times times = new Times();
        long begun = System.nanoTime();
        long end = begun + (long) (forSeconds * 1e9);
        while (begun < end) {
            committer.writeSmall(topic, 0, partitions);
            long written = System.nanoTime();
            committer.commit();
            long committed = System.nanoTime();
            times.commitMs.add((committed - written) / 1e6);
            times.cycleMs.add((committed - begun) / 1e6);
            begun = committed;
        }
        return times;
    }

    private static void add(Figures figures, DoubleStream.Builder times, Figure p50, Figure p99) {
        double[] sorted = times.build().sorted().toArray();
        figures.add(p50, Latency.percentile(sorted, 50));
        figures.add(p99, Latency.percentile(sorted, 99));
    }

    void manyProducers(Figures figures) {
        String topic = create("bench-tx-producers", MANY_PRODUCERS);
        try (Crowd crowd = new Crowd(Committer.prompt(bootstrap), topic, MANY_PRODUCERS)) {
            warmUp(crowd, MANY_PRODUCERS);
            double cpuBefore = servers.brokerCpuSeconds();
            long before = crowd.commits();
            long start = System.nanoTime();
            Waiting.seconds(seconds / 2.0);
            long commits = crowd.commits() - before;
            double elapsed = (System.nanoTime() - start) / 1e9;
            double cpu = servers.brokerCpuSeconds() - cpuBefore;
            figures.add(Figure.TX_RATE, commits / elapsed);
            figures.add(Figure.TX_CPU, cpu * 1e6 / commits);
        }
    }

    /** Kills the coordinator of one producer. That broker also coordinates others, and leads some partitions. */
    void coordinatorKilled(Figures figures) {
        String topic = create("bench-tx-coordinator", SOME_PRODUCERS);
        try (Topics topics = new Topics(bootstrap)) {
            int victim;
            try (Crowd crowd = new Crowd(SteadyWriter.impatient(bootstrap), topic, SOME_PRODUCERS)) {
                warmUp(crowd, SOME_PRODUCERS);
                victim = topics.coordinatorOf(crowd.firstId());
                crowd.takeLongestPauseMs();
                servers.signal(victim, "KILL");
                servers.awaitGone(victim);
                crowd.await(10);
                figures.add(Figure.TX_COORDINATOR_GAP, crowd.takeLongestPauseMs());
            }
            servers.start(victim);
            topics.awaitInSync(topic);
        }
    }

    private void warmUp(Crowd crowd, int producers) {
        crowd.await(WARM_UP_TRANSACTIONS / producers);
        Waiting.seconds(seconds / 3.0);
    }

    private String create(String topic, int partitions) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(topic, partitions);
        }
        return topic;
    }
}
