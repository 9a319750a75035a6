package io.tidemark.junit;

/**
 * The Kafka requests into which a test can inject a fault, with {@link TidemarkCluster#failNext} or
 * {@link TidemarkCluster#loseNextResponse}. The names are those of the protocol.
 */
public enum Api {
    PRODUCE,
    FETCH,
    LIST_OFFSETS,
    METADATA,
    OFFSET_COMMIT,
    OFFSET_FETCH,
    FIND_COORDINATOR,
    JOIN_GROUP,
    HEARTBEAT,
    LEAVE_GROUP,
    SYNC_GROUP,
    CONSUMER_GROUP_HEARTBEAT,
    INIT_PRODUCER_ID,
    ADD_PARTITIONS_TO_TXN,
    ADD_OFFSETS_TO_TXN,
    TXN_OFFSET_COMMIT,
    END_TXN,
    CREATE_TOPICS,
    DELETE_TOPICS,
    STREAMS_GROUP_HEARTBEAT,
    SHARE_GROUP_HEARTBEAT,
    SHARE_FETCH,
    SHARE_ACKNOWLEDGE
}
