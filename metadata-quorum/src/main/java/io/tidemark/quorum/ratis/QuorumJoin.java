package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.OtherClusterException;
import io.tidemark.quorum.files.RecoveryFile;
import io.tidemark.quorum.ratis.guard.KnownCommit;
import io.tidemark.quorum.ratis.guard.TermNote;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a controller with an empty log join a running quorum. Its vote must not count before it has the entries that it
 * may once have acknowledged: with its vote, a controller that lacks committed entries could win an election. So it
 * must not be a member while it has no log. Before its server starts, it leaves the quorum if it was a member. Once the
 * server listens, without belonging to a group, the active controller sends it the log and adds it.
 *
 * <p>Both steps are retried until they succeed; the node is not ready meanwhile. After a crash at any moment the start
 * leads here again. A controller that has noted a term has left already, and may be needed for the majority by now.
 * Only controllers of another cluster end the attempts, because they would never add it.
 */
final class QuorumJoin {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumJoin.class);

    /** Duration of one search for an active controller, milliseconds. */
    private static final long PATIENCE_MS = 5_000;

    private final QuorumSettings settings;
    private final QuorumVoter self;
    private final List<QuorumVoter> others;

    QuorumJoin(QuorumSettings settings) throws IOException {
        this.settings = settings;
        this.self = settings.self();
        this.others =
                settings.voters().stream().filter(voter -> !voter.equals(self)).toList();
        if (others.isEmpty()) {
            throw new IOException("controller " + self.id()
                    + " has to join a quorum, but controller.quorum.voters names no other controller");
        }
    }

    private interface Step {
        void take(QuorumAdmin quorum) throws IOException;
    }

    /** Called before the server starts. */
    void leave() throws IOException {
        Path group = QuorumStorage.group(settings.directory(), settings.clusterId());
        if (TermNote.isIn(group)) {
            return;
        }
        untilDone("cannot leave the quorum before joining it with an empty log", () -> true, quorum -> {
            MembersAnswer members = quorum.members();
            RecoveryFile.write(RecoveryFile.in(settings.directory()), members.recovery());
            if (QuorumAdmin.has(members, self.id())) {
                SecondProcess.requireNoOther(settings, quorum);
                quorum.remove(self.id(), false);
                // Nothing here tells a lost log from a first start after the others have founded the quorum.
                LOG.info("controller {} has no log yet, so it gets the log from the others before it votes", self.id());
                members = quorum.members();
            }
            KnownCommit.beforeJoining(group, members.term(), members.commitIndex());
        });
    }

    /**
     * Called once the server listens. Returns true when this controller is a member and has the log, and false if the
     * server has closed: Ratis does that to a controller which finds itself outside of the members.
     */
    boolean enter(BooleanSupplier serverLives) throws IOException {
        untilDone("cannot join the quorum", serverLives, quorum -> quorum.add(self));
        boolean joined = serverLives.getAsBoolean();
        if (joined) {
            LOG.info("controller {} has joined the quorum", self.id());
        }
        return joined;
    }

    private void untilDone(String what, BooleanSupplier goesOn, Step step) throws IOException {
        String said = "";
        while (goesOn.getAsBoolean()) {
            if (Thread.interrupted()) {
                throw new InterruptedIOException(what + ": the controller is stopping");
            }
            try (QuorumAdmin quorum = settings.admin(others, PATIENCE_MS)) {
                step.take(quorum);
                return;
            } catch (OtherClusterException e) {
                throw e;
            } catch (IOException e) {
                // Log each new reason once: the others can be away for a long time.
                if (!String.valueOf(e.getMessage()).equals(said)) {
                    said = String.valueOf(e.getMessage());
                    LOG.warn("{}, retrying: {}", what, said);
                }
            }
        }
    }

    /**
     * Throws {@link DirectoryException} if this controller is about to found a quorum, but the others have one without
     * it. New voters could otherwise elect a leader among themselves. Asks each other controller once.
     */
    static void requireFounder(QuorumSettings settings) {
        if (settings.others().isEmpty()) {
            return;
        }
        try (QuorumAdmin quorum = settings.admin(settings.others(), 0)) {
            if (!QuorumAdmin.has(quorum.members(), settings.nodeId())) {
                throw new DirectoryException(neverAMember(settings));
            }
        } catch (IOException e) {
            LOG.debug("no other controller is active", e);
        }
    }

    static String neverAMember(QuorumSettings settings) {
        return "controller " + settings.nodeId() + " is not a member of the running quorum: controller.quorum.voters"
                + " names only the first members. To let it join, empty " + settings.directory()
                + ", and run: " + ClusterCommand.of("quorum add " + settings.nodeId())
                + ". Without an inventory, format it with --no-initial-controllers, and start it";
    }
}
