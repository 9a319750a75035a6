package io.tidemark.broker.mirror.driver;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Three brokers on loopback that know groups, and topics without leaders. The group {@code gN}, or the share group
 * {@code sN}, has the offset N in {@code t-0}, and the coordinator N modulo 3. A test changes the fields.
 */
final class MockKafka implements AutoCloseable {
    private static final int BROKERS = 3;
    private static final String HOST = "127.0.0.1";

    final Set<String> groups = ConcurrentHashMap.newKeySet();
    final Set<String> topics = ConcurrentHashMap.newKeySet();
    /** By group or topic. A share group reports its error for the partition. */
    final Map<String, Errors> errors = new ConcurrentHashMap<>();
    /** A request for one of these groups, or for the groups of such a broker, blocks its connection for ever. */
    final Set<Object> hanging = ConcurrentHashMap.newKeySet();
    /** The groups that have no coordinator, and so are in no list. */
    final Set<String> orphans = ConcurrentHashMap.newKeySet();

    final List<ApiKeys> requests = new CopyOnWriteArrayList<>();
    volatile long offsetsTakeMs;

    private final Map<ApiKeys, Integer> versions = new HashMap<>(Map.of(
            ApiKeys.API_VERSIONS, 4,
            ApiKeys.METADATA, 11,
            ApiKeys.DESCRIBE_CLUSTER, 0,
            ApiKeys.DESCRIBE_CONFIGS, 4,
            ApiKeys.LIST_GROUPS, 4,
            ApiKeys.FIND_COORDINATOR, 3,
            ApiKeys.OFFSET_FETCH, 7));
    private final List<ServerSocket> servers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** @param old true for the versions of Kafka 2.8, whose requests name one group each */
    MockKafka(boolean old) throws IOException {
        if (!old) {
            versions.putAll(Map.of(
                    ApiKeys.LIST_GROUPS, 5,
                    ApiKeys.FIND_COORDINATOR, 4,
                    ApiKeys.OFFSET_FETCH, 9,
                    ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 1));
        }
        for (int id = 0; id < BROKERS; id++) {
            servers.add(new ServerSocket(0, 0, InetAddress.getByName(HOST)));
        }
        servers.forEach(server -> threads.submit(() -> {
            while (true) {
                Socket client = server.accept();
                threads.submit(() -> serve(client, servers.indexOf(server)));
            }
        }));
    }

    String bootstrap() {
        return HOST + ":" + port(0);
    }

    private int port(int broker) {
        return servers.get(broker).getLocalPort();
    }

    private Void serve(Socket client, int broker) throws IOException, InterruptedException {
        try (client) {
            client.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(client.getInputStream());
            while (true) {
                ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(frame);
                requests.add(header.apiKey());
                boolean tooNew = header.apiVersion() > versions.get(header.apiKey());
                ApiMessage answer = header.apiKey() == ApiKeys.API_VERSIONS
                        ? versions(tooNew)
                        : answer(
                                AbstractRequest.parseRequest(
                                                header.apiKey(), header.apiVersion(), new ByteBufferAccessor(frame))
                                        .request,
                                broker);
                ByteBuffer bytes = RequestUtils.serialize(
                        header.toResponseHeader().data(),
                        header.toResponseHeader().headerVersion(),
                        answer,
                        tooNew ? 0 : header.apiVersion());
                client.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                                .putInt(bytes.remaining())
                                .put(bytes)
                                .array());
            }
        }
    }

    private ApiMessage versions(boolean tooNew) {
        var data = new ApiVersionsResponseData().setErrorCode(tooNew ? Errors.UNSUPPORTED_VERSION.code() : 0);
        versions.forEach((key, newest) -> data.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion().setApiKey(key.id).setMaxVersion(newest.shortValue())));
        return data;
    }

    private ApiMessage answer(AbstractRequest request, int broker) throws InterruptedException {
        return switch (request.apiKey()) {
            case METADATA -> metadata((MetadataRequest) request);
            case DESCRIBE_CLUSTER -> cluster();
            case DESCRIBE_CONFIGS -> settings((DescribeConfigsRequest) request);
            case LIST_GROUPS -> list(broker);
            case FIND_COORDINATOR -> coordinators((FindCoordinatorRequest) request);
            case OFFSET_FETCH -> offsets((OffsetFetchRequest) request);
            default -> starts((DescribeShareGroupOffsetsRequest) request);
        };
    }

    private ApiMessage metadata(MetadataRequest request) {
        var data = new MetadataResponseData().setClusterId("mock");
        for (int id = 0; id < BROKERS; id++) {
            data.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(id)
                            .setHost(HOST)
                            .setPort(port(id)));
        }
        for (String topic : request.isAllTopics() ? topics : request.topics()) {
            data.topics()
                    .add(new MetadataResponseData.MetadataResponseTopic()
                            .setName(topic)
                            .setPartitions(
                                    List.of(new MetadataResponseData.MetadataResponsePartition().setLeaderId(-1)))
                            .setTopicId(new Uuid(7, topic.hashCode()))
                            .setErrorCode(request.isAllTopics() ? 0 : error(topic)));
        }
        return data;
    }

    private ApiMessage cluster() {
        var data = new DescribeClusterResponseData().setClusterId("mock");
        for (int id = 0; id < BROKERS; id++) {
            data.brokers()
                    .add(new DescribeClusterResponseData.DescribeClusterBroker()
                            .setBrokerId(id)
                            .setHost(HOST)
                            .setPort(port(id)));
        }
        return data;
    }

    private ApiMessage settings(DescribeConfigsRequest request) {
        return new DescribeConfigsResponseData()
                .setResults(request.data().resources().stream()
                        .map(one -> new DescribeConfigsResponseData.DescribeConfigsResult()
                                .setResourceType(one.resourceType())
                                .setResourceName(one.resourceName())
                                .setErrorCode(error(one.resourceName())))
                        .toList());
    }

    private ApiMessage list(int broker) throws InterruptedException {
        hangFor(List.of(broker));
        return new ListGroupsResponseData()
                .setGroups(groups.stream()
                        .filter(id -> number(id) % BROKERS == broker && !orphans.contains(id))
                        .map(id -> new ListGroupsResponseData.ListedGroup()
                                .setGroupId(id)
                                .setProtocolType(id.startsWith("s") ? "share" : "consumer")
                                .setGroupType(id.startsWith("s") ? "share" : "classic"))
                        .toList());
    }

    private ApiMessage coordinators(FindCoordinatorRequest request) {
        if (request.version() < FindCoordinatorRequest.MIN_BATCHED_VERSION) {
            var one = coordinator(request.data().key());
            return FindCoordinatorResponse.prepareOldResponse(
                            Errors.forCode(one.errorCode()), new Node(one.nodeId(), one.host(), one.port()))
                    .data();
        }
        return new FindCoordinatorResponseData()
                .setCoordinators(request.data().coordinatorKeys().stream()
                        .map(this::coordinator)
                        .toList());
    }

    private FindCoordinatorResponseData.Coordinator coordinator(String group) {
        int broker = number(group) % BROKERS;
        return FindCoordinatorResponse.prepareCoordinatorResponse(
                orphans.contains(group) ? Errors.COORDINATOR_NOT_AVAILABLE : Errors.NONE,
                group,
                new Node(broker, HOST, port(broker)));
    }

    private ApiMessage offsets(OffsetFetchRequest request) throws InterruptedException {
        List<String> asked = request.groups().stream().map(one -> one.groupId()).toList();
        hangFor(asked);
        Thread.sleep(offsetsTakeMs);
        List<OffsetFetchResponseGroup> rows = new ArrayList<>();
        for (String id : asked) {
            var row = new OffsetFetchResponseGroup().setGroupId(id).setErrorCode(error(id));
            if (groups.contains(id) && row.errorCode() == 0) {
                row.topics()
                        .add(new OffsetFetchResponseTopics()
                                .setName("t")
                                .setPartitions(
                                        List.of(new OffsetFetchResponsePartitions().setCommittedOffset(number(id)))));
            }
            rows.add(row);
        }
        return new OffsetFetchResponse.Builder(rows).build(request.version()).data();
    }

    private ApiMessage starts(DescribeShareGroupOffsetsRequest request) throws InterruptedException {
        List<String> asked = request.groups().stream().map(one -> one.groupId()).toList();
        hangFor(asked);
        return new DescribeShareGroupOffsetsResponseData()
                .setGroups(asked.stream()
                        .map(id -> new DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(id)
                                .setTopics(List.of(new DescribeShareGroupOffsetsResponseTopic()
                                        .setTopicName("t")
                                        .setPartitions(List.of(new DescribeShareGroupOffsetsResponsePartition()
                                                .setStartOffset(number(id))
                                                .setErrorCode(error(id)))))))
                        .toList());
    }

    private void hangFor(List<?> subjects) throws InterruptedException {
        if (subjects.stream().anyMatch(hanging::contains)) {
            Thread.currentThread().join();
        }
    }

    private short error(String name) {
        return errors.getOrDefault(name, orphans.contains(name) ? Errors.NOT_COORDINATOR : Errors.NONE)
                .code();
    }

    private static int number(String group) {
        return Integer.parseInt(group.substring(1));
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (ServerSocket server : servers) {
            server.close();
        }
    }
}
