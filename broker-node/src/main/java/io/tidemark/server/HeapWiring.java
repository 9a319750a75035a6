package io.tidemark.server;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.partition.ClientHeap;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps the {@link ClientHeap} of this broker up to date, and reports it to the controllers when it has changed (B46). */
final class HeapWiring implements Part {
    private static final long LOOK_MS = 200;

    private final BrokerContext broker;
    private final ClientHeap heap;
    private final CoordinatorWiring coordinators;
    private final QuorumPort quorum;
    private final AtomicBoolean reporting = new AtomicBoolean();

    HeapWiring(BrokerContext broker, ClientHeap heap, CoordinatorWiring coordinators, QuorumPort quorum) {
        this.broker = broker;
        this.heap = heap;
        this.coordinators = coordinators;
        this.quorum = quorum;
    }

    @Override
    public void register(Registry registry) {
        registry.jobs().every(LOOK_MS, "count what clients take of the heap", this::look);
    }

    private void look() {
        ClusterImage image = broker.image().get();
        heap.groupsTake(coordinators.groups().room().bytes());
        heap.transactionsTake(coordinators.transactions().bytes());
        heap.follow(image, broker.id());
        if (heap.needsReport(image) && reporting.compareAndSet(false, true)) {
            quorum.submit(new QuorumCommand.ReportHeap(
                            broker.id(), broker.epoch().getAsLong(), heap.bytes()))
                    .whenComplete((answer, failure) -> reporting.set(false));
        }
    }
}
