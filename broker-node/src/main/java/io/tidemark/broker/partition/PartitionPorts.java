package io.tidemark.broker.partition;

import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.controllers.FailedPartitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.scrub.ReadErrors;
import java.util.concurrent.Executor;

/**
 * What all partitions of a broker share outside their loops.
 *
 * @param blocking runs the blocking work that a partition pauses for
 * @param flushes runs the syncs that nothing waits for
 * @param syncs runs the syncs that acknowledgements wait for
 * @param readers runs disk reads during which the partition continues
 */
public record PartitionPorts(
        Executor blocking,
        Executor flushes,
        Executor syncs,
        Executor readers,
        AlterPartitionSender alter,
        LogStore logs,
        FailedPartitions failures,
        ReplicationQuotas quotas,
        ReadErrors readErrors) {
    public PartitionPorts(
            Executor blocking, Executor readers, AlterPartitionSender alter, LogStore logs, FailedPartitions failures) {
        this(blocking, blocking, blocking, readers, alter, logs, failures, new ReplicationQuotas(), new ReadErrors());
    }
}
