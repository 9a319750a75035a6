package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TopicSettings;

/** Applies a topic's new configuration to one partition. Called on the partition loop only. */
record SettingsChange(OpenPartition partition, LogSyncs syncs, TopicSettings newer) implements Runnable {
    /**
     * If other records count than before, the data directory records that first: after a loss of power it must not vouch for records
     * that were acknowledged unsynced (B16).
     */
    @Override
    public void run() {
        boolean synced = newer.log().disk().synced();
        LogStore logs = partition.directory().logs();
        if (logs.synced(partition.claim()) == synced) {
            apply();
        } else if (synced) {
            syncs.syncAll(() -> logs.synced(partition.claim(), true), this::apply);
        } else {
            // A sync in progress may go on.
            SegmentLog log = partition.log();
            partition.work().hold();
            partition
                    .work()
                    .elsewhere(
                            () -> {
                                log.storeDeferred();
                                logs.synced(partition.claim(), false);
                            },
                            this::apply)
                    .run();
        }
    }

    /** Returns null, because the replica needs no further event. */
    private ReplicaEvent apply() {
        if (newer.compacted()
                && !partition.settings().compacted()
                && partition.replica().state() != null) {
            partition
                    .loop()
                    .log(
                            partition.name(),
                            () -> "is compacted from now on, which also removes all records without a key");
        }
        partition.settings(newer);
        syncs.settingsChanged();
        return null;
    }
}
