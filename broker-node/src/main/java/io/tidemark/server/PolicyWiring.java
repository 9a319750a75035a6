package io.tidemark.server;

import io.tidemark.broker.api.admin.Policies;
import io.tidemark.broker.api.admin.PolicyGate;
import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.node.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The {@link Part} that loads a broker's policies, and runs them on a thread that exists from the first question on. */
final class PolicyWiring implements Part {
    private static final int MOST_WAITING = 1_000;

    private final BrokerContext broker;
    private final Policies policies;
    private final ExecutorService thread;

    PolicyWiring(BrokerContext broker) {
        this.broker = broker;
        this.policies = new Policies(broker.config().policies());
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MOST_WAITING),
                Threads.daemon("broker-" + broker.id() + "-policies"));
    }

    /** Returns the way to the controllers for all that creates or changes the topics of users. */
    QuorumPort before(QuorumPort quorum, MetadataWaiter waiter) {
        return policies.isEmpty()
                ? quorum
                : new PolicyGate(
                        quorum,
                        waiter,
                        broker.image(),
                        policies,
                        broker.config().topicDefaults().replicationFactor(),
                        thread);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        policies.close();
    }
}
