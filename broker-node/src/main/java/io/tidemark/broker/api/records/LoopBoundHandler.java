package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.RowLimit;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.metadata.ClusterImage;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Guards the handlers of Produce and Fetch, which run only on an event loop. A request with so many rows that a worker
 * has parsed it returns to its loop, unless it names far more partitions than the cluster has (X22). A follower's
 * connection first moves to its {@link FollowerHome}.
 */
record LoopBoundHandler(Supplier<ClusterImage> image, Partitions partitions, ApiHandler handler) implements ApiHandler {
    /** About a thousand partitions. */
    private static final int WIDE_FETCH_BYTES = 32 << 10;

    @Override
    public void handle(Call call) {
        if (!call.onWorker()) {
            int home = FollowerHome.of(call, partitions);
            if (home != call.loopIndex() && call.moveTo(home, () -> handle(call))) {
                return;
            }
            if (isWideFetch(call)) {
                handleInNextTurn(call);
            } else {
                handler.handle(call);
            }
        } else if (RowLimit.tooMany(rows(call.body()), image.get())) {
            refuse(call);
        } else {
            // The worker waits, because the frame and the order of requests last only until it returns.
            OnLoops.ask(List.of(partitions.loop(call.loopIndex())), loop -> {
                handler.handle(call);
                return true;
            });
        }
    }

    /** True for a fetch that takes a turn to be parsed, and another to enter its session, before it reads. */
    static boolean isWideFetch(Call call) {
        return call.bytes() > WIDE_FETCH_BYTES && call.body() instanceof FetchRequest;
    }

    private void handleInNextTurn(Call call) {
        Runnable whenHandled = call.continueLater();
        partitions.loop(call.loopIndex()).slices().next(() -> {
            try {
                if (call.connectionOpen()) {
                    handler.handle(call);
                }
            } catch (RuntimeException e) {
                call.closeConnection("a Fetch request could not be handled: " + e);
                throw e;
            } finally {
                whenHandled.run();
            }
        });
    }

    /** The error makes clients refresh their metadata and retry. */
    private static void refuse(Call call) {
        AbstractResponse response = call.body().getErrorResponse(0, Errors.UNKNOWN_TOPIC_OR_PARTITION.exception());
        if (response == null) {
            call.closeConnection("produce with acks=0 names far more partitions than the cluster has");
        } else {
            call.respond(response);
        }
    }

    private static long rows(AbstractRequest request) {
        if (request instanceof ProduceRequest produce) {
            return produce.data().topicData().stream()
                    .mapToLong(topic -> Math.max(1, topic.partitionData().size()))
                    .sum();
        }
        FetchRequest fetch = (FetchRequest) request;
        return Math.max(
                fetch.data().topics().stream()
                        .mapToLong(topic -> Math.max(1, topic.partitions().size()))
                        .sum(),
                fetch.data().forgottenTopicsData().stream()
                        .mapToLong(topic -> Math.max(1, topic.partitions().size()))
                        .sum());
    }
}
