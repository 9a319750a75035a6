package io.tidemark.broker.app;

import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Creates the heartbeats of a registered broker and handles the active controller's answers. */
final class Heartbeats {
    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final Supplier<ClusterImage> image;
    private final BooleanSupplier stopping;
    private final LeaderLease lease;
    private final BrokerHealth health;
    private final Consumer<String> fatal;
    private final Runnable maybeOtherHistory;
    /**
     * Term of the controller that answered last, -1 before the first answer. Used only by the thread of the heartbeats.
     */
    private long term = -1;

    private volatile boolean warming;

    private final CountDownLatch unfenced = new CountDownLatch(1);
    private final CountDownLatch shutdownGranted = new CountDownLatch(1);

    /**
     * @param image returns the image that this broker acts on
     * @param stopping true if this broker wants to shut down
     * @param lease renewed by answers
     * @param fatal receives the reason when this broker cannot continue
     * @param maybeOtherHistory called when the term has changed since the last answer, or when the controller has fewer
     *     entries than this broker has received. Must not block.
     */
    Heartbeats(
            int brokerId,
            LongSupplier brokerEpoch,
            Supplier<ClusterImage> image,
            BooleanSupplier stopping,
            LeaderLease lease,
            BrokerHealth health,
            Consumer<String> fatal,
            Runnable maybeOtherHistory) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.image = image;
        this.stopping = stopping;
        this.lease = lease;
        this.health = health;
        this.fatal = fatal;
        this.maybeOtherHistory = maybeOtherHistory;
    }

    /** While this is set, the heartbeats keep the session alive but ask that this broker stays fenced. */
    void warming(boolean now) {
        warming = now;
    }

    QuorumQuery.Heartbeat next() {
        return new QuorumQuery.Heartbeat(
                brokerId, brokerEpoch.getAsLong(), image.get().index(), warming, stopping.getAsBoolean());
    }

    void answered(QuorumQuery.HeartbeatAnswer answer, MonoTime sent) {
        boolean newTerm = term >= 0 && term != answer.term();
        // 0 means a controller of an older version, which does not send its index.
        boolean less = answer.metadataIndex() > 0
                && answer.metadataIndex() < image.get().index();
        if (newTerm || less) {
            maybeOtherHistory.run();
        }
        term = answer.term();
        if (answer.error() == ErrorCode.NONE) {
            health.heartbeatAnswered(answer, sent, image.get().index());
        }
        // A broker that is fenced after it was unfenced does not renew its lease: other brokers lead its partitions
        // now, whatever its own metadata says.
        if (answer.error() == ErrorCode.NONE && (!answer.fenced() || unfenced.getCount() > 0)) {
            lease.answered(sent);
        }
        if (answer.error() == ErrorCode.STALE_BROKER_EPOCH || answer.error() == ErrorCode.BROKER_ID_NOT_REGISTERED) {
            if (!stopping.getAsBoolean()) {
                fatal.accept(
                        answer.error() == ErrorCode.STALE_BROKER_EPOCH
                                ? "another incarnation of broker " + brokerId + " has taken over"
                                : "broker " + brokerId + " was unregistered from the cluster");
            }
            shutdownGranted.countDown();
        } else if (answer.shouldShutDown()) {
            shutdownGranted.countDown();
        }
    }

    /** Called when the metadata that this broker acts on shows it as unfenced. */
    void unfenced() {
        unfenced.countDown();
    }

    void awaitUnfenced() throws InterruptedException {
        unfenced.await();
    }

    /**
     * Waits for up to {@code ms}. Returns true if the controllers allow this broker to shut down or do not know it any
     * more.
     */
    boolean awaitShutdownGranted(long ms) throws InterruptedException {
        return shutdownGranted.await(ms, TimeUnit.MILLISECONDS);
    }
}
