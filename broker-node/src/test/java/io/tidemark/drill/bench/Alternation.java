package io.tidemark.drill.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Compares two running clusters by loading them in turn, in short slices. The speed of a shared machine drifts by more
 * within a minute than most changes gain, and short slices give both clusters the same machine. A block has the order
 * A B B A, and the next one B A A B, so that neither a trend nor a rhythm favours one side.
 */
final class Alternation {
    /**
     * One of the two clusters.
     *
     * @param lap returns the effort of the cluster since the last call
     * @param planted the share of additional load that is not counted as work; 0 except in a test of the method
     */
    record Contender(SlicedLoad load, Supplier<Effort> lap, double planted) {}

    /** The work of some slices, its effort, and the times of its acks. */
    record Done(double gb, Effort effort, List<Double> ackMs) {
        static final Done NOTHING = new Done(0, Effort.NONE, List.of());

        Done plus(Done more) {
            return new Done(
                    gb + more.gb,
                    effort.plus(more.effort),
                    Stream.concat(ackMs.stream(), more.ackMs.stream()).toList());
        }

        double ackMs(double percentile) {
            return Latency.percentile(
                    ackMs.stream().mapToDouble(ms -> ms).sorted().toArray(), percentile);
        }
    }

    /** Four slices, two for each side. */
    record Block(Done own, Done other) {}

    private final Contender own;
    private final Contender other;
    private final long sliceNanos;
    private boolean ownFirst;

    Alternation(Contender own, Contender other, long sliceNanos) {
        this.own = own;
        this.other = other;
        this.sliceNanos = sliceNanos;
    }

    List<Block> run(int count) {
        List<Block> blocks = new ArrayList<>();
        while (blocks.size() < count) {
            ownFirst = !ownFirst;
            Contender outer = ownFirst ? own : other;
            Contender inner = ownFirst ? other : own;
            Done first = slice(outer);
            Done middle = slice(inner).plus(slice(inner));
            Done ends = first.plus(slice(outer));
            blocks.add(ownFirst ? new Block(ends, middle) : new Block(middle, ends));
        }
        return blocks;
    }

    private Done slice(Contender side) {
        // This lap drops the CPU time that the cluster has used during the other cluster's slices.
        Effort unused = side.lap.get();
        long bytes = side.load.write(Math.round(sliceNanos * (1 + side.planted)));
        return new Done(bytes / 1e9 / (1 + side.planted), side.lap.get(), side.load.ackMs());
    }

    /** Returns the own side's figure divided by the other's, from the ratios of the single blocks. */
    static Ratio ratio(List<Block> blocks, ToDoubleFunction<Done> figure) {
        return Ratio.of(blocks.stream()
                .map(block -> figure.applyAsDouble(block.own) / figure.applyAsDouble(block.other))
                .toList());
    }
}
