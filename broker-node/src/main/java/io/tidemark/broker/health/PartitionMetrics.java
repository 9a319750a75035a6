package io.tidemark.broker.health;

import com.google.common.collect.ImmutableMap;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The metrics of single partitions (R9.11, R9.12). The metric names of a partition are created once. */
final class PartitionMetrics {
    private static final class Names {
        private final LogName log;

        /** The names share this map, because they do not copy an immutable one. */
        private final ImmutableMap<String, String> tags;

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

        /** Null unless the replica follows. */
        private MetricName lag;

        private Names(LogName log) {
            this.log = log;
            tags = ImmutableMap.of("topic", log.topic(), "partition", String.valueOf(log.partition()));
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
            return new MetricName("kafka.cluster", "Partition", name, tags, false);
        }

        private MetricName log(String name) {
            return new MetricName("kafka.log", "Log", name, tags, false);
        }

        /** Returns true if the name of the lag has changed. */
        private boolean update(PartitionFigures figures) {
            MetricName before = lag;
            if (!figures.follows()) {
                lag = null;
            } else if (lag == null || figures.state().leader() != leader) {
                leader = figures.state().leader();
                lag = MetricName.of("kafka.server", "FetcherLagMetrics", "ConsumerLag")
                        .with("clientId", fetcher(leader))
                        .with("topic", log.topic())
                        .with("partition", log.partition());
            }
            return !Objects.equals(lag, before);
        }
    }

    private final Map<LogName, Names> names = new HashMap<>();
    private long version;

    /** The client id of fetches from that leader. There is one fetcher for each leader. */
    static String fetcher(int leader) {
        return "ReplicaFetcherThread-0-" + leader;
    }

    /** See {@link MetricSink#wantsPartitions}. */
    synchronized long version() {
        return version;
    }

    synchronized void put(List<PartitionFigures> all, MetricSink sink) {
        Set<LogName> present = new HashSet<>();
        int known = names.size();
        boolean changed = false;
        for (PartitionFigures figures : all) {
            present.add(figures.name());
            changed |= names.computeIfAbsent(figures.name(), Names::new).update(figures);
        }
        if (changed || names.size() != known || present.size() != known) {
            names.keySet().retainAll(present);
            version++;
        }
        if (sink.wantsPartitions(version)) {
            all.forEach(figures -> put(figures, names.get(figures.name()), sink));
        }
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
        if (names.lag != null) {
            sink.gauge(names.lag, figures.lag());
        }
    }
}
