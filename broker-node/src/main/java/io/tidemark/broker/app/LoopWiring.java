package io.tidemark.broker.app;

import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.peer.FollowerFetchers;
import io.tidemark.broker.net.peer.PeerConnection;
import io.tidemark.broker.net.peer.PeerSettings;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.MonoClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Creates the partition loops of a broker with the recovered logs, and connects each to a network event loop. */
final class LoopWiring {
    private LoopWiring() {}

    /** Creates {@code count} loops, with a host for each of the logs. */
    static Partitions make(
            int count,
            PartitionPorts ports,
            List<Storage.Recovered> logs,
            TopicSettings topicDefaults,
            ReplicaSettings replicaSettings) {
        List<PartitionLoop> loops = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            loops.add(new PartitionLoop(i, count, MonoClock.SYSTEM, ports));
        }
        Partitions all = new Partitions(loops);
        for (Storage.Recovered log : logs) {
            all.loopOf(log.found().id())
                    .recovered(log.found().id(), log.found().name(), topicDefaults, replicaSettings, log.opened());
        }
        return all;
    }

    /**
     * Starts the partition loops. Each runs on the network event loop with the same index, which also runs its
     * fetchers.
     */
    static void join(
            Partitions partitions,
            NetServer server,
            Supplier<ClusterImage> image,
            FollowerFetchers.Settings fetch,
            PeerSettings peer) {
        for (PartitionLoop loop : partitions.loops()) {
            LoopHost host = server.loops().get(loop.index());
            loop.wire(
                    partitions,
                    new FollowerFetchers(loop, endpoint -> PeerConnection.open(host, endpoint, peer), image, fetch));
            loop.waker(host);
            host.host(loop);
        }
    }
}
