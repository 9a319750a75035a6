package io.tidemark.broker.health.latency;

import io.tidemark.broker.latency.RequestMeasure;
import io.tidemark.broker.latency.RequestTimes;
import io.tidemark.node.Distribution;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.protocol.Errors;

/**
 * Offers Kafka's {@code RequestMetrics} for each API that has been used, and the time of slow requests by cause. Counts
 * are since the start, and percentiles of the last minute.
 */
public record RequestMetrics(int brokerId, RequestTimes times) implements MetricSource {
    private static final MetricName SLOW = MetricName.of("tidemark", "slow-request", "SecondsPerSec");

    @Override
    public void collect(MetricSink sink) {
        long from = System.nanoTime() - TimeUnit.MINUTES.toNanos(1);
        times.read((request, series) -> {
            long[] byVersion = series.byVersion();
            for (int version = 0; version < byVersion.length; version++) {
                if (byVersion[version] > 0) {
                    sink.count(name("RequestsPerSec", request).with("version", version), byVersion[version]);
                }
            }
            for (Errors error : Errors.values()) {
                if (series.errors(error) > 0) {
                    sink.count(name("ErrorsPerSec", request).with("error", error.name()), series.errors(error));
                }
            }
            long count = LongStream.of(byVersion).sum();
            for (RequestMeasure measure : EnumSet.complementOf(EnumSet.of(RequestMeasure.DELAY))) {
                sink.histogram(
                        name(measure.kafkaName, request),
                        sink.wantsGaugeValues()
                                ? distribution(
                                        count, series.since(measure, from), measure == RequestMeasure.BYTES ? 1 : 1e3)
                                : new Distribution(count, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0));
            }
        });
        times.history()
                .totals()
                .forEach((label, nanos) -> sink.count(
                        SLOW.with("request", label.request().label())
                                .with("cause", label.cause().label())
                                .with("broker", label.follower() < 0 ? brokerId : label.follower()),
                        nanos / 1e9));
    }

    private static MetricName name(String name, String request) {
        return MetricName.of("kafka.network", "RequestMetrics", name).with("request", request);
    }

    private static Distribution distribution(long count, Histogram values, double unit) {
        DoubleUnaryOperator at = percent -> values.getValueAtPercentile(percent) / unit;
        return new Distribution(
                count,
                values.getMinValue() / unit,
                values.getMaxValue() / unit,
                values.getMean() / unit,
                values.getStdDeviation() / unit,
                at.applyAsDouble(50),
                at.applyAsDouble(75),
                at.applyAsDouble(95),
                at.applyAsDouble(98),
                at.applyAsDouble(99),
                at.applyAsDouble(99.9));
    }
}
