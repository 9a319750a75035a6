package io.tidemark.broker.latency;

import io.tidemark.model.LatencySummary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * The times of all requests of one broker. It merges the {@link LoopCounts} of the event loops, and keeps the histograms
 * in slices of five seconds: Kafka's for a minute, and the delays for {@code request.history.ms}. Metrics, charts and {@code tidemark
 * latency} read them here. Thread-safe; no loop takes its lock.
 */
public final class RequestTimes {
    private static final long MINUTE_NANOS = 60_000_000_000L;
    static final long KEPT_NANOS = LatencySummary.KEPT_MS * 1_000_000;
    static final long SLICE_NANOS = 5_000_000_000L;

    /** The median and the 99th percentile of {@link RequestMeasure#DELAY}. */
    public record Percentiles(double medianMs, double p99Ms) {
        public static Percentiles of(Histogram micros) {
            return new Percentiles(micros.getValueAtPercentile(50) / 1e3, micros.getValueAtPercentile(99) / 1e3);
        }
    }

    private record Slice(long end, byte[] packed) {}

    /** The figures for one value of Kafka's tag {@code request}. Valid only within {@link #read}. */
    public static final class Series {
        /** The histograms of the open slice, and the counters since the start. */
        private final RequestCounts open;

        private final Map<RequestMeasure, ArrayDeque<Slice>> slices = new EnumMap<>(RequestMeasure.class);

        private Series(ApiKeys api) {
            open = new RequestCounts(api, null);
            Stream.of(RequestMeasure.values()).forEach(measure -> slices.put(measure, new ArrayDeque<>()));
        }

        public long[] byVersion() {
            return open.byVersion;
        }

        public long errors(Errors error) {
            return open.byError[error.ordinal()];
        }

        /** Returns the values of the slices that have ended after that moment, and of the open one. */
        public Histogram since(RequestMeasure measure, long from) {
            Histogram sum = Histograms.sum(slices.get(measure).stream()
                    .filter(slice -> slice.end > from)
                    .map(Slice::packed));
            sum.add(open.of(measure));
            return sum;
        }

        private void endSlice(long now, long keptNanos) {
            slices.forEach((measure, kept) -> {
                if (open.of(measure).getTotalCount() > 0) {
                    kept.add(new Slice(now, Histograms.pack(open.of(measure))));
                    open.of(measure).reset();
                }
                while (!kept.isEmpty()
                        && now - kept.peek().end > (measure == RequestMeasure.DELAY ? keptNanos : MINUTE_NANOS)) {
                    kept.poll();
                }
            });
        }
    }

    private final ProcessClocks process;
    private final SlowHistory history = new SlowHistory();
    private final List<LoopCounts> loops = new ArrayList<>();
    private final Map<String, Series> series = new TreeMap<>();
    private final long started;
    private long sliceBegan;
    private long keptNanos = KEPT_NANOS;

    public RequestTimes(ProcessClocks process, long now) {
        this.process = process;
        this.started = now;
        this.sliceBegan = now;
    }

    public synchronized LoopCounts addLoop() {
        loops.add(new LoopCounts(process, history));
        return loops.getLast();
    }

    /** Sets {@code request.history.ms}. */
    public synchronized void keepFor(long ms) {
        keptNanos = TimeUnit.MILLISECONDS.toNanos(ms);
    }

    public ProcessClocks process() {
        return process;
    }

    public SlowHistory history() {
        return history;
    }

    /** Ends the slice if it is due, and lets the history catch up. Called about once a second. */
    public synchronized void tick(long now) {
        history.tick(now - keptNanos);
        if (now - sliceBegan >= SLICE_NANOS) {
            read((request, one) -> one.endSlice(now, keptNanos));
            sliceBegan = now;
        }
    }

    /** Passes the current figures of each kind of request that this broker has had. */
    public synchronized void read(BiConsumer<String, Series> reader) {
        drainLoops();
        series.forEach(reader);
    }

    /** Returns the delays of about the last {@code nanos}, in whole slices; empty if there was no such request. */
    public synchronized Optional<Percentiles> recent(Explained kind, long nanos, long now) {
        drainLoops();
        return Optional.of(delays(kind, now - nanos))
                .filter(all -> all.getTotalCount() > 0)
                .map(Percentiles::of);
    }

    public synchronized LatencyReport report(LatencyReport.Wanted wanted, long now, long timeMs) {
        drainLoops();
        long from = now - Math.min(keptNanos, TimeUnit.MILLISECONDS.toNanos(wanted.sinceMs()));
        List<LatencyReport.OfKind> kinds = Stream.of(Explained.values())
                .map(kind -> history.report(kind, Histograms.pack(delays(kind, from)), wanted, from, now))
                .toList();
        return new LatencyReport(timeMs, (now - started) / 1e6, history.slowMs(), kinds, history.stalls(from, now));
    }

    private Histogram delays(Explained kind, long from) {
        Series one = series.get(kind.api.name);
        return one == null ? Histograms.empty() : one.since(RequestMeasure.DELAY, from);
    }

    private void drainLoops() {
        loops.forEach(loop -> loop.drain(counts -> {
            add(counts.api.name, counts);
            if (counts.api == ApiKeys.FETCH) {
                // As in Kafka, a fetch counts under two names, and its errors only under the first.
                Arrays.fill(counts.byError, 0);
                counts.of(RequestMeasure.DELAY).reset();
                add(counts.explained == null ? "FetchFollower" : "FetchConsumer", counts);
            }
        }));
    }

    private void add(String request, RequestCounts counts) {
        series.computeIfAbsent(request, name -> new Series(counts.api)).open.add(counts);
    }
}
