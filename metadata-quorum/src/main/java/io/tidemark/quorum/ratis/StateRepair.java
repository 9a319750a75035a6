package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.QuorumCommand.NoteDifference;
import io.tidemark.node.FileLookup;
import io.tidemark.node.OtherClusterException;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes an outvoted controller out of the quorum and sets its files aside, so that it joins like a new one (R7.123). The
 * files stay in place until the others have committed the removal. So Raft itself ensures that they have every committed
 * entry, however many controllers leave at once. A marker file lets the next start finish an interrupted repair.
 */
final class StateRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StateRepair.class);
    private static final String MARKER = "quorum.differs";

    /** Duration of one search for an active controller, milliseconds. */
    private static final long PATIENCE_MS = 5_000;

    private StateRepair() {}

    /** Without the marker, a controller that crashed after its removal would count as removed by its operator. */
    static void begin(Path directory) throws IOException {
        Files.write(directory.resolve(MARKER), new byte[0]);
        Folders.sync(directory);
    }

    /**
     * Finishes the repair, if one was begun. The controller's server must not run. Blocks until an active controller has
     * removed this one; throws IOException if {@code stopping} becomes true before.
     */
    static void finish(QuorumSettings settings, BooleanSupplier stopping) throws IOException {
        Path directory = settings.directory();
        if (!FileLookup.exists(directory.resolve(MARKER))) {
            return;
        }
        if (FileLookup.exists(QuorumStorage.group(directory, settings.clusterId()))) {
            leave(settings, stopping);
            QuorumStorage.joinAgain(directory, settings.clusterId());
        }
        // The history has links to the wrong snapshots, from which a later repair could rebuild one.
        Path aside = aside(directory);
        if (FileLookup.exists(directory.resolve(NodeFiles.HISTORY))) {
            Files.move(
                    directory.resolve(NodeFiles.HISTORY),
                    Files.createDirectories(aside).resolve(NodeFiles.HISTORY));
            Folders.sync(aside);
        }
        Folders.sync(directory);
        Files.delete(directory.resolve(MARKER));
        Folders.sync(directory);
        LOG.warn("this controller joins the quorum with an empty log. Its former files are in {}", aside);
    }

    static Path aside(Path directory) {
        return directory.resolve(QuorumStorage.SET_ASIDE);
    }

    private static void leave(QuorumSettings settings, BooleanSupplier stopping) throws IOException {
        String said = "";
        while (!stopping.getAsBoolean()) {
            try (QuorumAdmin quorum = settings.admin(settings.others(), PATIENCE_MS)) {
                quorum.remove(settings.nodeId(), false);
                return;
            } catch (OtherClusterException e) {
                throw e;
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).equals(said)) {
                    said = String.valueOf(e.getMessage());
                    LOG.warn("cannot leave the quorum for a repair; start the other controllers. Retrying: {}", said);
                }
                ActingController.pause();
            }
        }
        throw new IOException("the controller was stopped during its repair, which the next start finishes");
    }

    /** Makes one attempt to record the difference in the metadata log (R7.125). */
    static void note(QuorumSettings settings, NoteDifference.Kind kind, long index) {
        try (QuorumAdmin quorum = settings.admin(settings.voters(), PATIENCE_MS)) {
            quorum.submit(new NoteDifference(kind, settings.nodeId(), index));
        } catch (IOException e) {
            LOG.info("cannot record the difference in the metadata log: {}", e.getMessage());
        }
    }
}
