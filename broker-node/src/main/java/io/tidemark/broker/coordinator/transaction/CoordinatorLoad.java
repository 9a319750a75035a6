package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.coordinator.state.StateReader;
import io.tidemark.broker.core.transaction.Coordinator;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds a transaction coordinator from its partition of {@code __transaction_state} (T2.23). {@link CoordinatorHost}
 * starts it on the partition loop. After a failure the load starts again. It ends without a result when its leader
 * epoch does.
 */
final class CoordinatorLoad implements StateReader.Load {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLoad.class);
    private static final long FIRST_RETRY_MS = 200;
    private static final long LONGEST_RETRY_MS = 30_000;

    private final TransactionContext context;
    private final PartitionLoop loop;
    private final PartitionHost host;
    private final int epoch;
    private final long newestConnection;
    private final long startedMs;
    private final Consumer<Coordinator> then;
    private StateReplay replay = new StateReplay();
    private long retryMs = FIRST_RETRY_MS;
    /** Null unless the load waits for a repair. */
    private volatile String damage;
    /** The reason why the last attempt failed; null if none has failed, or one has succeeded. */
    private volatile String failure;

    /** @param then receives the coordinator on the loop */
    CoordinatorLoad(
            TransactionContext context, PartitionLoop loop, PartitionHost host, int epoch, Consumer<Coordinator> then) {
        this.context = context;
        this.loop = loop;
        this.host = host;
        this.epoch = epoch;
        this.newestConnection = context.newestConnection().getAsLong();
        this.startedMs = loop.now().ms();
        this.then = then;
    }

    /** The reason why the load makes no progress; null if it does. May be called on any thread. */
    String problem() {
        String waiting = damage;
        return waiting == null ? failure : waiting;
    }

    void start() {
        new StateReader(
                        loop,
                        host,
                        epoch,
                        context.loadBytes(),
                        host.directory().workers().readers(),
                        replay,
                        this)
                .readNext();
    }

    @Override
    public void stalled(String problem) {
        damage = problem;
    }

    @Override
    public void reachedEnd(long endOffset) {
        long logEnd = host.replica().stagedEnd();
        int lastLoss = host.state().history().lastLoss();
        MonoTime now = loop.now();
        WallTime wall = context.timeOfLoad();
        beside(() -> {
            LoadedIds ids = replay.ids();
            int count = ids.size();
            Coordinator.Loaded loaded =
                    new Coordinator.Loaded(epoch, newestConnection, ids.takeActive(), ids, logEnd, lastLoss);
            Coordinator coordinator = new Coordinator(context.settingsOfCoordinator(), loaded, now, wall);
            return () -> loaded(coordinator, count);
        });
    }

    /** Runs {@code work} on a reader thread, and then its result on the loop. */
    private void beside(Supplier<Runnable> work) {
        loop.ports().readers().execute(() -> {
            try {
                loop.post(work.get());
            } catch (RuntimeException | Error e) {
                loop.post(() -> failed(e));
            }
        });
    }

    private void loaded(Coordinator coordinator, int ids) {
        if (replay.skipped() > 0) {
            LOG.warn("[{}] skipped {} records with an unknown type of key", host.name(), replay.skipped());
        }
        if (ids > 0) {
            long tookMs = loop.now().ms() - startedMs;
            loop.log(host.name(), () -> "loaded " + ids + " transactional ids in " + tookMs + " ms");
        }
        failure = null;
        then.accept(coordinator);
    }

    /** Retries the load with a backoff; the partition is not served while a record cannot be read (T2.22). */
    @Override
    public void failed(Throwable cause) {
        String problem = "a record at or before offset " + replay.next() + " cannot be read: "
                + Objects.toString(cause.getMessage(), cause.toString())
                + ". The load is retried; if this lasts, upgrade this broker, or move the leadership of the partition to"
                + " a broker of a newer version";
        if (!problem.equals(failure)) {
            LOG.error("[{}] the transactions of this partition cannot be served: {}", host.name(), problem);
        }
        failure = problem;
        replay = new StateReplay();
        loop.at(loop.now().ms() + retryMs, this::start);
        retryMs = Math.min(LONGEST_RETRY_MS, 2 * retryMs);
    }

    @Override
    public void refused(ErrorCode error) {
        // The coordinator's host learns of the end of its epoch as a MarkListener.
    }
}
