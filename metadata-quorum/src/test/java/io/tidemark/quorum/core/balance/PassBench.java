package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.ProcessStart;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A benchmark that prints how long the balancer takes to plan the filling or the emptying of a broker. */
public final class PassBench {
    private PassBench() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        for (int[] size : new int[][] {{3, 10_000}, {20, 10_000}, {100, 10_000}, {20, 200_000}, {100, 200_000}}) {
            LoadedCluster c = new LoadedCluster(1);
            IntStream.range(0, size[0]).forEach(id -> c.add("r" + id % 3, 1_000 * LoadedCluster.TIB));
            c.skewedTopics(size[1]);
            c.add("r0", 1_000 * LoadedCluster.TIB);
            c.step(10_000);
            long fill = medianMs(c);
            c.run(new QuorumCommand.RetireBroker(1, true, ""));
            System.out.printf(
                    "%d brokers, %d partitions: filling %d ms, retiring %d ms%n", size[0], size[1], fill, medianMs(c));
        }
    }

    private static long medianMs(LoadedCluster c) {
        return LongStream.range(0, 11)
                .map(round -> {
                    long began = System.nanoTime();
                    c.report();
                    return (System.nanoTime() - began) / 1_000_000;
                })
                .sorted()
                .toArray()[5];
    }
}
