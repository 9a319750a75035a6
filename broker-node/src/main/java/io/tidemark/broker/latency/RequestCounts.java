package io.tidemark.broker.latency;

import java.util.Arrays;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The histograms and counters of one kind of request, in a loop or summed over all loops. Not thread-safe. */
final class RequestCounts {
    final Histogram[] histograms = new Histogram[RequestMeasure.values().length];
    final long[] byVersion;

    /** By the ordinal of the error. */
    final long[] byError = new long[Errors.values().length];

    final ApiKeys api;

    /** Null if slow requests of this kind get no explanation. */
    final Explained explained;

    RequestCounts(ApiKeys api, Explained explained) {
        this.api = api;
        this.explained = explained;
        this.byVersion = new long[api.latestVersion(true) + 1];
        Arrays.setAll(histograms, i -> Histograms.empty());
    }

    Histogram of(RequestMeasure measure) {
        return histograms[measure.ordinal()];
    }

    void add(RequestCounts other) {
        for (int i = 0; i < histograms.length; i++) {
            histograms[i].add(other.histograms[i]);
        }
        Arrays.setAll(byVersion, i -> byVersion[i] + other.byVersion[i]);
        Arrays.setAll(byError, i -> byError[i] + other.byError[i]);
    }

    void reset() {
        Stream.of(histograms).forEach(Histogram::reset);
        Arrays.fill(byVersion, 0);
        Arrays.fill(byError, 0);
    }
}
