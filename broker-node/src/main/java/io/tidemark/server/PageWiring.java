package io.tidemark.server;

import io.tidemark.broker.health.CoordinatorWatch;
import io.tidemark.broker.health.DiskPressure;
import io.tidemark.broker.health.QueueReport;
import io.tidemark.broker.health.QueueWatch;
import io.tidemark.broker.health.SetAsideReport;
import io.tidemark.broker.health.StableOffsetWatch;
import io.tidemark.broker.health.WarningsPage;
import io.tidemark.broker.health.WhyPage;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.config.BrokerConfig;
import io.tidemark.node.FindingKind;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Adds {@code /why} and {@code /warnings} to the health port. They have a {@link Part} of their own because they
 * combine the state of several others.
 */
record PageWiring(
        BrokerContext broker,
        Partitions partitions,
        CoordinatorWatch coordinators,
        QueueWatch queues,
        LatencyWiring latency)
        implements Part {
    @Override
    public void register(Registry registry) {
        BrokerConfig config = broker.config();
        BrokerHealth health = registry.health();
        SetAsideReport setAside = new SetAsideReport(() -> partitions.directories().serving().stream()
                .map(one -> new SetAsideRecords(RealDisk.readOnly(), one.path()))
                .toList());
        health.findings().problems(FindingKind.RECORDS_SET_ASIDE, setAside::problems);
        WhyPage why = new WhyPage(
                broker.id(),
                broker.image(),
                partitions,
                health.departures(),
                health.machine(),
                coordinators,
                queues,
                setAside,
                latency::ofPartition);
        health.add(WhyPage.PATH, why);
        registry.questions().answer(WhyPage.QUESTION, wanted -> CompletableFuture.completedFuture(why.tell(wanted)));
        registry.questions()
                .answer(QueueReport.QUESTION, wanted -> CompletableFuture.completedFuture(queues.report(wanted)));
        health.findings()
                .warnings(new WarningsPage(
                        partitions,
                        new DiskPressure(partitions, broker.image()),
                        config.replication().lagTimeMaxMs(),
                        health.session(),
                        health.trend(),
                        health.machine(),
                        loop -> Stream.concat(
                                        coordinators.warnings(loop).stream().map(FindingKind.MARKERS_WAIT::of),
                                        queues.warnings(loop).map(FindingKind.QUEUE_STUCK::of))
                                .toList()));
        StableOffsetWatch stableOffsets = new StableOffsetWatch(coordinators);
        health.add(stableOffsets);
        health.findings().warnings(FindingKind.TRANSACTION_BLOCKS_READERS, stableOffsets::warnings);
        registry.jobs()
                .every(
                        StableOffsetWatch.EVERY_MS,
                        "look for transactions that block readers",
                        () -> stableOffsets.look(partitions));
    }
}
