package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.ClockCodec;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.ClockFile;
import io.tidemark.node.ClusterClock;
import io.tidemark.node.check.ProcessFacts;
import java.nio.file.Path;

/**
 * Keeps the {@link ClusterClock} of a controller going (R7.139). Every broker compares its clock with every controller,
 * so a controller knows the cluster's time before it becomes the active one.
 */
final class ControllerClock {
    private final NodeClock own;
    private final ClusterClock cluster;
    private final ClockFile file;
    private long writeAtMs;

    ControllerClock(QuorumSettings settings, NodeClock own) {
        this.own = own;
        this.cluster = new ClusterClock(
                settings.nodeId(), ProcessFacts.thisMachine(), () -> own.wall().ms(), own::mono);
        this.file = new ClockFile(settings.directory().resolve(ClockFile.OF_CONTROLLER));
        this.writeAtMs = own.mono().ms();
        Path group = QuorumStorage.group(settings.directory(), settings.clusterId());
        file.read()
                .ifPresentOrElse(cluster::recall, () -> cluster.recallWrites(ClockFile.writesIn(group, any -> true)));
        cluster.judge();
    }

    ClusterClock cluster() {
        return cluster;
    }

    /** Called about every second, on one thread that may wait for the disk. */
    void tick() {
        cluster.judge();
        if (own.mono().ms() >= writeAtMs) {
            writeAtMs = own.mono().ms() + ClockFile.WRITE_MS;
            file.write(cluster.memory());
        }
    }

    /** May be called on any thread. */
    byte[] answer(QuorumQuery.Clocks query) {
        cluster.hear(query.readings());
        cluster.judge();
        return ClockCodec.encodeAnswer(cluster.tell(query.brokerId()));
    }
}
