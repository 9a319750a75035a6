package io.tidemark.broker.partition;

import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.controllers.FailedPartitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogStore;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * What all partitions of a broker share outside their loops.
 *
 * @param readers runs long work that reads no log
 */
public record PartitionPorts(
        LogDirectories directories,
        Executor readers,
        AlterPartitionSender alter,
        FailedPartitions failures,
        ReplicationQuotas quotas,
        ProducerRoom producers) {
    /** For a broker with one directory. */
    public PartitionPorts(
            Executor blocking, Executor readers, AlterPartitionSender alter, LogStore logs, FailedPartitions failures) {
        this(
                new LogDirectories(
                        List.of(new LogDirectory(
                                logs, new LogDirectory.Workers(blocking, blocking, blocking, readers))),
                        false),
                readers,
                alter,
                failures,
                new ReplicationQuotas(),
                new ProducerRoom());
    }
}
