package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TimestampLookup;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TopicState;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Handles ListOffsets: returns the first or last offset of a partition, or finds a record by timestamp (R3.22). */
public final class ListOffsetsHandler implements ApiHandler {
    /** From this version on the response contains a leader epoch. */
    private static final short LEADER_EPOCH_VERSION = 4;
    /** From this version on clients know OFFSET_NOT_AVAILABLE. */
    private static final short NOT_AVAILABLE_VERSION = 5;

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;

    public ListOffsetsHandler(Supplier<ClusterImage> image, Partitions partitions) {
        this.image = image;
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call) {
        ListOffsetsRequest request = (ListOffsetsRequest) call.body();
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        Gather gather = Gather.of(partitions, call, () -> call.respond(new ListOffsetsResponse(response)));
        PartitionRows partitionRows = new PartitionRows(partitions, gather);
        ClusterImage current = image.get();
        boolean foreign = ReplicaIds.isForeign(call, request.replicaId());
        boolean broker = request.replicaId() >= 0 && ReplicaIds.isBroker(call);
        for (ListOffsetsRequestData.ListOffsetsTopic topicRow : request.data().topics()) {
            boolean allowed = !foreign
                    && (broker || call.rights().may(AclOperation.DESCRIBE, ResourceType.TOPIC, topicRow.name()));
            TopicState topic =
                    !allowed ? null : broker ? current.anyTopic(topicRow.name()) : current.topic(topicRow.name());
            ListOffsetsResponseData.ListOffsetsTopicResponse rows =
                    new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(topicRow.name());
            response.topics().add(rows);
            for (ListOffsetsRequestData.ListOffsetsPartition asked : topicRow.partitions()) {
                Row row = new Row(request, asked, !broker, gather);
                rows.partitions().add(row.response);
                if (topic == null) {
                    row.error(TopicLookup.unknown(allowed));
                } else {
                    partitionRows.ask(topic, asked.partitionIndex(), row::error, row::ask);
                }
            }
        }
        gather.oneDone();
    }

    /** One partition of the request. */
    private static final class Row {
        private final ListOffsetsRequest request;
        private final ListOffsetsRequestData.ListOffsetsPartition asked;
        /** True unless the sender names a replica and has the right to (X8). */
        private final boolean fromClient;

        private final Gather gather;
        private final ListOffsetsResponseData.ListOffsetsPartitionResponse response;

        private Row(
                ListOffsetsRequest request,
                ListOffsetsRequestData.ListOffsetsPartition asked,
                boolean fromClient,
                Gather gather) {
            this.fromClient = fromClient;
            this.request = request;
            this.asked = asked;
            this.gather = gather;
            this.response = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                    .setPartitionIndex(asked.partitionIndex())
                    .setTimestamp(ListOffsetsResponse.UNKNOWN_TIMESTAMP)
                    .setOffset(ListOffsetsResponse.UNKNOWN_OFFSET);
        }

        private void ask(PartitionHost host) {
            long timestamp = asked.timestamp();
            OffsetQuery.Bound bound;
            if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
                bound = OffsetQuery.Bound.EARLIEST;
            } else if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
                bound = OffsetQuery.Bound.LATEST;
            } else {
                bound = OffsetQuery.Bound.LOOKUP;
            }
            boolean committed = request.isolationLevel() == IsolationLevel.READ_COMMITTED;
            host.reads().offset(new OffsetQuery(asked.currentLeaderEpoch(), bound, fromClient, committed), found -> {
                if (found.error() != ErrorCode.NONE) {
                    done(() -> error(Errors.forCode(found.error().clientCode())));
                } else if (timestamp <= ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP
                        && timestamp >= ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP) {
                    EpochAndOffset border = host.reads().borderOfTiers(timestamp);
                    done(() -> offset(ListOffsetsResponse.UNKNOWN_TIMESTAMP, border.offset(), border.epoch()));
                } else if (bound != OffsetQuery.Bound.LOOKUP) {
                    done(() -> offset(ListOffsetsResponse.UNKNOWN_TIMESTAMP, found.offset(), found.leaderEpoch()));
                } else {
                    lookUp(host, timestamp, found.offset());
                }
            });
        }

        private void lookUp(PartitionHost host, long timestamp, long limit) {
            boolean markBehind = fromClient && host.replica().role().markBehindEpochStart();
            if (timestamp < 0 && timestamp != ListOffsetsRequest.MAX_TIMESTAMP) {
                done(() -> error(Errors.UNSUPPORTED_VERSION));
                return;
            }
            host.reads()
                    .lookUp(
                            timestamp,
                            limit,
                            request.timeoutMs(),
                            (found, failure) -> done(() -> {
                                if (failure != ErrorCode.NONE) {
                                    error(Errors.forCode(failure.clientCode()));
                                } else if (found.isPresent()) {
                                    TimestampLookup.Found record = found.get();
                                    offset(record.timestamp(), record.offset(), record.epoch());
                                } else if (markBehind) {
                                    // A record below the previous leader's high watermark may still match (R3.22).
                                    error(Errors.OFFSET_NOT_AVAILABLE);
                                }
                            }));
        }

        private void done(Runnable fill) {
            gather.done(fill);
        }

        private void error(Errors error) {
            boolean known = error != Errors.OFFSET_NOT_AVAILABLE || request.version() >= NOT_AVAILABLE_VERSION;
            response.setErrorCode((known ? error : Errors.LEADER_NOT_AVAILABLE).code());
        }

        private void offset(long timestamp, long offset, int leaderEpoch) {
            response.setTimestamp(timestamp).setOffset(offset);
            if (request.version() >= LEADER_EPOCH_VERSION) {
                response.setLeaderEpoch(leaderEpoch);
            }
        }
    }
}
