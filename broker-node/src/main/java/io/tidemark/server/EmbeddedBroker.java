package io.tidemark.server;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.NodeDirectory;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A broker inside the caller's process, from one start to its stop. The cluster of {@code io.tidemark.junit} uses it,
 * so that a test can pause and kill brokers. Not thread-safe.
 */
public final class EmbeddedBroker {
    private final NodeDirectory directory;
    private final Broker broker;
    /** The event loops wait for this latch while the broker is paused. */
    private volatile CountDownLatch resumed = new CountDownLatch(0);

    /**
     * Recovers the logs and opens the listeners.
     *
     * @param requests puts itself in front of the handlers of all APIs
     * @param fatal receives the reason if the broker cannot continue
     */
    public EmbeddedBroker(BrokerConfig config, UnaryOperator<CallHandler> requests, Consumer<String> fatal)
            throws IOException, InterruptedException {
        directory = NodeDirectory.openAny(config);
        try {
            broker = new Broker(config, directory, config.rpc(), fatal, BrokerHealth.open(config), new Interference() {
                @Override
                public CallHandler around(CallHandler apis) {
                    return requests.apply(apis);
                }

                @Override
                public boolean silent() {
                    return paused();
                }
            });
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /** Returns once the broker is unfenced. */
    public void start() throws IOException, InterruptedException {
        broker.start();
    }

    public ClusterImage image() {
        return broker.image();
    }

    public CompletionStage<QuorumReply.Answer> submit(QuorumCommand command) {
        return broker.controllers().submit(command);
    }

    /** Blocks the event loops and ends the heartbeats. The sockets stay open, as those of a suspended process do. */
    public void pause() {
        CountDownLatch end = new CountDownLatch(1);
        resumed = end;
        broker.partitions().loops().forEach(loop -> loop.post(() -> Uninterruptibles.awaitUninterruptibly(end)));
    }

    public boolean paused() {
        return resumed.getCount() > 0;
    }

    public void resume() {
        resumed.countDown();
    }

    public void stop() {
        resume();
        broker.close();
        directory.close();
    }

    public void kill() {
        resume();
        broker.closeAbruptly();
        directory.close();
    }
}
