package io.tidemark.broker.api;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.TWO_PHASE_COMMIT;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import io.tidemark.broker.security.access.Rights;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * States for each API the rights without which a request is refused as a whole, before its handler runs (U3.4, U3.5).
 * An API that has no rule here cannot be registered. Handlers check the rights for the single rows of a request.
 */
final class AccessRules {
    /** Decides about a request as a whole. */
    interface Rule {
        /** Returns NONE if the handler may run, otherwise the error for the client. */
        Errors refusal(Rights rights, AbstractRequest request);

        /** Checks {@code next} only if this rule is met. */
        default Rule and(Rule next) {
            return (rights, request) -> {
                Errors refusal = refusal(rights, request);
                return refusal == Errors.NONE ? next.refusal(rights, request) : refusal;
            };
        }
    }

    /** From this version on AddPartitionsToTxn comes from brokers, not from producers. */
    private static final short ADDED_BY_BROKERS_VERSION = 4;

    private static final Rule OPEN = (rights, request) -> Errors.NONE;

    /** The handler refuses single rows, or leaves them out. */
    private static final Rule BY_ROW = OPEN;

    private AccessRules() {}

    /** Throws IllegalStateException if the API has no rule. */
    static Rule of(ApiKeys api) {
        return switch (api) {
            case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE, DESCRIBE_CLUSTER -> OPEN;
            case GET_TELEMETRY_SUBSCRIPTIONS, PUSH_TELEMETRY -> OPEN;
            // U2.11: there are no tokens, so everybody receives the same refusal.
            case CREATE_DELEGATION_TOKEN, RENEW_DELEGATION_TOKEN, EXPIRE_DELEGATION_TOKEN, DESCRIBE_DELEGATION_TOKEN ->
                OPEN;

            case PRODUCE, FETCH, LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH, DELETE_RECORDS, DESCRIBE_PRODUCERS -> BY_ROW;
            case METADATA, DESCRIBE_TOPIC_PARTITIONS, CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS -> BY_ROW;
            case DESCRIBE_CONFIGS, ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS -> BY_ROW;
            case FIND_COORDINATOR, OFFSET_FETCH, LIST_GROUPS, DELETE_GROUPS -> BY_ROW;
            case DESCRIBE_GROUPS, CONSUMER_GROUP_DESCRIBE, STREAMS_GROUP_DESCRIBE -> BY_ROW;
            case SHARE_GROUP_DESCRIBE, DESCRIBE_SHARE_GROUP_OFFSETS -> BY_ROW;
            case DESCRIBE_TRANSACTIONS, LIST_TRANSACTIONS -> BY_ROW;

            case JOIN_GROUP -> group(READ, JoinGroupRequestData.class, JoinGroupRequestData::groupId);
            case SYNC_GROUP -> group(READ, SyncGroupRequestData.class, SyncGroupRequestData::groupId);
            case HEARTBEAT -> group(READ, HeartbeatRequestData.class, HeartbeatRequestData::groupId);
            case LEAVE_GROUP -> group(READ, LeaveGroupRequestData.class, LeaveGroupRequestData::groupId);
            case OFFSET_COMMIT -> group(READ, OffsetCommitRequestData.class, OffsetCommitRequestData::groupId);
            case OFFSET_DELETE -> group(DELETE, OffsetDeleteRequestData.class, OffsetDeleteRequestData::groupId);
            case CONSUMER_GROUP_HEARTBEAT ->
                group(READ, ConsumerGroupHeartbeatRequestData.class, ConsumerGroupHeartbeatRequestData::groupId)
                        .and(AccessRules::subscription);
            // The handler checks the topics of the topology, once it knows that their names are legal.
            case STREAMS_GROUP_HEARTBEAT ->
                group(READ, StreamsGroupHeartbeatRequestData.class, StreamsGroupHeartbeatRequestData::groupId);

            case INIT_PRODUCER_ID -> AccessRules::initProducerId;
            case ADD_PARTITIONS_TO_TXN -> addPartitions();
            case END_TXN -> transaction(EndTxnRequestData.class, EndTxnRequestData::transactionalId);
            case ADD_OFFSETS_TO_TXN ->
                transaction(AddOffsetsToTxnRequestData.class, AddOffsetsToTxnRequestData::transactionalId)
                        .and(group(READ, AddOffsetsToTxnRequestData.class, AddOffsetsToTxnRequestData::groupId));
            case TXN_OFFSET_COMMIT ->
                transaction(TxnOffsetCommitRequestData.class, TxnOffsetCommitRequestData::transactionalId)
                        .and(group(READ, TxnOffsetCommitRequestData.class, TxnOffsetCommitRequestData::groupId));
            case WRITE_TXN_MARKERS ->
                (rights, request) -> unless(
                        rights.hasOnCluster(CLUSTER_ACTION) || rights.mayOnCluster(ALTER),
                        Errors.CLUSTER_AUTHORIZATION_FAILED);

            case DESCRIBE_ACLS, DESCRIBE_USER_SCRAM_CREDENTIALS -> cluster(DESCRIBE);
            case DESCRIBE_LOG_DIRS, LIST_PARTITION_REASSIGNMENTS, DESCRIBE_QUORUM -> cluster(DESCRIBE);
            case CREATE_ACLS, DELETE_ACLS, ALTER_USER_SCRAM_CREDENTIALS, ALTER_REPLICA_LOG_DIRS -> cluster(ALTER);
            case ELECT_LEADERS, ALTER_PARTITION_REASSIGNMENTS, UNREGISTER_BROKER, UPDATE_FEATURES -> cluster(ALTER);
            case LIST_CONFIG_RESOURCES, DESCRIBE_CLIENT_QUOTAS -> cluster(DESCRIBE_CONFIGS);
            case ENVELOPE -> cluster(CLUSTER_ACTION);
            case ALTER_CLIENT_QUOTAS -> cluster(ALTER_CONFIGS);

            default -> ofShareGroups(api);
        };
    }

    private static Rule ofShareGroups(ApiKeys api) {
        return switch (api) {
            case SHARE_GROUP_HEARTBEAT ->
                group(READ, ShareGroupHeartbeatRequestData.class, ShareGroupHeartbeatRequestData::groupId)
                        .and(AccessRules::subscription);
            case SHARE_FETCH -> group(READ, ShareFetchRequestData.class, ShareFetchRequestData::groupId);
            case SHARE_ACKNOWLEDGE ->
                group(READ, ShareAcknowledgeRequestData.class, ShareAcknowledgeRequestData::groupId);
            case ALTER_SHARE_GROUP_OFFSETS ->
                group(READ, AlterShareGroupOffsetsRequestData.class, AlterShareGroupOffsetsRequestData::groupId);
            case DELETE_SHARE_GROUP_OFFSETS ->
                group(DELETE, DeleteShareGroupOffsetsRequestData.class, DeleteShareGroupOffsetsRequestData::groupId);
            case INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY -> cluster(CLUSTER_ACTION);
            default -> throw new IllegalStateException(api + " has no rule in AccessRules");
        };
    }

    private static Rule cluster(AclOperation operation) {
        return (rights, request) -> unless(rights.mayOnCluster(operation), Errors.CLUSTER_AUTHORIZATION_FAILED);
    }

    private static <D> Rule group(AclOperation operation, Class<D> data, Function<D, String> id) {
        return (rights, request) -> {
            String group = id.apply(data.cast(request.data()));
            return group == null
                    ? Errors.INVALID_REQUEST
                    : unless(rights.may(operation, GROUP, group), Errors.GROUP_AUTHORIZATION_FAILED);
        };
    }

    private static <D> Rule transaction(Class<D> data, Function<D, String> id) {
        return (rights, request) -> unless(
                rights.may(WRITE, TRANSACTIONAL_ID, id.apply(data.cast(request.data()))),
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    /** The group coordinator itself limits a regular expression to the topics that the client may describe. */
    private static Errors subscription(Rights rights, AbstractRequest request) {
        List<String> topics = request.data() instanceof ShareGroupHeartbeatRequestData share
                ? share.subscribedTopicNames()
                : ((ConsumerGroupHeartbeatRequestData) request.data()).subscribedTopicNames();
        return unless(
                topics == null || topics.stream().allMatch(topic -> rights.may(DESCRIBE, TOPIC, topic)),
                Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    /** The handler decides about a producer without a transactional id, since that answer takes time. */
    private static Errors initProducerId(Rights rights, AbstractRequest request) {
        InitProducerIdRequestData data = (InitProducerIdRequestData) request.data();
        String id = data.transactionalId();
        boolean allowed = id == null
                || (rights.may(WRITE, TRANSACTIONAL_ID, id)
                        && (!data.enable2Pc() || rights.may(TWO_PHASE_COMMIT, TRANSACTIONAL_ID, id)));
        return unless(allowed, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    private static Rule addPartitions() {
        Rule ofClient = transaction(
                AddPartitionsToTxnRequestData.class, AddPartitionsToTxnRequestData::v3AndBelowTransactionalId);
        Rule ofBroker = cluster(CLUSTER_ACTION);
        return (rights, request) ->
                (request.version() < ADDED_BY_BROKERS_VERSION ? ofClient : ofBroker).refusal(rights, request);
    }

    private static Errors unless(boolean allowed, Errors refusal) {
        return allowed ? Errors.NONE : refusal;
    }
}
