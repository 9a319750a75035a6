package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.metadata.ClusterImage;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Time;

/** Registers the APIs that write, read, find and delete records, and those about producers. */
public final class RecordApis {
    private RecordApis() {}

    /**
     * Registers the APIs whose requests are handled by partitions.
     *
     * @param image returns the image that this broker has applied
     */
    public static ApiDispatcher.Builder register(
            ApiDispatcher.Builder apis,
            Supplier<ClusterImage> image,
            Partitions partitions,
            FetchHandler fetches,
            Time time) {
        return apis.register(
                        ApiKeys.PRODUCE,
                        new LoopBoundHandler(image, partitions, new ProduceHandler(image, partitions, time)))
                .register(ApiKeys.FETCH, new LoopBoundHandler(image, partitions, fetches))
                .register(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(image, partitions))
                .register(ApiKeys.DELETE_RECORDS, new DeleteRecordsHandler(image, partitions))
                .register(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(image, partitions))
                .register(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new EpochEndHandler(image, partitions));
    }
}
