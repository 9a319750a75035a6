package io.tidemark.broker.sim;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.share.ShareHandler;
import io.tidemark.broker.api.share.ShareSessions;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.coordinator.share.LocalCoordinator;
import io.tidemark.broker.coordinator.share.QueueView;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.coordinator.share.ShareContext;
import io.tidemark.broker.coordinator.share.SharePeers;
import io.tidemark.broker.coordinator.share.ShareStates;
import io.tidemark.broker.net.ConnectionWatcher;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/** Connects the real queues of one process as {@code ShareWiring} does, over the {@link QueueStates}. */
final class SimShares {
    private static final int MAX_BYTES = 256 << 10;

    private final List<SimLoop> loops;
    private final GroupConfigs configs = new GroupConfigs(QueueWork.BROKER_SETTINGS);
    private final ShareContext context;
    private final LocalCoordinator coordinator;
    private final Queues queues;

    /** The watchers of the connections that have opened a share session, by the connection's number. */
    private final Map<Long, ConnectionWatcher> watchers = new HashMap<>();

    SimShares(
            QueueStates states,
            Process process,
            List<SimLoop> loops,
            Partitions partitions,
            TopicSettings topics,
            QuorumPort quorum) {
        this.loops = loops;
        this.context = new ShareContext(
                process.id(),
                QueueWork.BROKER_SETTINGS.share(),
                topics,
                process::image,
                partitions,
                quorum,
                quorum,
                new SharePeers(process::image, SimCall.LISTENER, process::link),
                process::wallMs);
        this.coordinator = states.coordinatorOf(process);
        this.queues = new Queues(context, new ShareStates(context, coordinator), configs);
    }

    Map<ApiKeys, ApiHandler> handlers() {
        ShareHandler handler =
                new ShareHandler(queues, new ShareSessions(context.settings().mostSessions()), MAX_BYTES);
        ApiHandler ofMembers = call -> {
            ((SimCall) call).watched = watcher -> watchers.put(call.connectionId(), watcher);
            handler.handle(call);
        };
        ApiHandler ofBrokers = call -> coordinator
                .serve(call.body())
                .thenAccept(
                        response -> context.partitions().loop(call.loopIndex()).post(() -> call.respond(response)));
        return Map.of(
                ApiKeys.SHARE_FETCH, ofMembers,
                ApiKeys.SHARE_ACKNOWLEDGE, ofMembers,
                ApiKeys.READ_SHARE_GROUP_STATE, ofBrokers,
                ApiKeys.WRITE_SHARE_GROUP_STATE, ofBrokers);
    }

    void published(ClusterImage image) {
        configs.follow(image);
        context.peers().published(image);
        queues.published(image);
    }

    /** Ends the sessions of a connection of that loop. */
    void disconnected(int loop, long connection) {
        loops.get(loop)
                .now(() -> Optional.ofNullable(watchers.remove(connection)).ifPresent(ConnectionWatcher::disconnected));
    }

    /** Returns the share partition of that group, if this broker runs it. */
    Optional<QueueView> view(String group, PartitionId id) {
        return queues.views(context.partitions().loopOf(id), id::equals).stream()
                .filter(view -> view.group().equals(group))
                .findFirst();
    }
}
