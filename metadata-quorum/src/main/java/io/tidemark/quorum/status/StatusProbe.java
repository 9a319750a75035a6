package io.tidemark.quorum.status;

import com.google.protobuf.ByteString;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Threads;
import io.tidemark.quorum.ratis.ControllerClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks all controllers of a quorum for their status, at the same time and with a time limit. */
public final class StatusProbe {
    /** Time that one controller may take, milliseconds. */
    public static final long TIMEOUT_MS = 8_000;

    /**
     * Time that a new process may take to load its client classes, milliseconds. On a busy machine that takes longer
     * than an answer.
     */
    private static final long LOADING_MS = 30_000;

    private StatusProbe() {}

    /**
     * @param answer null if the controller gave none
     * @param problem why there is no answer, in words; null if there is one
     */
    public record Result(QuorumVoter controller, QuorumQuery.StatusAnswer answer, String problem) {}

    /** Returns one result per controller, in the given order. */
    public static List<Result> ask(List<QuorumVoter> controllers, String clusterId, QuorumRpc rpc)
            throws InterruptedException {
        return ask(controllers, clusterId, rpc, TIMEOUT_MS);
    }

    /** @param timeoutMs time that one controller may take, milliseconds, from when the clients of all are ready */
    public static List<Result> ask(List<QuorumVoter> controllers, String clusterId, QuorumRpc rpc, long timeoutMs)
            throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(Threads.daemon("status"));
        try {
            CountDownLatch clients = new CountDownLatch(controllers.size());
            Map<ByteString, ClusterImage> images = new ConcurrentHashMap<>();
            List<Future<QuorumQuery.StatusAnswer>> asked = new ArrayList<>();
            for (QuorumVoter controller : controllers) {
                asked.add(threads.submit(
                        () -> askOne(controller, controllers, clusterId, rpc, timeoutMs, clients, images)));
            }
            boolean loaded = clients.await(LOADING_MS, TimeUnit.MILLISECONDS);
            long deadline = System.nanoTime() + (loaded ? TimeUnit.MILLISECONDS.toNanos(timeoutMs) : 0);
            List<Result> results = new ArrayList<>();
            for (int i = 0; i < controllers.size(); i++) {
                results.add(await(controllers.get(i), asked.get(i), deadline, timeoutMs));
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    private static Result await(
            QuorumVoter controller, Future<QuorumQuery.StatusAnswer> answer, long deadline, long timeoutMs)
            throws InterruptedException {
        try {
            long left = Math.max(0, deadline - System.nanoTime());
            return new Result(controller, answer.get(left, TimeUnit.NANOSECONDS), null);
        } catch (ExecutionException e) {
            return new Result(controller, null, ControllerClient.firstLine(e.getCause()));
        } catch (TimeoutException e) {
            return new Result(controller, null, "no answer within " + timeoutMs + " ms");
        }
    }

    private static QuorumQuery.StatusAnswer askOne(
            QuorumVoter controller,
            List<QuorumVoter> all,
            String clusterId,
            QuorumRpc rpc,
            long timeoutMs,
            CountDownLatch clients,
            Map<ByteString, ClusterImage> images)
            throws IOException {
        try (ControllerClient client = counted(controller, all, clusterId, rpc, timeoutMs, clients)) {
            return QueryCodec.decodeStatus(client.ask(new QuorumQuery.Status()), images);
        }
    }

    private static ControllerClient counted(
            QuorumVoter controller,
            List<QuorumVoter> all,
            String clusterId,
            QuorumRpc rpc,
            long timeoutMs,
            CountDownLatch clients)
            throws IOException {
        try {
            return new ControllerClient(controller, all, clusterId, rpc, timeoutMs);
        } finally {
            clients.countDown();
        }
    }
}
