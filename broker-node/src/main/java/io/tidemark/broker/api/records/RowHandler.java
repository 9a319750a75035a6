package io.tidemark.broker.api.records;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;

/** Handles one kind of Produce request. A row is the part of a request for one partition. */
sealed interface RowHandler permits BatchHandler, CopyHandler {
    /** Returns the error for all partitions of the request, or NONE (X12). */
    Errors refusal(ProduceRequest request, Rights rights);

    /** Returns the topic that the request names; null if it does not exist. */
    TopicState topic(ProduceRequestData.TopicProduceData asked, TopicLookup names);

    /** Returns the error for all partitions of one topic, or NONE. {@code topic} is null if it does not exist. */
    Errors refusal(ProduceRequestData.TopicProduceData asked, TopicState topic, Call call, ProduceRequest request);

    /** Passes the batches of one row to the loop of their partition, which enters the outcome in {@code row}. */
    void pass(
            TopicState topic,
            ProduceRequestData.PartitionProduceData data,
            ProduceResponseData.PartitionProduceResponse row,
            ProduceAnswer answer,
            long deadlineMs);
}
