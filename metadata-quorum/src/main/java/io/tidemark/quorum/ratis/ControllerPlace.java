package io.tidemark.quorum.ratis;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Threads;
import io.tidemark.quorum.core.ControllerRacks;
import java.util.List;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the leadership over if {@link ControllerRacks} says so (RK7). That blocks, so it runs on a thread that lives only that long.
 * {@link #tick} is called on one thread.
 */
final class ControllerPlace {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerPlace.class);

    private final QuorumSettings settings;
    private final MetadataStateMachine machine;
    private final NodeClock clock;
    private final IntConsumer handOver;
    private final ControllerRacks racks = new ControllerRacks();

    /** @param handOver transfers the leadership to the controller with that id */
    ControllerPlace(QuorumSettings settings, MetadataStateMachine machine, NodeClock clock, IntConsumer handOver) {
        this.settings = settings;
        this.machine = machine;
        this.clock = clock;
        this.handOver = handOver;
    }

    void tick(boolean active) {
        ClusterImage image = machine.applied().image();
        MonoTime now = clock.mono();
        if (active) {
            racks.successor(image, settings.rack(), () -> able(image), now).ifPresent(successor -> {
                LOG.info(
                        "hands over to controller {} in the rack {}, because the rack {} has no brokers",
                        successor,
                        image.rackOfController(successor),
                        settings.rack());
                start(() -> handOver.accept(successor));
            });
        }
    }

    /** Returns the other controllers that have answered in this term, and keep up with the log. */
    private List<Integer> able(ClusterImage image) {
        QuorumQuery.MembersAnswer members = machine.members().answer(image);
        return members.voters().stream()
                .filter(member ->
                        member.id() != settings.nodeId() && !members.changing() && QuorumAdmin.isThere(members, member))
                .map(QuorumQuery.Member::id)
                .toList();
    }

    private void start(Runnable work) {
        Threads.daemon("controller-" + settings.nodeId() + "-place")
                .newThread(work)
                .start();
    }
}
