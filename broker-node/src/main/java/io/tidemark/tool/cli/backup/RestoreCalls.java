package io.tidemark.tool.cli.backup;

import com.google.common.math.LongMath;
import io.tidemark.common.client.Brokers;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.BackupOrder.Target;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.TierView;
import io.tidemark.tool.backup.restore.Destination;
import io.tidemark.tool.backup.restore.RestoredTopic;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

/**
 * Passes the orders of a restore to the cluster, and asks its brokers for their room and their metadata. Calls block.
 */
record RestoreCalls(Cluster cluster, Brokers brokers) implements Destination.Orders {
    @Override
    public void give(BackupOrder order) {
        new OwnCalls(cluster).order(order);
    }

    @Override
    public List<Target> targets() throws IOException {
        return new OwnCalls(cluster).restoreTargets();
    }

    /** Returns the place and the id of the cluster's store. The empty name of a topic selects no partition. */
    TierView tier() throws IOException {
        return new OwnCalls(cluster)
                .read(OwnResource.TIER + "?leaders=false&topic=", TierView.class)
                .orElseThrow();
    }

    /** Ends the restore of a topic: erases it if it is hidden, and otherwise leaves it as an ordinary topic. */
    void abandon(Target target) throws IOException {
        if (target.named()) {
            give(new BackupOrder.Finish(target.key()));
        } else {
            new OwnCalls(cluster).purgeIfKept(Uuid.fromString(target.id()));
        }
    }

    /** Fails unless the brokers are enough for the replicas of these topics, and have room for them (W10). */
    void checkRoom(List<RestoredTopic> topics) {
        List<Integer> live = liveBrokers();
        long needed = 0;
        for (RestoredTopic topic : topics) {
            int replicas = topic.copy.replicationFactor();
            if (replicas > live.size()) {
                throw new Failure(
                        "the topic " + topic.copy.name() + " needs " + replicas + " brokers, and this cluster has "
                                + live.size() + "; start more, or give --replication-factor " + live.size());
            }
            needed += replicas * topic.localBytes();
        }
        long free = cluster.await(cluster.admin.describeLogDirs(live).allDescriptions()).values().stream()
                .flatMap(directories -> directories.values().stream())
                .filter(directory -> !directory.isCordoned())
                .mapToLong(directory -> directory.usableBytes().orElse(0))
                .reduce(0, LongMath::saturatedAdd);
        if (needed > free) {
            throw new Failure(
                    "the replicas need " + Quantities.bytes(needed) + ", and the brokers have " + Quantities.bytes(free)
                            + " free; add disks, or restore less with --topic or --replication-factor");
        }
    }

    /**
     * Throws RetriableException unless every broker shows these topics. Until then, a name can mean the replaced topic.
     */
    void checkVisible(List<RestoredTopic> topics) {
        Set<Uuid> ids = topics.stream().map(RestoredTopic::id).collect(Collectors.toSet());
        for (int broker : liveBrokers()) {
            var answer = brokers.send(broker, MetadataRequest.Builder.forTopicIds(ids));
            while (!answer.isDone()) {
                brokers.poll(cluster.timeout.toMillis());
            }
            if (answer.isCompletedExceptionally() || answer.join().errorCounts().containsKey(Errors.UNKNOWN_TOPIC_ID)) {
                throw Errors.UNKNOWN_TOPIC_ID.exception("broker " + broker + " does not show the restored topics");
            }
        }
    }

    /** Asks again, because brokers can fail during a restore. */
    private List<Integer> liveBrokers() {
        return cluster.await(cluster.admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .toList();
    }
}
