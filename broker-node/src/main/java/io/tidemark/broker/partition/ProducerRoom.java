package io.tidemark.broker.partition;

import io.tidemark.config.ClientLimit;
import io.tidemark.model.metadata.NodeHeap;
import java.util.List;

/**
 * Counts the producers that all logs of this broker remember, those of followers too (B44). No producer that is known
 * to have written lately is forgotten to make room, because its retry would be appended again. May be called on any thread.
 */
public final class ProducerRoom {
    private final long limit;
    private final ClientHeap heap = new ClientHeap();

    public ProducerRoom() {
        this(ClientLimit.heapMegabytes());
    }

    public ProducerRoom(long heapMegabytes) {
        this.limit = ClientLimit.PRODUCERS.forHeap(heapMegabytes);
    }

    /** Returns the budget that the producers share with the groups and the transactional ids. */
    public ClientHeap heap() {
        return heap;
    }

    void add(int producers) {
        heap.producers.addAndGet(producers);
    }

    /** True if a producer that has just started may get a producer id. */
    public boolean admitsNewProducer() {
        return heap.producers.get() < limit && heap.room(false) > 0;
    }

    /** True if a producer may write to a partition with these replicas that does not know it yet. */
    boolean admitsNewPartition(List<Integer> replicas) {
        return heap.producers.get() < ClientLimit.withReserve(limit) && heap.fullAmong(replicas) == null;
    }

    /** True if the producers are near their own limit, or all clients near that of the budget. */
    boolean isNearlyFull() {
        return ClientLimit.isNear(heap.producers.get(), limit) || heap.isNearlyFull();
    }

    /** Says why a producer is refused. The replicas are those of its partition, if it has one. */
    public String describe(List<Integer> replicas) {
        NodeHeap full = heap.fullAmong(replicas);
        if (full != null) {
            return full.describe();
        }
        return heap.room(false) > 0 || heap.producers.get() >= limit
                ? describeCount()
                : heap.now().describe();
    }

    private String describeCount() {
        return ClientLimit.PRODUCERS.describe("the broker", heap.producers.get(), limit);
    }

    /** Returns a line if the limit is nearly reached. */
    public List<String> warnings() {
        return ClientLimit.isNear(heap.producers.get(), limit) ? List.of(describeCount()) : List.of();
    }
}
