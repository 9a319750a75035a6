package io.tidemark.broker.explore;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.List;

/**
 * A stopped broker, and what it will find when it starts.
 *
 * @param epoch of the incarnation that ended
 * @param doubted true if the log ends below what its checkpoints say
 */
record Down(int id, long epoch, RecordLog log, long mark, Evidence evidence, boolean doubted) {
    /** Evidence that the log is unchanged since the process ended (B1). */
    enum Evidence {
        /** The marker of a clean shutdown. */
        STOPPED,
        /** The kernel's boot is the same, or only synced records counted; and recovery cut none of those. */
        SAME_BOOT,
        NONE
    }

    /**
     * True if the broker will notice at its start that the log was truncated here. A clean shutdown stores the log end
     * offset.
     */
    boolean noticesCutAt(int end) {
        return evidence == Evidence.STOPPED ? end < log.end() : evidence == Evidence.SAME_BOOT && end < mark;
    }

    Down cutAt(int end) {
        return new Down(id, epoch, log.cut(end), mark, evidence, true);
    }

    RegisterBroker registration(BrokerState registered, PartitionId partition) {
        return Images.registration(
                id,
                "after-" + registered.epoch(),
                evidence == Evidence.STOPPED ? epoch : -1,
                evidence == Evidence.NONE ? "boot-after-" + epoch : registered.bootEvidence(),
                List.of(new ReplicaReport(id, partition, 0, log.end(), log.epochs())),
                new DirectoryState(epoch, doubted ? List.of(Images.LOG) : List.of()));
    }
}
