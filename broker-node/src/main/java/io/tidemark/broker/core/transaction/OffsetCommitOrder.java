package io.tidemark.broker.core.transaction;

import java.util.HashMap;
import java.util.Map;

/**
 * T5.6: keeps a delayed offset commit of an old client out of its next transaction, which has the same epoch. Offset
 * commits have no sequence numbers, so a group coordinator applies the {@link ConnectionOrder} to them. One object
 * serves one partition of {@code __consumer_offsets} in one leader epoch. Not thread-safe.
 */
public final class OffsetCommitOrder {
    static final int MOST_PRODUCERS = 10_000;

    private final Map<Producer, ConnectionOrder> orders = new HashMap<>();

    /** This connection and all older ones may hold a request whose retry this object has not seen, or has forgotten. */
    private long newestInDoubt;

    private long newestSeen;

    /** @param newestConnection the newest connection to this broker at the election */
    public OffsetCommitOrder(long newestConnection) {
        this.newestInDoubt = newestConnection;
        this.newestSeen = newestConnection;
    }

    /** Notes an offset commit of an old client. Returns true if it must be refused with an error that is retried. */
    public boolean isLate(Producer producer, long connection) {
        if (orders.size() == MOST_PRODUCERS && !orders.containsKey(producer)) {
            // This costs each producer one retry, as an election does.
            orders.clear();
            newestInDoubt = newestSeen;
        }
        newestSeen = Math.max(newestSeen, connection);
        ConnectionOrder order =
                orders.getOrDefault(producer, ConnectionOrder.UNUSED).after(connection, newestInDoubt);
        orders.put(producer, order);
        return order.current() != connection;
    }
}
