package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand.NoteDifference;
import io.tidemark.node.FileLookup;
import io.tidemark.node.OtherClusterException;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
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

    /** Two lines from the beginning of a repair: this controller as it was configured, and the members. */
    private static final String MEMBERS = "quorum.members";

    /** Duration of one search for an active controller, milliseconds. */
    private static final long PATIENCE_MS = 5_000;

    private StateRepair() {}

    /** Without the marker, a controller that crashed after its removal would count as removed by its operator. */
    static void begin(QuorumSettings configured, List<QuorumVoter> members) throws IOException {
        Path directory = configured.directory();
        Path file = directory.resolve(MEMBERS);
        String listed = members.stream().map(QuorumVoter::toString).collect(Collectors.joining(","));
        Files.write(file, List.of(configured.self().toString(), listed));
        Folders.syncFile(file);
        Folders.sync(directory);
        Files.write(directory.resolve(MARKER), new byte[0]);
        Folders.sync(directory);
    }

    /** True from {@link #begin} until the files are set aside. */
    static boolean isBegun(Path directory) {
        return QuorumStorage.isMarked(directory, MARKER);
    }

    /**
     * During a repair, returns the settings with the members of its beginning as voters: the node's file may name only
     * some of them. The file's other addresses stay without an id, because members may have moved since.
     */
    static QuorumSettings withMembers(QuorumSettings configured) throws IOException {
        Path directory = configured.directory();
        Path file = directory.resolve(MEMBERS);
        if (!FileLookup.exists(file) || !isBegun(directory) && !QuorumStorage.joining(directory)) {
            return configured;
        }
        List<String> lines = Files.readAllLines(file);
        List<QuorumVoter> voters;
        try {
            voters = new ArrayList<>(QuorumVoter.parseList(lines.size() == 2 ? lines.get(1) : ""));
        } catch (IllegalArgumentException e) {
            LOG.warn("{} is damaged, so the repair uses the configured controllers: {}", file, e.getMessage());
            return configured;
        }
        QuorumVoter self = configured.self();
        boolean moved = !lines.get(0).equals(self.toString());
        if (moved || voters.stream().noneMatch(voter -> voter.id() == self.id() && voter.port() == self.port())) {
            voters.removeIf(voter -> voter.id() == self.id());
            voters.add(self);
        }
        for (QuorumVoter other : configured.others()) {
            if (voters.stream().noneMatch(voter -> voter.address().equals(other.address()))) {
                voters.add(new QuorumVoter(-1 - voters.size(), other.host(), other.port()));
            }
        }
        return configured.withVoters(voters);
    }

    /** Called when the controller is a member and no repair is begun. */
    static void end(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(MEMBERS));
    }

    /** Continues a repair that was interrupted while it set the files aside. The controller's server must not run. */
    static void resume(QuorumSettings settings) throws IOException {
        if (isBegun(settings.directory()) && QuorumStorage.joining(settings.directory())) {
            setAside(settings);
        }
    }

    /** The controller must have left the quorum, and its server must not run. */
    static void setAside(QuorumSettings settings) throws IOException {
        Path directory = settings.directory();
        if (FileLookup.exists(QuorumStorage.group(directory, settings.clusterId()))) {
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

    /**
     * Blocks until an active controller has removed this one; throws IOException if {@code stopping} becomes true before.
     * The server must run meanwhile, because the others may need its vote.
     */
    static void leave(QuorumSettings settings, BooleanSupplier stopping) throws IOException {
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
