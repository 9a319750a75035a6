package io.tidemark.broker.api.share;

import io.tidemark.broker.api.ClusterView;
import io.tidemark.broker.api.CurrentLeader;
import io.tidemark.broker.api.SegmentRegion;
import io.tidemark.broker.coordinator.share.MemberSlot;
import io.tidemark.broker.core.share.Run;
import io.tidemark.model.metadata.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/**
 * Builds the response to a ShareFetch or ShareAcknowledge request. A {@link ShareCall} fills in one row for each
 * partition, on the session's loop. The answer owns the records in its rows.
 */
final class ShareAnswer {
    private final Map<ShareName, PartitionData> rows = new TreeMap<>();
    private int records;
    private int bytes;

    int records() {
        return records;
    }

    int bytes() {
        return bytes;
    }

    /** Adds an empty row unless there is one. */
    PartitionData row(ShareName name) {
        return rows.computeIfAbsent(
                name,
                first -> new PartitionData().setPartitionIndex(name.partition()).setRecords(MemoryRecords.EMPTY));
    }

    void acknowledged(ShareName name, Errors error, String message) {
        row(name).setAcknowledgeErrorCode(error.code()).setAcknowledgeErrorMessage(message);
    }

    void refused(ShareName name, Errors error) {
        row(name).setErrorCode(error.code()).setErrorMessage(error.message());
    }

    /** Called at most once for a partition. */
    void acquired(ShareName name, MemberSlot.Served served) {
        PartitionData row = row(name).setRecords(SegmentRegion.records(served.slices()));
        bytes += row.records().sizeInBytes();
        for (Run range : served.ranges()) {
            records += (int) range.size();
            row.acquiredRecords()
                    .add(new ShareFetchResponseData.AcquiredRecords()
                            .setFirstOffset(range.first())
                            .setLastOffset(range.last())
                            .setDeliveryCount((short) range.deliveries()));
        }
    }

    ShareFetchResponse toFetch(ClusterView view, int lockMs) {
        List<Node> leaders = nameLeaders(view);
        return ShareFetchResponse.of(Errors.NONE, 0, keyed(row -> row), leaders, lockMs);
    }

    ShareAcknowledgeResponse toAcknowledge(ClusterView view, int lockMs) {
        List<Node> leaders = nameLeaders(view);
        return ShareAcknowledgeResponse.of(Errors.NONE, 0, keyed(ShareAnswer::acknowledgeRow), leaders, lockMs);
    }

    private static ShareAcknowledgeResponseData.PartitionData acknowledgeRow(PartitionData row) {
        return new ShareAcknowledgeResponseData.PartitionData()
                .setPartitionIndex(row.partitionIndex())
                .setErrorCode(row.acknowledgeErrorCode())
                .setErrorMessage(row.acknowledgeErrorMessage())
                .setCurrentLeader(new ShareAcknowledgeResponseData.LeaderIdAndEpoch()
                        .setLeaderId(row.currentLeader().leaderId())
                        .setLeaderEpoch(row.currentLeader().leaderEpoch()));
    }

    private <R> LinkedHashMap<TopicIdPartition, R> keyed(Function<PartitionData, R> form) {
        LinkedHashMap<TopicIdPartition, R> keyed = new LinkedHashMap<>();
        rows.forEach(
                (name, row) -> keyed.put(new TopicIdPartition(name.topic(), name.partition(), null), form.apply(row)));
        return keyed;
    }

    /** Enters the leaders into the rows that were sent to the wrong broker, and returns their addresses (Q5.9). */
    private List<Node> nameLeaders(ClusterView view) {
        Map<Integer, Node> leaders = new TreeMap<>();
        rows.forEach((name, row) -> {
            // The protocol's default is 0, which clients would take for a broker.
            row.currentLeader().setLeaderId(ClusterView.NO_BROKER).setLeaderEpoch(-1);
            boolean due = CurrentLeader.goesWith(row.errorCode()) || CurrentLeader.goesWith(row.acknowledgeErrorCode());
            CurrentLeader leader =
                    due ? CurrentLeader.of(view.image().partition(name.id()), view.image(), view.listener()) : null;
            if (leader != null) {
                Endpoint endpoint = leader.endpoint();
                row.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
                leaders.put(leader.id(), new Node(leader.id(), endpoint.host(), endpoint.port(), leader.rack()));
            }
        });
        return List.copyOf(leaders.values());
    }
}
