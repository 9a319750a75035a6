package io.tidemark.quorum.ratis;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Threads;
import io.tidemark.quorum.core.ControllerRacks;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this controller's rack to the active one, and hands the leadership over if {@link ControllerRacks} says so (RK7).
 * Both block, so each runs on a thread that lives only that long. {@link #tick} is called on one thread.
 */
final class ControllerPlace {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerPlace.class);

    /** The pause between two attempts to report the rack, and the patience of each; milliseconds. */
    private static final long REPORT_MS = 3_000;

    private final QuorumSettings settings;
    private final MetadataStateMachine machine;
    private final NodeClock clock;
    private final IntConsumer handOver;
    private final ControllerRacks racks = new ControllerRacks();
    private final AtomicBoolean reporting = new AtomicBoolean();
    private long reportedMs;

    /** @param handOver transfers the leadership to the controller with that id */
    ControllerPlace(QuorumSettings settings, MetadataStateMachine machine, NodeClock clock, IntConsumer handOver) {
        this.settings = settings;
        this.machine = machine;
        this.clock = clock;
        this.handOver = handOver;
        this.reportedMs = clock.mono().ms() - REPORT_MS;
    }

    void tick(boolean active) {
        ClusterImage image = machine.applied().image();
        MonoTime now = clock.mono();
        if (ControllerRacks.isNews(image, settings.nodeId(), settings.rack())
                && now.ms() - reportedMs >= REPORT_MS
                && reporting.compareAndSet(false, true)) {
            reportedMs = now.ms();
            start(this::report);
        }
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

    private void report() {
        try (QuorumAdmin quorum = settings.admin(settings.voters(), REPORT_MS)) {
            quorum.submit(new QuorumCommand.PlaceController(settings.nodeId(), settings.rack()));
        } catch (IOException e) {
            LOG.debug("cannot report the rack of this controller yet", e);
        } finally {
            reporting.set(false);
        }
    }

    private void start(Runnable work) {
        Threads.daemon("controller-" + settings.nodeId() + "-place")
                .newThread(work)
                .start();
    }
}
