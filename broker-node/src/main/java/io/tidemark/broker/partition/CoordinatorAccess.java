package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReadVerdict;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Gives a coordinator access to the partition that stores its state. It can append, read beyond the high
 * watermark and follow the high watermark, but only in the leader epoch in which it was loaded. Called on the partition
 * loop only.
 */
public final class CoordinatorAccess {
    private static final short ACKS_WRITTEN = 1;

    private record Listening(BooleanSupplier lasts, MarkListener listener) {}

    private final OpenPartition partition;
    private final ClientWrites writes;
    private final DamageWatch damage;
    private final List<Listening> listeners = new ArrayList<>(0);

    /** The leader epoch of a load that has not read to the end yet; -1 if there is none. */
    private int loadsIn = -1;

    CoordinatorAccess(OpenPartition partition, ClientWrites writes, DamageWatch damage) {
        this.partition = partition;
        this.writes = writes;
        this.damage = damage;
    }

    /**
     * Appends one batch if this broker leads the partition in that epoch and the ISR has at least min ISR members (as
     * with acks=all, R5.3). Answers as soon as the batch is written: the coordinator follows the high watermark itself.
     */
    public void append(ClientBatch batch, int leaderEpoch) {
        partition.work().add(new Append(partition, writes, batch, ACKS_WRITTEN, Long.MAX_VALUE, leaderEpoch));
    }

    /**
     * T0.1: appends a batch whose records the coordinator has applied already. Only the end of the leader epoch prevents
     * that, and the coordinator's {@link MarkListener} is retired then.
     *
     * @param baseOffset the end of the log; the partition fails if it is not
     */
    public void appendDecided(ByteBuffer batch, long baseOffset, int leaderEpoch) {
        OwnBatch own = new OwnBatch(batch, baseOffset, error -> {});
        short acks = ReplicaEvent.ProduceRequested.ACKS_NOBODY;
        partition.work().add(new Append(partition, writes, own, acks, Long.MAX_VALUE, leaderEpoch) {
            @Override
            ErrorCode refusal() {
                return partition.leadsIn(leaderEpoch) ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
        });
    }

    /**
     * Reads up to the log end offset, beyond the high watermark, so that the coordinator can load its state. An offset
     * below the log start offset is raised to it. Refuses with NOT_LEADER_OR_FOLLOWER unless this broker leads in that
     * epoch.
     */
    public void read(int leaderEpoch, long offset, int maxBytes, ReadSink sink) {
        partition
                .work()
                .run(
                        () -> {
                            if (partition.leadsIn(leaderEpoch)) {
                                read(offset, maxBytes, sink);
                            } else {
                                sink.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, -1, -1);
                            }
                        },
                        () -> sink.refused(ErrorCode.KAFKA_STORAGE_ERROR, -1, -1));
    }

    private void read(long offset, int maxBytes, ReadSink sink) {
        Replica replica = partition.replica();
        long mark = replica.highWatermark();
        long end = partition.log().logEndOffset();
        long from = Math.max(offset, replica.logStart());
        loadsIn = from < end ? replica.state().leaderEpoch() : -1;
        partition
                .work()
                .add(new Read(
                        partition,
                        damage,
                        from,
                        maxBytes,
                        sink,
                        new ReadVerdict.Allowed(end, mark, mark, replica.logStart(), false)));
    }

    /** True during a load, which may have read a value or a pending offset and not yet its tombstone or marker. */
    boolean loading() {
        return partition.leadsIn(loadsIn);
    }

    // ---- high watermark ----

    /**
     * Passes the current high watermark and each later one to the listener until the epoch ends. If this broker does
     * not lead in that epoch, the listener is retired at once.
     */
    public void addMarkListener(int leaderEpoch, MarkListener listener) {
        add(() -> partition.leadsIn(leaderEpoch), listener);
    }

    /** Like {@link #addMarkListener}, but the listener stays through later epochs while this broker {@link #leadsSince}. */
    public void addLastingListener(int leaderEpoch, MarkListener listener) {
        add(() -> leadsSince(leaderEpoch), listener);
    }

    /** Q3.11: true if this broker has led the partition without a break since that epoch, and its topic is not deleted. */
    public boolean leadsSince(int leaderEpoch) {
        Replica replica = partition.replica();
        return replica.leads() && replica.state().hasSameLeaderSince(leaderEpoch) && !partition.hidden();
    }

    private void add(BooleanSupplier lasts, MarkListener listener) {
        partition
                .work()
                .run(
                        () -> {
                            if (lasts.getAsBoolean()) {
                                listeners.add(new Listening(lasts, listener));
                                listener.reached(partition.replica().highWatermark());
                            } else {
                                listener.retired();
                            }
                        },
                        listener::retired);
    }

    /**
     * Removes the listener without a call of {@link MarkListener#retired}. The removal waits for earlier work: until it
     * has run, for example while the partition is paused, the listener can still be called.
     */
    public void removeMarkListener(MarkListener listener) {
        partition.work().run(() -> listeners.removeIf(one -> one.listener() == listener));
    }

    /**
     * Retires the listeners whose time is over. Called after each event and before its effects are carried out, so
     * that none of them receives a high watermark of a later epoch.
     */
    void retireMarkListeners() {
        if (listeners.isEmpty()) {
            return;
        }
        for (Listening one : List.copyOf(listeners)) {
            if (partition.work().stopped() || !one.lasts().getAsBoolean()) {
                listeners.remove(one);
                one.listener().retired();
            }
        }
    }

    void markMoved(long highWatermark) {
        if (!listeners.isEmpty()) {
            List.copyOf(listeners).forEach(one -> one.listener().reached(highWatermark));
        }
    }
}
