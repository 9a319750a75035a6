package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.MonoTime;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.QuorumQuery.Heartbeat;
import io.tidemark.model.metadata.QuorumQuery.HeartbeatAnswer;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Threads;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the broker's heartbeats on a thread and connections of its own, so that no other work of the broker can delay
 * them (B5). One is sent at every interval, even if earlier ones are unanswered: a slow controller must hear from this
 * broker as often as a fast one. While the current controller does not answer, the other controllers are asked, too,
 * one at each interval.
 *
 * <p>A heartbeat that fails is retried soon, to find the next active controller. Only one retry is under way at a time.
 * Otherwise every interval would add a chain of retries, and these would keep a busy controller from recovering.
 */
final class HeartbeatSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

    /** An unanswered heartbeat usually counts as lost after this many intervals. */
    private static final int LOST_AFTER = 10;

    private final int intervalMs;
    private final LeaderGuess leader;
    private final QuorumCaller caller;
    private final Supplier<Heartbeat> source;
    private final BiConsumer<HeartbeatAnswer, MonoTime> listener;
    private final ScheduledThreadPoolExecutor thread;
    private final int retryMs;
    private final LeaderSilence silence;

    /** When the latest answered heartbeat was sent. */
    private MonoTime answered = new MonoTime(Long.MIN_VALUE);

    private int othersAsked;
    private boolean failing;
    /** True from the time at which a retry is scheduled until it has ended. */
    private boolean retrying;
    /** Retries since the last answer. */
    private long retries;

    HeartbeatSender(
            LinkSettings settings,
            LeaderGuess leader,
            Supplier<Heartbeat> source,
            BiConsumer<HeartbeatAnswer, MonoTime> listener) {
        this.intervalMs = settings.heartbeatIntervalMs();
        this.retryMs = Math.max(1, intervalMs / 10);
        this.silence = new LeaderSilence(intervalMs);
        this.leader = leader;
        this.source = source;
        this.listener = listener;
        this.caller = new QuorumCaller(settings, "heartbeat-calls", LOST_AFTER * intervalMs);
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.daemon(settings.name() + "-heartbeat"));
        this.thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.thread.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        // With a fixed rate, all heartbeats missed during a pause of the process would be sent at once.
        thread.scheduleWithFixedDelay(this::beatInTurn, 0, intervalMs, TimeUnit.MILLISECONDS);
    }

    /** Sends an extra heartbeat, to report a change to the controller at once. */
    void now() {
        run(this::beat, 0);
    }

    private void beatInTurn() {
        beat();
        if (silence.beat(MonoClock.SYSTEM.now())) {
            askAnother();
        }
    }

    private void beat() {
        sendTo(leader.current(), false);
    }

    private void retry(long delayMs) {
        if (!retrying) {
            retrying = true;
            run(() -> retrying = sendTo(leader.current(), true), delayMs);
        }
    }

    /**
     * Sends a heartbeat to another controller. The silent one may only be slow, or another may be the leader by now.
     */
    private void askAnother() {
        QuorumVoter silent = leader.current();
        List<QuorumVoter> others =
                leader.voters().stream().filter(voter -> !voter.equals(silent)).toList();
        if (!others.isEmpty()) {
            report(silent, "no answer within " + intervalMs + " ms");
            sendTo(others.get(othersAsked++ % others.size()), false);
        }
    }

    /** Returns true if a heartbeat was sent. */
    private boolean sendTo(QuorumVoter to, boolean retry) {
        try {
            Heartbeat heartbeat = source.get();
            if (heartbeat != null) {
                MonoTime sent = MonoClock.SYSTEM.now();
                caller.readFromLeader(to, QueryCodec.encode(heartbeat))
                        .whenComplete((reply, failure) -> run(() -> answered(to, sent, retry, reply, failure), 0));
                return true;
            }
        } catch (RuntimeException e) {
            LOG.error("cannot send a heartbeat", e);
        }
        return false;
    }

    private void answered(QuorumVoter from, MonoTime sent, boolean retry, RaftClientReply reply, Throwable failure) {
        if (retry) {
            retrying = false;
        }
        boolean outdated = sent.compareTo(answered) < 0;
        Throwable problem = failure != null ? failure : reply.getException();
        if (problem != null) {
            if (!outdated) {
                failed(from, problem);
            }
            return;
        }
        try {
            HeartbeatAnswer answer =
                    QueryCodec.decodeHeartbeat(reply.getMessage().getContent().toByteArray());
            if (!outdated) {
                answered = sent;
                retries = 0;
                silence.answered();
                leader.confirm(from);
            }
            if (failing) {
                failing = false;
                LOG.info("heartbeats are answered again, by controller {}", from.id());
            }
            listener.accept(answer, sent);
        } catch (RuntimeException e) {
            failed(from, e);
        }
    }

    private void failed(QuorumVoter from, Throwable problem) {
        if (problem instanceof TimeoutException) {
            // A slow controller must go on receiving heartbeats, and askAnother finds its successor.
            report(from, problem.getMessage());
            return;
        }
        boolean current = from.equals(leader.current());
        leader.failed(from, problem);
        if (current) {
            report(from, problem.toString());
            retry(RetryDelay.ms(retryMs, retries++));
        } else if (failing && leader.corrected(problem)) {
            run(this::beat, 0);
        }
    }

    private void report(QuorumVoter from, String problem) {
        if (!failing) {
            failing = true;
            LOG.info(
                    "controller {} does not answer heartbeats ({}), trying the other controllers too",
                    from.id(),
                    problem);
        }
    }

    private void run(Runnable task, long delayMs) {
        try {
            thread.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing");
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        caller.close();
    }
}
