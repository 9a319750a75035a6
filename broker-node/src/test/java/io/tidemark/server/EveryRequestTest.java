package io.tidemark.server;

import static org.apache.kafka.common.protocol.Errors.BROKER_ID_NOT_REGISTERED;
import static org.apache.kafka.common.protocol.Errors.ELECTION_NOT_NEEDED;
import static org.apache.kafka.common.protocol.Errors.GROUP_ID_NOT_FOUND;
import static org.apache.kafka.common.protocol.Errors.ILLEGAL_GENERATION;
import static org.apache.kafka.common.protocol.Errors.INCONSISTENT_GROUP_PROTOCOL;
import static org.apache.kafka.common.protocol.Errors.INVALID_GROUP_ID;
import static org.apache.kafka.common.protocol.Errors.INVALID_PARTITIONS;
import static org.apache.kafka.common.protocol.Errors.INVALID_RECORD;
import static org.apache.kafka.common.protocol.Errors.INVALID_REPLICA_ASSIGNMENT;
import static org.apache.kafka.common.protocol.Errors.INVALID_REQUEST;
import static org.apache.kafka.common.protocol.Errors.INVALID_SESSION_TIMEOUT;
import static org.apache.kafka.common.protocol.Errors.INVALID_UPDATE_VERSION;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_COORDINATOR;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.OFFSET_OUT_OF_RANGE;
import static org.apache.kafka.common.protocol.Errors.REBOOTSTRAP_REQUIRED;
import static org.apache.kafka.common.protocol.Errors.RESOURCE_NOT_FOUND;
import static org.apache.kafka.common.protocol.Errors.SECURITY_DISABLED;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_LEADER_EPOCH;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_MEMBER_ID;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_TOPIC_ID;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_TOPIC_OR_PARTITION;
import static org.apache.kafka.common.protocol.Errors.UNSUPPORTED_ASSIGNOR;
import static org.apache.kafka.common.protocol.Errors.UNSUPPORTED_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.net.SampleRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker answers every request that its ApiVersions response lists. In every version, both an empty request and one
 * with a value in each field receive a complete response of that version, and never an error that only a bug explains.
 */
@Tag("cluster")
class EveryRequestTest {
    /** Lower versions of Produce are listed only because librdkafka expects them, as in Kafka. */
    private static final short FIRST_REAL_PRODUCE = 3;

    /** These requests delete what the others need: the topic, and the only broker. */
    private static final List<ApiKeys> LAST = List.of(ApiKeys.DELETE_TOPICS, ApiKeys.UNREGISTER_BROKER);

    /**
     * The broker waits a second for __transaction_state before it refuses one of these, so their versions go together.
     */
    private static final Set<ApiKeys> WAITING = Set.of(
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN,
            ApiKeys.TXN_OFFSET_COMMIT);

    /** The expected errors of an empty request, and of one with "sample" and 1 in every field, over all versions. */
    private record Right(Set<Errors> empty, Set<Errors> filled) {}

    private static final Set<Errors> NO_TOKENS = Set.of(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);

    private static final Map<ApiKeys, Right> RIGHT = Map.ofEntries(
            right(ApiKeys.PRODUCE, Set.of(), Set.of(INVALID_RECORD, UNKNOWN_TOPIC_ID)),
            // Older versions read it as a fetch of a follower with that id, newer ones as one of a consumer with an
            // unknown topic id.
            right(ApiKeys.FETCH, Set.of(NONE), Set.of(NONE, NOT_LEADER_OR_FOLLOWER, INVALID_REQUEST)),
            right(ApiKeys.LIST_OFFSETS, Set.of(), Set.of(NONE, UNKNOWN_LEADER_EPOCH)),
            right(ApiKeys.METADATA, Set.of(NONE), Set.of(NONE, UNKNOWN_TOPIC_ID, INVALID_REQUEST)),
            right(ApiKeys.OFFSET_COMMIT, Set.of(), Set.of(ILLEGAL_GENERATION, GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_ID)),
            right(ApiKeys.OFFSET_FETCH, Set.of(NONE), Set.of(NONE, UNKNOWN_TOPIC_ID)),
            right(ApiKeys.JOIN_GROUP, Set.of(INVALID_GROUP_ID), Set.of(INVALID_SESSION_TIMEOUT)),
            right(ApiKeys.HEARTBEAT, Set.of(INVALID_GROUP_ID), Set.of(UNKNOWN_MEMBER_ID)),
            right(ApiKeys.LEAVE_GROUP, Set.of(INVALID_GROUP_ID), Set.of(NONE, UNKNOWN_MEMBER_ID)),
            right(ApiKeys.SYNC_GROUP, Set.of(INVALID_GROUP_ID, INCONSISTENT_GROUP_PROTOCOL), Set.of(UNKNOWN_MEMBER_ID)),
            right(ApiKeys.DESCRIBE_GROUPS, Set.of(), Set.of(NONE, GROUP_ID_NOT_FOUND)),
            right(ApiKeys.LIST_GROUPS, Set.of(NONE), Set.of(NONE)),
            // An empty software name is refused in the versions that have this field.
            right(ApiKeys.API_VERSIONS, Set.of(NONE, INVALID_REQUEST), Set.of(NONE, REBOOTSTRAP_REQUIRED)),
            right(ApiKeys.CREATE_TOPICS, Set.of(), Set.of(INVALID_REQUEST)),
            right(ApiKeys.DELETE_TOPICS, Set.of(), Set.of(NONE, UNKNOWN_TOPIC_OR_PARTITION, INVALID_REQUEST)),
            right(ApiKeys.OFFSET_FOR_LEADER_EPOCH, Set.of(), Set.of(NONE, UNKNOWN_LEADER_EPOCH)),
            right(ApiKeys.DESCRIBE_CONFIGS, Set.of(), Set.of(INVALID_REQUEST)),
            right(ApiKeys.CREATE_PARTITIONS, Set.of(), Set.of(INVALID_PARTITIONS)),
            right(ApiKeys.DELETE_GROUPS, Set.of(), Set.of(GROUP_ID_NOT_FOUND)),
            right(ApiKeys.OFFSET_DELETE, Set.of(INVALID_GROUP_ID), Set.of(GROUP_ID_NOT_FOUND)),
            right(ApiKeys.DESCRIBE_CLUSTER, Set.of(NONE), Set.of(NONE)),
            right(ApiKeys.CONSUMER_GROUP_HEARTBEAT, Set.of(INVALID_REQUEST), Set.of(UNSUPPORTED_ASSIGNOR)),
            right(ApiKeys.CONSUMER_GROUP_DESCRIBE, Set.of(), Set.of(GROUP_ID_NOT_FOUND)),
            right(ApiKeys.STREAMS_GROUP_HEARTBEAT, Set.of(INVALID_REQUEST), Set.of(INVALID_REQUEST)),
            right(ApiKeys.STREAMS_GROUP_DESCRIBE, Set.of(), Set.of(GROUP_ID_NOT_FOUND)),
            right(ApiKeys.SHARE_GROUP_HEARTBEAT, Set.of(INVALID_REQUEST), Set.of(GROUP_ID_NOT_FOUND)),
            right(ApiKeys.SHARE_GROUP_DESCRIBE, Set.of(), Set.of(GROUP_ID_NOT_FOUND)),
            right(
                    ApiKeys.SHARE_FETCH,
                    Set.of(INVALID_REQUEST),
                    Set.of(INVALID_REQUEST, Errors.SHARE_SESSION_NOT_FOUND)),
            right(ApiKeys.SHARE_ACKNOWLEDGE, Set.of(INVALID_REQUEST), Set.of(Errors.SHARE_SESSION_NOT_FOUND)),
            right(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, Set.of(), Set.of(NONE)),
            right(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, Set.of(INVALID_GROUP_ID), Set.of(NONE)),
            right(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, Set.of(INVALID_GROUP_ID), Set.of(NONE)),
            right(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, Set.of(), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.READ_SHARE_GROUP_STATE, Set.of(), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.WRITE_SHARE_GROUP_STATE, Set.of(), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.DELETE_SHARE_GROUP_STATE, Set.of(), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, Set.of(), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.DELETE_RECORDS, Set.of(), Set.of(OFFSET_OUT_OF_RANGE)),
            // No client has asked for a transaction coordinator, so there is none.
            right(ApiKeys.INIT_PRODUCER_ID, Set.of(INVALID_REQUEST), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.ADD_PARTITIONS_TO_TXN, Set.of(NONE), Set.of(NONE, NOT_COORDINATOR)),
            right(ApiKeys.ADD_OFFSETS_TO_TXN, Set.of(INVALID_REQUEST), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.END_TXN, Set.of(INVALID_REQUEST), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.WRITE_TXN_MARKERS, Set.of(), Set.of(NONE)),
            right(ApiKeys.DESCRIBE_TRANSACTIONS, Set.of(), Set.of(NOT_COORDINATOR)),
            right(ApiKeys.LIST_TRANSACTIONS, Set.of(NONE), Set.of(NONE)),
            right(ApiKeys.DESCRIBE_ACLS, Set.of(), Set.of(SECURITY_DISABLED)),
            right(ApiKeys.CREATE_ACLS, Set.of(), Set.of(SECURITY_DISABLED)),
            right(ApiKeys.DELETE_ACLS, Set.of(), Set.of(SECURITY_DISABLED)),
            right(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, Set.of(NONE), Set.of(NONE, RESOURCE_NOT_FOUND)),
            right(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, Set.of(), Set.of(RESOURCE_NOT_FOUND)),
            right(ApiKeys.DESCRIBE_CLIENT_QUOTAS, Set.of(NONE), Set.of(UNSUPPORTED_VERSION)),
            right(ApiKeys.ALTER_CLIENT_QUOTAS, Set.of(), Set.of(INVALID_REQUEST)),
            right(ApiKeys.CREATE_DELEGATION_TOKEN, NO_TOKENS, NO_TOKENS),
            right(ApiKeys.RENEW_DELEGATION_TOKEN, NO_TOKENS, NO_TOKENS),
            right(ApiKeys.EXPIRE_DELEGATION_TOKEN, NO_TOKENS, NO_TOKENS),
            right(ApiKeys.DESCRIBE_DELEGATION_TOKEN, NO_TOKENS, NO_TOKENS),
            right(ApiKeys.ALTER_CONFIGS, Set.of(), Set.of(INVALID_REQUEST)),
            right(ApiKeys.INCREMENTAL_ALTER_CONFIGS, Set.of(), Set.of(INVALID_REQUEST)),
            right(ApiKeys.DESCRIBE_LOG_DIRS, Set.of(NONE), Set.of(NONE)),
            right(ApiKeys.ALTER_REPLICA_LOG_DIRS, Set.of(), Set.of(Errors.LOG_DIR_NOT_FOUND)),
            right(ApiKeys.ELECT_LEADERS, Set.of(NONE), Set.of(NONE, ELECTION_NOT_NEEDED)),
            right(
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                    Set.of(NONE),
                    Set.of(NONE, UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT)),
            right(ApiKeys.LIST_PARTITION_REASSIGNMENTS, Set.of(NONE), Set.of(NONE)),
            right(ApiKeys.DESCRIBE_QUORUM, Set.of(NONE), Set.of(NONE, UNKNOWN_TOPIC_OR_PARTITION)),
            right(ApiKeys.UPDATE_FEATURES, Set.of(NONE), Set.of(INVALID_UPDATE_VERSION)),
            right(ApiKeys.DESCRIBE_PRODUCERS, Set.of(), Set.of(NONE)),
            right(ApiKeys.UNREGISTER_BROKER, Set.of(BROKER_ID_NOT_REGISTERED), Set.of()),
            right(ApiKeys.LIST_CONFIG_RESOURCES, Set.of(NONE), Set.of(NONE, UNSUPPORTED_VERSION)),
            right(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, Set.of(NONE), Set.of(NONE)));

    private static Map.Entry<ApiKeys, Right> right(ApiKeys key, Set<Errors> empty, Set<Errors> filled) {
        return Map.entry(key, new Right(empty, filled));
    }

    @TempDir
    private Path root;

    private int port;

    @Test
    void everyRequestInEveryVersionGetsAResponse() throws Exception {
        // No coordinator of transactions starts, so the answers do not depend on how soon it has loaded.
        Map<String, String> config = Map.of("transaction.state.log.replication.factor", "3");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, config)) {
            port = cluster.image().broker(1).endpoints().get(0).port();
            GroupClients.createTopic(cluster, "sample", 2, 1);
            try (Admin admin = GroupClients.admin(cluster)) {
                GroupClients.awaitCoordinators(admin);
            }
            Map<ApiKeys, Map<String, Set<Errors>>> errors = new TreeMap<>();
            List<ApiVersionsResponseData.ApiVersion> all = offered();
            all.sort(Comparator.comparing(offered -> LAST.indexOf(ApiKeys.forId(offered.apiKey()))));
            for (ApiVersionsResponseData.ApiVersion offered : all) {
                ApiKeys key = ApiKeys.forId(offered.apiKey());
                Executor sender = WAITING.contains(key) ? task -> new Thread(task).start() : Runnable::run;
                List<Map.Entry<String, Future<Set<Errors>>>> answers = new ArrayList<>();
                for (short version = offered.minVersion(); version <= offered.maxVersion(); version++) {
                    if (key == ApiKeys.PRODUCE && version < FIRST_REAL_PRODUCE) {
                        isCutOff(key, version);
                        continue;
                    }
                    for (boolean filled : new boolean[] {false, true}) {
                        if (key == ApiKeys.DESCRIBE_ACLS && !filled) {
                            continue; // Kafka's parser does not know enum values of 0, and returns no request then
                        }
                        ApiMessage body = filled ? SampleRequests.filled(key, version) : SampleRequests.empty(key);
                        short sent = version;
                        FutureTask<Set<Errors>> answer = new FutureTask<>(() -> answer(key, sent, body));
                        answers.add(Map.entry(filled ? "filled" : "empty", answer));
                        sender.execute(answer);
                    }
                }
                for (Map.Entry<String, Future<Set<Errors>>> answer : answers) {
                    errors.computeIfAbsent(key, any -> new TreeMap<>())
                            .computeIfAbsent(answer.getKey(), any -> new HashSet<>())
                            .addAll(answer.getValue().get());
                }
            }
            assertThat(errors).hasSizeGreaterThan(25);
            RIGHT.forEach((key, right) -> {
                assertThat(errors.get(key).getOrDefault("empty", Set.of()))
                        .as("empty %s", key)
                        .isSubsetOf(right.empty);
                assertThat(errors.get(key).get("filled")).as("filled %s", key).isSubsetOf(right.filled);
            });
            // The broker may already have learned of the last request.
            assertThat(cluster.fatal()).isSubsetOf("broker 1 was unregistered from the cluster");
        }
    }

    @Test
    void unsupportedVersionIsRefused() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of())) {
            port = cluster.image().broker(1).endpoints().get(0).port();
            for (ApiVersionsResponseData.ApiVersion offered : offered()) {
                ApiKeys key = ApiKeys.forId(offered.apiKey());
                short next = (short) (offered.maxVersion() + 1);
                if (key != ApiKeys.API_VERSIONS) {
                    isCutOff(key, next);
                    continue;
                }
                for (short version : new short[] {next, Short.MAX_VALUE, -1}) {
                    try (RawClient client = new RawClient(port)) {
                        client.send(headerAndZeroes(key, version, 3));
                        ByteBufferAccessor answer = new ByteBufferAccessor(ByteBuffer.wrap(client.receive()));
                        assertThat(new ResponseHeaderData(answer, (short) 0).correlationId())
                                .isEqualTo(5);
                        ApiVersionsResponseData data = new ApiVersionsResponseData(answer, (short) 0);
                        assertThat(answer.remaining()).isZero();
                        assertThat(Errors.forCode(data.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
                        // As in Kafka, the response contains the versions of this API, and the client retries with one
                        // of them.
                        assertThat(data.apiKeys().find(key.id).maxVersion()).isEqualTo(offered.maxVersion());
                        assertThat(client.call(new ApiVersionsRequest.Builder().build()))
                                .isInstanceOf(ApiVersionsResponse.class);
                    }
                }
            }
        }
    }

    private List<ApiVersionsResponseData.ApiVersion> offered() throws IOException {
        try (RawClient client = new RawClient(port)) {
            ApiVersionsResponse response = (ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build());
            return new ArrayList<>(response.data().apiKeys());
        }
    }

    /** Sends the request, parses the complete response in that version, and returns the errors in it. */
    private Set<Errors> answer(ApiKeys key, short version, ApiMessage body) throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.send(frame(key, version, 11, body));
            if (body instanceof ProduceRequestData produce && produce.acks() == 0) {
                // There is no response; that to the next request follows.
                assertThat(client.call(new ApiVersionsRequest.Builder().build()))
                        .isInstanceOf(ApiVersionsResponse.class);
                return Set.of();
            }
            AbstractResponse response;
            try {
                response = parse(key, version, client.receive());
            } catch (IOException | RuntimeException e) {
                throw new AssertionError("no answer to " + key + " " + version + " " + body, e);
            }
            assertThat(response.errorCounts().keySet())
                    .as("%s %s %s", key, version, body)
                    .doesNotContain(Errors.UNKNOWN_SERVER_ERROR);
            return response.errorCounts().keySet();
        }
    }

    private static AbstractResponse parse(ApiKeys key, short version, byte[] answer) {
        ByteBufferAccessor bytes = new ByteBufferAccessor(ByteBuffer.wrap(answer));
        new ResponseHeaderData(bytes, key.responseHeaderVersion(version));
        AbstractResponse response = AbstractResponse.parseResponse(key, bytes, version);
        assertThat(bytes.remaining()).as("bytes behind the answer").isZero();
        // No byte was ignored: encoded again, the response has the same size.
        assertThat(MessageUtil.toByteBufferAccessor(response.data(), version).remaining())
                .isLessThan(answer.length);
        return response;
    }

    private void isCutOff(ApiKeys key, short version) throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.send(headerAndZeroes(key, version, 16));
            assertThat(client.closedByPeer()).as("%s %s", key, version).isTrue();
        }
    }

    private static byte[] headerAndZeroes(ApiKeys key, short version, int zeroes) {
        ByteBuffer request = ByteBuffer.allocate(10 + zeroes)
                .putShort(key.id)
                .putShort(version)
                .putInt(5)
                .putShort((short) -1)
                .put(new byte[zeroes]);
        return RawClient.frame(request.flip());
    }

    private static byte[] frame(ApiKeys key, short version, int correlation, ApiMessage body) {
        return RawClient.frame(ByteBuffer.wrap(SampleRequests.bytes(key, version, correlation, body)));
    }
}
