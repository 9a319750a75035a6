package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MonoClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;

/**
 * Keeps the connection to one controller (B5). A timeout never closes it: on a busy machine a new connection costs more
 * than a late answer, and the requests on the old one would be lost.
 *
 * <p>A connection that answers nothing at all may be dead, for example if the controller's machine was replaced. New
 * requests then take a new connection. The old one stays open for late answers until a newer one has answered.
 *
 * <p>Used only on the thread of its {@link QuorumCaller}.
 */
final class ControllerLine {
    /** No answer is expected after this time. */
    static final long FORGET_MS = 30_000;

    /** A connection that leaves all requests unanswered for at least this time is replaced. */
    private static final long FIRST_SILENCE_MS = 2_000;

    /** The time for a connection that replaces a silent one. It may need a TLS handshake on a busy machine. */
    private static final long LATER_SILENCE_MS = 5_000;

    private final QuorumVoter controller;
    private final Transport transport;
    private final ScheduledExecutorService thread;
    private final AdaptiveTimeout timeout;
    /** The oldest comes first, and the last takes the requests. */
    private final List<Connection> open = new ArrayList<>();

    ControllerLine(
            QuorumVoter controller, Transport transport, ScheduledExecutorService thread, AdaptiveTimeout timeout) {
        this.controller = controller;
        this.transport = transport;
        this.thread = thread;
        this.timeout = timeout;
    }

    /** Returns the answer, however late it comes. A call that waits on the connection already is not sent again. */
    CompletableFuture<RaftClientReply> send(RaftClientRequest request) {
        if (open.isEmpty() || isSilent(newest())) {
            if (!open.isEmpty()) {
                Connection replaced = newest();
                thread.schedule(() -> replaced.failed(noAnswer(FORGET_MS)), FORGET_MS, TimeUnit.MILLISECONDS);
            }
            open.add(new Connection());
        }
        return newest().send(request);
    }

    private Connection newest() {
        return open.getLast();
    }

    private boolean isSilent(Connection connection) {
        MonoTime now = MonoClock.SYSTEM.now();
        long allowedMs = Math.max(timeout.timeoutMs(now), open.size() == 1 ? FIRST_SILENCE_MS : LATER_SILENCE_MS);
        return transport.canFallSilent()
                && connection.silentSince != null
                && now.since(connection.silentSince) >= allowedMs;
    }

    TimeoutException noAnswer(long ms) {
        return new TimeoutException("controller " + controller.id() + " has not answered within " + ms + " ms");
    }

    void close() {
        List.copyOf(open).forEach(connection -> connection.failed(new IOException("the link is closed")));
    }

    /** A request that awaits its answer. The timer {@code forgetting} fails it after {@link #FORGET_MS}. */
    private record Pending(
            CompletableFuture<RaftClientReply> answer, MonoTime sent, boolean read, ScheduledFuture<?> forgetting) {}

    private final class Connection implements Transport.Listener {
        /** The unanswered requests, by call id. */
        private final Map<Long, Pending> pending = new HashMap<>();

        private final Transport.Wire wire = transport.connect(controller, this);
        /** The time at which the first request after the last answer was sent; null if there is none. */
        private MonoTime silentSince;

        CompletableFuture<RaftClientReply> send(RaftClientRequest request) {
            long call = request.getCallId();
            Pending earlier = pending.get(call);
            if (earlier != null) {
                return earlier.answer();
            }
            wire.send(request);
            MonoTime now = MonoClock.SYSTEM.now();
            if (silentSince == null) {
                silentSince = now;
            }
            CompletableFuture<RaftClientReply> answer = new CompletableFuture<>();
            ScheduledFuture<?> forgetting = thread.schedule(
                    () -> pending.remove(call).answer().completeExceptionally(noAnswer(FORGET_MS)),
                    FORGET_MS,
                    TimeUnit.MILLISECONDS);
            pending.put(call, new Pending(answer, now, request.isReadOnly(), forgetting));
            return answer;
        }

        @Override
        public void answered(RaftClientReply reply) {
            silentSince = null;
            while (open.indexOf(this) > 0) {
                open.get(0).failed(new IOException("the connection to controller " + controller.id() + " was silent"));
            }
            Pending request = pending.remove(reply.getCallId());
            if (request == null) {
                return;
            }
            request.forgetting().cancel(false);
            // The time of a command also depends on the controllers' disks, which delay no other request.
            if (request.read()) {
                timeout.answered(request.sent(), MonoClock.SYSTEM.now());
            }
            if (reply.isSuccess()) {
                timeout.succeeded(request.sent());
            }
            request.answer().complete(reply);
        }

        @Override
        public void failed(Throwable cause) {
            if (!open.remove(this)) {
                return;
            }
            for (Pending request : pending.values()) {
                request.forgetting().cancel(false);
                request.answer().completeExceptionally(cause);
            }
            pending.clear();
            wire.close();
        }
    }
}
