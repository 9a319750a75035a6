package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Names, text format and MBeans of metrics. */
@Tag("core")
class MetricsTest {
    private static final MetricName LAG =
            MetricName.of("kafka.server", "ReplicaFetcherManager", "MaxLag").with("clientId", "Replica");
    private static final MetricName SHRINKS = MetricName.of("kafka.server", "ReplicaManager", "IsrShrinksPerSec");
    private static final MetricName END = MetricName.of("kafka.log", "Log", "LogEndOffset")
            .with("topic", "orders")
            .with("partition", 0);

    @Test
    void namesFollowTheUsualExporterRules() {
        assertThat(LAG.prometheusName()).isEqualTo("kafka_server_replicafetchermanager_maxlag");
        assertThat(SHRINKS.prometheusName()).isEqualTo("kafka_server_replicamanager_isrshrinks_total");
        assertThat(END.prometheusName()).isEqualTo("kafka_log_log_logendoffset");
        assertThat(END.objectName()).hasToString("kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=0");
        assertThat(LAG.with("host", "[::1]:9092").objectName().getKeyProperty("host"))
                .isEqualTo("\"[::1]:9092\"");
    }

    @Test
    void textHasOneTypeLineForEachNameAndEscapesLabels() {
        assertThat(PrometheusText.of(
                        List.of(
                                new Metric(END, 7L, false),
                                new Metric(SHRINKS, 2L, true),
                                new Metric(
                                        MetricName.of("kafka.log", "Log", "LogEndOffset")
                                                .with("topic", "a\"\\\n"),
                                        8L,
                                        false)),
                        Spelling.USUAL))
                .isEqualTo("""
                        # TYPE kafka_log_log_logendoffset gauge
                        kafka_log_log_logendoffset{topic="orders",partition="0"} 7
                        kafka_log_log_logendoffset{topic="a\\"\\\\\\n"} 8
                        # TYPE kafka_server_replicamanager_isrshrinks_total counter
                        kafka_server_replicamanager_isrshrinks_total 2
                        """);
    }

    @Test
    void beansAreRegisteredAndRemovedWithTheirMetrics() throws Exception {
        MBeanServer server = MBeanServerFactory.newMBeanServer();
        List<Metric> now = new ArrayList<>(List.of(new Metric(END, 7L, false), new Metric(SHRINKS, 10L, true)));
        Metrics metrics = new Metrics();
        metrics.add(sink -> now.forEach(sink::put));
        MetricBeans beans = new MetricBeans(server, metrics, true);
        beans.tick();
        ObjectName end = new ObjectName("kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=0");
        ObjectName shrinks = new ObjectName("kafka.server:type=ReplicaManager,name=IsrShrinksPerSec");
        assertThat(server.getAttribute(end, "Value")).isEqualTo(7L);
        assertThat(server.getAttribute(shrinks, "Count")).isEqualTo(10L);

        now.set(1, new Metric(SHRINKS, 20L, true));
        beans.tick();
        assertThat(server.getAttribute(shrinks, "Count")).isEqualTo(20L);
        assertThat((double) server.getAttribute(shrinks, "OneMinuteRate")).isCloseTo(2.0, within(1e-9));
        assertThat(server.getMBeanInfo(shrinks).getAttributes()).hasSize(6);

        MetricBeans few = new MetricBeans(MBeanServerFactory.newMBeanServer("few"), metrics, false);
        few.tick();
        assertThat(few.names()).containsExactly(SHRINKS);

        now.remove(0);
        beans.tick();
        assertThat(server.isRegistered(end)).isFalse();
        beans.close();
        assertThat(server.isRegistered(shrinks)).isFalse();
    }

    @Test
    void partitionsAreReadOnlyForAClientOrForNewNames() throws Exception {
        MBeanServer server = MBeanServerFactory.newMBeanServer();
        AtomicLong version = new AtomicLong();
        AtomicLong reads = new AtomicLong();
        AtomicBoolean answers = new AtomicBoolean(true);
        Metrics metrics = new Metrics();
        metrics.add(sink -> {
            sink.count(SHRINKS, 1);
            if (answers.get() && sink.wantsPartitions(version.get())) {
                sink.gauge(END.with("partition", version.get()), reads.incrementAndGet());
            }
        });
        MetricBeans beans = new MetricBeans(server, metrics, true);
        beans.tick();
        beans.tick();
        assertThat(server.getAttribute(SHRINKS.objectName(), "Count")).isEqualTo(1L);
        assertThat(reads).hasValue(1);

        // The client's reading must not hide a change from the next tick.
        assertThat(server.getAttribute(END.objectName(), "Value")).isEqualTo(2L);
        beans.tick();
        version.set(1);
        server.getAttribute(END.objectName(), "Value");
        beans.tick();
        MetricName next = END.with("partition", 1);
        assertThat(beans.names()).containsExactlyInAnyOrder(SHRINKS, next);

        answers.set(false);
        beans.tick();
        assertThat(beans.names()).containsExactly(SHRINKS);
        answers.set(true);
        beans.tick();
        assertThat(server.isRegistered(next.objectName())).isTrue();
        beans.close();
        assertThat(server.isRegistered(next.objectName())).isFalse();
    }

    @Test
    void ratesDecayWhenNothingHappens() {
        MeterRates rates = new MeterRates(0);
        rates.tick(300, 1);
        assertThat(rates.oneMinute()).isCloseTo(60.0, within(1e-9));
        for (int i = 0; i < 12; i++) {
            rates.tick(300, 1);
        }
        // After a minute without events, the rate is e^-1 of its value.
        assertThat(rates.oneMinute()).isCloseTo(60.0 / Math.E, within(0.01));
        assertThat(rates.fifteenMinutes()).isGreaterThan(rates.oneMinute());
        assertThat(rates.mean()).isCloseTo(300 / 65.0, within(1e-9));
    }

    /**
     * A hash that many names share slows down every map of them: it once delayed the shutdown of a broker with 9,000
     * partitions by a minute.
     */
    @Test
    void hashesOfPartitionMetricsRarelyCollide() {
        Set<Integer> hashes = new HashSet<>();
        for (int topic = 0; topic < 9; topic++) {
            for (int partition = 0; partition < 1_000; partition++) {
                hashes.add(MetricName.of("kafka.log", "Log", "Size")
                        .with("topic", "t" + topic)
                        .with("partition", partition)
                        .hashCode());
            }
        }
        assertThat(hashes).hasSizeGreaterThan(8_900);
        MetricName name = MetricName.of("g", "t", "n");
        assertThat(name.with("a", 1).with("b", 2)).isEqualTo(name.with("b", 2).with("a", 1));
        assertThat(name.with("a", 1).with("b", 2))
                .hasSameHashCodeAs(name.with("b", 2).with("a", 1));
    }

    @Test
    void clientNeverSeesTheGaugeValuesOfATick() throws Exception {
        MBeanServer server = MBeanServerFactory.newMBeanServer();
        MetricName leaders = MetricName.of("kafka.server", "ReplicaManager", "LeaderCount");
        AtomicLong computed = new AtomicLong();
        Metrics metrics = new Metrics();
        metrics.add(sink -> sink.gauge(leaders, sink.wantsGaugeValues() ? computed.incrementAndGet() : 0));
        try (MetricBeans beans = new MetricBeans(server, metrics, true)) {
            for (long read = 1; read <= 2; read++) {
                beans.tick();
                assertThat(server.getAttribute(leaders.objectName(), "Value")).isEqualTo(read);
            }
        }
    }

    @Test
    void confluentsSpellingChangesOnlyKafkasNames() {
        MetricName connections = MetricName.attribute("kafka.server", "socket-server-metrics", "connections");
        List<Metric> metrics = Stream.of(
                        LAG,
                        SHRINKS,
                        connections.with("clientSoftwareName", "Kcat"),
                        MetricName.attribute("kafka.server", "raft-metrics", "current-epoch"),
                        MetricName.of("tidemark.server", "ShareGroups", "DeadLettersPerSec"))
                .map(name -> new Metric(name, 1, false))
                .toList();
        assertThat(PrometheusText.of(metrics, Spelling.CONFLUENT).lines().filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "kafka_server_raft_metrics_current_epoch 1",
                        "kafka_server_replicafetchermanager_maxlag{clientid=\"Replica\"} 1",
                        "kafka_server_replicamanager_isrshrinkspersec 1",
                        "kafka_server_socketservermetrics_connections{client_software_name=\"Kcat\"} 1",
                        "tidemark_server_sharegroups_deadletters_total 1");
    }

    @Test
    void histogramHasKafkasAttributesAndTheExportersQuantiles() throws Exception {
        MetricName time = MetricName.of("g", "t", "Ms");
        Metrics metrics = new Metrics();
        metrics.add(sink -> sink.histogram(time, new Distribution(12, 1, 10, 2, 3, 4, 5, 6, 7, 8, 9)));
        assertThat(PrometheusText.of(metrics.read(), Spelling.USUAL).lines())
                .hasSize(9)
                .contains("g_t_ms{quantile=\"0.50\"} 4.0", "g_t_ms{quantile=\"0.999\"} 9.0", "g_t_ms_count 12");
        MBeanServer server = MBeanServerFactory.newMBeanServer();
        try (MetricBeans beans = new MetricBeans(server, metrics, true)) {
            beans.tick();
            assertThat(server.getMBeanInfo(time.objectName()).getAttributes()).hasSize(11);
            assertThat(server.getAttribute(time.objectName(), "Count")).isEqualTo(12L);
            assertThat(server.getAttribute(time.objectName(), "99thPercentile")).isEqualTo(8.0);
        }
    }

    @Test
    void veryManyMBeansAreUpdatedSeldomUntilAnyIsReadAndKeepTheirRates() throws Exception {
        MetricName counted = MetricName.of("g", "t", "counted");
        long[] seconds = {0};
        int[] readings = {0};
        Metrics metrics = new Metrics();
        metrics.add(sink -> {
            readings[0]++;
            sink.count(counted, 7 * seconds[0]);
            for (int topic = 0; topic < MetricBeans.MOST_ALWAYS_FRESH; topic++) {
                sink.gauge(MetricName.of("g", "t", "n").with("number", topic), 0);
            }
        });
        MBeanServer server = MBeanServerFactory.newMBeanServer();
        try (MetricBeans beans = new MetricBeans(server, metrics, true)) {
            for (int tick = 0; tick <= MetricBeans.UNWATCHED_TICKS; tick++) {
                beans.tick();
                seconds[0] += MeterRates.TICK_S;
            }
            assertThat(readings[0]).isEqualTo(2);

            assertThat(server.getAttribute(counted.objectName(), "OneMinuteRate"))
                    .isEqualTo(7.0);
            assertThat(readings[0]).as("a rate needs no reading").isEqualTo(2);
            beans.tick();
            assertThat(readings[0]).isEqualTo(3);
            assertThat(server.getAttribute(counted.objectName(), "MeanRate")).isEqualTo(7.0);
        }
    }

    @Test
    void veryManyPartitionsGetTheirMBeansOnceAnyIsRead() throws Exception {
        int count = MetricBeans.MOST_UNWATCHED + 1;
        Metrics metrics = new Metrics();
        metrics.add(sink -> {
            sink.gauge(LAG, 0);
            if (sink.wantsPartitions(0)) {
                for (int partition = 0; partition < count; partition++) {
                    sink.gauge(MetricName.of("g", "t", "n").with("partition", partition), 0);
                }
            }
        });
        MBeanServer server = MBeanServerFactory.newMBeanServer();
        try (MetricBeans beans = new MetricBeans(server, metrics, true)) {
            beans.tick();
            assertThat(beans.names()).hasSize(1 + MetricBeans.MOST_UNWATCHED);
            server.getAttribute(LAG.objectName(), "Value");
            beans.tick();
            assertThat(beans.names()).hasSize(1 + count);
        }
    }
}
