package io.tidemark.broker.partition;

import io.tidemark.config.ClientLimit;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.NodeHeap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sums the bytes that groups, transactional ids and producers take in this broker, and compares them with what the metadata
 * leaves of its {@link NodeHeap} (B46). It also knows the other brokers that are full. May be called on any thread.
 */
public final class ClientHeap {
    final AtomicLong producers = new AtomicLong();
    private volatile long groups;
    private volatile long transactions;
    private volatile NodeHeap own = NodeHeap.ofBroker(ClusterImage.EMPTY, -1);
    private volatile List<NodeHeap> fullOthers = List.of();

    public void groupsTake(long bytes) {
        groups = bytes;
    }

    public void transactionsTake(long bytes) {
        transactions = bytes;
    }

    /** A fenced broker copies nothing, and cannot report that its producers have expired, so it is never full. */
    public void follow(ClusterImage image, int brokerId) {
        own = NodeHeap.ofBroker(image, brokerId);
        fullOthers = NodeHeap.all(image).stream()
                .filter(heap -> heap.isBroker()
                        && heap.id() != brokerId
                        && heap.clients() >= heap.limitOfClients(true)
                        && !image.broker(heap.id()).fenced())
                .toList();
    }

    public long bytes() {
        return groups + transactions + producers.get() * ClientLimit.PRODUCERS.bytes();
    }

    /** True if the controllers must learn {@link #bytes}, after {@link #follow} with that image. */
    public boolean needsReport(ClusterImage image) {
        return image.level() >= MetadataLevel.NODE_FILES && now().differsFrom(own);
    }

    /** Returns the bytes that are left for new clients, or with the reserve for those that are there. */
    public long room(boolean withReserve) {
        return own.limitOfClients(withReserve) - bytes();
    }

    boolean isNearlyFull() {
        return ClientLimit.isNear(bytes(), own.limitOfClients(false));
    }

    /** Returns the heap of one of these brokers that has used up its reserve, or null. Allocates nothing until one has. */
    NodeHeap fullAmong(List<Integer> brokers) {
        if (room(true) <= 0) {
            return now();
        }
        List<NodeHeap> full = fullOthers;
        return full.isEmpty()
                ? null
                : full.stream()
                        .filter(heap -> brokers.contains(heap.id()))
                        .findFirst()
                        .orElse(null);
    }

    public NodeHeap now() {
        return own.withClients(bytes());
    }
}
