package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Coordinator;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.ReadSink;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a coordinator from its partition (T2.23): reads on the partition loop, and decodes on a reader thread. Damaged
 * records are read again until they are repaired; after any other failure the load starts again. It ends without a
 * result when its leader epoch does.
 */
final class StateLoader implements ReadSink {
    private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);
    private static final long REPAIR_WAIT_MS = 200;
    private static final long LONGEST_RETRY_MS = 30_000;

    private final TransactionContext context;
    private final PartitionLoop loop;
    private final PartitionHost host;
    private final int epoch;
    private final long newestConnection;
    private final long startedMs;
    private final Consumer<Coordinator> then;
    private StateReplay replay = new StateReplay();
    private long retryMs = REPAIR_WAIT_MS;
    /** Null unless the load waits for a repair. */
    private volatile String damage;
    /** The reason why the last attempt failed; null if none has failed, or one has succeeded. */
    private volatile String failure;

    /** @param then receives the coordinator on the loop */
    StateLoader(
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

    void readNext() {
        host.coordinator().read(epoch, replay.next(), context.loadBytes(), this);
    }

    @Override
    public void read(FileSlice slice, boolean more, long highWatermark, long stableOffset, long logStart) {
        damage = null;
        if (slice != null) {
            beside(() -> replay(slice, logStart));
            return;
        }
        long logEnd = host.replica().stagedEnd();
        MonoTime now = loop.now();
        WallTime wall = context.wallTime();
        beside(() -> {
            LoadedIds ids = replay.ids();
            int count = ids.size();
            Coordinator.Loaded loaded = new Coordinator.Loaded(epoch, newestConnection, ids.takeActive(), ids, logEnd);
            Coordinator coordinator = new Coordinator(context.settings(), loaded, now, wall);
            return () -> loaded(coordinator, count);
        });
    }

    /** Runs {@code work} on a reader thread, and then its result on the loop. */
    private void beside(Supplier<Runnable> work) {
        loop.ports().readers().execute(() -> {
            try {
                loop.post(work.get());
            } catch (RuntimeException | Error e) {
                loop.post(() -> unreadable(e));
            }
        });
    }

    private Runnable replay(FileSlice slice, long logStart) {
        try {
            ByteBuffer batches = ByteBuffer.allocate(slice.length());
            slice.copyTo(batches);
            return replay.replay(batches.flip(), logStart) ? this::readNext : this::damaged;
        } catch (IOException e) {
            return this::damaged;
        } finally {
            slice.release();
        }
    }

    private void loaded(Coordinator coordinator, int ids) {
        if (replay.skipped() > 0) {
            LOG.warn("[{}] skipped {} records with an unknown type of key", host.name(), replay.skipped());
        }
        if (ids > 0) {
            long tookMs = loop.now().ms() - startedMs;
            loop.log(host.name(), "loaded " + ids + " transactional ids in " + tookMs + " ms");
        }
        failure = null;
        then.accept(coordinator);
    }

    /** G3.7: this broker stays the leader during the repair, so no election would start another load. */
    private void damaged() {
        damage = "the record at offset " + replay.next() + " is damaged and waits for its repair";
        host.damage().met(replay.next());
        loop.at(loop.now().ms() + REPAIR_WAIT_MS, this::readNext);
    }

    /** T2.22. */
    private void unreadable(Throwable cause) {
        String problem = "a record at or before offset " + replay.next() + " cannot be read: "
                + Objects.toString(cause.getMessage(), cause.toString())
                + ". The load is retried; if this lasts, upgrade this broker, or move the leadership of the partition to"
                + " a broker of a newer version";
        if (!problem.equals(failure)) {
            LOG.error("[{}] the transactions of this partition cannot be served: {}", host.name(), problem);
        }
        failure = problem;
        replay = new StateReplay();
        loop.at(loop.now().ms() + retryMs, this::readNext);
        retryMs = Math.min(LONGEST_RETRY_MS, 2 * retryMs);
    }

    @Override
    public void diverges(int otherEpoch, long endOffset, long highWatermark, long logStart) {
        throw new IllegalStateException("a read of the leader's own log does not diverge");
    }

    @Override
    public void refused(ErrorCode error, long highWatermark, long logStart) {
        if (!host.failed() && error != ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            damaged();
        }
    }
}
