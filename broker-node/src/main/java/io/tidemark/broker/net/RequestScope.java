package io.tidemark.broker.net;

import static io.tidemark.broker.net.RequestScope.Subject.ASSIGNMENTS;
import static io.tidemark.broker.net.RequestScope.Subject.CLUSTER;
import static io.tidemark.broker.net.RequestScope.Subject.DELETED_GROUPS;
import static io.tidemark.broker.net.RequestScope.Subject.MEMBERS;
import static io.tidemark.broker.net.RequestScope.Subject.OFFSETS;
import static io.tidemark.broker.net.RequestScope.Subject.PENDING_OFFSETS;
import static io.tidemark.broker.net.RequestScope.Subject.RECORDS;
import static io.tidemark.broker.net.RequestScope.Subject.SHOWN_ENDS;
import static io.tidemark.broker.net.RequestScope.Subject.TOPICS;
import static io.tidemark.broker.net.RequestScope.Subject.TRANSACTIONAL_WRITES;
import static io.tidemark.broker.net.RequestScope.Subject.TRANSACTIONS;
import static io.tidemark.broker.net.RequestScope.Subject.USERS;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * States what each kind of request changes, and which changes must be complete before it starts (R4.60). A subject is
 * not needed if a queue keeps the order anyway: that of a partition for Produce, that of the group coordinator for
 * commits and for changes of members.
 *
 * @param changes subjects whose change is certain to be visible only once the request is answered
 */
record RequestScope(List<Subject> changes, Set<Subject> needs) {
    /** A part of the cluster's state. Requests for different names do not affect each other. */
    enum Subject {
        /** ACLs, quotas, features and brokers. Every request depends on them. */
        CLUSTER(RequestNames.Kind.NONE),
        USERS(RequestNames.Kind.NONE),
        /** Topics with their partitions and leaders, and all configurations. */
        TOPICS(RequestNames.Kind.TOPIC),
        RECORDS(RequestNames.Kind.TOPIC),
        /** The high watermark in a waiting fetch. A later answer with a lower one makes the consumer's lag negative. */
        SHOWN_ENDS(RequestNames.Kind.TOPIC),
        MEMBERS(RequestNames.Kind.GROUP),
        /** A group accepts commits only when its assignment is stored. */
        ASSIGNMENTS(RequestNames.Kind.GROUP),
        DELETED_GROUPS(RequestNames.Kind.GROUP),
        OFFSETS(RequestNames.Kind.GROUP),
        /**
         * Offsets of a transaction. They reach the group coordinator only after the transaction coordinator's consent.
         */
        PENDING_OFFSETS(RequestNames.Kind.GROUP),
        TRANSACTIONS(RequestNames.Kind.TRANSACTIONAL_ID),
        TRANSACTIONAL_WRITES(RequestNames.Kind.TRANSACTIONAL_ID);

        final RequestNames.Kind namedBy;

        Subject(RequestNames.Kind namedBy) {
            this.namedBy = namedBy;
        }
    }

    /** From this version on AddPartitionsToTxn comes from brokers, which send those of many producers at once. */
    private static final short ADDED_BY_BROKERS_VERSION = 4;

    private static final RequestScope INDEPENDENT = changing().needing();
    private static final RequestScope TRANSACTIONAL_PRODUCE =
            changing(RECORDS, TRANSACTIONAL_WRITES).needing(TOPICS, TRANSACTIONS);
    private static final Map<ApiKeys, RequestScope> BY_API = new EnumMap<>(ApiKeys.class);

    static {
        for (ApiKeys api : ApiKeys.values()) {
            BY_API.put(api, of(api));
        }
    }

    static RequestScope of(AbstractRequest request) {
        if (request instanceof ProduceRequest produce && produce.transactionalId() != null) {
            return TRANSACTIONAL_PRODUCE;
        }
        // A follower's fetch must not wait: an earlier Produce may wait for it.
        boolean independent = request instanceof FetchRequest fetch && fetch.isFromFollower()
                || request instanceof InitProducerIdRequest init && init.data().transactionalId() == null
                || request.apiKey() == ApiKeys.ADD_PARTITIONS_TO_TXN && request.version() >= ADDED_BY_BROKERS_VERSION;
        return independent ? INDEPENDENT : BY_API.get(request.apiKey());
    }

    private static RequestScope of(ApiKeys api) {
        return switch (api) {
            case PRODUCE -> changing(RECORDS).needing(TOPICS);
            case FETCH -> changing(SHOWN_ENDS).needing(TOPICS, RECORDS);
            case LIST_OFFSETS -> changing().needing(TOPICS, RECORDS, SHOWN_ENDS);
            case SHARE_FETCH, OFFSET_FOR_LEADER_EPOCH, DESCRIBE_PRODUCERS, DESCRIBE_LOG_DIRS ->
                changing().needing(TOPICS, RECORDS);
            case DELETE_RECORDS -> changing(RECORDS).needing(TOPICS, RECORDS);

            case JOIN_GROUP, LEAVE_GROUP -> changing(MEMBERS).needing(DELETED_GROUPS);
            case SYNC_GROUP -> changing(MEMBERS, ASSIGNMENTS).needing(DELETED_GROUPS);
            case HEARTBEAT -> changing().needing(DELETED_GROUPS);
            // OffsetFetch checks the member epoch that this heartbeat may raise.
            case CONSUMER_GROUP_HEARTBEAT, STREAMS_GROUP_HEARTBEAT, SHARE_GROUP_HEARTBEAT ->
                changing(MEMBERS, OFFSETS).needing(TOPICS, DELETED_GROUPS);
            case OFFSET_COMMIT, OFFSET_DELETE ->
                changing(OFFSETS).needing(TOPICS, ASSIGNMENTS, DELETED_GROUPS, PENDING_OFFSETS);
            case ALTER_SHARE_GROUP_OFFSETS, DELETE_SHARE_GROUP_OFFSETS ->
                changing(OFFSETS).needing(TOPICS, MEMBERS, OFFSETS, DELETED_GROUPS);
            case SHARE_ACKNOWLEDGE -> changing(OFFSETS).needing(TOPICS);
            case OFFSET_FETCH, DESCRIBE_SHARE_GROUP_OFFSETS -> changing().needing(TOPICS, OFFSETS, DELETED_GROUPS);
            case DESCRIBE_GROUPS, CONSUMER_GROUP_DESCRIBE, STREAMS_GROUP_DESCRIBE, SHARE_GROUP_DESCRIBE, LIST_GROUPS ->
                changing().needing(MEMBERS, OFFSETS, DELETED_GROUPS);
            case DELETE_GROUPS -> changing(DELETED_GROUPS).needing(MEMBERS, OFFSETS, DELETED_GROUPS);

            case INIT_PRODUCER_ID, END_TXN -> changing(TRANSACTIONS).needing(TRANSACTIONS, TRANSACTIONAL_WRITES);
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN ->
                changing(TRANSACTIONS).needing(TOPICS, TRANSACTIONS);
            case TXN_OFFSET_COMMIT ->
                changing(OFFSETS, PENDING_OFFSETS, TRANSACTIONAL_WRITES)
                        .needing(TOPICS, ASSIGNMENTS, DELETED_GROUPS, PENDING_OFFSETS, TRANSACTIONS);
            case WRITE_TXN_MARKERS -> changing(RECORDS, OFFSETS).needing(TOPICS, TRANSACTIONAL_WRITES);
            case DESCRIBE_TRANSACTIONS, LIST_TRANSACTIONS -> changing().needing(TRANSACTIONS, TRANSACTIONAL_WRITES);

            case CREATE_TOPICS, CREATE_PARTITIONS -> changing(TOPICS).needing(TOPICS);
            // These can make a Produce fail that is still in progress.
            case DELETE_TOPICS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS,
                    ELECT_LEADERS,
                    ALTER_REPLICA_LOG_DIRS,
                    ALTER_PARTITION_REASSIGNMENTS -> changing(TOPICS).needing(TOPICS, RECORDS);
            case CREATE_ACLS, DELETE_ACLS, ALTER_CLIENT_QUOTAS, UPDATE_FEATURES, UNREGISTER_BROKER ->
                changing(CLUSTER).needing();
            case ALTER_USER_SCRAM_CREDENTIALS -> changing(USERS).needing(USERS);
            case DESCRIBE_USER_SCRAM_CREDENTIALS -> changing().needing(USERS);
            case API_VERSIONS,
                    FIND_COORDINATOR,
                    DESCRIBE_CLUSTER,
                    DESCRIBE_QUORUM,
                    DESCRIBE_ACLS,
                    DESCRIBE_CLIENT_QUOTAS -> INDEPENDENT;
            default -> changing().needing(TOPICS);
        };
    }

    private static RequestScope changing(Subject... subjects) {
        return new RequestScope(List.of(subjects), Set.of());
    }

    private RequestScope needing(Subject... subjects) {
        return new RequestScope(changes, EnumSet.of(CLUSTER, subjects));
    }
}
