package io.tidemark.quorum.core.balance;

import java.util.DoubleSummaryStatistics;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Computes a lower bound against which tests judge the balancer: the fewest bytes that must be copied to narrow the gap
 * in disk usage to a given size, if replicas could be split.
 */
final class LeastBytes {
    private LeastBytes() {}

    /**
     * @param extra bytes of brokers that leave
     * @param gap between the fractions of the fullest and the emptiest disk
     */
    static double of(double[] bytes, double[] disks, double extra, double gap) {
        double mean =
                (DoubleStream.of(bytes).sum() + extra) / DoubleStream.of(disks).sum();
        double low = mean - gap;
        double high = mean;
        double least = Double.MAX_VALUE;
        // The higher the emptiest disk ends, the more must enter, and the less must leave.
        for (int i = 0; i < 60; i++) {
            double emptiest = (low + high) / 2;
            double enters = 0;
            double leaves = extra;
            for (int n = 0; n < bytes.length; n++) {
                enters += Math.max(0, emptiest * disks[n] - bytes[n]);
                leaves += Math.max(0, bytes[n] - (emptiest + gap) * disks[n]);
            }
            least = Math.min(least, Math.max(enters, leaves));
            low = enters < leaves ? emptiest : low;
            high = enters < leaves ? high : emptiest;
        }
        return least;
    }

    static double gap(double[] bytes, double[] disks) {
        DoubleSummaryStatistics filled = IntStream.range(0, bytes.length)
                .mapToDouble(n -> bytes[n] / disks[n])
                .summaryStatistics();
        return filled.getMax() - filled.getMin();
    }
}
