package io.tidemark.broker.sim;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.transactions.TransactionApis;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.cut.LocalCuts;
import io.tidemark.broker.coordinator.transaction.CoordinatorHost;
import io.tidemark.broker.coordinator.transaction.ProducerIdSource;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.metadata.ClusterImage;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/** Connects the real transaction coordinators of one process as {@code TransactionWiring} does, on virtual time. */
final class SimCoordinators {
    /** A load takes several reads, so that faults and compaction fall between them. */
    private static final int LOAD_BYTES = 2 << 10;

    private final GroupStandIn groups;
    private final TransactionContext context;
    private final Transactions transactions;

    SimCoordinators(Simulation sim, Process process, Partitions partitions, QuorumPort quorum, Chance chance) {
        this.groups = new GroupStandIn(sim, process, partitions, chance);
        this.context = new TransactionContext(
                process.id(),
                SimCall.LISTENER,
                sim.transactions() == null
                        ? TransactionSettings.DEFAULTS
                        : sim.transactions().profile().settings(),
                LOAD_BYTES,
                process::image,
                partitions,
                new ProducerIdSource(quorum, process.id(), process::brokerEpoch),
                // Simulated clusters begin at a level with transactions, so no controller is asked for its own.
                // The operator creates the topic.
                image -> {},
                groups,
                process::link,
                process::wallMs,
                process::trusted,
                process::newestConnection);
        this.transactions = new Transactions(context);
    }

    Map<ApiKeys, ApiHandler> handlers() {
        Map<ApiKeys, ApiHandler> handlers = new EnumMap<>(TransactionApis.handlers(
                context,
                transactions,
                group -> GroupStandIn.partition(context.image().get())));
        handlers.put(ApiKeys.TXN_OFFSET_COMMIT, groups);
        return handlers;
    }

    void published(ClusterImage image) {
        groups.published(image);
        transactions.published(image);
    }

    Collection<CoordinatorHost> on(PartitionLoop loop) {
        return transactions.on(loop);
    }

    LocalCuts localCuts() {
        return new LocalCuts(context.brokerId(), context.image(), context.partitions(), transactions, groups::read);
    }
}
