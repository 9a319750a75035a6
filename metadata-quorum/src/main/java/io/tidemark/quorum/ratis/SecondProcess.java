package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.model.metadata.QuorumQuery.StatusAnswer;
import io.tidemark.quorum.ratis.Introductions.Answer;
import io.tidemark.quorum.ratis.Introductions.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends this node if another process with its id answers at the address that the quorum has recorded. Two processes of
 * one member could vote twice in a term, and this one would take the member's place at the other one's next restart.
 */
final class SecondProcess {
    private static final Logger LOG = LoggerFactory.getLogger(SecondProcess.class);

    /** The pause between two questions to another controller, and the timeout of one; milliseconds. */
    private static final long QUESTION_MS = 3_000;

    private final QuorumSettings settings;
    private final NodeClock clock;
    private final Function<String, Answer> whoIsAt;
    private final FatalHandler fatal;
    private final AtomicBoolean ended = new AtomicBoolean();
    private long askedMs;

    SecondProcess(QuorumSettings settings, NodeClock clock, Function<String, Answer> whoIsAt, FatalHandler fatal) {
        this.settings = settings;
        this.clock = clock;
        this.whoIsAt = whoIsAt;
        this.fatal = fatal;
        this.askedMs = clock.mono().ms() - QUESTION_MS;
    }

    /**
     * Can block for seconds. Must be called on one thread.
     *
     * @param recorded the address of this member in its own log, which may be older than the member's move
     * @param reached other members that answer
     */
    void endIfAnotherAnswers(String recorded, List<QuorumVoter> reached) {
        String address =
                isAnotherAt(recorded) ? recorded : atActiveController(reached).orElse(recorded);
        if (isAnotherAt(address) && ended.compareAndSet(false, true)) {
            fatal.fatal(
                    "controller " + settings.nodeId() + " already runs at " + address + ". To move it to "
                            + settings.self().address() + ", stop it there and move its directory; to add a"
                            + " controller, give this one another node.id and an empty directory",
                    null);
        }
    }

    private boolean isAnotherAt(String address) {
        return !address.equals(settings.self().address())
                && whoIsAt.apply(address)
                        .equals(new Answer(Kind.CONTROLLER, RatisProperties.peerId(settings.nodeId())));
    }

    private Optional<String> atActiveController(List<QuorumVoter> reached) {
        if (reached.isEmpty() || clock.mono().ms() - askedMs < QUESTION_MS) {
            return Optional.empty();
        }
        askedMs = clock.mono().ms();
        try (QuorumAdmin quorum = settings.admin(reached, 0)) {
            return quorum.members().voters().stream()
                    .filter(member -> member.id() == settings.nodeId())
                    .map(Member::address)
                    .findFirst();
        } catch (IOException e) {
            LOG.debug("no other controller is active", e);
            return Optional.empty();
        }
    }

    /**
     * Throws while a process with this controller's id answers at the member's recorded address. A controller with an
     * empty log calls this before it removes the member with its id.
     */
    static void requireNoOther(QuorumSettings settings, QuorumAdmin quorum) throws IOException {
        quorum.decide(now -> {
            for (Member member : now.voters()) {
                if (member.id() == settings.nodeId()
                        && !member.address().equals(settings.self().address())
                        && runs(settings, now, member)) {
                    throw new IOException("controller " + member.id() + " already runs at " + member.address()
                            + ": stop it there, or give this controller another node.id");
                }
            }
            return now;
        });
    }

    private static boolean runs(QuorumSettings settings, MembersAnswer now, Member member) {
        if (QuorumAdmin.isThere(now, member)) {
            return true;
        }
        // Just after an election the active controller has not yet heard from every member.
        List<QuorumVoter> only = QuorumVoter.parseList(member.id() + "@" + member.address());
        try (ControllerClient client = new ControllerClient(
                only.get(0),
                only,
                settings.clusterId(),
                settings.rpc(),
                settings.security().identity(),
                QUESTION_MS)) {
            StatusAnswer status = client.smallStatus();
            return status == null || status.nodeId() == member.id();
        } catch (IOException e) {
            return false;
        }
    }

    /** From this call on, the node is not ended. */
    void close() {
        ended.set(true);
    }
}
