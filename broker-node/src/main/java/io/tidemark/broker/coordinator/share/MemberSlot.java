package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.Demand;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;

/**
 * Links one share session to one partition, which may run on different loops. The session passes its slot to
 * {@link Queues} to acquire records. A slot that has got none waits in the partition's line of members, and costs
 * nothing until the partition calls its {@link Owner}.
 */
public final class MemberSlot {
    /** A share session. Its methods may be called on any thread. */
    public interface Owner {
        String group();

        String member();

        /** The client id and the address, for people. */
        String client();

        boolean isOver();

        /** True if the session is over, and no other of its member has taken its place (Q4.11). */
        boolean givesBack();

        /**
         * There may be records or an error for the slot. The partition serves nobody else until the owner has called
         * {@link Queues#take} or {@link Queues#pass}, in a later task.
         */
        void called(MemberSlot slot);
    }

    /**
     * A request for records from one partition.
     *
     * @param minBytes fewer new bytes at the end of the log are left there
     * @param allowance the client's quotas, which are charged for the time of the read
     * @param alone true if the session has no other partition that a wait for this one would hold up
     */
    public record Order(Demand demand, int maxBytes, int minBytes, Allowance allowance, boolean alone) {
        public Order with(Demand otherDemand, int otherMaxBytes) {
            return new Order(otherDemand, otherMaxBytes, minBytes, allowance, alone);
        }
    }

    /**
     * The outcome of an order.
     *
     * @param slices the batches with the acquired records; the receiver releases them
     * @param tooFewBytes the bytes that were left because of the order's minimum
     */
    public record Served(ErrorCode error, List<Run> ranges, List<FileSlice> slices, int tooFewBytes) {
        static final Served NOTHING = refused(ErrorCode.NONE);

        static Served refused(ErrorCode error) {
            return new Served(error, List.of(), List.of(), 0);
        }
    }

    private final Owner owner;
    private final PartitionId partition;

    /** True while the slot may get records. Written on the partition loop only. */
    private volatile boolean admitted;

    /** True from {@link #dismiss} until the next order has got its error. Used on the partition loop only. */
    private boolean dismissed;

    /** True from {@link #passesOver} until the pause ends. Used on the partition loop only. */
    private boolean awaitsResumption;
    /** True from then until the next order. Used on the partition loop only. */
    private boolean resumed;

    public MemberSlot(Owner owner, PartitionId partition) {
        this.owner = owner;
        this.partition = partition;
    }

    Owner owner() {
        return owner;
    }

    String member() {
        return owner.member();
    }

    public PartitionId partition() {
        return partition;
    }

    /** True once the partition's state is loaded, so that an empty answer means that there are no records. */
    public boolean isAdmitted() {
        return admitted;
    }

    void admit() {
        admitted = true;
    }

    /**
     * The share partition has ended (Q3.7). The next order gets an error, and the one after it loads the state again.
     */
    void dismiss() {
        admitted = false;
        dismissed = true;
        owner.called(this);
    }

    /**
     * Returns true if an order gets nothing because the partition is paused. The owner is called when the pause ends,
     * and its next order waits, so that frequent pauses do not starve the partition (Q5.12).
     */
    boolean passesOver(PartitionHost host) {
        if (!awaitsResumption && !resumed && host != null && host.paused() && !host.failed()) {
            awaitsResumption = true;
            host.afterPause(() -> {
                awaitsResumption = false;
                resumed = true;
                owner.called(this);
            });
        }
        resumed = false;
        return awaitsResumption;
    }

    boolean takeDismissal() {
        boolean was = dismissed;
        dismissed = false;
        return was;
    }
}
