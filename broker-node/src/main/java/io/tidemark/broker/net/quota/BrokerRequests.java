package io.tidemark.broker.net.quota;

import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Recognises the requests that brokers send to each other (U5.6). */
final class BrokerRequests {
    /** From this version on only brokers send AddPartitionsToTxn. */
    private static final short ADD_PARTITIONS_OF_BROKERS = 4;

    private BrokerRequests() {}

    /** True if the request has the form of a broker's. Any client can send such a request. */
    static boolean includes(AbstractRequest request) {
        if (request instanceof FetchRequest fetch) {
            // The repair of a damaged segment reads from other replicas as a debugging consumer.
            return fetch.isFromFollower() || fetch.replicaId() == FetchRequest.DEBUGGING_CONSUMER_ID;
        } else if (request instanceof ListOffsetsRequest offsets) {
            return offsets.replicaId() >= 0;
        } else if (request instanceof AddPartitionsToTxnRequest) {
            return request.version() >= ADD_PARTITIONS_OF_BROKERS;
        }
        return switch (request.apiKey()) {
            case WRITE_TXN_MARKERS,
                    ENVELOPE,
                    INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY -> true;
            default -> false;
        };
    }
}
