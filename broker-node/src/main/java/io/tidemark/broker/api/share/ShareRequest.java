package io.tidemark.broker.api.share;

import io.tidemark.broker.api.RowLimit;
import io.tidemark.broker.api.ShareMembers;
import io.tidemark.broker.core.share.Acknowledgement;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;

/** The common form of a ShareFetch and a ShareAcknowledge request, checked as far as that needs no state (Q5.5). */
final class ShareRequest {
    static final int OPENING_EPOCH = 0;
    static final int CLOSING_EPOCH = -1;

    /** Far more than one member can have reason to send. Each takes heap, and time on a loop. */
    private static final int MOST_RANGES = 200_000;

    private static final Acknowledgement.Verdict[] VERDICTS = Acknowledgement.Verdict.values();

    /** One partition of the request. */
    static final class Row {
        final List<Acknowledgement> acknowledgements = new ArrayList<>(1);
        boolean malformed;

        boolean acknowledges() {
            return malformed || !acknowledgements.isEmpty();
        }
    }

    final String group;
    final String member;
    final int epoch;

    /** Null for ShareAcknowledge. */
    final ShareFetchRequestData fetch;

    /** Sorted, because a client could choose keys that collide in a hash table (X22). */
    final Map<ShareName, Row> rows = new TreeMap<>();

    /** The partitions that the client removes from its session. */
    final List<ShareName> forgotten = new ArrayList<>();

    private final boolean renews;
    /** The number of acknowledged ranges in all rows. */
    private int ranges;

    private ShareRequest(String group, String member, int epoch, boolean renews, ShareFetchRequestData fetch) {
        this.group = group;
        this.member = member;
        this.epoch = epoch;
        this.renews = renews;
        this.fetch = fetch;
    }

    static ShareRequest of(ShareFetchRequestData data) {
        ShareRequest request =
                new ShareRequest(data.groupId(), data.memberId(), data.shareSessionEpoch(), data.isRenewAck(), data);
        data.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    Row row = request.row(topic.topicId(), partition.partitionIndex());
                    partition
                            .acknowledgementBatches()
                            .forEach(batch -> request.add(
                                    row, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
                }));
        data.forgottenTopicsData()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> request.forgotten.add(new ShareName(topic.topicId(), partition))));
        return request;
    }

    static ShareRequest of(ShareAcknowledgeRequestData data) {
        ShareRequest request =
                new ShareRequest(data.groupId(), data.memberId(), data.shareSessionEpoch(), data.isRenewAck(), null);
        data.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    Row row = request.row(topic.topicId(), partition.partitionIndex());
                    partition
                            .acknowledgementBatches()
                            .forEach(batch -> request.add(
                                    row, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
                }));
        return request;
    }

    private Row row(Uuid topic, int partition) {
        return rows.computeIfAbsent(new ShareName(topic, partition), first -> new Row());
    }

    private void add(Row row, long first, long last, List<Byte> types) {
        long before = row.acknowledgements.isEmpty()
                ? -1
                : row.acknowledgements.getLast().last();
        row.malformed |= first <= before || last < first || types.size() != 1 && types.size() - 1 != last - first;
        int from = 0;
        for (int i = 0; i < types.size() && !row.malformed; i++) {
            byte type = types.get(i);
            boolean atEnd = i + 1 == types.size();
            if (!isAllowed(type) || ranges == MOST_RANGES) {
                row.malformed = true;
            } else if (atEnd || types.get(i + 1) != type) {
                row.acknowledgements.add(new Acknowledgement(first + from, atEnd ? last : first + i, VERDICTS[type]));
                ranges++;
                from = i + 1;
            }
        }
    }

    private boolean isAllowed(byte type) {
        return type >= 0 && type < VERDICTS.length && (renews || VERDICTS[type] != Acknowledgement.Verdict.RENEW);
    }

    /** True if the request asks for records. */
    boolean fetches() {
        return fetch != null && epoch != CLOSING_EPOCH && fetch.maxRecords() > 0;
    }

    /** Returns the reason why the whole request is invalid; null if it is not. */
    String problem(ClusterImage image) {
        if (group == null || group.isBlank()) {
            return "the group id is empty";
        } else if (RowLimit.tooMany(Math.max(rows.size(), forgotten.size()), image)) {
            return "the request names far more partitions than the cluster has";
        }
        return ShareMembers.problem(member).orElseGet(() -> fetch == null ? null : fetchProblem());
    }

    private String fetchProblem() {
        if (renews && (fetch.maxBytes() | fetch.minBytes() | fetch.maxRecords() | fetch.maxWaitMs()) != 0) {
            return "a request that renews locks needs 0 for MaxBytes, MinBytes, MaxRecords and MaxWaitMs";
        } else if (epoch == OPENING_EPOCH && rows.values().stream().anyMatch(Row::acknowledges)) {
            return "the request that opens a session cannot acknowledge records";
        }
        return fetch.shareAcquireMode() == 0 || fetch.shareAcquireMode() == 1
                ? null
                : "ShareAcquireMode must be 0 or 1";
    }
}
