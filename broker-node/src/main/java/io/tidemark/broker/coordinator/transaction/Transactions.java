package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Coordinator;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The entry point to transactions for the rest of the broker. This broker coordinates the transactional ids of those
 * partitions of {@code __transaction_state} that it leads. May be called on any thread, unless a method says otherwise.
 */
public final class Transactions {
    private final TransactionContext context;
    private final LocalCoordinators local;
    private final List<LoopLinks> links = new ArrayList<>();
    /** The coordinators of each loop, for other threads. */
    private final Map<Integer, List<CoordinatorHost>> running = new ConcurrentSkipListMap<>();

    /** Connects the partition loops with the coordinators. Must be called before the first image is published. */
    public Transactions(TransactionContext context) {
        this.context = context;
        this.local = new LocalCoordinators(context);
        for (PartitionLoop loop : context.partitions().loops()) {
            links.add(new LoopLinks(context, loop, local));
            loop.transactions(links.get(loop.index()));
        }
    }

    /** Called with each image after it was passed to the partitions, on the thread that publishes the metadata. */
    public void published(ClusterImage image) {
        for (PartitionLoop loop : context.partitions().loops()) {
            loop.post(() -> {
                local.published(loop, image);
                running.put(loop.index(), List.copyOf(local.on(loop)));
                links.get(loop.index()).review(image);
            });
        }
    }

    /**
     * The partition whose leader coordinates a transactional id. If the topic does not exist yet, starts its creation
     * and returns nothing.
     */
    public Optional<PartitionState> partitionOf(String transactionalId) {
        PartitionState partition = context.partitionOf(transactionalId);
        if (partition == null) {
            context.createStateTopic().accept(context.image().get());
        }
        return Optional.ofNullable(partition);
    }

    /** Passes a request to its coordinator. {@code then} receives the answer once, on any thread. */
    public void submit(Request request, Consumer<Answer> then) {
        local.submit(request, then);
    }

    /**
     * Runs one of the two functions, on any thread: {@code question} on the loop of the id's coordinator if that is
     * loaded on this broker, otherwise {@code refuse} with the reason (T2.2).
     */
    public void ask(String transactionalId, Consumer<Coordinator> question, Consumer<ErrorCode> refuse) {
        if (!LocalCoordinators.isValid(transactionalId)) {
            refuse.accept(ErrorCode.INVALID_REQUEST);
            return;
        }
        local.visit(
                context.partitionOf(transactionalId),
                host -> {
                    if (host.unavailable() == ErrorCode.NONE) {
                        question.accept(host.coordinator());
                    } else {
                        refuse.accept(host.unavailable());
                    }
                },
                () -> refuse.accept(ErrorCode.NOT_COORDINATOR));
    }

    /** Returns a line for each partition that this broker leads and whose transactions it fails to load. */
    public List<String> loadProblems() {
        List<String> lines = new ArrayList<>();
        running.values().stream().flatMap(List::stream).forEach(host -> {
            String problem = host.loadProblem();
            if (problem != null) {
                lines.add("the transactions of " + host.name() + " are not served: " + problem.replaceAll("\\R", " "));
            }
        });
        return lines;
    }

    /** Returns a line if the fullest coordinator has nearly reached its limit of transactional ids (B45). */
    public List<String> warnings() {
        long limit = context.settingsOfCoordinator().mostIds();
        return running.values().stream()
                .flatMap(List::stream)
                .max(Comparator.comparingLong(CoordinatorHost::countedIds))
                .filter(host -> ClientLimit.isNear(host.countedIds(), limit))
                .map(host -> ClientLimit.TRANSACTIONAL_IDS.describe(host.name().toString(), host.countedIds(), limit))
                .stream()
                .toList();
    }

    /** Returns the bytes of the transactional ids, with an estimate for the partitions that this broker may have to take over (B46). */
    public long bytes() {
        List<CoordinatorHost> hosts =
                running.values().stream().flatMap(List::stream).toList();
        long ids = hosts.stream().mapToLong(CoordinatorHost::countedIds).sum();
        TopicState topic = context.image().get().topic(TransactionContext.TOPIC);
        if (ids == 0 || topic == null) {
            return 0;
        }
        long replicas = topic.partitions().stream()
                .filter(one -> one.replicas().contains(context.brokerId()))
                .count();
        return (long) (ids * ClientLimit.TRANSACTIONAL_IDS.bytes() / ClientLimit.share(hosts.size(), replicas));
    }

    /** The coordinators of one loop, including those that are still loading. Called on that loop only. */
    public Collection<CoordinatorHost> on(PartitionLoop loop) {
        return local.on(loop);
    }
}
