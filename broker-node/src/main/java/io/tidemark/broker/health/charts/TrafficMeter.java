package io.tidemark.broker.health.charts;

import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.Counted;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the bytes per second that clients write to and read from each topic on this broker. A periodic job samples
 * the counters of the partition loops, and the rates go to the {@link Charts}.
 */
public final class TrafficMeter {
    private static final long PATIENCE_MS = 1_000;

    /** The bytes that clients have written and read, or those per second. */
    public record Traffic(double in, double out) {
        public static final Traffic NONE = new Traffic(0, 0);

        public Traffic plus(Traffic other) {
            return new Traffic(in + other.in, out + other.out);
        }

        /** A counter begins anew when its topic has left the broker. */
        Traffic perSecond(Traffic before, double seconds) {
            return new Traffic(Math.max(0, in - before.in) / seconds, Math.max(0, out - before.out) / seconds);
        }
    }

    private final Partitions partitions;
    /** The byte counters at the last sample, by topic. */
    private Map<String, Traffic> counted = Map.of();

    private long countedNanos = System.nanoTime();
    private volatile Map<String, Traffic> rates = Map.of();

    public TrafficMeter(Partitions partitions) {
        this.partitions = partitions;
    }

    /** Called by one thread at a time, which is no loop. */
    public void measure(Sample sample) {
        Map<String, Traffic> counts = new HashMap<>();
        for (Map<String, Traffic> loop :
                OnLoops.askThoseThatTurn(partitions.loops(), TrafficMeter::counts, PATIENCE_MS)) {
            if (loop == null) {
                return;
            }
            loop.forEach((topic, count) -> counts.merge(topic, count, Traffic::plus));
        }
        long nanos = System.nanoTime();
        Map<String, Traffic> busy = new HashMap<>();
        counts.forEach((topic, count) -> {
            Traffic rate = count.perSecond(counted.getOrDefault(topic, Traffic.NONE), (nanos - countedNanos) / 1e9);
            sample.add(Kind.TOPIC, topic, rate.in(), rate.out());
            if (!rate.equals(Traffic.NONE)) {
                busy.put(topic, rate);
            }
        });
        Traffic all = busy.values().stream().reduce(Traffic.NONE, Traffic::plus);
        sample.add(Kind.BROKER, "", all.in(), all.out());
        counted = counts;
        countedNanos = nanos;
        rates = busy;
    }

    private static Map<String, Traffic> counts(PartitionLoop loop) {
        Map<String, Traffic> counts = new HashMap<>();
        loop.topicTallies()
                .forEach((topic, tally) ->
                        counts.put(topic, new Traffic(tally.of(Counted.BYTES_IN), tally.of(Counted.BYTES_OUT))));
        return counts;
    }

    /** The rates at the last sample, of the topics that had traffic. */
    public Map<String, Traffic> rates() {
        return rates;
    }
}
