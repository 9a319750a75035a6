package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.QueryCodec.QueryFailedException;
import io.tidemark.model.codec.StampCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.QuorumCommand.NoteDifference;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.Stamp;
import io.tidemark.model.metadata.StampTrail;
import io.tidemark.model.metadata.Verdict;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other controllers for their digests after a contradiction, and acts on the {@link Verdict}. Its thread starts
 * with the first contradiction.
 *
 * <pre>
 * CONFIRMED   the inquiry ends
 * OPEN        it asks a few more times, because the others may not have applied the entry yet
 * DISPUTED    it reports the difference and goes on asking; the controller refuses commands until a majority decides
 * OUTVOTED    final for this server: it resigns (R7.122), and goes on asking until it may leave (R7.123)
 * </pre>
 */
final class Inquiry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Inquiry.class);
    private static final long ROUND_MS = 500;
    private static final long ANSWER_MS = 3_000;

    /** A verdict without a majority counts as lasting after so many rounds. */
    private static final int LASTING_ROUNDS = 6;

    private final QuorumSettings settings;
    private final MetadataStateMachine machine;
    private final StampCheck stamps;
    private final Resignation resignation;
    private final ScheduledThreadPoolExecutor thread;
    private volatile Consumer<Difference> mayLeave = difference -> {};

    /** True while a round runs or is scheduled. Guarded by this. */
    private boolean running;
    /** True if a contradiction was met since the last round began. Guarded by this. */
    private boolean suspected;

    /** The last verdict, and the number of rounds in a row that gave it. Used on {@link #thread} only. */
    private Verdict last = Verdict.CONFIRMED;

    private int rounds;

    Inquiry(QuorumSettings settings, MetadataStateMachine machine, RaftServer.Division division) {
        this.settings = settings;
        this.machine = machine;
        this.stamps = machine.stamps();
        this.resignation = new Resignation(division);
        this.thread = new ScheduledThreadPoolExecutor(
                1,
                Threads.daemon("controller-" + settings.nodeId() + "-inquiry"),
                new ThreadPoolExecutor.DiscardPolicy());
        stamps.onContradiction(this::suspect);
        if (stamps.refusal().isPresent()) {
            suspect();
        }
    }

    /** Sets the task that runs in each round in which this controller is outvoted, and the others do not need it. */
    void whenItMayLeave(Consumer<Difference> task) {
        mayLeave = task;
    }

    private synchronized void suspect() {
        suspected = true;
        if (!running) {
            running = true;
            thread.execute(this::round);
        }
    }

    private void round() {
        synchronized (this) {
            if (!suspected && isSettled()) {
                running = false;
                rounds = 0;
                return;
            }
            suspected = false;
        }
        try {
            judge(stamps.question());
        } catch (IOException | RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.warn("cannot compare the metadata with that of the other controllers, retrying", e);
            }
        }
        thread.schedule(this::round, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    private boolean isSettled() {
        return stamps.difference().isEmpty() && (last == Verdict.CONFIRMED || rounds >= LASTING_ROUNDS);
    }

    /** The members of the quorum with their recorded addresses, as far as this controller knows. */
    List<QuorumVoter> members() {
        return QuorumVoter.parseList(
                String.join(",", machine.members().identity().members()));
    }

    private void judge(StampTrail.Comparison compared) throws IOException {
        List<QuorumVoter> voters = members();
        Set<Integer> members = voters.stream().map(QuorumVoter::id).collect(Collectors.toSet());
        Stamp own = compared.own();
        // A controller that joins replays the members of former times, which may not judge it.
        boolean judged = own.isKnown() && members.contains(settings.nodeId());
        Map<Integer, Long> answers = judged ? ask(voters, own) : Map.of();
        if (stamps.refusal().isEmpty()) {
            note(judged ? Verdict.of(compared, members, answers) : Verdict.OPEN, compared);
        }
        if (stamps.refusal().isPresent()) {
            answers = new HashMap<>(answers);
            answers.remove(settings.nodeId());
            withdraw(Verdict.majority(members, answers));
        }
    }

    private Map<Integer, Long> ask(List<QuorumVoter> voters, Stamp own) {
        Map<Integer, Long> answers = new HashMap<>();
        for (QuorumVoter voter : voters) {
            Stamp answer = voter.id() == settings.nodeId() ? own : ask(voter, own);
            if (answer.isKnown()) {
                answers.put(voter.id(), answer.digest());
            }
        }
        return answers;
    }

    private Stamp ask(QuorumVoter other, Stamp own) {
        try (ControllerClient client = new ControllerClient(
                other,
                List.of(other),
                settings.clusterId(),
                settings.rpc(),
                settings.security().identity(),
                ANSWER_MS)) {
            return StampCodec.decodeAnswer(client.ask(new QuorumQuery.Compare(own)));
        } catch (IOException | QueryFailedException | UnreadableException e) {
            LOG.debug("controller {} does not send its digest at index {}", other.id(), own.index(), e);
            return Stamp.NONE;
        }
    }

    private void note(Verdict verdict, StampTrail.Comparison compared) {
        rounds = verdict == last ? rounds + 1 : 1;
        last = verdict;
        long index = compared.own().index();
        if (verdict == Verdict.OUTVOTED) {
            stamps.found(Optional.of(new Difference(index, true)));
            LOG.error(
                    "this controller held other metadata at index {} than the majority, and serves nobody until it has"
                            + " joined again. This is a fault of Tidemark or of the machine: report it with this log",
                    index);
        } else if (verdict == Verdict.DISPUTED) {
            stamps.found(Optional.of(new Difference(index, false)));
            if (rounds == LASTING_ROUNDS) {
                LOG.error("this controller differs: {}", new Difference(index, false).problem());
                StateRepair.note(settings, NoteDifference.Kind.DISPUTE, index);
            }
        } else if (verdict == Verdict.CONFIRMED) {
            stamps.found(Optional.empty());
        }
    }

    /** @param majority the other controllers that run and agree, if they are a majority of all */
    private void withdraw(Set<Integer> majority) throws IOException {
        resignation.resign(majority);
        if (majority.contains(machine.leaderId())) {
            mayLeave.accept(stamps.difference().orElseThrow());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
