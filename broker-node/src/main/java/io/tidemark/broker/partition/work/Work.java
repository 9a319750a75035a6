package io.tidemark.broker.partition.work;

import io.tidemark.broker.core.replica.ReplicaEvent;
import java.io.IOException;

/**
 * A piece of work for one partition, run by {@link WorkOrder} when its turn comes. Work that comes with every request
 * is a named class instead of a lambda: if the JVM runs without its slow compiler (C2), each capturing lambda costs a
 * call into the JVM.
 */
public abstract class Work {
    /** True if all batches staged in the log must be written before this work runs. */
    public boolean afterWrite() {
        return false;
    }

    /** Does the work. Returns an event for the replica, or null. */
    public abstract ReplicaEvent run() throws IOException;

    /**
     * Called after {@link #run}, when everything that followed from it is done, or the partition has failed in between.
     */
    public void end() {}

    /**
     * Called instead of {@link #run} if the partition has stopped, and instead of {@link #end} if {@link #run} has
     * thrown.
     */
    public void refuse() {}

    /** The offset that this work reads from the log; -1 if it reads none. */
    public long readsAt() {
        return -1;
    }
}
