package io.tidemark.server;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.MonoClock;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Sends the heartbeats of a registered broker, handles the active controller's answers, and watches the lease. */
final class Heartbeats implements Part {
    private final BrokerContext broker;
    private final QuorumWiring quorum;
    private final AllHosts hosts;
    private final BrokerHealth health;
    private final BooleanSupplier silent;
    /**
     * Term of the controller that answered last, -1 before the first answer. Used only by the thread of the heartbeats.
     */
    private long term = -1;

    private volatile boolean warming;
    private volatile boolean hanging;

    private final CountDownLatch unfenced = new CountDownLatch(1);
    private final CountDownLatch shutdownGranted = new CountDownLatch(1);

    /** @param warming true if the heartbeats keep the session alive but ask to stay fenced, until {@link #warmedUp} */
    Heartbeats(
            BrokerContext broker,
            QuorumWiring quorum,
            AllHosts hosts,
            BrokerHealth health,
            boolean warming,
            BooleanSupplier silent) {
        this.silent = silent;
        this.broker = broker;
        this.quorum = quorum;
        this.hosts = hosts;
        this.health = health;
        this.warming = warming;
    }

    @Override
    public void register(Registry registry) {
        registry.jobs()
                .every(
                        broker.config().session().heartbeatIntervalMs(),
                        "check the lease of the leaders",
                        this::checkLease);
    }

    private void checkLease() {
        if (!quorum.lease().runs(MonoClock.SYSTEM.now())) {
            quorum.history().compareSoon();
            hosts.post(host -> host.receive(new ReplicaEvent.LeaseRanOut()));
        }
    }

    @Override
    public void start() {
        quorum.link().heartbeats(this::next, (answer, sent) -> {
            answered(answer, sent);
            quorum.failures().controllerAnswered(answer.term());
        });
    }

    /** An orderly stop keeps the session while the logs close. {@link QuorumWiring} closes the link afterwards. */
    @Override
    public void closeInOrder(Shutdown shutdown) {}

    @Override
    public void close() {
        quorum.link().close();
    }

    boolean warming() {
        return warming;
    }

    void warmedUp() {
        warming = false;
        quorum.link().heartbeatNow();
    }

    /** While this is true, the heartbeats ask to be fenced. */
    void hanging(boolean value) {
        hanging = value;
        quorum.link().heartbeatNow();
    }

    /** Returns null if none must be sent. */
    private QuorumQuery.Heartbeat next() {
        QuorumQuery.Heartbeat heartbeat = new QuorumQuery.Heartbeat(
                broker.id(),
                broker.epoch().getAsLong(),
                broker.image().get().index(),
                warming || hanging,
                broker.stopping().getAsBoolean());
        return silent.getAsBoolean() ? null : heartbeat;
    }

    private void answered(QuorumQuery.HeartbeatAnswer answer, MonoTime sent) {
        boolean newTerm = term >= 0 && term != answer.term();
        boolean less = answer.metadataIndex() < broker.image().get().index();
        if (newTerm || less) {
            quorum.history().compareSoon();
        }
        term = answer.term();
        if (answer.error() == ErrorCode.NONE) {
            health.heartbeatAnswered(answer, sent, broker.image().get().index());
        }
        // A broker that is fenced after it was unfenced does not renew its lease: other brokers lead its partitions
        // now, whatever its own metadata says.
        if (answer.error() == ErrorCode.NONE && (!answer.fenced() || unfenced.getCount() > 0)) {
            quorum.lease().answered(sent);
        }
        if (answer.error() == ErrorCode.STALE_BROKER_EPOCH || answer.error() == ErrorCode.BROKER_ID_NOT_REGISTERED) {
            if (!broker.stopping().getAsBoolean()) {
                broker.fatal()
                        .accept(
                                answer.error() == ErrorCode.STALE_BROKER_EPOCH
                                        ? "another incarnation of broker " + broker.id() + " has taken over"
                                        : "broker " + broker.id() + " was unregistered from the cluster");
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
