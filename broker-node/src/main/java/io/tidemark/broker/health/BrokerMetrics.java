package io.tidemark.broker.health;

import io.tidemark.broker.api.records.FetchHandler;
import io.tidemark.broker.api.records.ReaderFigures;
import io.tidemark.broker.api.records.ValidationCounts;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Collects the metrics of a broker under Kafka's names (R9.10-R9.13). It asks each partition loop once for each scrape,
 * and computes nothing between scrapes.
 */
public final class BrokerMetrics implements MetricSource {
    private static final String SERVER = "kafka.server";
    /** A transaction is late if it has had no write for this much longer than any timeout (T3.14), ms. */
    private static final long LATE_MS = 300_000;

    private static final Map<Counted, MetricName> COUNTED = counted();

    private final Partitions partitions;
    private final FetchHandler fetches;
    private final Supplier<OfflineDisks> disks;
    private final ExportedTopics exported;
    private final long patienceMs;
    private final long transactionTimeoutMs;
    private final FetchRates rates = new FetchRates();
    private final PartitionMetrics single = new PartitionMetrics();
    private final TopicMetrics topics = new TopicMetrics();
    private final LoopIdleness idleness;
    /** Topics with a partition on this broker, when the metrics were read last. */
    private volatile Set<String> hosted = Set.of();

    /** The sum of the rosters for which {@link #single} has its names, which also guards this field. */
    private long namedRoster;

    /**
     * The figures of one loop.
     *
     * @param partitions empty unless they were asked for
     * @param roster changes when a partition comes, goes, or follows another leader
     * @param neverOpened number of partitions that are out of service because their log could not be opened
     * @param unsyncedForMs the age of the oldest unsynced write; 0 unless the partitions were asked for
     */
    private record LoopFigures(
            List<PartitionFigures> partitions,
            long roster,
            int neverOpened,
            long unsyncedForMs,
            Tally tally,
            Map<String, Tally> topics,
            List<FetchedFrom> fetched,
            ReaderFigures readers) {}

    /**
     * @param patienceMs how long a loop may take to answer, ms
     * @param transactionTimeoutMs the longest timeout that a transaction may have
     */
    public BrokerMetrics(
            Partitions partitions,
            FetchHandler fetches,
            long patienceMs,
            long transactionTimeoutMs,
            Supplier<OfflineDisks> disks,
            ExportedTopics exported) {
        this.exported = exported;
        this.disks = disks;
        this.transactionTimeoutMs = transactionTimeoutMs;
        this.partitions = partitions;
        this.fetches = fetches;
        this.patienceMs = patienceMs;
        this.idleness = new LoopIdleness(partitions.loops());
    }

    /** For a broker with one directory, and without kafka_exporter's series. */
    public BrokerMetrics(Partitions partitions, FetchHandler fetches, long patienceMs, long transactionTimeoutMs) {
        this(partitions, fetches, patienceMs, transactionTimeoutMs, () -> OfflineDisks.NONE, ExportedTopics.NONE);
    }

    private static Map<Counted, MetricName> counted() {
        Map<Counted, MetricName> names = new EnumMap<>(Counted.class);
        names.put(Counted.ISR_SHRINKS, replicas("IsrShrinksPerSec"));
        names.put(Counted.ISR_EXPANDS, replicas("IsrExpandsPerSec"));
        names.put(Counted.ISR_UPDATES_REFUSED, replicas("FailedIsrUpdatesPerSec"));
        names.put(Counted.MESSAGES_IN, topics("MessagesInPerSec"));
        names.put(Counted.BYTES_IN, topics("BytesInPerSec"));
        names.put(Counted.BYTES_OUT, topics("BytesOutPerSec"));
        names.put(Counted.REPLICATION_BYTES_IN, topics("ReplicationBytesInPerSec"));
        names.put(Counted.REPLICATION_BYTES_OUT, topics("ReplicationBytesOutPerSec"));
        names.put(Counted.REASSIGNMENT_BYTES_IN, topics("ReassignmentBytesInPerSec"));
        names.put(Counted.REASSIGNMENT_BYTES_OUT, topics("ReassignmentBytesOutPerSec"));
        names.put(Counted.PRODUCE_REQUESTS, topics("TotalProduceRequestsPerSec"));
        names.put(Counted.FETCH_REQUESTS, topics("TotalFetchRequestsPerSec"));
        names.put(Counted.FAILED_PRODUCES, topics("FailedProduceRequestsPerSec"));
        names.put(Counted.FAILED_FETCHES, topics("FailedFetchRequestsPerSec"));
        names.put(Counted.PRODUCES_EXPIRED, MetricName.of(SERVER, "DelayedProduceMetrics", "ExpiresPerSec"));
        MetricName expired = MetricName.of(SERVER, "DelayedFetchMetrics", "ExpiresPerSec");
        names.put(Counted.CONSUMER_FETCHES_EXPIRED, expired.with("fetcherType", "consumer"));
        names.put(Counted.FOLLOWER_FETCHES_EXPIRED, expired.with("fetcherType", "follower"));
        return names;
    }

    private static MetricName replicas(String name) {
        return MetricName.of(SERVER, "ReplicaManager", name);
    }

    private static MetricName topics(String name) {
        return MetricName.of(SERVER, "BrokerTopicMetrics", name);
    }

    private static MetricName fetchers(String name) {
        return MetricName.of(SERVER, "ReplicaFetcherManager", name).with("clientId", "Replica");
    }

    @Override
    public void collect(MetricSink sink) {
        collect(sink, sink.wantsGaugeValues());
    }

    /** @param whole false to leave out the figures of the partitions, unless the sink lacks names */
    private void collect(MetricSink sink, boolean whole) {
        List<LoopFigures> loops =
                OnLoops.askThoseThatTurn(partitions.loops(), loop -> figures(loop, whole), patienceMs);
        long dead = loops.stream().filter(Objects::isNull).count();
        sink.gauge(fetchers("DeadThreadCount"), dead);
        if (dead > 0) {
            // Without the figures of one loop the counters would seem to go back.
            return;
        }
        long roster = loops.stream().mapToLong(LoopFigures::roster).sum();
        if (!whole && lacksNames(sink, roster)) {
            collect(sink, true);
            return;
        }
        List<PartitionFigures> all = new ArrayList<>();
        List<FetchedFrom> fetched = new ArrayList<>();
        loops.forEach(loop -> all.addAll(loop.partitions));
        loops.forEach(loop -> fetched.addAll(loop.fetched));
        all.sort(Comparator.comparing(PartitionFigures::name));
        replicas(all, loops.stream().mapToInt(LoopFigures::neverOpened).sum(), sink);
        HeldMarks.put(all, sink);
        sink.gauge(
                MetricName.of("tidemark.log", "DataDirectory", "OldestUnsyncedMs"),
                loops.stream().mapToLong(LoopFigures::unsyncedForMs).max().orElse(0));
        if (whole) {
            singles(all, roster, sink);
            exported.put(all, sink);
        }
        Tally tally = Tally.sum(loops.stream().map(LoopFigures::tally).toList());
        COUNTED.forEach((what, name) -> sink.count(name, tally.of(what)));
        tally.racks().byRack().forEach((rack, sent) -> {
            MetricName name = MetricName.of("tidemark", "Rack", "BytesPerSec").with("to", rack);
            sink.count(name.with("kind", "follower"), sent.toFollowers());
            sink.count(name.with("kind", "consumer"), sent.toConsumers());
        });
        topics.put(hosted, loops.stream().map(LoopFigures::topics).toList(), sink);
        idleness.put(sink);
        ValidationCounts.forEach((name, count) -> sink.count(topics(name), count));
        fetchers(all, fetched, sink);
        readers(ReaderFigures.sum(loops.stream().map(LoopFigures::readers).toList()), sink);
        waiting(
                "Produce",
                all.stream().mapToLong(PartitionFigures::waitingProduces).sum(),
                sink);
        waiting(
                "DeleteRecords",
                all.stream().mapToLong(PartitionFigures::waitingDeletions).sum(),
                sink);
    }

    private boolean lacksNames(MetricSink sink, long roster) {
        synchronized (single) {
            return roster != namedRoster || sink.wantsPartitions(single.version());
        }
    }

    private void singles(List<PartitionFigures> all, long roster, MetricSink sink) {
        synchronized (single) {
            single.put(all, sink);
            hosted = all.stream().map(partition -> partition.name().topic()).collect(Collectors.toSet());
            namedRoster = roster;
        }
    }

    private LoopFigures figures(PartitionLoop loop, boolean whole) {
        List<PartitionFigures> figures = new ArrayList<>();
        int neverOpened = 0;
        long unsyncedForMs = 0;
        for (PartitionHost host : whole ? loop.hosts() : List.<PartitionHost>of()) {
            unsyncedForMs = Math.max(unsyncedForMs, host.unsyncedForMs());
            if (host.hidden()) {
                continue;
            }
            PartitionFigures found = PartitionFigures.of(host, loop.now());
            if (found != null) {
                figures.add(found);
            } else if (host.failed()) {
                neverOpened++;
            }
        }
        return new LoopFigures(
                figures,
                loop.roster(),
                neverOpened,
                unsyncedForMs,
                loop.tally().copy(),
                loop.topicTallies().copies(hosted),
                loop.fetchers().fetchedFrom(),
                fetches.figures(loop));
    }

    private void replicas(List<PartitionFigures> all, int neverOpened, MetricSink sink) {
        long failed = neverOpened + count(all, PartitionFigures::failed);
        OfflineDisks offline = disks.get();
        // Alerts on this metric also rely on it for the faults of single partitions (R7.24).
        sink.gauge(
                MetricName.of("kafka.log", "LogManager", "OfflineLogDirectoryCount"),
                Math.max(offline.directories(), failed > 0 ? 1 : 0));
        sink.gauge(replicas("PartitionCount"), all.size());
        sink.gauge(replicas("LeaderCount"), count(all, PartitionFigures::leads));
        sink.gauge(replicas("OfflineReplicaCount"), failed + offline.replicas());
        sink.gauge(replicas("UnderReplicatedPartitions"), count(all, PartitionFigures::underReplicated));
        sink.gauge(replicas("UnderMinIsrPartitionCount"), count(all, PartitionFigures::underMinIsr));
        sink.gauge(replicas("AtMinIsrPartitionCount"), count(all, PartitionFigures::atMinIsr));
        sink.gauge(replicas("ReassigningPartitions"), count(all, PartitionFigures::reassigning));
        long lateBeforeMs = System.currentTimeMillis() - transactionTimeoutMs - LATE_MS;
        sink.gauge(
                replicas("PartitionsWithLateTransactionsCount"),
                count(all, partition -> partition.leads() && partition.openWriteMs() < lateBeforeMs));
        sink.gauge(
                replicas("ProducerIdCount"),
                all.stream().mapToLong(PartitionFigures::producers).sum());
    }

    private static long count(List<PartitionFigures> all, Predicate<PartitionFigures> which) {
        return all.stream().filter(which).count();
    }

    private void fetchers(List<PartitionFigures> all, List<FetchedFrom> fetched, MetricSink sink) {
        sink.gauge(
                fetchers("MaxLag"),
                all.stream().mapToLong(PartitionFigures::lag).max().orElse(0));
        sink.gauge(
                fetchers("FailedPartitionsCount"), count(all, partition -> partition.failed() && !partition.leads()));
        sink.gauge(fetchers("MinFetchRate"), rates.least(fetched, System.nanoTime()));
        for (FetchedFrom leader : FetchRates.byLeader(fetched)) {
            MetricName stats = MetricName.of(SERVER, "FetcherStats", "RequestsPerSec");
            sink.count(tagged(stats, leader), leader.requests());
            sink.count(tagged(MetricName.of(SERVER, "FetcherStats", "BytesPerSec"), leader), leader.bytes());
        }
    }

    private static MetricName tagged(MetricName name, FetchedFrom leader) {
        return name.with("clientId", PartitionMetrics.fetcher(leader.leader()))
                .with("brokerHost", leader.host())
                .with("brokerPort", leader.port());
    }

    private static void readers(ReaderFigures readers, MetricSink sink) {
        waiting("Fetch", readers.waiting(), sink);
        String type = "FetchSessionCache";
        sink.gauge(MetricName.of(SERVER, type, "NumIncrementalFetchSessions"), readers.sessions());
        sink.gauge(MetricName.of(SERVER, type, "NumIncrementalFetchPartitionsCached"), readers.partitions());
        sink.count(MetricName.of(SERVER, type, "IncrementalFetchSessionEvictionsPerSec"), readers.evictions());
    }

    /** Both metrics have the same value, because an operation waits in one place only. */
    private static void waiting(String operation, long count, MetricSink sink) {
        for (String name : List.of("PurgatorySize", "NumDelayedOperations")) {
            sink.gauge(
                    MetricName.of(SERVER, "DelayedOperationPurgatory", name).with("delayedOperation", operation),
                    count);
        }
    }
}
