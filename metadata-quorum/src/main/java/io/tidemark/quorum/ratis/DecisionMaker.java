package io.tidemark.quorum.ratis;

import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.core.Decision;
import io.tidemark.quorum.core.FileSettings;
import io.tidemark.quorum.core.HeartbeatOutcome;
import io.tidemark.quorum.core.ProcessWatch;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The decisions of the active controller, as the Ratis side needs them: commands decided on images, and the sessions of
 * brokers. May be called on any thread, also concurrently.
 */
public interface DecisionMaker {
    /**
     * Refuses a command without looking at the state, which saves a log entry. Returns null if the command must be
     * decided.
     */
    QuorumReply refuse(QuorumCommand command);

    /**
     * Repeats a refusal that is in the log already, if its reason remains. Returns null if the command must be decided.
     */
    default QuorumReply refuseAgain(QuorumCommand command, MonoTime now) {
        return null;
    }

    /** Returns what only the active controller knows to be wrong with the brokers, a sentence each. */
    default List<String> problems(MonoTime now) {
        return List.of();
    }

    /**
     * Decides on a command.
     *
     * @param term of the leader that decides
     * @param pending the image to decide on; {@code applied} is the committed one, for sessions
     * @param random fresh random bits for placement and ids
     */
    Decision decide(
            long term,
            ClusterImage pending,
            ClusterImage applied,
            QuorumCommand command,
            WallTime now,
            MonoTime monoNow,
            long random);

    /** Records a heartbeat and judges it on the applied image. */
    HeartbeatOutcome heartbeat(long term, ClusterImage applied, QuorumQuery.Heartbeat heartbeat, MonoTime now);

    /** Returns the brokers whose sessions have expired, to be fenced by one decision (B4). */
    List<BrokerRef> expired(long term, ClusterImage applied, MonoTime now);

    /**
     * Returns the other commands that are due now: periodic elections, waivers, and the rest of fences and elections too large
     * for one entry.
     */
    List<QuorumCommand> duties(long term, ClusterImage applied, MonoTime now);

    /** Returns the report of this controller's file if one is due, also on a follower. See {@link FileSettings#due}. */
    default Optional<QuorumCommand> fileReport(ClusterImage applied, List<Integer> members) {
        return Optional.empty();
    }

    /** Returns what to do about the connections to brokers, and the latest time to ask again (B5). */
    Watching watch(long term, ClusterImage applied, MonoTime now);

    /** Reports an event of a connection that {@link #watch} ordered in that term. */
    void connection(long term, BrokerRef broker, ProcessWatch.Event event, MonoTime now);

    /** Reports the state of the connection with that broker's heartbeats. */
    default void line(int brokerId, ProcessWatch.Line line) {}

    /** Reports the brokers and directories that new partitions should avoid. */
    default void fullDisks(FullDisks newest) {}

    /** Returns the brokers whose death only the session timeout would show, each with the reason. */
    Map<Integer, String> fastPathOff(ClusterImage applied);

    /**
     * Called when a command from {@link #heartbeat}, {@link #expired}, {@link #duties} or {@link #watch} was answered
     * or failed.
     */
    void finished(QuorumCommand command);

    record Watching(List<ProcessWatch.Order> orders, MonoTime next) {}
}
