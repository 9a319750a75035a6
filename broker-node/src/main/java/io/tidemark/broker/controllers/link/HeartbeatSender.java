package io.tidemark.broker.controllers.link;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.MonoTime;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.QuorumQuery.Heartbeat;
import io.tidemark.model.metadata.QuorumQuery.HeartbeatAnswer;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Threads;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the broker's heartbeats on a thread and connections of its own, so that no other work of the broker can delay
 * them (B5). One is sent at every interval, even if a few earlier ones are unanswered: a slow controller must hear from
 * this broker. While the current controller does not answer, the other controllers are asked, too, one at each interval.
 *
 * <p>A heartbeat that fails is retried soon, to find the next active controller. Only one retry is under way at a time.
 * Otherwise every interval would add a chain of retries, and these would keep a busy controller from recovering.
 */
final class HeartbeatSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

    /** A controller with this many unanswered heartbeats lags, or its connection is dead. */
    private static final int BACKLOG = 10;

    /** Such a controller gets a heartbeat only in one of so many intervals. A session has at least four. */
    private static final int BACKLOG_INTERVALS = 3;

    /** A busy controller is late again and again. */
    private static final double REPORTS_PER_SECOND = 0.1;

    private final int intervalMs;
    private final LeaderGuess leader;
    private final QuorumCaller caller;
    private final Supplier<Heartbeat> source;
    private final BiConsumer<HeartbeatAnswer, MonoTime> listener;
    private final int retryMs;
    private final LeaderSilence silence;
    /** Writes the log lines. A write to the log file can block while its disk is busy, and heartbeats must not. */
    private final ExecutorService logging;

    private final RateLimiter reports = RateLimiter.create(REPORTS_PER_SECOND);

    /** When the latest answered heartbeat was sent. The outcome of an earlier one is outdated. */
    private MonoTime answered = new MonoTime(Long.MIN_VALUE);

    private final Multiset<QuorumVoter> unanswered = HashMultiset.create();
    private long turns;
    private int othersAsked;
    private boolean failing;
    /** True if the log says that heartbeats fail. */
    private boolean reported;
    /** True from the time at which a retry is scheduled until it has ended. */
    private boolean retrying;
    /** Retries since the last answer. */
    private long retries;

    private volatile boolean closed;

    HeartbeatSender(
            LinkSettings settings,
            LeaderGuess leader,
            Supplier<Heartbeat> source,
            BiConsumer<HeartbeatAnswer, MonoTime> listener) {
        this.intervalMs = settings.heartbeatIntervalMs();
        this.retryMs = Math.max(1, intervalMs / 10);
        this.silence = new LeaderSilence(intervalMs);
        this.logging = new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Threads.daemon(settings.name() + "-log"));
        this.leader = leader;
        this.source = source;
        this.listener = listener;
        this.caller = new QuorumCaller(settings, "heartbeat", BACKLOG * intervalMs);
        // With a fixed rate, all heartbeats missed during a pause of the process would be sent at once.
        caller.thread().scheduleWithFixedDelay(unlessClosed(this::beatInTurn), 0, intervalMs, TimeUnit.MILLISECONDS);
    }

    /** Sends an extra heartbeat, to report a change to the controller at once. */
    void now() {
        run(this::beat, 0);
    }

    private void beatInTurn() {
        if (turns++ % BACKLOG_INTERVALS == 0 || unanswered.count(leader.current()) < BACKLOG) {
            beat();
        }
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
        report(silent, "no answer within " + intervalMs + " ms");
        if (!others.isEmpty()) {
            sendTo(others.get(othersAsked++ % others.size()), false);
        }
    }

    /** Returns true if a heartbeat was sent. */
    private boolean sendTo(QuorumVoter to, boolean retry) {
        try {
            Heartbeat heartbeat = source.get();
            if (heartbeat != null) {
                MonoTime sent = MonoClock.SYSTEM.now();
                caller.readPatientlyFromLeader(to, QueryCodec.encode(heartbeat))
                        .whenComplete((reply, failure) -> run(() -> answered(to, sent, retry, reply, failure), 0));
                unanswered.add(to);
                return true;
            }
        } catch (RuntimeException e) {
            LOG.error("cannot send a heartbeat", e);
        }
        return false;
    }

    private void answered(QuorumVoter from, MonoTime sent, boolean retry, RaftClientReply reply, Throwable failure) {
        unanswered.remove(from);
        if (retry) {
            retrying = false;
        }
        if (sent.compareTo(answered) < 0) {
            return;
        }
        Throwable problem = failure != null ? failure : reply.getException();
        if (problem != null) {
            failed(from, problem);
            return;
        }
        try {
            HeartbeatAnswer answer =
                    QueryCodec.decodeHeartbeat(reply.getMessage().getContent().toByteArray());
            answered = sent;
            silence.answered();
            leader.confirm(from);
            retries = 0;
            // The last retry may wait at a paused controller.
            retrying = false;
            failing = false;
            if (reported) {
                reported = false;
                logging.execute(() -> LOG.info("heartbeats are answered again, by controller {}", from.id()));
            }
            listener.accept(answer, sent);
        } catch (RuntimeException e) {
            failed(from, e);
        }
    }

    private void failed(QuorumVoter from, Throwable problem) {
        if (problem instanceof TimeoutException) {
            // A slow controller must go on receiving heartbeats, and askAnother finds its successor.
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
        failing = true;
        if (!reported && reports.tryAcquire()) {
            reported = true;
            logging.execute(() -> LOG.info(
                    "controller {} does not answer heartbeats ({}), looking for the active controller",
                    from.id(),
                    problem));
        }
    }

    private void run(Runnable task, long delayMs) {
        try {
            caller.thread().schedule(unlessClosed(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closing");
        }
    }

    private Runnable unlessClosed(Runnable task) {
        return () -> {
            if (!closed) {
                task.run();
            }
        };
    }

    @Override
    public void close() {
        closed = true;
        caller.close();
    }
}
