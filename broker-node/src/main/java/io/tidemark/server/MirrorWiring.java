package io.tidemark.server;

import io.tidemark.broker.api.admin.SourceCheckHandler;
import io.tidemark.broker.core.mirror.CopyLimits;
import io.tidemark.broker.mirror.FormerSources;
import io.tidemark.broker.mirror.ProgressSurvey;
import io.tidemark.broker.mirror.SourceFiles;
import io.tidemark.broker.mirror.SourceLogins;
import io.tidemark.broker.mirror.SourceProbe;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.mirror.SourceFetchers;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.config.ReplicationConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.SourceCheck;
import io.tidemark.node.Threads;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private final SourceLogins logins;
    private final ProgressSurvey survey;
    private final FormerSources formerSources = new FormerSources();
    private final Map<PartitionLoop, SourceFetchers> fetchers = new LinkedHashMap<>();

    /** The mirrors of the last image. */
    private List<Mirror> mirrors = List.of();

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
        this.logins = new SourceLogins(files, workers);
        this.survey = new ProgressSurvey(
                broker.image(),
                partitions,
                network.relay("mirror-progress", partitions),
                network.server().memory().shortage(),
                workers);
        ReplicationConfig sizes = broker.config().replication();
        SourceFetchers.Settings settings = new SourceFetchers.Settings(
                sizes.fetchMaxBytes(), sizes.fetchResponseMaxBytes(), CopyLimits.USUAL, broker.clock()::wallMs);
        for (PartitionLoop loop : partitions.loops()) {
            fetchers.put(
                    loop, new SourceFetchers(loop, logins.linksOf(hosts.get(loop.index())), broker.image(), settings));
        }
        fetchers.forEach(PartitionLoop::sources);
    }

    @Override
    public void register(Registry registry) {
        registry.apis().formerClusters(formerSources::contains);
        registry.questions().answer(SourceProbe.QUESTION, probe::here);
        registry.questions()
                .answer(ProgressSurvey.QUESTION, mirror -> survey.local(mirror).thenApply(ProgressSurvey.Answer::new));
        String listener = broker.config().listeners().interBrokerName();
        registry.resources().register(SourceCheck.RESOURCE, new SourceCheckHandler(probe, broker.image(), listener));
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        List<Mirror> current = image.mirrors().all();
        if (!current.equals(mirrors)) {
            mirrors = current;
            formerSources.follow(current);
            fetchers.forEach((loop, ofLoop) -> loop.post(ofLoop::review));
            logins.keepOnly(name -> image.mirrors().named(name) != null);
        }
    }

    ProgressSurvey survey() {
        return survey;
    }

    SourceFiles sources() {
        return files;
    }

    @Override
    public void close() {
        logins.keepOnly(name -> false);
        workers.shutdown();
    }
}
