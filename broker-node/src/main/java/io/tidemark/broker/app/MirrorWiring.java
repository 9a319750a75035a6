package io.tidemark.broker.app;

import io.tidemark.broker.api.admin.SourceCheckHandler;
import io.tidemark.broker.mirror.SourceFiles;
import io.tidemark.broker.mirror.SourceProbe;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.metadata.SourceCheck;
import io.tidemark.node.Threads;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The {@link Part} that connects the leaders of mirrored partitions to their sources. Without a mirror it has no thread. */
final class MirrorWiring implements Part {
    private final BrokerContext broker;
    private final ExecutorService workers;
    private final SourceFiles files;
    private final SourceProbe probe;

    MirrorWiring(BrokerContext broker, Partitions partitions, NetworkWiring network) {
        this.broker = broker;
        // Loops may still hand in work when this part has closed.
        this.workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.MINUTES,
                new SynchronousQueue<>(),
                Threads.daemon("broker-" + broker.id() + "-sources"),
                new ThreadPoolExecutor.DiscardPolicy());
        this.files = new SourceFiles(broker.config().mirrorSources());
        List<LoopHost> hosts = network.server().loops();
        this.probe = new SourceProbe(
                files, network.relay("source-check", partitions), partitions.loop(0), hosts.get(0), workers);
    }

    @Override
    public void register(Registry registry) {
        registry.questions().answer(SourceProbe.QUESTION, probe::here);
        String listener = broker.config().listeners().interBrokerName();
        registry.resources().register(SourceCheck.RESOURCE, new SourceCheckHandler(probe, broker.image(), listener));
    }

    SourceFiles sources() {
        return files;
    }

    @Override
    public void close() {
        workers.shutdown();
    }
}
