package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.node.OtherClusterException;
import io.tidemark.quorum.files.RecoveryFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a controller with an empty log join a running quorum. Its vote must not count before it has the entries that it
 * may once have acknowledged: with its vote, a controller that lacks committed entries could win an election. So it
 * must not be a member while it has no log. Before its server starts, it leaves the quorum if it was a member. Once the
 * server listens, without belonging to a group, the active controller sends it the log and adds it.
 *
 * <p>Both steps are retried until they succeed; the node is not ready meanwhile. After a crash at any moment the start
 * leads here again. Only controllers of another cluster end the attempts, because they would never add it.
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
        untilDone("cannot leave the quorum before joining it with an empty log", quorum -> {
            MembersAnswer members = quorum.members();
            RecoveryFile.write(RecoveryFile.in(settings.directory()), members.recovery());
            if (QuorumAdmin.has(members, self.id())) {
                quorum.remove(self.id(), false);
                // Nothing here tells a lost log from a first start after the others have founded the quorum.
                LOG.info("controller {} has no log yet, so it gets the log from the others before it votes", self.id());
            }
        });
    }

    /** Called once the server listens; returns when this controller is a member and has the log. */
    void enter() throws IOException {
        untilDone("cannot join the quorum", quorum -> quorum.add(self));
        LOG.info("controller {} has joined the quorum", self.id());
    }

    private void untilDone(String what, Step step) throws IOException {
        String said = "";
        while (!Thread.interrupted()) {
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
        throw new InterruptedIOException(what + ": the controller is stopping");
    }
}
