package io.tidemark.broker.api;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Tells the audit log what an administrative request has changed, with a line for each resource, once it has its response.
 * Only the fields that are named here reach the log, so no credential does.
 */
@SuppressWarnings("UnusedVariable") // Each describer takes both the request and the response.
final class AuditedChange {
    private static final String TOPIC = "topic:";
    private static final String GROUP = "group:";

    /** A detail is cut before it could show more items. */
    private static final int MOST_ITEMS = 700;

    private interface Describer<Q, R> {
        void describe(AuditedChange change, Q request, R response);
    }

    private static final Map<ApiKeys, Describer<ApiMessage, ApiMessage>> TABLE = new EnumMap<>(ApiKeys.class);

    static {
        add(ApiKeys.CREATE_TOPICS, AuditedChange::createTopics);
        add(ApiKeys.DELETE_TOPICS, AuditedChange::deleteTopics);
        add(ApiKeys.CREATE_PARTITIONS, AuditedChange::createPartitions);
        add(ApiKeys.DELETE_RECORDS, AuditedChange::deleteRecords);
        add(ApiKeys.ALTER_CONFIGS, AuditedChange::alterConfigs);
        add(ApiKeys.INCREMENTAL_ALTER_CONFIGS, AuditedChange::incrementalAlterConfigs);
        add(ApiKeys.CREATE_ACLS, AuditedChange::createAcls);
        add(ApiKeys.DELETE_ACLS, AuditedChange::deleteAcls);
        add(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, AuditedChange::alterUserScramCredentials);
        add(ApiKeys.ALTER_CLIENT_QUOTAS, AuditedChange::alterClientQuotas);
        add(ApiKeys.OFFSET_COMMIT, AuditedChange::offsetCommit);
        add(ApiKeys.OFFSET_DELETE, AuditedChange::offsetDelete);
        add(ApiKeys.DELETE_GROUPS, AuditedChange::deleteGroups);
        add(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, AuditedChange::alterShareGroupOffsets);
        add(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, AuditedChange::deleteShareGroupOffsets);
        add(ApiKeys.ELECT_LEADERS, AuditedChange::electLeaders);
        add(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, AuditedChange::alterPartitionReassignments);
        add(ApiKeys.ALTER_REPLICA_LOG_DIRS, AuditedChange::alterReplicaLogDirs);
        add(ApiKeys.UPDATE_FEATURES, AuditedChange::updateFeatures);
        add(ApiKeys.UNREGISTER_BROKER, AuditedChange::unregisterBroker);
        add(ApiKeys.WRITE_TXN_MARKERS, AuditedChange::writeTxnMarkers);
    }

    private final Rights rights;

    /** The metadata from before the change, which still names a deleted topic. */
    private final ClusterImage image;

    /** The errors of the response's rows, by whatever identifies a row. */
    private final SetMultimap<String, Errors> errors = HashMultimap.create();

    /** The outcome of a row that the response does not name. It is never a success, because no right may have been checked. */
    private final Set<Errors> failures;

    private AuditedChange(Rights rights, ClusterImage image, AbstractResponse response) {
        this.rights = rights;
        this.image = image;
        this.failures = Set.copyOf(Sets.difference(response.errorCounts().keySet(), Set.of(Errors.NONE)));
    }

    @SuppressWarnings("unchecked") // The API determines both types.
    private static <Q, R> void add(ApiKeys api, Describer<Q, R> describer) {
        TABLE.put(api, (Describer<ApiMessage, ApiMessage>) describer);
    }

    /** Does nothing for other requests. Called before the handler. */
    static void watch(Call call, Rights rights, ClusterImage image) {
        Describer<ApiMessage, ApiMessage> describer = TABLE.get(call.header().apiKey());
        if (describer != null && isLogged(call)) {
            call.beforeResponse(response -> {
                try {
                    describer.describe(
                            new AuditedChange(rights, image, response),
                            call.body().data(),
                            response.data());
                } catch (RuntimeException e) {
                    // The client must get its response, and the change its line.
                    rights.noteChange(
                            null,
                            "its outcome cannot be described: " + e.getClass().getName(),
                            Set.of(Errors.NONE, Errors.UNKNOWN_SERVER_ERROR));
                }
            });
        }
    }

    /** Leaves out trial runs, the commits of members, and the steady markers of a coordinator's connection. */
    private static boolean isLogged(Call call) {
        ApiMessage request = call.body().data();
        return switch (call.header().apiKey()) {
            case CREATE_TOPICS -> !((CreateTopicsRequestData) request).validateOnly();
            case CREATE_PARTITIONS -> !((CreatePartitionsRequestData) request).validateOnly();
            case ALTER_CONFIGS -> !((AlterConfigsRequestData) request).validateOnly();
            case INCREMENTAL_ALTER_CONFIGS -> !((IncrementalAlterConfigsRequestData) request).validateOnly();
            case ALTER_CLIENT_QUOTAS -> !((AlterClientQuotasRequestData) request).validateOnly();
            case UPDATE_FEATURES -> !((UpdateFeaturesRequestData) request).validateOnly();

            case OFFSET_COMMIT -> ((OffsetCommitRequestData) request).generationIdOrMemberEpoch() < 0;
            case WRITE_TXN_MARKERS -> call.decisions().isFirstUse(request.apiKey(), ResourceType.ANY, "");
            default -> true;
        };
    }

    private void outcome(Object row, short error) {
        errors.put(String.valueOf(row), Errors.forCode(error));
    }

    private Set<Errors> outcomeOf(Object row) {
        return errors.containsKey(String.valueOf(row)) ? errors.get(String.valueOf(row)) : failures;
    }

    private Set<Errors> overall() {
        return failures.isEmpty() ? Set.of(Errors.NONE) : failures;
    }

    private void line(Object row, String resource, String detail) {
        rights.noteChange(resource, detail, outcomeOf(row));
    }

    private static <T> String list(Collection<T> items, Function<T, Object> text) {
        return items.stream()
                .limit(MOST_ITEMS)
                .map(text)
                .map(String::valueOf)
                .collect(Collectors.joining(", ", "[", "]"));
    }

    private static <T> String sorted(Collection<T> items, Function<T, String> text) {
        return list(items.stream().limit(MOST_ITEMS).map(text).sorted().toList(), one -> one);
    }

    private String topic(String name, Uuid id) {
        TopicState known = image.topic(KafkaIds.topicId(id));
        return !Strings.isNullOrEmpty(name) ? name : known == null ? id.toString() : known.name();
    }

    /** The cluster accepts no secret as a setting (U4.8), but a refused value may be one. So is a restored credential. */
    private String setting(String row, String key, String value) {
        boolean credential =
                row.startsWith(TOPIC + OwnResource.BACKUP) && key.startsWith(BackupOrder.User.class.getSimpleName());
        return value == null || credential || !outcomeOf(row).equals(Set.of(Errors.NONE)) ? key : key + "=" + value;
    }

    private static String resource(byte type, String name) {
        return Ascii.toLowerCase(ConfigResource.Type.forId(type).name()) + ":" + name;
    }

    private void createTopics(CreateTopicsRequestData request, CreateTopicsResponseData response) {
        response.topics().forEach(row -> outcome(row.name(), row.errorCode()));
        for (var row : request.topics()) {
            String size = row.assignments().isEmpty()
                    ? "partitions " + row.numPartitions() + ", replicas " + row.replicationFactor()
                    : "partitions " + row.assignments().size();
            line(
                    row.name(),
                    TOPIC + row.name(),
                    size + " " + list(row.configs(), one -> setting(row.name(), one.name(), one.value())));
        }
    }

    private void deleteTopics(DeleteTopicsRequestData request, DeleteTopicsResponseData response) {
        for (var row : response.responses()) {
            rights.noteChange(TOPIC + topic(row.name(), row.topicId()), null, Set.of(Errors.forCode(row.errorCode())));
        }
    }

    private void createPartitions(CreatePartitionsRequestData request, CreatePartitionsResponseData response) {
        response.results().forEach(row -> outcome(row.name(), row.errorCode()));
        request.topics().forEach(row -> line(row.name(), TOPIC + row.name(), "partitions " + row.count()));
    }

    private void deleteRecords(DeleteRecordsRequestData request, DeleteRecordsResponseData response) {
        response.topics().forEach(row -> row.partitions().forEach(one -> outcome(row.name(), one.errorCode())));
        for (var row : request.topics()) {
            line(
                    row.name(),
                    TOPIC + row.name(),
                    list(row.partitions(), one -> one.partitionIndex() + "@" + one.offset()));
        }
    }

    private void alterConfigs(AlterConfigsRequestData request, AlterConfigsResponseData response) {
        response.responses().forEach(row -> outcome(resource(row.resourceType(), row.resourceName()), row.errorCode()));
        for (var row : request.resources()) {
            String name = resource(row.resourceType(), row.resourceName());
            line(name, name, list(row.configs(), one -> setting(name, one.name(), one.value())));
        }
    }

    private void incrementalAlterConfigs(
            IncrementalAlterConfigsRequestData request, IncrementalAlterConfigsResponseData response) {
        response.responses().forEach(row -> outcome(resource(row.resourceType(), row.resourceName()), row.errorCode()));
        for (var row : request.resources()) {
            String name = resource(row.resourceType(), row.resourceName());
            line(name, name, list(row.configs(), one -> {
                OpType operation = OpType.forId(one.configOperation());
                return operation + " " + setting(name, one.name(), operation == OpType.DELETE ? null : one.value());
            }));
        }
    }

    private void createAcls(CreateAclsRequestData request, CreateAclsResponseData response) {
        Streams.forEachPair(
                request.creations().stream(),
                response.results().stream(),
                (row, result) -> acl(
                        result.errorCode(),
                        row.resourceType(),
                        row.resourceName(),
                        row.resourcePatternType(),
                        row.permissionType(),
                        row.operation(),
                        row.principal(),
                        row.host()));
    }

    private void deleteAcls(DeleteAclsRequestData request, DeleteAclsResponseData response) {
        for (var filter : response.filterResults()) {
            filter.matchingAcls()
                    .forEach(row -> acl(
                            row.errorCode(),
                            row.resourceType(),
                            row.resourceName(),
                            row.patternType(),
                            row.permissionType(),
                            row.operation(),
                            row.principal(),
                            row.host()));
            if (filter.matchingAcls().isEmpty()) {
                rights.noteChange("cluster", "no ACL", Set.of(Errors.forCode(filter.errorCode())));
            }
        }
    }

    private void acl(
            short error,
            byte type,
            String name,
            byte pattern,
            byte permission,
            byte operation,
            String principal,
            String host) {
        rights.noteChange(
                Ascii.toLowerCase(ResourceType.fromCode(type).name()) + ":" + name,
                PatternType.fromCode(pattern) + " " + AclPermissionType.fromCode(permission) + " "
                        + AclOperation.fromCode(operation) + " " + principal + " from " + host,
                Set.of(Errors.forCode(error)));
    }

    private void alterUserScramCredentials(
            AlterUserScramCredentialsRequestData request, AlterUserScramCredentialsResponseData response) {
        response.results().forEach(row -> outcome(row.user(), row.errorCode()));
        request.deletions()
                .forEach(row -> line(
                        row.name(),
                        "user:" + row.name(),
                        "delete a credential for "
                                + ScramMechanism.fromType(row.mechanism()).mechanismName()));
        request.upsertions()
                .forEach(row -> line(
                        row.name(),
                        "user:" + row.name(),
                        "set a credential for "
                                + ScramMechanism.fromType(row.mechanism()).mechanismName()));
    }

    private void alterClientQuotas(AlterClientQuotasRequestData request, AlterClientQuotasResponseData response) {
        for (var row : response.entries()) {
            outcome(sorted(row.entity(), one -> one.entityType() + "=" + one.entityName()), row.errorCode());
        }
        for (var row : request.entries()) {
            String entity = sorted(row.entity(), one -> one.entityType() + "=" + one.entityName());
            line(
                    entity,
                    "quota:" + entity,
                    list(row.ops(), one -> one.key() + "=" + (one.remove() ? "none" : one.value())));
        }
    }

    private void offsetCommit(OffsetCommitRequestData request, OffsetCommitResponseData response) {
        for (var row : response.topics()) {
            row.partitions().forEach(one -> outcome(topic(row.name(), row.topicId()), one.errorCode()));
        }
        for (var row : request.topics()) {
            String topic = topic(row.name(), row.topicId());
            line(
                    topic,
                    GROUP + request.groupId(),
                    topic + " " + list(row.partitions(), one -> one.partitionIndex() + "@" + one.committedOffset()));
        }
    }

    private void offsetDelete(OffsetDeleteRequestData request, OffsetDeleteResponseData response) {
        response.topics().forEach(row -> row.partitions().forEach(one -> outcome(row.name(), one.errorCode())));
        for (var row : request.topics()) {
            line(
                    row.name(),
                    GROUP + request.groupId(),
                    row.name() + " " + list(row.partitions(), one -> one.partitionIndex()));
        }
    }

    private void deleteGroups(DeleteGroupsRequestData request, DeleteGroupsResponseData response) {
        response.results().forEach(row -> outcome(row.groupId(), row.errorCode()));
        request.groupsNames().forEach(group -> line(group, GROUP + group, null));
    }

    private void alterShareGroupOffsets(
            AlterShareGroupOffsetsRequestData request, AlterShareGroupOffsetsResponseData response) {
        response.responses().forEach(row -> row.partitions().forEach(one -> outcome(row.topicName(), one.errorCode())));
        for (var row : request.topics()) {
            String offsets = list(row.partitions(), one -> one.partitionIndex() + "@" + one.startOffset());
            line(row.topicName(), GROUP + request.groupId(), row.topicName() + " " + offsets);
        }
    }

    private void deleteShareGroupOffsets(
            DeleteShareGroupOffsetsRequestData request, DeleteShareGroupOffsetsResponseData response) {
        response.responses().forEach(row -> outcome(row.topicName(), row.errorCode()));
        request.topics().forEach(row -> line(row.topicName(), GROUP + request.groupId(), row.topicName()));
    }

    /** A request may name no partition, which means all. */
    private void electLeaders(ElectLeadersRequestData request, ElectLeadersResponseData response) {
        String type = request.electionType() == ElectionType.UNCLEAN.value ? "unclean " : "preferred ";
        for (var row : response.replicaElectionResults()) {
            row.partitionResult().forEach(one -> outcome(row.topic(), one.errorCode()));
            if (!row.partitionResult().isEmpty()) {
                line(row.topic(), TOPIC + row.topic(), type + list(row.partitionResult(), one -> one.partitionId()));
            }
        }
    }

    private void alterPartitionReassignments(
            AlterPartitionReassignmentsRequestData request, AlterPartitionReassignmentsResponseData response) {
        response.responses().forEach(row -> row.partitions().forEach(one -> outcome(row.name(), one.errorCode())));
        for (var row : request.topics()) {
            line(
                    row.name(),
                    TOPIC + row.name(),
                    list(row.partitions(), one -> one.partitionIndex() + " to " + one.replicas()));
        }
    }

    private void alterReplicaLogDirs(AlterReplicaLogDirsRequestData request, AlterReplicaLogDirsResponseData response) {
        response.results().forEach(row -> row.partitions().forEach(one -> outcome(row.topicName(), one.errorCode())));
        for (var target : request.dirs()) {
            target.topics()
                    .forEach(row ->
                            line(row.name(), TOPIC + row.name(), "to " + target.path() + " " + row.partitions()));
        }
    }

    private void updateFeatures(UpdateFeaturesRequestData request, UpdateFeaturesResponseData response) {
        rights.noteChange(
                "cluster",
                list(request.featureUpdates(), one -> one.feature() + "=" + one.maxVersionLevel()),
                overall());
    }

    private void unregisterBroker(UnregisterBrokerRequestData request, UnregisterBrokerResponseData response) {
        rights.noteChange("broker:" + request.brokerId(), null, overall());
    }

    private void writeTxnMarkers(WriteTxnMarkersRequestData request, WriteTxnMarkersResponseData response) {
        for (var row : response.markers()) {
            row.topics()
                    .forEach(topic -> topic.partitions().forEach(one -> outcome(row.producerId(), one.errorCode())));
        }
        for (var row : request.markers()) {
            line(
                    row.producerId(),
                    "producer:" + row.producerId(),
                    (row.transactionResult() ? "commit " : "abort ") + list(row.topics(), one -> one.name()));
        }
    }
}
