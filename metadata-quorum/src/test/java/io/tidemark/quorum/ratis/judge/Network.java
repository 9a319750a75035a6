package io.tidemark.quorum.ratis.judge;

import com.google.common.reflect.Reflection;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Sits between the gRPC server of each controller and its Ratis, where it sees sender and receiver of every call. It
 * disturbs the calls, shows them to the judge, and silences crashed processes. Thread-safe.
 */
final class Network {
    private static final int LONGEST_DELAY_MS = 400;
    private static final int FAILURE_MS = 20;

    enum Fault {
        /** No call arrives. */
        CUT,
        /** Every third call is lost, and every third answer. */
        LOSSY,
        /** Calls wait, and hold up those behind them. */
        SLOW,
        /** Every third call arrives a second time, after later ones. */
        REPEATS,
        /** Every third call fails for its sender, and arrives after later ones. */
        REORDERS
    }

    /** Runs when a leader sends that entry, before it arrives. */
    interface Watcher {
        void sends(int from, int to, LogEntryProto entry);
    }

    private final Site site;
    private final Random random;
    private final Map<List<Integer>, Fault> faults = new ConcurrentHashMap<>();
    volatile Watcher watcher = (from, to, entry) -> {};

    Network(Site site) {
        this.site = site;
        this.random = new Random(site.random().nextLong());
    }

    void disturb(int from, int to, Fault fault) {
        faults.put(List.of(from, to), fault);
    }

    void heal() {
        faults.clear();
    }

    RaftServer tap(Controller.Life receiver, RaftServer server) {
        return Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            Object request = arguments == null ? null : arguments[0];
            RaftRpcRequestProto header = headerOf(request);
            if (header == null && !(request instanceof RaftClientRequest)) {
                return invoke(server, method, arguments);
            }
            boolean losesAnswer = header != null && arrive(header, receiver, method, request);
            if (!receiver.runs()) {
                throw lost();
            }
            Object result = invoke(server, method, arguments);
            if (result instanceof CompletableFuture<?> later) {
                return later.thenCompose(answer -> losesAnswer || !receiver.runs()
                        ? CompletableFuture.failedFuture(new IOException("the answer is lost"))
                        : later);
            }
            if (losesAnswer || !receiver.runs()) {
                throw lost();
            }
            if (request instanceof RequestVoteRequestProto vote
                    && !vote.getPreVote()
                    && ((RequestVoteReplyProto) result).getServerReply().getSuccess()) {
                site.judge().votes(receiver.id(), vote.getCandidateTerm(), sender(header));
            }
            return result;
        });
    }

    /** Throws if the call is lost, and returns true if its answer is to be lost. */
    private boolean arrive(RaftRpcRequestProto header, Controller.Life receiver, Method method, Object request)
            throws IOException {
        Controller sender = site.controllers().get(sender(header));
        if (request instanceof AppendEntriesRequestProto append && sender.runs()) {
            observe(sender.id(), receiver.id(), append);
        }
        Fault fault = faults.get(List.of(sender.id(), receiver.id()));
        if (!sender.runs() || fault == Fault.CUT) {
            throw lost();
        }
        int lot = random.nextInt(3);
        if (fault == Fault.SLOW) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(LONGEST_DELAY_MS)));
        } else if (lot == 0 && (fault == Fault.REPEATS || fault == Fault.REORDERS)) {
            deliverLater(site.controllers().get(receiver.id()), method, request);
        }
        if (lot == 0 && (fault == Fault.LOSSY || fault == Fault.REORDERS)) {
            throw lost();
        }
        return lot == 1 && fault == Fault.LOSSY;
    }

    private void observe(int from, int to, AppendEntriesRequestProto append) {
        site.judge().leads(from, append.getLeaderTerm());
        site.judge().votes(from, append.getLeaderTerm(), from);
        for (LogEntryProto entry : append.getEntriesList()) {
            if (entry.hasConfigurationEntry()) {
                site.judge().knows(TermIndex.valueOf(entry), Members.of(entry));
            }
            watcher.sends(from, to, entry);
        }
    }

    private void deliverLater(Controller receiver, Method method, Object request) {
        CompletableFuture.delayedExecutor(random.nextInt(LONGEST_DELAY_MS), TimeUnit.MILLISECONDS, Controller.THREADS)
                .execute(() -> {
                    try {
                        if (receiver.division() != null) {
                            method.invoke(receiver.life().calls, request);
                        }
                    } catch (ReflectiveOperationException | RuntimeException e) {
                        // Nobody waits for the answer to a copy.
                    }
                });
    }

    /** Takes a moment, as a broken connection does; the sender would otherwise retry in a tight loop. */
    private static IOException lost() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(FAILURE_MS));
        return new IOException("the message is lost");
    }

    private static Object invoke(RaftServer server, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static int sender(RaftRpcRequestProto header) {
        return Integer.parseInt(header.getRequestorId().toStringUtf8());
    }

    /** Returns null unless this is a call of another controller. */
    private static RaftRpcRequestProto headerOf(Object request) {
        if (request instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        } else if (request instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        } else if (request instanceof InstallSnapshotRequestProto snapshot) {
            return snapshot.getServerRequest();
        }
        return request instanceof StartLeaderElectionRequestProto stand ? stand.getServerRequest() : null;
    }
}
