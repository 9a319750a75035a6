package io.tidemark.node;

import io.tidemark.config.ClientLimit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.management.DynamicMBean;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the metrics of a process as MBeans under Kafka's names. The list of metrics is updated every few seconds,
 * and an attribute that is read is at most {@link #FRESH_MS} old. If two nodes of the same role run in one process, the
 * first one keeps the names.
 */
final class MetricBeans implements AutoCloseable {
    /**
     * Clients read many attributes one after the other, so the values of all metrics are read together and reused for
     * this time.
     */
    private static final long FRESH_MS = 500;

    /** Beyond this many, the MBeans of single partitions wait for a possible reader: they double the heap of a partition. */
    static final int MOST_UNWATCHED = 20_000;

    /** Beyond this many other MBeans, their update is the largest cost of an idle broker. */
    static final int MOST_ALWAYS_FRESH = 5_000;

    /** While nobody can read so many MBeans, only one in so many ticks updates them. */
    static final int UNWATCHED_TICKS = 12;

    /** The most MBeans of single topics and partitions. Each takes almost 1 KB, and a small heap needs its room for the logs. */
    private static final long MOST_OF_TOPICS = Math.max(5_000, 400 * (ClientLimit.heapMegabytes() - 200));

    private static final long NO_VERSION = -1;

    private static final Logger LOG = LoggerFactory.getLogger(MetricBeans.class);

    private record Bean(ObjectName objectName, MetricBean bean) {}

    /** The values at one moment. It lacks those of single partitions if their names have {@code knownVersion}. */
    private final class Reading implements MetricSink {
        private final Map<MetricName, Metric> values = new HashMap<>();
        private final long knownVersion;
        private final boolean gaugeValues;
        private long version = NO_VERSION;

        private Reading(long knownVersion, boolean gaugeValues) {
            this.gaugeValues = gaugeValues;
            this.knownVersion = knownVersion;
        }

        @Override
        public void put(Metric metric) {
            if (partitions || !ofPartition(metric.name())) {
                values.put(metric.name(), metric);
            }
        }

        @Override
        public boolean wantsPartitions(long present) {
            version = present;
            return partitions && !dormant && complete();
        }

        @Override
        public boolean wantsGaugeValues() {
            return gaugeValues;
        }

        @Override
        public boolean makesBeans() {
            return true;
        }

        private boolean complete() {
            return version == NO_VERSION || version != knownVersion;
        }
    }

    private final MBeanServer server;
    private final Metrics metrics;
    private final boolean partitions;
    private final Map<MetricName, Bean> beans = new HashMap<>();

    /** These stand apart, so that a tick need not look at them while no partition comes, goes or gets another leader. */
    private final Map<MetricName, Bean> partitionBeans = new HashMap<>();

    private long partitionsVersion = NO_VERSION;
    /** The MBeans of metrics that are attributes. */
    private final Map<ObjectName, AttributesBean> attributes = new HashMap<>();

    private Reading last = new Reading(NO_VERSION, false);
    private long readAtNs;
    private int ticksSinceUpdate;
    private boolean closed;
    /** True once an MBean was read, or a tool has had access. */
    private boolean watched;
    /** True while {@link #partitionBeans} is not kept up to date; see {@link #MOST_UNWATCHED}. */
    private boolean dormant;

    private boolean warnedOfLimit;

    /** @param partitions true if the metrics of single partitions are registered too */
    MetricBeans(MBeanServer server, Metrics metrics, boolean partitions) {
        this.server = server;
        this.metrics = metrics;
        this.partitions = partitions;
    }

    /** Updates the list of metrics. Must be called every {@link MeterRates#TICK_S} seconds. */
    synchronized void tick() {
        if (closed) {
            return;
        }
        boolean many = beans.size() > MOST_ALWAYS_FRESH;
        if (!watched && (dormant || many) && JmxAccess.exists()) {
            watch();
        }
        if (++ticksSinceUpdate < UNWATCHED_TICKS && many && !watched) {
            return;
        }
        int passed = ticksSinceUpdate;
        ticksSinceUpdate = 0;
        read(partitionsVersion, false);
        partitionsVersion = last.version;
        attributes();
        for (Metric metric : last.values.values()) {
            if (metric.name().attribute()) {
                continue;
            }
            Bean known = beansLike(metric.name()).get(metric.name());
            if (known == null) {
                register(metric);
            } else {
                known.bean.tick(metric, passed);
            }
        }
        unregisterGone(beans);
        if (last.complete() && !dormant) {
            unregisterGone(partitionBeans);
        }
    }

    private static boolean ofPartition(MetricName name) {
        return name.tags().containsKey("partition") && !name.tags().containsKey("group");
    }

    private Map<MetricName, Bean> beansLike(MetricName name) {
        return ofPartition(name) ? partitionBeans : beans;
    }

    private void unregisterGone(Map<MetricName, Bean> registered) {
        registered.keySet().stream()
                .filter(name -> !last.values.containsKey(name))
                .toList()
                .forEach(name -> unregister(registered.remove(name).objectName));
    }

    private void attributes() {
        Map<ObjectName, Map<String, Metric>> groups = new HashMap<>();
        for (Metric metric : last.values.values()) {
            if (metric.name().attribute()) {
                groups.computeIfAbsent(metric.name().objectName(), name -> new TreeMap<>())
                        .put(metric.name().name(), metric);
            }
        }
        groups.forEach((name, group) ->
                attributes.computeIfAbsent(name, this::register).update(group));
        attributes.keySet().removeIf(name -> {
            boolean gone = !groups.containsKey(name);
            if (gone) {
                unregister(name);
            }
            return gone;
        });
    }

    private AttributesBean register(ObjectName name) {
        AttributesBean bean = new AttributesBean(this::current);
        register(name, bean);
        return bean;
    }

    /** Returns the names of the registered metrics. */
    synchronized Set<MetricName> names() {
        Set<MetricName> names = new HashSet<>(beans.keySet());
        names.addAll(partitionBeans.keySet());
        return names;
    }

    private void read(long knownVersion, boolean gaugeValues) {
        last = new Reading(knownVersion, gaugeValues);
        metrics.collect(last);
        readAtNs = System.nanoTime();
    }

    private synchronized void watch() {
        if (dormant) {
            partitionsVersion = NO_VERSION;
        }
        watched = true;
        dormant = false;
    }

    private void register(Metric metric) {
        if (!watched && partitionBeans.size() >= MOST_UNWATCHED && ofPartition(metric.name())) {
            dormant = true;
            return;
        }
        if (beans.size() + partitionBeans.size() >= MOST_OF_TOPICS
                && metric.name().tags().containsKey("topic")) {
            if (!warnedOfLimit) {
                warnedOfLimit = true;
                LOG.warn(
                        "this heap allows {} MBeans, so further topics and partitions get none; read their metrics at"
                                + " /metrics, or give the broker a larger heap",
                        MOST_OF_TOPICS);
            }
            return;
        }
        MetricBean bean = new MetricBean(metric, () -> current(metric), this::watch);
        ObjectName name = metric.name().objectName();
        if (register(name, bean)) {
            beansLike(metric.name()).put(metric.name(), new Bean(name, bean));
        } else if (ofPartition(metric.name())) {
            // The next tick tries again.
            partitionsVersion = NO_VERSION;
        }
    }

    private boolean register(ObjectName name, DynamicMBean bean) {
        try {
            server.registerMBean(bean, name);
            return true;
        } catch (InstanceAlreadyExistsException e) {
            LOG.debug("{} belongs to another node of this process", name);
        } catch (JMException e) {
            LOG.warn("cannot register {}", name, e);
        }
        return false;
    }

    private void unregister(ObjectName name) {
        try {
            server.unregisterMBean(name);
        } catch (InstanceNotFoundException e) {
            LOG.debug("{} was already unregistered", name);
        } catch (JMException e) {
            LOG.warn("cannot unregister {}", name, e);
        }
    }

    private synchronized Metric current(Metric first) {
        watch();
        boolean single = ofPartition(first.name());
        boolean old = System.nanoTime() - readAtNs > TimeUnit.MILLISECONDS.toNanos(FRESH_MS);
        if (!closed && (old || !last.gaugeValues || (single && !last.complete()))) {
            read(single ? NO_VERSION : partitionsVersion, true);
        }
        return last.values.getOrDefault(first.name(), first);
    }

    @Override
    public synchronized void close() {
        closed = true;
        for (Map<MetricName, Bean> registered : List.of(beans, partitionBeans)) {
            registered.values().forEach(bean -> unregister(bean.objectName));
            registered.clear();
        }
        attributes.keySet().forEach(this::unregister);
        attributes.clear();
    }
}
