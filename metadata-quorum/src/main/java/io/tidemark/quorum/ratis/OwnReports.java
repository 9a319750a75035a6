package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.NodeValues;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Threads;
import io.tidemark.quorum.core.ControllerRacks;
import io.tidemark.quorum.core.InheritedDefaults;
import io.tidemark.quorum.files.DirectorySource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the active controller what only this controller knows: its rack, the values of its file, and what its log says about
 * older defaults. A report blocks, so it runs on a thread that lives only that long. {@link #tick} is called on one thread.
 */
final class OwnReports {
    private static final Logger LOG = LoggerFactory.getLogger(OwnReports.class);

    /** The pause between two looks for something to report; milliseconds. */
    private static final long PAUSE_MS = 1_000;

    private static final long PATIENCE_MS = 3_000;

    private final QuorumSettings settings;
    private final MetadataStateMachine machine;
    private final DecisionMaker decisions;
    private final NodeClock clock;
    private final AtomicBoolean reporting = new AtomicBoolean();
    private long lookedMs;

    OwnReports(QuorumSettings settings, MetadataStateMachine machine, DecisionMaker decisions, NodeClock clock) {
        this.settings = settings;
        this.machine = machine;
        this.decisions = decisions;
        this.clock = clock;
        this.lookedMs = clock.mono().ms() - PAUSE_MS;
    }

    void tick(boolean active) {
        ClusterImage image = machine.applied().image();
        if (image.level() < MetadataLevel.LOWEST
                || reporting.get()
                || clock.mono().ms() - lookedMs < PAUSE_MS) {
            return;
        }
        lookedMs = clock.mono().ms();
        List<QuorumCommand> reports = new ArrayList<>();
        if (ControllerRacks.isNews(image, settings.nodeId(), settings.rack())) {
            reports.add(new QuorumCommand.PlaceController(settings.nodeId(), settings.rack()));
        }
        List<Integer> members = active ? members(image) : List.of();
        decisions.fileReport(image, members).ifPresent(reports::add);
        boolean sorts = InheritedDefaults.areUnsorted(image)
                && !members.isEmpty()
                && NodeValues.ofControllers(image).files().keySet().containsAll(members);
        if (sorts || !reports.isEmpty()) {
            reporting.set(true);
            Threads.daemon("controller-" + settings.nodeId() + "-report")
                    .newThread(() -> report(reports, sorts))
                    .start();
        }
    }

    private List<Integer> members(ClusterImage image) {
        QuorumQuery.MembersAnswer members = machine.members().answer(image);
        return members.changing()
                ? List.of()
                : members.voters().stream().map(QuorumQuery.Member::id).toList();
    }

    private void report(List<QuorumCommand> reports, boolean sorts) {
        try {
            if (sorts) {
                reports.add(origins());
            }
            try (QuorumAdmin quorum = settings.admin(settings.voters(), PATIENCE_MS)) {
                for (QuorumCommand report : reports) {
                    quorum.submit(report);
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot report the settings of this controller yet", e);
        } finally {
            reporting.set(false);
        }
    }

    /** Reads all entries that this controller has kept. */
    private QuorumCommand origins() {
        InheritedDefaults defaults = new InheritedDefaults();
        try (DirectorySource log = new DirectorySource(settings.directory(), finding -> {})) {
            log.read(0, machine.applied().image().index(), entry -> {
                defaults.observe(entry.index(), entry.isMetadata() ? RecordCodec.decode(entry.data()) : null);
                return true;
            });
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot read the metadata log, so no default of the cluster counts as copied from a file", e);
            return new InheritedDefaults().command();
        }
        return defaults.command();
    }
}
