package io.tidemark.broker.coordinator.share;

import com.google.common.primitives.Ints;
import io.tidemark.broker.coordinator.share.StateStep.AskCoordinator;
import io.tidemark.broker.coordinator.share.StateStep.AskLeader;
import io.tidemark.broker.coordinator.share.StateStep.Done;
import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.MonoClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionStateData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;

/**
 * Creates, describes and deletes the states of a share group for the group coordinator (Q2.4, Q2.5, Q2.7). It repeats a
 * request while the state's coordinator moves or loads. May be called on any thread.
 */
public final class GroupPersister implements Persister {
    /**
     * The start offset with which an administrator removes a stored one. The coordinator uses -1 for a new partition.
     */
    public static final long NO_START = -2;

    /** State epochs count seconds from here. */
    private static final Instant FIRST_EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    /** Less than the 30 s after which clients and the group coordinator give up. */
    private static final long PATIENCE_MS = 20_000;

    private static final long RETRY_MS = 100;
    private static final int AT_A_TIME = 64;

    private final ShareContext context;
    private final ShareStates states;
    private final AtomicInteger lastEpoch = new AtomicInteger();

    public GroupPersister(ShareContext context, ShareStates states) {
        this.context = context;
        this.states = states;
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        int seconds =
                Ints.saturatedCast(Duration.between(FIRST_EPOCH, Instant.now()).toSeconds());
        int leastEpoch = lastEpoch.updateAndGet(last -> Math.max(last + 1, seconds));
        return each(
                        request.groupTopicPartitionData(),
                        (key, row) -> initialize(key, row, leastEpoch),
                        GroupPersister::error)
                .thenApply(topics -> new InitializeShareGroupStateResult.Builder()
                        .setTopicsData(topics)
                        .build());
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(DeleteShareGroupStateParameters request) {
        return each(
                        request.groupTopicPartitionData(),
                        (key, row) -> new AskCoordinator(key.delete(), Done::new),
                        GroupPersister::deleted)
                .thenApply(topics -> new DeleteShareGroupStateResult.Builder()
                        .setTopicsData(topics)
                        .build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        return each(
                        request.groupTopicPartitionData(),
                        (key, row) -> new StateSummary(context, key).first(),
                        GroupPersister::summary)
                .thenApply(topics -> new ReadShareGroupStateSummaryResult.Builder()
                        .setTopicsData(topics)
                        .build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(ReadShareGroupStateParameters request) {
        throw new UnsupportedOperationException("only the leader of a partition reads its whole state");
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResult> writeState(WriteShareGroupStateParameters request) {
        throw new UnsupportedOperationException("only the leader of a partition writes its state");
    }

    @Override
    public void stop() {
        // The requests end with their loop.
    }

    /**
     * Initializes a state with an epoch above the stored one (Q3.10). The coordinator offers the group's epoch, which
     * starts again with a deleted group, and so would not fence a leader that still has the old state. It also repeats
     * the first initialization, which must not erase any progress.
     */
    private StateStep initialize(StateKey key, PartitionStateData asked, int leastEpoch) {
        return new AskCoordinator(key.summary(), outcome -> {
            int stored = StateKey.summaryIn(outcome).stateEpoch();
            if (asked.startOffset() == -1 && stored > 0) {
                return new Done(outcome);
            }
            int epoch = Math.max(stored + 1, leastEpoch);
            long start = Math.max(-1, asked.startOffset());
            return new AskCoordinator(
                    key.initialize(epoch, start), initialized -> stamp(key, epoch, start, initialized));
        });
    }

    /**
     * Notes the partition's leader epoch beside a new start offset, because the log may lose its end before a member
     * joins (Q4.16).
     */
    private StateStep stamp(StateKey key, int stateEpoch, long start, PeerOutcome initialized) {
        ClusterImage image = context.image().get();
        PartitionState partition = image.partition(key.id());
        if (start <= 0 || partition == null) {
            return new Done(initialized);
        }
        ShareEffect.Write write = new ShareEffect.Write(new ShareMemory(start, List.of()), 0);
        Stamp stamp = new Stamp(partition.leaderEpoch(), List.of());
        return new AskCoordinator(key.write(partition.leaderEpoch(), stateEpoch, write, stamp), Done::new);
    }

    private static PartitionErrorData error(StateKey key, PeerOutcome outcome) {
        Errors error = isUnavailable(outcome) ? Errors.COORDINATOR_NOT_AVAILABLE : outcome.error();
        return PartitionFactory.newPartitionErrorData(key.partition(), error.code(), error.message());
    }

    /** A deleted topic must not keep its group from being deleted. */
    private static PartitionErrorData deleted(StateKey key, PeerOutcome outcome) {
        return error(
                key,
                outcome.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION ? new PeerOutcome(Errors.NONE, null) : outcome);
    }

    /** Throws if the state is out of reach: the coordinator would show a row with an error as one without an offset. */
    private static PartitionStateSummaryData summary(StateKey key, PeerOutcome outcome) {
        if (isUnavailable(outcome) || outcome.response() == null) {
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception(
                    "the offsets cannot be read; check the ISRs of __share_group_state and of the group's topics");
        }
        ReadShareGroupStateSummaryResponseData.PartitionResult row = StateKey.summaryIn(outcome);
        return PartitionFactory.newPartitionStateSummaryData(
                key.partition(),
                row.stateEpoch(),
                row.startOffset(),
                row.deliveryCompleteCount(),
                row.leaderEpoch(),
                row.errorCode(),
                row.errorMessage());
    }

    private static boolean isUnavailable(PeerOutcome outcome) {
        return outcome.error() != Errors.UNKNOWN_TOPIC_OR_PARTITION
                && outcome.error().exception() instanceof RetriableException;
    }

    /** Sends a request for each partition, and returns the rows of all outcomes. */
    private <P extends PartitionIdData, R extends PartitionIdData> CompletableFuture<List<TopicData<R>>> each(
            GroupTopicPartitionData<P> asked,
            BiFunction<StateKey, P, StateStep> first,
            BiFunction<StateKey, PeerOutcome, R> row) {
        Round round = new Round();
        List<TopicData<R>> topics = new ArrayList<>();
        for (TopicData<P> topic : asked.topicsData()) {
            List<R> rows =
                    new ArrayList<>(Collections.nCopies(topic.partitions().size(), null));
            topics.add(new TopicData<>(topic.topicId(), rows));
            for (int i = 0; i < rows.size(); i++) {
                int index = i;
                P partition = topic.partitions().get(i);
                StateKey key = StateKey.of(asked.groupId(), topic.topicId(), partition.partition());
                round.left.add(new Item(
                        key, () -> first.apply(key, partition), outcome -> rows.set(index, row.apply(key, outcome))));
            }
        }
        round.loop.post(round::proceed);
        // The coordinator goes over all rows, which is no work for a loop.
        return round.done.thenApplyAsync(nothing -> topics, round.loop.ports().readers());
    }

    private record Item(StateKey key, Supplier<StateStep> first, Consumer<PeerOutcome> then) {}

    /** The requests of one call. Once it is filled, it is used on its loop only. */
    private final class Round {
        private final PartitionLoop loop = context.partitions().loop(0);
        private final long deadlineMs = MonoClock.SYSTEM.now().ms() + PATIENCE_MS;
        private final ArrayDeque<Item> left = new ArrayDeque<>();
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private int underWay;

        private void proceed() {
            while (underWay < AT_A_TIME && !left.isEmpty()) {
                underWay++;
                Item item = left.remove();
                send(item, item.first().get());
            }
            if (underWay == 0) {
                done.complete(null);
            }
        }

        private void send(Item item, StateStep step) {
            SharePeers.Lane lane = SharePeers.Lane.ADMINISTRATION;
            if (step instanceof AskCoordinator ask) {
                states.ask(loop, lane, item.key(), ask.request(), outcome -> answered(item, ask.next(), outcome));
            } else if (step instanceof AskLeader ask) {
                context.peers()
                        .send(loop, lane, ask.broker(), ask.request(), outcome -> answered(item, ask.next(), outcome));
            } else {
                end(item, ((Done) step).outcome());
            }
        }

        private void answered(Item item, Function<PeerOutcome, StateStep> next, PeerOutcome outcome) {
            // The other broker may not have heard of a new topic yet.
            boolean behind = outcome.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION
                    && item.key().isIn(context.image().get());
            if ((behind || isUnavailable(outcome)) && loop.now().ms() < deadlineMs) {
                loop.at(
                        loop.now().ms() + RETRY_MS,
                        () -> send(item, item.first().get()));
            } else if (outcome.succeeded()) {
                send(item, next.apply(outcome));
            } else {
                end(item, behind ? new PeerOutcome(Errors.COORDINATOR_NOT_AVAILABLE, null) : outcome);
            }
        }

        private void end(Item item, PeerOutcome outcome) {
            try {
                item.then().accept(outcome);
            } catch (RuntimeException e) {
                left.clear();
                done.completeExceptionally(e);
            }
            underWay--;
            loop.slices().next(this::proceed);
        }
    }
}
