package io.tidemark.server;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.NodeRole;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.ClusterClock;
import io.tidemark.node.NodeDirectory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The facts about a broker that most of its parts need.
 *
 * @param node the data directory that the caller has opened
 * @param clock the only wall clock by which the broker may date or delete anything
 * @param epoch returns the broker epoch, -1 before the registration
 * @param image returns the metadata that the broker acts on; not to be called before {@link LoopWiring} exists
 * @param stopping true once a stop has begun
 * @param fatal receives the reason when the broker cannot continue, and ends the process
 */
record BrokerContext(
        BrokerConfig config,
        NodeDirectory node,
        ClusterClock clock,
        LongSupplier epoch,
        Supplier<ClusterImage> image,
        BooleanSupplier stopping,
        Consumer<String> fatal) {
    int id() {
        return config.nodeId();
    }

    /** True if a controller in this process has its log in {@link #node}, which must then stay locked. */
    boolean sharesNode() {
        return config.roles().contains(NodeRole.CONTROLLER)
                && config.disks().metadata().equals(node.path());
    }
}
