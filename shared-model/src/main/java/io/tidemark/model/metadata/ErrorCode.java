package io.tidemark.model.metadata;

/**
 * The errors of brokers and controllers, with the names and numbers of the Kafka protocol. {@link #VOID_ENTRY} and
 * {@link #UNFINISHED} are Tidemark's own and are never sent to a client.
 */
public enum ErrorCode {
    NONE(0),
    /** Also stands for every error of another broker that is not listed here. */
    UNKNOWN_SERVER_ERROR(-1),
    /** The entry took no effect, because it was decided on a state that never existed. Submit the command again. */
    VOID_ENTRY(-100),
    /** The work is too large for one entry, and only a part of it is done. Submit the command again for the rest. */
    UNFINISHED(-101),
    OFFSET_OUT_OF_RANGE(1),
    /** The requested records are damaged on the leader's disk. */
    CORRUPT_MESSAGE(2),
    UNKNOWN_TOPIC_OR_PARTITION(3),
    NOT_LEADER_OR_FOLLOWER(6),
    REQUEST_TIMED_OUT(7),
    COORDINATOR_LOAD_IN_PROGRESS(14),
    COORDINATOR_NOT_AVAILABLE(15),
    NOT_COORDINATOR(16),
    INVALID_TOPIC_EXCEPTION(17),
    NOT_ENOUGH_REPLICAS(19),
    NOT_ENOUGH_REPLICAS_AFTER_APPEND(20),
    CLUSTER_AUTHORIZATION_FAILED(31),
    UNSUPPORTED_SASL_MECHANISM(33),
    UNSUPPORTED_VERSION(35),
    TOPIC_ALREADY_EXISTS(36),
    INVALID_PARTITIONS(37),
    INVALID_REPLICATION_FACTOR(38),
    INVALID_REPLICA_ASSIGNMENT(39),
    INVALID_CONFIG(40),
    NOT_CONTROLLER(41),
    INVALID_REQUEST(42),
    POLICY_VIOLATION(44),
    OUT_OF_ORDER_SEQUENCE_NUMBER(45),
    INVALID_PRODUCER_EPOCH(47),
    INVALID_TXN_STATE(48),
    INVALID_PRODUCER_ID_MAPPING(49),
    INVALID_TRANSACTION_TIMEOUT(50),
    CONCURRENT_TRANSACTIONS(51),
    TRANSACTION_COORDINATOR_FENCED(52),
    KAFKA_STORAGE_ERROR(56),
    TOPIC_DELETION_DISABLED(73),
    FENCED_LEADER_EPOCH(74),
    UNKNOWN_LEADER_EPOCH(75),
    STALE_BROKER_EPOCH(77),
    OFFSET_NOT_AVAILABLE(78),
    PREFERRED_LEADER_NOT_AVAILABLE(80),
    ELIGIBLE_LEADERS_NOT_AVAILABLE(83),
    ELECTION_NOT_NEEDED(84),
    NO_REASSIGNMENT_IN_PROGRESS(85),
    PRODUCER_FENCED(90),
    RESOURCE_NOT_FOUND(91),
    DUPLICATE_RESOURCE(92),
    UNACCEPTABLE_CREDENTIAL(93),
    INVALID_UPDATE_VERSION(95),
    UNKNOWN_TOPIC_ID(100),
    DUPLICATE_BROKER_REGISTRATION(101),
    BROKER_ID_NOT_REGISTERED(102),
    INCONSISTENT_TOPIC_ID(103),
    INCONSISTENT_CLUSTER_ID(104),
    INELIGIBLE_REPLICA(107),
    NEW_LEADER_ELECTED(108),
    /** A follower has asked for records that the leader has only in the cold tier. */
    OFFSET_MOVED_TO_TIERED_STORAGE(109),
    INVALID_REGISTRATION(119),
    TRANSACTION_ABORTABLE(120),
    INVALID_RECORD_STATE(121);

    private static final ErrorCode[] ALL = values();

    private final short code;

    ErrorCode(int code) {
        this.code = (short) code;
    }

    /** The number in messages between nodes and in the metadata log. */
    public short code() {
        return code;
    }

    /**
     * The number in responses to clients. {@link #VOID_ENTRY} means that all retries failed, {@link #UNFINISHED} that
     * the work did not finish in time. For the client both are requests without a result: {@link #REQUEST_TIMED_OUT}.
     */
    public short clientCode() {
        return this == VOID_ENTRY || this == UNFINISHED ? REQUEST_TIMED_OUT.code : code;
    }

    /**
     * Returns the error with that number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static ErrorCode of(int code) {
        ErrorCode known = find(code);
        if (known == null) {
            throw new IllegalArgumentException("unknown error code " + code);
        }
        return known;
    }

    /** Returns the error that another broker answered with, {@link #UNKNOWN_SERVER_ERROR} if it is not listed here. */
    public static ErrorCode answered(short code) {
        ErrorCode known = find(code);
        return known == null ? UNKNOWN_SERVER_ERROR : known;
    }

    private static ErrorCode find(int code) {
        for (ErrorCode value : ALL) {
            if (value.code == code) {
                return value;
            }
        }
        return null;
    }
}
