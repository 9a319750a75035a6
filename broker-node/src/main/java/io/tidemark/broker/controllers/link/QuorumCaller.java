package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Uuids;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/**
 * Sends single requests to single controllers, over its own connections. It does not retry; the caller decides.
 * Requests do not block the caller. They complete on this object's only thread, which must not be blocked.
 * With gRPC that thread also reads and writes the sockets, so a request wakes no other.
 *
 * <p>A request fails with a {@link java.util.concurrent.TimeoutException} when the {@link AdaptiveTimeout} ends. A
 * failure proves little: only an answer proves anything about a command.
 */
final class QuorumCaller implements CommandSender.Caller {
    private static final byte[] NOTHING = new byte[0];

    /** The time between two checks whether the closed connections have ended. */
    private static final long CLOSING_LOOK_MS = 20;

    private final ClientId client = ClientId.randomId();
    private final RaftGroupId group;
    private final EventLoop thread;
    private final Transport transport;
    /** Used on {@link #thread} only. */
    private final AdaptiveTimeout timeout;
    /** Used on {@link #thread} only. */
    private final Map<QuorumVoter, ControllerLine> lines = new HashMap<>();

    /** The last request that has tested a connection; null before the first. Used on {@link #thread} only. */
    private CompletableFuture<RaftClientReply> test;

    /** Guarded by this. */
    private boolean closed;

    /** @param timeoutMs the usual timeout of a request */
    QuorumCaller(LinkSettings settings, String purpose, int timeoutMs) {
        this.group = RaftGroupId.valueOf(Uuids.quorumGroup(settings.clusterId()));
        this.timeout = new AdaptiveTimeout(timeoutMs);
        String name = settings.name() + "-" + purpose;
        thread = new NioEventLoopGroup(1, new DefaultThreadFactory(name, true)).next();
        transport = settings.rpc() == QuorumRpc.GRPC
                ? new GrpcTransport(settings, thread, this::execute)
                : new NettyTransport(client, name, this::execute);
    }

    /** Returns this object's thread, for short work around the requests. It ends some time after {@link #close}. */
    ScheduledExecutorService thread() {
        return thread;
    }

    private void execute(Runnable event) {
        try {
            thread.execute(event);
        } catch (RejectedExecutionException ended) {
            // The transport may report events after the close.
        }
    }

    /** Ratis' client keeps the first address that it gets for an id, so each address needs an id of its own. */
    static RaftPeerId peerId(QuorumVoter voter) {
        return RaftPeerId.valueOf(voter.toString());
    }

    /** Returns a call id that was not used before. */
    static long newCall() {
        return CallId.getAndIncrement();
    }

    @Override
    public CompletableFuture<RaftClientReply> write(
            QuorumVoter to, long callId, byte[] command, BooleanSupplier waitLonger) {
        return send(to, callId, RaftClientRequest.writeRequestType(), command, waitLonger);
    }

    /** Sends a read that only the active controller answers, from its own state. */
    CompletableFuture<RaftClientReply> readFromLeader(QuorumVoter to, byte[] query) {
        return send(to, newCall(), RaftClientRequest.readRequestType(true), query, () -> false);
    }

    /** Does the same as {@link #readFromLeader}, but waits for as long as an answer can come. */
    CompletableFuture<RaftClientReply> readPatientlyFromLeader(QuorumVoter to, byte[] query) {
        return send(to, newCall(), RaftClientRequest.readRequestType(true), query, () -> true);
    }

    @Override
    public CompletableFuture<RaftClientReply> probe(QuorumVoter to) {
        return send(to, newCall(), RaftClientRequest.readRequestType(true, false, true), NOTHING, () -> false);
    }

    /** Sends a read that any controller answers. */
    CompletableFuture<RaftClientReply> read(QuorumVoter to, byte[] query) {
        return send(to, newCall(), RaftClientRequest.staleReadRequestType(0), query, () -> false);
    }

    private synchronized CompletableFuture<RaftClientReply> send(
            QuorumVoter to, long callId, RaftClientRequest.Type type, byte[] content, BooleanSupplier waitLonger) {
        if (closed) {
            return CompletableFuture.failedFuture(new IOException("the link is closed"));
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(peerId(to))
                .setGroupId(group)
                .setCallId(callId)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(content)))
                .setType(type)
                .build();
        Attempt attempt = new Attempt(to, waitLonger);
        thread.execute(() -> attempt.start(request));
        return attempt.result;
    }

    /** One request and its timeout. Runs on {@link QuorumCaller#thread}. */
    private final class Attempt {
        private final CompletableFuture<RaftClientReply> result = new CompletableFuture<>();
        private final QuorumVoter to;
        private final BooleanSupplier waitLonger;
        private ScheduledFuture<?> timer;

        Attempt(QuorumVoter to, BooleanSupplier waitLonger) {
            this.to = to;
            this.waitLonger = waitLonger;
        }

        void start(RaftClientRequest request) {
            try {
                ControllerLine line =
                        lines.computeIfAbsent(to, key -> new ControllerLine(to, transport, thread, timeout));
                CompletableFuture<RaftClientReply> answer = line.send(request);
                setTimer(line);
                answer.whenComplete(this::finish);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        }

        private void setTimer(ControllerLine line) {
            long ms = timeout.timeoutMs(MonoClock.SYSTEM.now());
            timer = thread.schedule(() -> timedOut(line, ms), ms, TimeUnit.MILLISECONDS);
        }

        private void timedOut(ControllerLine line, long ms) {
            if (!waitLonger.getAsBoolean()) {
                result.completeExceptionally(line.noAnswer(ms));
                return;
            }
            setTimer(line);
            // Only a further request tells a dead connection from a slow answer.
            if (test == null || test.isDone()) {
                test = probe(to);
            }
        }

        private void finish(RaftClientReply reply, Throwable failure) {
            timer.cancel(false);
            if (failure == null) {
                result.complete(reply);
            } else {
                result.completeExceptionally(failure);
            }
        }
    }

    /** Returns at once. Requests without an answer fail. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            thread.execute(() -> {
                lines.values().forEach(ControllerLine::close);
                transport.close();
                endThread();
            });
        }
    }

    /** Waits for the connections first: the end of the thread would cut them, which looks like this broker's death (B5). */
    private void endThread() {
        if (transport.needsThread()) {
            thread.schedule(this::endThread, CLOSING_LOOK_MS, TimeUnit.MILLISECONDS);
        } else {
            thread.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        }
    }
}
