package io.tidemark.tool.mirror.verify;

import com.google.common.collect.Maps;
import io.tidemark.common.client.Leaders;
import io.tidemark.node.StoreWaits;
import io.tidemark.tool.mirror.MirrorCluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/** Fetches the stored batches of one cluster up to the last stable offset, as a consumer without a session. */
public final class BatchFetcher {
    /** The newest version that Kafka 2.8 has. It names topics, so the request suits both clusters. */
    private static final short VERSION = 12;

    private static final int PARTITION_BYTES = 1 << 20;
    private static final int WAIT_MS = 500;

    private final MirrorCluster cluster;
    private final ToLongFunction<TopicPartition> logStart;

    /** Null before the first fetch, and after a failed one. */
    private Leaders leaders;

    /** @param logStart asks the cluster for a partition's log start offset */
    public BatchFetcher(MirrorCluster cluster, ToLongFunction<TopicPartition> logStart) {
        this.cluster = cluster;
        this.logStart = logStart;
    }

    /**
     * Leaves out the partitions that a quota holds back. Moves a comparison on if retention has passed it, and leaves
     * it out too.
     */
    Map<TopicPartition, FetchedBatches> fetch(
            List<PartitionComparison> wanted, ToLongFunction<PartitionComparison> offset) throws IOException {
        Leaders asked = leaders != null ? leaders : new Leaders(cluster.brokers(), cluster.topics());
        leaders = null;
        Map<TopicPartition, PartitionComparison> byName = Maps.uniqueIndex(wanted, one -> one.partition);
        Map<TopicPartition, FetchedBatches> found = new HashMap<>();
        for (AbstractResponse answer : asked.ask(
                byName.keySet(),
                share -> withStoreWaits(FetchRequest.Builder.forConsumer(
                                VERSION,
                                WAIT_MS,
                                1,
                                Maps.toMap(
                                        share,
                                        partition -> new FetchRequest.PartitionData(
                                                Uuid.ZERO_UUID,
                                                offset.applyAsLong(byName.get(partition)),
                                                FetchRequest.INVALID_LOG_START_OFFSET,
                                                PARTITION_BYTES,
                                                Optional.empty())))
                        .isolationLevel(IsolationLevel.READ_COMMITTED)))) {
            ((FetchResponse) answer).responseData(Map.of(), VERSION).forEach((partition, row) -> {
                PartitionComparison one = byName.get(partition);
                if (row.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                    one.skipTo(logStart.applyAsLong(partition));
                } else {
                    Leaders.check(partition, row.errorCode());
                    found.put(
                            partition,
                            FetchedBatches.of(
                                    row, offset.applyAsLong(one), wanted.size() == 1 && answer.throttleTimeMs() == 0));
                }
            });
        }
        leaders = asked;
        return found;
    }

    private static AbstractRequest.Builder<FetchRequest> withStoreWaits(FetchRequest.Builder plain) {
        return new AbstractRequest.Builder<>(ApiKeys.FETCH, VERSION) {
            @Override
            public FetchRequest build(short version) {
                FetchRequest request = plain.build(version);
                StoreWaits.askFor(request.data());
                return request;
            }
        };
    }
}
