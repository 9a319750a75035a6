package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Coordinator;
import io.tidemark.broker.core.transaction.CoordinatorEffect;
import io.tidemark.broker.core.transaction.CoordinatorEvent;
import io.tidemark.broker.core.transaction.Leaders;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.partition.EarliestTimer;
import io.tidemark.broker.partition.MarkListener;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Runs the {@link Coordinator} of one partition of {@code __transaction_state} for one leader epoch, on the loop of
 * that partition: loads it, passes it events, and carries out its effects. Called on the partition loop only.
 */
public final class CoordinatorHost implements MarkListener {
    private static final long LOOK_AGAIN_MS = 100;

    private final TransactionContext context;
    private final PartitionLoop loop;
    private final PartitionHost partition;
    private final MarkerSender markers;
    private final int epoch;
    private final CoordinatorLoad loader;
    private final EarliestTimer timer;
    private final EarliestTimer waitTimer;
    private final Map<Long, Consumer<Answer>> requests = new HashMap<>();

    /** Null before the load has ended, and after the leader epoch has. */
    private Coordinator coordinator;

    private ClusterImage image;
    private long highWatermark;
    private boolean turnEndAsked;
    private boolean retired;
    private volatile long countedIds;

    CoordinatorHost(
            TransactionContext context,
            PartitionLoop loop,
            PartitionHost partition,
            MarkerSender markers,
            ClusterImage image) {
        this.context = context;
        this.loop = loop;
        this.partition = partition;
        this.markers = markers;
        this.image = image;
        this.epoch = image.partition(partition.id()).leaderEpoch();
        this.loader = new CoordinatorLoad(context, loop, partition, epoch, this::loaded);
        this.timer = new EarliestTimer(loop, () -> tell(new CoordinatorEvent.Tick()));
        this.waitTimer = new EarliestTimer(loop, () -> metadata(this.image));
    }

    void start() {
        partition.coordinator().addMarkListener(epoch, this);
        loader.start();
    }

    private void loaded(Coordinator fromLog) {
        if (!retired) {
            coordinator = fromLog;
            metadata(image);
            reached(highWatermark);
        }
    }

    /** True if this coordinator is the one that the image names. */
    boolean isCurrent(ClusterImage newer) {
        PartitionState state = newer.partition(partition.id());
        return !retired && state != null && state.leaderEpoch() == epoch;
    }

    /** Receives an image in which it {@link #isCurrent}. */
    void metadata(ClusterImage newer) {
        image = newer;
        Leaders leaders = new ImageLeaders(newer);
        // B26: time alone can end this wait, so no metadata announces its end.
        boolean waits = coordinator != null && partition.replica().role().waitsForSecond();
        if (waits) {
            waitTimer.noLaterThan(loop.now().ms() + LOOK_AGAIN_MS);
        }
        tell(new CoordinatorEvent.MetadataChanged(
                leaders, !waits && !newer.partition(partition.id()).underMinIsr()));
    }

    void submit(Request request, Consumer<Answer> then) {
        ask(token -> new CoordinatorEvent.Requested(token, request), then);
    }

    /** Completes, on the loop, when the cut has its hold or cannot get it (W4). */
    public CompletableFuture<Boolean> holdCommits(long cut) {
        return unavailable() == ErrorCode.NONE
                ? succeeds(token -> new CoordinatorEvent.HoldCommits(token, cut))
                : CompletableFuture.completedFuture(false);
    }

    /** Completes, on the loop, with true if the cut has had its hold until now. */
    public CompletableFuture<Boolean> releaseCommits(long cut) {
        return succeeds(token -> new CoordinatorEvent.ReleaseCommits(token, cut));
    }

    private CompletableFuture<Boolean> succeeds(LongFunction<CoordinatorEvent> withToken) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        ask(withToken, answer -> result.complete(answer.error() == ErrorCode.NONE));
        return result;
    }

    private void ask(LongFunction<CoordinatorEvent> withToken, Consumer<Answer> then) {
        if (coordinator == null) {
            then.accept(Answer.undecided(unavailable()));
            return;
        }
        long token = loop.nextToken();
        requests.put(token, then);
        tell(withToken.apply(token));
    }

    /** The reason why there is nothing to ask; NONE if {@link #coordinator} may be called. */
    public ErrorCode unavailable() {
        if (retired) {
            return ErrorCode.NOT_COORDINATOR;
        }
        // B26: a log that may give way may be an old copy.
        return coordinator == null
                        || !coordinator.isLoaded()
                        || partition.replica().role().mayGiveWay()
                ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                : ErrorCode.NONE;
    }

    public int epoch() {
        return epoch;
    }

    public LogName name() {
        return partition.name();
    }

    /** The reason why the load makes no progress; null if it does, or has ended. */
    public String loadProblem() {
        return loader.problem();
    }

    /** Returns the transactional ids that count towards their limit. May be called on any thread. */
    long countedIds() {
        return countedIds;
    }

    /** For questions only: callers must not pass it events. */
    public Coordinator coordinator() {
        return coordinator;
    }

    @Override
    public void reached(long offset) {
        highWatermark = offset;
        tell(new CoordinatorEvent.HighWatermarkMoved(offset));
    }

    @Override
    public void retired() {
        Coordinator former = coordinator;
        retired = true;
        coordinator = null;
        timer.cancel();
        waitTimer.cancel();
        if (former != null) {
            former.step(loop.now(), context.wallTime(), new CoordinatorEvent.Resigned())
                    .forEach(this::carryOut);
        }
    }

    /** An effect may lead to the next event at once. That is safe, because the step before has ended by then. */
    private void tell(CoordinatorEvent event) {
        if (coordinator == null) {
            return;
        }
        List<CoordinatorEffect> effects = coordinator.step(loop.now(), context.wallTime(), event);
        countedIds = coordinator.countedIds();
        timer.noLaterThan(coordinator.nextDeadlineMs());
        if (coordinator.hasUnwritten() && !turnEndAsked) {
            turnEndAsked = true;
            loop.atTurnEnd(this::turnEnded);
        }
        effects.forEach(this::carryOut);
    }

    private void turnEnded() {
        turnEndAsked = false;
        tell(new CoordinatorEvent.TurnEnded());
    }

    private void carryOut(CoordinatorEffect effect) {
        if (effect instanceof CoordinatorEffect.Answered answered) {
            requests.remove(answered.token()).accept(answered.answer());
        } else if (effect instanceof CoordinatorEffect.SendMarker send) {
            markers.send(send, error -> tell(new CoordinatorEvent.MarkerAnswered(send, error)));
        } else if (effect instanceof CoordinatorEffect.Append append) {
            append(append.records());
        } else if (effect instanceof CoordinatorEffect.AskForProducerId) {
            int partitions = image.topic(partition.id().topicId()).partitions().size();
            context.producerIds()
                    .next(partition.id().partition(), partitions)
                    .thenAccept(id -> loop.post(() -> tell(new CoordinatorEvent.ProducerIdGranted(id))));
        } else if (effect instanceof CoordinatorEffect.Say say) {
            loop.log(partition.name(), say::text);
        }
    }

    private void append(List<StateRecord> records) {
        long offset = records.get(0).offset();
        for (ByteBuffer batch : StateCodec.batches(records, context.wallClock().getAsLong())) {
            int count = BatchHeader.read(batch, batch.position()).count();
            partition.coordinator().appendDecided(batch, offset, epoch);
            offset += count;
        }
    }

    private record ImageLeaders(ClusterImage image) implements Leaders {
        @Override
        public Leader of(PartitionId id) {
            PartitionState state = image.partition(id);
            return state == null ? null : new Leader(state.leader(), state.leaderEpoch());
        }

        @Override
        public boolean refusesRecords(PartitionId id) {
            PartitionState state = image.partition(id);
            return state != null && !state.copy().writable();
        }
    }
}
