package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.ElectLeaders;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Rows.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the elections that a client requests, partition by partition (R7.70). An unclean election by request needs no
 * configuration.
 */
final class RequestedElections {
    private RequestedElections() {}

    static Decision decide(ClusterImage image, ElectLeaders command, OutOfService outOfService) {
        List<MetadataRecord> records = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        Set<PartitionId> seen = new HashSet<>();
        for (PartitionId id : command.partitions()) {
            PartitionState state = image.partition(id);
            if (!seen.add(id)) {
                rows.add(new Row(ErrorCode.INVALID_REQUEST, "the request names the partition twice"));
            } else if (state == null) {
                rows.add(new Row(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the partition does not exist"));
            } else if (command.unclean() ? state.hasLeader() : prefers(state, state.leader())) {
                rows.add(new Row(
                        ErrorCode.ELECTION_NOT_NEEDED, "the partition already has a leader, broker " + state.leader()));
            } else {
                Optional<PartitionChanged> change = new PartitionChange(
                                state, PartitionMoves.acceptable(image, outOfService, state))
                        .mode(command.unclean() ? LeaderElection.Mode.AGGRESSIVE : LeaderElection.Mode.PREFERRED)
                        .build();
                change.ifPresent(records::add);
                rows.add(change.isPresent() ? Row.DONE : nobody(command.unclean()));
            }
        }
        return Decision.of(records, new QuorumReply.Rows(rows), Causes.client("ElectLeaders", command.client()));
    }

    private static boolean prefers(PartitionState state, int leader) {
        return state.replicas().get(0) == leader;
    }

    private static Row nobody(boolean unclean) {
        return unclean
                ? new Row(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, "no replica of the partition is live")
                : new Row(
                        ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
                        "the preferred replica of the partition is not live or not in sync");
    }
}
