package io.tidemark.broker.controllers.link;

import io.tidemark.broker.controllers.QuorumPort.OutcomeUnknownException;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.codec.RefusalText;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply.Answer;
import io.tidemark.node.SocketErrors;
import io.tidemark.node.Threads;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftClientReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends commands to the active controller and repeats them until they are answered, unless the caller wants a single
 * attempt. The controllers execute a call at most once however often it is sent, and keep its answer, so repeating it
 * is safe. But a call that was sent and not answered may take effect at any later time. Some answers prove that nothing
 * took effect (void, no controller yet) or that work is left (unfinished): then the command is sent again as a new
 * call.
 *
 * <p>A call is sent only to a controller that has proved to be the active one. While none is known, all calls wait for
 * one common search, so that a hundred waiting calls load a quorum without a leader no more than one.
 *
 * <p>A call does not time out while its controller goes on answering other requests as the active one. Its commit is only
 * slow then, and neither a retry nor a search would make it quicker.
 */
final class CommandSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CommandSender.class);
    private static final int RETRY_MS = 20;
    private static final int MAX_VOID = 10;

    private final LinkSettings settings;
    private final LeaderGuess leader;
    private final Caller caller;
    private final ScheduledThreadPoolExecutor thread;
    private final Set<Call> open = ConcurrentHashMap.newKeySet();
    /** Calls that wait for the end of the search. Used on {@link #thread} only. */
    private final List<Call> waiting = new ArrayList<>();
    /** True while a search is under way. Used on {@link #thread} only. */
    private boolean searching;
    /** Controllers asked since a search last succeeded. Used on {@link #thread} only. */
    private long probes;

    /** Sends single requests to single controllers. */
    interface Caller extends AutoCloseable {
        /**
         * Sends a command under a call id. A controller executes each call at most once.
         *
         * @param waitLonger asked at each timeout, on any thread; if it returns true, the timeout begins again
         */
        CompletableFuture<RaftClientReply> write(
                QuorumVoter to, long callId, byte[] command, BooleanSupplier waitLonger);

        /**
         * Asks a controller whether it is the active one. Only the active controller answers without an error; it does
         * no work.
         */
        CompletableFuture<RaftClientReply> probe(QuorumVoter to);

        @Override
        void close();
    }

    CommandSender(LinkSettings settings, LeaderGuess leader) {
        this(settings, leader, new QuorumCaller(settings, "commands", settings.rpcTimeoutMs()));
    }

    CommandSender(LinkSettings settings, LeaderGuess leader, Caller caller) {
        this.settings = settings;
        this.leader = leader;
        this.caller = caller;
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.daemon(settings.name() + "-quorum"));
        this.thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    CompletableFuture<Answer> submit(QuorumCommand command, boolean once) {
        Call call = new Call(command, once);
        open.add(call);
        call.result.whenComplete((answer, failure) -> open.remove(call));
        next(call, call::start, 0);
        return call.result;
    }

    /**
     * Asks one controller after another whether it is the active one, until one is or no call is waiting. Runs on
     * {@link #thread}.
     */
    private void search() {
        for (Iterator<Call> calls = waiting.iterator(); calls.hasNext(); ) {
            Call call = calls.next();
            if (call.expired()) {
                calls.remove();
                call.unknown(null);
            }
        }
        searching = !waiting.isEmpty();
        if (!searching) {
            return;
        }
        QuorumVoter to = leader.current();
        long delayMs = RetryDelay.ms(RETRY_MS, probes++);
        caller.probe(to).whenComplete((reply, failure) -> {
            Throwable problem = failure != null ? failure : reply.getException();
            if (problem == null) {
                leader.confirm(to);
                step(this::found, 0);
            } else {
                leader.failed(to, problem);
                step(this::search, delayMs);
            }
        });
    }

    private void found() {
        searching = false;
        probes = 0;
        List<Call> found = List.copyOf(waiting);
        waiting.clear();
        found.forEach(call -> next(call, call::start, 0));
    }

    /** Runs a step of the search. After {@link #close} no step runs, and close fails the waiting calls. */
    private void step(Runnable step, long delayMs) {
        schedule(step, delayMs, problem -> {
            if (!thread.isShutdown()) {
                LOG.warn("the search for the active controller failed, retrying", problem);
                step(this::search, RETRY_MS);
            }
        });
    }

    private void next(Call call, Runnable step, long delayMs) {
        schedule(step, delayMs, call::unknown);
    }

    /** @param failed called if the step throws, or if it cannot run because this sender is closed */
    private void schedule(Runnable step, long delayMs, Consumer<RuntimeException> failed) {
        try {
            thread.schedule(
                    () -> {
                        try {
                            step.run();
                        } catch (RuntimeException e) {
                            failed.accept(e);
                        }
                    },
                    delayMs,
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            failed.accept(e);
        }
    }

    /** One command and its attempts. All steps run on {@link CommandSender#thread}. */
    private final class Call {
        final CompletableFuture<Answer> result = new CompletableFuture<>();
        private final String kind;
        private final byte[] bytes;
        private final boolean once;
        private final long deadlineNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.requestTimeoutMs());
        private long callId = QuorumCaller.newCall();
        private int voids;
        private int attempts;

        Call(QuorumCommand command, boolean once) {
            this.kind = command.getClass().getSimpleName();
            this.bytes = CommandCodec.encode(command);
            this.once = once;
        }

        boolean expired() {
            return System.nanoTime() - deadlineNanos >= 0;
        }

        void start() {
            if (expired()) {
                unknown(null);
            } else if (leader.confirmed()) {
                send();
            } else {
                waiting.add(this);
                if (!searching) {
                    search();
                }
            }
        }

        private void send() {
            QuorumVoter to = leader.current();
            BooleanSupplier stillActive = leader.watch(to);
            BooleanSupplier waitLonger = () -> !expired() && stillActive.getAsBoolean();
            long delayMs = RetryDelay.ms(RETRY_MS, attempts++);
            caller.write(to, callId, bytes, waitLonger).whenComplete((reply, failure) -> {
                Optional<Answer> answer = failure != null ? Optional.empty() : answerIn(reply);
                if (answer.isPresent()) {
                    leader.confirm(to);
                    next(this, () -> answered(answer.get()), 0);
                    return;
                }
                Throwable problem = failure != null ? failure : reply.getException();
                leader.failed(to, problem);
                if (once) {
                    unknown(problem);
                } else {
                    next(this, this::start, delayMs);
                }
            });
        }

        private void answered(Answer answer) {
            boolean nothingHappened = answer.error() == ErrorCode.VOID_ENTRY && ++voids <= MAX_VOID
                    || answer.error() == ErrorCode.NOT_CONTROLLER && !expired();
            if (nothingHappened) {
                callId = QuorumCaller.newCall();
                next(this, this::start, RETRY_MS);
            } else if (answer.error() == ErrorCode.UNFINISHED) {
                callId = QuorumCaller.newCall();
                next(this, this::start, 0);
            } else {
                result.complete(answer);
            }
        }

        void unknown(Throwable cause) {
            result.completeExceptionally(new OutcomeUnknownException(
                    kind + ": no answer from the controllers"
                            + (cause == null ? "" : ": " + SocketErrors.plain(cause.getMessage())),
                    cause));
        }
    }

    private static Optional<Answer> answerIn(RaftClientReply reply) {
        return reply.isSuccess()
                ? Optional.of(CommandCodec.decodeAnswer(
                        reply.getMessage().getContent().toByteArray()))
                : RefusalText.find(reply.getException().getMessage());
    }

    @Override
    public void close() {
        thread.shutdown();
        caller.close();
        List.copyOf(open).forEach(call -> call.unknown(null));
    }
}
