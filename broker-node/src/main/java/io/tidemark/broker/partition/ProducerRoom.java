package io.tidemark.broker.partition;

import io.tidemark.config.ClientLimit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the producers that all logs of this broker remember, those of followers too (B44). No producer that is known
 * to have written lately is forgotten to make room, because its retry would be appended again. May be called on any thread.
 */
public final class ProducerRoom {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public ProducerRoom() {
        this(ClientLimit.heapMegabytes());
    }

    public ProducerRoom(long heapMegabytes) {
        this.limit = ClientLimit.PRODUCERS.forHeap(heapMegabytes);
    }

    void add(int producers) {
        used.addAndGet(producers);
    }

    /** True if a producer that has just started may get a producer id. */
    public boolean admitsNewProducer() {
        return used.get() < limit;
    }

    /** True if a producer may write to a partition that does not know it yet. */
    boolean admitsNewPartition() {
        return used.get() < ClientLimit.withReserve(limit);
    }

    boolean isNearlyFull() {
        return ClientLimit.isNear(used.get(), limit);
    }

    public String describe() {
        return ClientLimit.PRODUCERS.describe("the broker", used.get(), limit);
    }

    /** Returns a line if the limit is nearly reached. */
    public List<String> warnings() {
        return isNearlyFull() ? List.of(describe()) : List.of();
    }
}
