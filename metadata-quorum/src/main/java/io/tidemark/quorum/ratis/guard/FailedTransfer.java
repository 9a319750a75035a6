package io.tidemark.quorum.ratis.guard;

import java.lang.reflect.Field;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;

/**
 * Ends a transfer of the leadership that has failed at its first step. Ratis answers the request then, but keeps the transfer
 * without a timeout, and so refuses every command for as long as it leads. It has no method for this, so this class uses
 * private members.
 */
final class FailedTransfer {
    private static final String RATIS = "org.apache.ratis.server.impl.";
    private static final Field TRANSFER = field("RaftServerImpl", "transferLeadership");
    private static final Field PENDING = field("TransferLeadership", "pending");
    private static final Field ANSWER = field("TransferLeadership$PendingRequest", "replyFuture");

    private FailedTransfer() {}

    private static Field field(String type, String name) {
        try {
            Field field = Class.forName(RATIS + type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis has another " + type + "; adapt FailedTransfer", e);
        }
    }

    /** Forgets a transfer that has its answer already. On every other path, Ratis forgets a transfer before it answers. */
    @SuppressWarnings("unchecked")
    static void forget(RaftServer.Division division) {
        try {
            AtomicReference<Object> pending = (AtomicReference<Object>) PENDING.get(TRANSFER.get(division));
            Object transfer = pending.get();
            if (transfer != null && ((Future<?>) ANSWER.get(transfer)).isDone()) {
                pending.compareAndSet(transfer, null);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
