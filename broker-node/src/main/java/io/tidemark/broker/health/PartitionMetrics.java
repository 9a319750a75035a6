package io.tidemark.broker.health;

import io.tidemark.broker.storage.log.LogName;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The metrics of single partitions (R9.11, R9.12). The metric names of a partition are created once. */
final class PartitionMetrics {
    private static final class Names {
        private final LogName log;
        private final MetricName underReplicated;
        private final MetricName underMinIsr;
        private final MetricName atMinIsr;
        private final MetricName stableLag;
        private final MetricName inSync;
        private final MetricName replicas;
        private final MetricName start;
        private final MetricName end;
        private final MetricName size;
        private final MetricName segments;
        private int leader = -1;
        private MetricName lag;

        private Names(LogName log) {
            this.log = log;
            underReplicated = partition("UnderReplicated");
            underMinIsr = partition("UnderMinIsr");
            atMinIsr = partition("AtMinIsr");
            stableLag = partition("LastStableOffsetLag");
            inSync = partition("InSyncReplicasCount");
            replicas = partition("ReplicasCount");
            start = log("LogStartOffset");
            end = log("LogEndOffset");
            size = log("Size");
            segments = log("NumLogSegments");
        }

        private MetricName partition(String name) {
            return tagged(MetricName.of("kafka.cluster", "Partition", name));
        }

        private MetricName log(String name) {
            return tagged(MetricName.of("kafka.log", "Log", name));
        }

        private MetricName lag(int from) {
            if (lag == null || from != leader) {
                leader = from;
                lag = tagged(MetricName.of("kafka.server", "FetcherLagMetrics", "ConsumerLag")
                        .with("clientId", fetcher(from)));
            }
            return lag;
        }

        private MetricName tagged(MetricName name) {
            return name.with("topic", log.topic()).with("partition", log.partition());
        }
    }

    private final Map<LogName, Names> names = new HashMap<>();

    /** The client id of fetches from that leader. There is one fetcher for each leader. */
    static String fetcher(int leader) {
        return "ReplicaFetcherThread-0-" + leader;
    }

    synchronized void put(List<PartitionFigures> all, MetricSink sink) {
        Set<LogName> present = new HashSet<>();
        for (PartitionFigures figures : all) {
            present.add(figures.name());
            put(figures, names.computeIfAbsent(figures.name(), Names::new), sink);
        }
        names.keySet().retainAll(present);
    }

    private static void put(PartitionFigures figures, Names names, MetricSink sink) {
        // Like Kafka, every broker with a replica reports these, as 0 if it is not the leader.
        sink.gauge(names.underReplicated, figures.underReplicated() ? 1 : 0);
        sink.gauge(names.underMinIsr, figures.underMinIsr() ? 1 : 0);
        sink.gauge(names.atMinIsr, figures.atMinIsr() ? 1 : 0);
        sink.gauge(names.stableLag, figures.highWatermark() - figures.stableOffset());
        sink.gauge(names.inSync, figures.leads() ? figures.state().isr().size() : 0);
        sink.gauge(names.replicas, figures.leads() ? figures.state().replicas().size() : 0);
        sink.gauge(names.start, figures.logStart());
        sink.gauge(names.end, figures.logEnd());
        sink.gauge(names.size, figures.bytes());
        sink.gauge(names.segments, figures.segments());
        if (figures.follows()) {
            sink.gauge(names.lag(figures.state().leader()), figures.lag());
        }
    }
}
