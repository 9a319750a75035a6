package io.tidemark.broker.net.mirror;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.node.KafkaIds;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataResponse;

/** A source of two brokers whose partition 0 has records, on the time of a loop. A test changes its fields. Broker N has the port N. */
final class ScriptedSource implements SourceLinks {
    static final TopicId TOPIC = new TopicId(3, 4);
    static final int RECORD_BYTES = 10_000;

    /** @param atMs when it was sent */
    record Fetched(long atMs, FetchRequestData data) {}

    final List<Fetched> fetches = new ArrayList<>();
    final List<Link> open = new ArrayList<>();
    final Set<Integer> silent = new HashSet<>();

    String clusterId = "source";

    /** Null while the topic is deleted. */
    TopicId topicId = TOPIC;

    int newestFetch = 17;
    int leader = 1;
    int leaderEpoch = 5;
    long start;
    long end;
    /** The offsets behind {@link #end} that compaction has emptied. */
    long gap;
    /** Added to the ports that the metadata names. */
    int portShift;

    int frameBytes = RECORD_BYTES;
    int throttleMs;
    int preferredReplica = -1;
    boolean garbled;
    long fetchTakesMs = 1;
    Errors rowError = Errors.NONE;

    /** The frames that were retained and not released. */
    int held;

    private final LoopServices loop;
    private final ReplicationQuota quota = new ReplicationQuota();

    ScriptedSource(LoopServices loop) {
        this.loop = loop;
    }

    @Override
    public List<Endpoint> bootstrap(String mirror) {
        return List.of(new Endpoint("", "kafka", 1));
    }

    @Override
    public PeerLink open(String mirror, Endpoint endpoint) {
        Link link = new Link(InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port())
                .getPort());
        open.add(link);
        return link;
    }

    @Override
    public ReplicationQuota quota(String mirror) {
        return quota;
    }

    private AbstractResponse versions() {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        ApiKeys.clientApis().forEach(key -> data.apiKeys().add(ApiVersionsResponse.toApiVersion(key)));
        data.apiKeys().find(ApiKeys.FETCH.id).setMaxVersion((short) newestFetch);
        return new ApiVersionsResponse(data);
    }

    private AbstractResponse metadata(short version) {
        MetadataResponseData data = new MetadataResponseData().setClusterId(clusterId);
        for (int id = 1; id <= 2; id++) {
            data.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(id)
                            .setHost("kafka")
                            .setPort(id + portShift));
        }
        var topic = new MetadataResponseData.MetadataResponseTopic().setName("t");
        var row = new MetadataResponseData.MetadataResponsePartition()
                .setLeaderId(leader)
                .setLeaderEpoch(leaderEpoch);
        data.topics()
                .add(
                        topicId == null
                                ? topic.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                                : topic.setTopicId(KafkaIds.uuid(topicId))
                                        .setPartitions(
                                                List.of(row, row.duplicate().setPartitionIndex(1))));
        return new MetadataResponse(data, version);
    }

    private AbstractResponse bound(ListOffsetsRequest request) {
        long time = request.topics().get(0).partitions().get(0).timestamp();
        var row = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                .setOffset(time == ListOffsetsRequest.EARLIEST_TIMESTAMP ? start : end);
        return new ListOffsetsResponse(new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                        .setName("t")
                        .setPartitions(List.of(row)))));
    }

    /** One connection, with the fetch session that was opened on it. */
    final class Link implements PeerLink {
        private final int broker;

        /** The position in the session; -1 without a session. */
        long offset = -1;

        /** True if this connection passes nothing on, while new ones work. */
        boolean cut;

        Link(int broker) {
            this.broker = broker;
        }

        @Override
        public boolean usable() {
            return open.contains(this);
        }

        @Override
        public void close() {
            open.remove(this);
        }

        @Override
        public void send(AbstractRequest request, PeerCallback callback) {
            long takesMs = 1;
            if (request instanceof FetchRequest fetch) {
                fetches.add(new Fetched(loop.now().ms(), fetch.data()));
                if (fetch.data().sessionEpoch() == 0 || offset >= 0) {
                    fetch.data().topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .filter(row -> row.partition() == 0)
                            .forEach(row -> offset = row.fetchOffset());
                }
                takesMs = fetchTakesMs + (hasRecords() ? 0 : fetch.maxWait());
            }
            loop.at(loop.now().ms() + takesMs, () -> {
                if (!cut && !silent.contains(broker)) {
                    callback.answered(new Answer(
                            switch (request.apiKey()) {
                                case API_VERSIONS -> versions();
                                case METADATA -> metadata(request.version());
                                case LIST_OFFSETS -> bound((ListOffsetsRequest) request);
                                default -> garbled ? versions() : fetch(request.version());
                            }));
                }
            });
        }

        /** A replaced leader does not know that, and has no news. */
        private boolean hasRecords() {
            return offset < end && broker == leader;
        }

        private AbstractResponse fetch(short version) {
            if (offset < 0) {
                return FetchResponse.of(new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
            }
            var row = new FetchResponseData.PartitionData()
                    .setHighWatermark(end + gap)
                    .setLogStartOffset(start)
                    .setPreferredReadReplica(preferredReplica)
                    .setErrorCode(rowError.code());
            if (topicId == null || (version >= SourceSession.WITH_IDS && !topicId.equals(TOPIC))) {
                row.setErrorCode(Errors.UNKNOWN_TOPIC_ID.code());
            } else if (offset < start) {
                row.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
            } else if (hasRecords()) {
                row.setRecords(MemoryRecords.withRecords(
                        offset, Compression.NONE, leaderEpoch, new SimpleRecord(new byte[RECORD_BYTES])));
            }
            var topic = new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(row));
            return FetchResponse.of(new FetchResponseData()
                    .setSessionId(7)
                    .setThrottleTimeMs(throttleMs)
                    .setResponses(List.of(
                            version < SourceSession.WITH_IDS
                                    ? topic.setTopic("t")
                                    : topic.setTopicId(KafkaIds.uuid(TOPIC)))));
        }
    }

    private final class Answer implements PeerResponse {
        private final AbstractResponse body;

        Answer(AbstractResponse body) {
            this.body = body;
        }

        @Override
        public AbstractResponse body() {
            return body;
        }

        @Override
        public void retainFrame() {
            held++;
        }

        @Override
        public void releaseFrame() {
            held--;
        }

        @Override
        public int heldBytes() {
            return frameBytes;
        }
    }
}
