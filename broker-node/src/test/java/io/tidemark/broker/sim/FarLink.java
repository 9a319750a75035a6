package io.tidemark.broker.sim;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.common.client.TopicLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Simulates a connection into a {@link Side} from outside: from a leader of the other cluster, or from the mirror tool.
 * Its users send one request at a time. It answers ApiVersions and Metadata itself, from what that broker knows.
 */
final class FarLink implements PeerLink {
    private static final long TIMEOUT_MICROS = 1_500_000;

    private final MirrorWork work;
    private final int node;
    private final Side side;
    private final int broker;
    /** Runs the callbacks. */
    private final Executor caller;

    private final List<PeerCallback> pending = new ArrayList<>();
    private final Side.Server server;
    private boolean ended;

    /** @param node the sender in {@link MirrorWork#network} */
    FarLink(MirrorWork work, int node, Side side, int broker, Executor caller) {
        this.work = work;
        this.node = node;
        this.side = side;
        this.broker = broker;
        this.caller = caller;
        this.server = side.connect(broker);
    }

    @Override
    public boolean usable() {
        return !ended;
    }

    @Override
    public void close() {
        ended = true;
        pending.forEach(callback -> work.first
                .queue()
                .after(1, () -> caller.execute(() -> callback.failed(new IOException("the connection has ended")))));
        pending.clear();
    }

    @Override
    public void send(AbstractRequest request, PeerCallback callback) {
        EventQueue queue = work.first.queue();
        Network.Fate fate = work.network.fate(node, broker);
        pending.add(callback);
        queue.after(ended ? 0 : TIMEOUT_MICROS, () -> {
            if (pending.contains(callback)) {
                close();
            }
        });
        if (fate == Network.Fate.LOST || ended) {
            return;
        }
        queue.after(
                work.network.delay(node, broker),
                () -> serve(request, response -> {
                    AbstractResponse inMemory = fate == Network.Fate.ANSWER_LOST ? null : SimLink.inMemory(response);
                    long delay = fate == Network.Fate.LATE ? work.network.lateness() : work.network.delay(node, broker);
                    queue.after(
                            delay,
                            () -> caller.execute(() -> {
                                if (inMemory == null) {
                                    close();
                                } else if (pending.remove(callback)) {
                                    callback.answered(new SimLink.Response(inMemory));
                                }
                            }));
                }));
    }

    private void serve(AbstractRequest request, Consumer<AbstractResponse> answer) {
        if (server == null) {
            answer.accept(null);
        } else if (request instanceof MetadataRequest asked) {
            answer.accept(metadata(asked));
        } else if (request.apiKey() == ApiKeys.API_VERSIONS) {
            answer.accept(versions());
        } else {
            server.serve(request, answer);
        }
    }

    private ApiVersionsResponse versions() {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        for (ApiKeys api :
                List.of(ApiKeys.METADATA, ApiKeys.FETCH, ApiKeys.LIST_OFFSETS, ApiKeys.OFFSET_FOR_LEADER_EPOCH)) {
            data.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(api.id)
                            .setMaxVersion(api == ApiKeys.FETCH ? side.fetchVersion() : api.latestVersion()));
        }
        return new ApiVersionsResponse(data);
    }

    private MetadataResponse metadata(MetadataRequest request) {
        Map<String, TopicLayout> topics = side.topics(broker);
        if (topics == null) {
            return null;
        }
        MetadataResponseData data = new MetadataResponseData().setClusterId(side.clusterId());
        for (int id = 1; id <= side.brokers(); id++) {
            data.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(id)
                            .setHost(side.clusterId())
                            .setPort(id));
        }
        for (String name : request.topics()) {
            TopicLayout layout = topics.get(name);
            var topic = new MetadataResponseData.MetadataResponseTopic().setName(name);
            data.topics()
                    .add(
                            layout == null
                                    ? topic.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                                    : topic.setTopicId(Uuid.fromString(layout.id())));
            for (int i = 0; layout != null && i < layout.leaders().size(); i++) {
                topic.partitions()
                        .add(new MetadataResponseData.MetadataResponsePartition()
                                .setPartitionIndex(i)
                                .setLeaderId(layout.leaders().get(i))
                                .setLeaderEpoch(layout.leaderEpochs().get(i)));
            }
        }
        return new MetadataResponse(data, request.version());
    }
}
