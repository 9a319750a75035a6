package io.tidemark.node;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.management.AttributeNotFoundException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;

/** Exposes one metric through JMX with the attributes of Kafka's MBeans: those of a gauge, a meter or a histogram. */
final class MetricBean extends ReadOnlyBean {
    private static final MBeanInfo GAUGE = info(attribute("Value", Number.class));
    private static final MBeanInfo METER = info(
            attribute("Count", Long.class),
            attribute("MeanRate", Double.class),
            attribute("OneMinuteRate", Double.class),
            attribute("FiveMinuteRate", Double.class),
            attribute("FifteenMinuteRate", Double.class),
            attribute("RateUnit", TimeUnit.class));

    private final Supplier<Metric> current;
    private final Runnable onRead;
    private final MBeanInfo info;
    /** Null unless the metric is a meter. */
    private final MeterRates rates;

    /**
     * @param current returns the current value, or the last known one if the metric no longer exists
     * @param onRead runs at each reading, also that of a rate, which needs no current value
     */
    MetricBean(Metric first, Supplier<Metric> current, Runnable onRead) {
        this.current = current;
        this.onRead = onRead;
        this.rates = first.counts() ? new MeterRates(first.value().longValue()) : null;
        this.info = infoOf(first);
    }

    void tick(Metric metric, int passed) {
        if (rates != null) {
            rates.tick(metric.value().longValue(), passed);
        }
    }

    @Override
    public Object getAttribute(String attribute) throws AttributeNotFoundException {
        onRead.run();
        if (rates == null) {
            Metric now = current.get();
            Map<String, Number> values = now.distribution() == null
                    ? Map.of("Value", now.value())
                    : now.distribution().attributes();
            if (!values.containsKey(attribute)) {
                throw new AttributeNotFoundException(attribute);
            }
            return values.get(attribute);
        }
        return switch (attribute) {
            case "Count" -> current.get().value();
            case "MeanRate" -> rates.mean();
            case "OneMinuteRate" -> rates.oneMinute();
            case "FiveMinuteRate" -> rates.fiveMinutes();
            case "FifteenMinuteRate" -> rates.fifteenMinutes();
            case "RateUnit" -> TimeUnit.SECONDS;
            default -> throw new AttributeNotFoundException(attribute);
        };
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        return info;
    }

    private static MBeanInfo infoOf(Metric metric) {
        if (metric.distribution() == null) {
            return metric.counts() ? METER : GAUGE;
        }
        return info(metric.distribution().attributes().entrySet().stream()
                .map(entry -> attribute(entry.getKey(), entry.getValue().getClass()))
                .toArray(MBeanAttributeInfo[]::new));
    }

    private static MBeanAttributeInfo attribute(String name, Class<?> type) {
        return new MBeanAttributeInfo(name, type.getName(), name, true, false, false);
    }

    private static MBeanInfo info(MBeanAttributeInfo... attributes) {
        return new MBeanInfo(MetricBean.class.getName(), "metric", attributes, null, null, null);
    }
}
