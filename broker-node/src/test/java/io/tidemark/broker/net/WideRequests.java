package io.tidemark.broker.net;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Builds Produce and Fetch requests that name many partitions or topics, for tests of large requests. */
final class WideRequests {
    static final String TOPIC = "wide";

    private WideRequests() {}

    /** Has no row for a partition whose batch is null. */
    static ProduceRequestData produce(int acks, int partitions, IntFunction<MemoryRecords> batches) {
        List<PartitionProduceData> rows = IntStream.range(0, partitions)
                .mapToObj(i -> new PartitionProduceData().setIndex(i).setRecords(batches.apply(i)))
                .filter(row -> row.records() != null)
                .toList();
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) acks).setTimeoutMs(60_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData().setName(TOPIC).setPartitionData(rows));
        return request;
    }

    /** Asks for up to a kilobyte of each partition, without a session. */
    static FetchRequestData fetch(int partitions, long offset) {
        List<FetchRequestData.FetchPartition> rows = IntStream.range(0, partitions)
                .mapToObj(i -> new FetchRequestData.FetchPartition()
                        .setPartition(i)
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(1 << 10))
                .toList();
        return new FetchRequestData()
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(TOPIC).setPartitions(rows)));
    }

    /** Asks for the first partition of that many topics. */
    static FetchRequestData fetchOfTopics(int count, IntFunction<String> names) {
        return new FetchRequestData()
                .setTopics(IntStream.range(0, count)
                        .mapToObj(i -> new FetchRequestData.FetchTopic()
                                .setTopic(names.apply(i))
                                .setPartitions(List.of(new FetchRequestData.FetchPartition())))
                        .toList());
    }

    /** Returns one of 8,192 names with the same hash code, which "Aa" and "BB" have. */
    static String colliding(int number) {
        return Integer.toBinaryString(1 << 13 | number).replace("0", "Aa").replace("1", "BB");
    }
}
