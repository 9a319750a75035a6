package io.tidemark.tools.log;

import io.tidemark.broker.storage.log.PartitionFiles;

/**
 * The files of one replica.
 *
 * @param broker the name of the broker, or the folder if no broker is known
 * @param partition the name of the partition's folder
 */
record ReplicaFiles(String broker, String partition, PartitionFiles files) {
    @Override
    public String toString() {
        return partition + " of " + broker;
    }
}
