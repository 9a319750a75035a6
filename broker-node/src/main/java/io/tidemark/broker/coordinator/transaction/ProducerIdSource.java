package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Supplies unique producer ids, from blocks that the controllers allocate to this broker. Requests the next block when
 * a tenth of the current one is left. Ids that are left when the broker stops are never used. May be called on any
 * thread.
 */
public final class ProducerIdSource {
    private static final int FEW = 100;
    private static final int MOST_SPARE = 64;

    private final QuorumPort quorum;
    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final Queue<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    /** The ids that a coordinator has passed over, by the partition of the coordinator that can use them. */
    private final Map<Integer, Queue<Long>> spare = new HashMap<>();

    private long next;
    private long end;
    private long nextBlock;
    private long nextBlockEnd;
    private boolean asking;

    /** @param brokerEpoch returns the epoch of the registration, -1 before it */
    public ProducerIdSource(QuorumPort quorum, int brokerId, LongSupplier brokerEpoch) {
        this.quorum = quorum;
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
    }

    /** Returns the next id. Fails if the controllers allocate no block; the next call requests one again. */
    public CompletionStage<Long> next() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        long id = -1;
        boolean ask;
        synchronized (this) {
            if (available()) {
                id = next++;
            } else {
                waiting.add(result);
            }
            ask = !asking && end - next < FEW && nextBlock == nextBlockEnd;
            asking |= ask;
        }
        if (id >= 0) {
            result.complete(id);
        }
        if (ask) {
            ask();
        }
        return result;
    }

    /** T0.7: like {@link #next()}, but returns an id that names this one of that many coordinators. */
    CompletionStage<Long> next(int partition, int partitions) {
        while (true) {
            Long fitting = takeSpare(partition, partitions);
            if (fitting != null) {
                return CompletableFuture.completedFuture(fitting);
            }
            CompletableFuture<Long> any = next().toCompletableFuture();
            if (!any.isDone() || any.isCompletedExceptionally()) {
                return any.thenCompose(id -> {
                    keepSpare(id, partitions);
                    return next(partition, partitions);
                });
            }
            keepSpare(any.join(), partitions);
        }
    }

    private synchronized Long takeSpare(int partition, int partitions) {
        Queue<Long> ids = spare.getOrDefault(partition, new ArrayDeque<>(0));
        // The topic may have been created again with another number of partitions.
        ids.removeIf(id -> id % partitions != partition);
        return ids.poll();
    }

    private synchronized void keepSpare(long id, int partitions) {
        Queue<Long> ids = spare.computeIfAbsent((int) (id % partitions), partition -> new ArrayDeque<>());
        if (ids.size() < MOST_SPARE) {
            ids.add(id);
        }
    }

    private boolean available() {
        if (next == end && nextBlock < nextBlockEnd) {
            next = nextBlock;
            end = nextBlockEnd;
            nextBlock = nextBlockEnd;
        }
        return next < end;
    }

    private void ask() {
        quorum.submit(new QuorumCommand.AllocateProducerIds(brokerId, brokerEpoch.getAsLong()))
                .whenComplete((answer, failure) -> {
                    if (failure == null && answer.reply() instanceof QuorumReply.ProducerIds block) {
                        received(block);
                    } else {
                        failed(
                                failure == null
                                        ? new IllegalStateException(
                                                "the controllers gave no producer ids: " + answer.reply())
                                        : failure);
                    }
                });
    }

    private void received(QuorumReply.ProducerIds block) {
        List<Runnable> answers = new ArrayList<>();
        boolean more;
        synchronized (this) {
            asking = false;
            nextBlock = block.first();
            nextBlockEnd = block.first() + block.count();
            while (!waiting.isEmpty() && available()) {
                CompletableFuture<Long> waiter = waiting.poll();
                long id = next++;
                answers.add(() -> waiter.complete(id));
            }
            more = !waiting.isEmpty();
            asking = more;
        }
        answers.forEach(Runnable::run);
        if (more) {
            ask();
        }
    }

    private void failed(Throwable failure) {
        List<CompletableFuture<Long>> disappointed;
        synchronized (this) {
            asking = false;
            disappointed = new ArrayList<>(waiting);
            waiting.clear();
        }
        disappointed.forEach(waiter -> waiter.completeExceptionally(failure));
    }
}
