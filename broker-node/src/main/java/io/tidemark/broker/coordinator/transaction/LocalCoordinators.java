package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;

/** Holds the coordinators that this broker runs. Each is used only on the loop of its partition. */
final class LocalCoordinators {
    private static final Answer ELSEWHERE = Answer.undecided(ErrorCode.NOT_COORDINATOR);

    /** The key of a state record holds at most this many bytes of an id. */
    private static final int LONGEST_ID = Short.MAX_VALUE;

    private record OfLoop(MarkerSender markers, Map<PartitionId, CoordinatorHost> hosts) {}

    private final TransactionContext context;
    private final List<OfLoop> loops = new ArrayList<>();

    LocalCoordinators(TransactionContext context) {
        this.context = context;
        context.partitions()
                .loops()
                .forEach(loop -> loops.add(new OfLoop(new MarkerSender(context, loop), new TreeMap<>())));
    }

    /** Starts and ends the coordinators of one loop, after its partitions have received the image. */
    void published(PartitionLoop loop, ClusterImage image) {
        OfLoop own = loops.get(loop.index());
        for (PartitionId id : List.copyOf(own.hosts().keySet())) {
            if (own.hosts().get(id).isCurrent(image)) {
                own.hosts().get(id).metadata(image);
            } else {
                own.hosts().remove(id).retired();
            }
        }
        own.markers().review(image);
        TopicState topic = image.topic(TransactionContext.TOPIC);
        for (PartitionState state : topic == null ? List.<PartitionState>of() : topic.partitions()) {
            PartitionHost partition = loop.host(state.id());
            if (state.leader() == context.brokerId()
                    && partition != null
                    && !own.hosts().containsKey(state.id())) {
                CoordinatorHost host = new CoordinatorHost(context, loop, partition, own.markers(), image);
                own.hosts().put(state.id(), host);
                host.start();
            }
        }
    }

    /** May be called on any thread; {@code then} runs on this one or on the coordinator's loop. */
    void submit(Request request, Consumer<Answer> then) {
        if (!isValid(request)) {
            then.accept(Answer.undecided(ErrorCode.INVALID_REQUEST));
            return;
        }
        visit(context.partitionOf(request), host -> host.submit(request, then), () -> then.accept(ELSEWHERE));
    }

    static boolean isValid(Request request) {
        return request instanceof Request.Inquire || isValid(request.id());
    }

    static boolean isValid(String id) {
        return id != null && !id.isEmpty() && (id.length() <= LONGEST_ID / 3 || Utils.utf8Length(id) <= LONGEST_ID);
    }

    /**
     * Runs {@code found} on the loop of the partition's coordinator, or {@code missing} if this broker does not run it.
     * May be called on any thread.
     *
     * @param partition null if the topic does not exist
     */
    void visit(PartitionState partition, Consumer<CoordinatorHost> found, Runnable missing) {
        if (partition == null) {
            missing.run();
            return;
        }
        PartitionLoop loop = context.partitions().loopOf(partition.id());
        loop.execute(() -> {
            loop.refreshTime();
            CoordinatorHost host = loops.get(loop.index()).hosts().get(partition.id());
            if (host == null) {
                missing.run();
            } else {
                found.accept(host);
            }
        });
    }

    /** The coordinators of a loop. Called on that loop only. */
    Collection<CoordinatorHost> on(PartitionLoop loop) {
        return loops.get(loop.index()).hosts().values();
    }
}
