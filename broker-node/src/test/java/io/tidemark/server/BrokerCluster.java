package io.tidemark.server;

import io.tidemark.broker.controllers.link.ImageCheck;
import io.tidemark.broker.net.LoopThreads;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.drill.plan.Loops;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.TestWaits;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * A complete cluster in this process, with a real quorum, real brokers on free ports, and real files below a test's
 * folder.
 */
public final class BrokerCluster implements AutoCloseable {
    public static final Duration PATIENCE = TestWaits.PATIENCE;

    private final Path root;
    private final QuorumHarness quorum;
    private final Map<Integer, Broker> brokers = new TreeMap<>();
    private final Map<Integer, NodeDirectory> nodes = new TreeMap<>();
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final Map<String, String> extra;
    private final IntFunction<Map<String, String>> own;
    private final TestLoops loops = new TestLoops();
    private final List<String> fatal = new CopyOnWriteArrayList<>();

    /** @param extra settings of all brokers; the controllers get the session timeout among them too */
    public BrokerCluster(Path root, int controllers, int brokerCount, Map<String, String> extra) {
        this(root, controllers, brokerCount, extra, id -> Map.of());
    }

    /** @param own settings of a single broker, by id, in addition to those of all brokers */
    public BrokerCluster(
            Path root,
            int controllers,
            int brokerCount,
            Map<String, String> extra,
            IntFunction<Map<String, String>> own) {
        this(root, QuorumHarness.withCore(root, controllers, sessionMs(extra)), brokerCount, extra, own);
    }

    /** Starts brokers 1, 2, ... with the given quorum, which is closed with this cluster. */
    public BrokerCluster(Path root, QuorumHarness quorum, int brokerCount, Map<String, String> extra) {
        this(root, quorum, brokerCount, extra, id -> Map.of());
    }

    /** @param own settings of a single broker, by id, in addition to those of all brokers */
    public BrokerCluster(
            Path root,
            QuorumHarness quorum,
            int brokerCount,
            Map<String, String> extra,
            IntFunction<Map<String, String>> own) {
        this.root = root;
        this.extra = extra;
        this.own = own;
        this.quorum = quorum;
        for (int id = 1; id <= brokerCount; id++) {
            for (String path : own.apply(id)
                    .getOrDefault("log.dirs", directory(id).toString())
                    .split(",")) {
                NodeDirectory.format(Path.of(path), quorum.clusterId(), id, false);
            }
            create(id);
        }
        startTogether();
    }

    private static long sessionMs(Map<String, String> settings) {
        return Long.parseLong(
                settings.getOrDefault("broker.session.timeout.ms", String.valueOf(QuorumHarness.SESSION_MS)));
    }

    /** Returns when every broker knows that all of them are in service. */
    private void startTogether() {
        List<CompletableFuture<Void>> starts = brokers.values().stream()
                .map(broker -> CompletableFuture.runAsync(() -> start(broker), task -> new Thread(task).start()))
                .toList();
        try {
            starts.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        awaitSameMetadata();
    }

    public QuorumHarness quorum() {
        return quorum;
    }

    public Path directory(int id) {
        return root.resolve("broker-" + id);
    }

    /** Starts a broker on a free port, or on its previous port if it ran before. */
    public void start(int id) {
        start(create(id));
    }

    private static void start(Broker broker) {
        try {
            broker.start();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a broker that listens on its port, but has not registered. */
    public Broker create(int id) {
        String listener = "PLAINTEXT://127.0.0.1:" + ports.computeIfAbsent(id, broker -> FreePorts.next());
        Map<String, String> properties = new HashMap<>(Map.of(
                "process.roles",
                "broker",
                "node.id",
                String.valueOf(id),
                "controller.quorum.voters",
                quorum.voters().stream()
                        .map(voter -> voter.id() + "@" + voter.host() + ":" + voter.port())
                        .collect(Collectors.joining(",")),
                "log.dirs",
                directory(id).toString(),
                "listeners",
                listener,
                "advertised.listeners",
                listener,
                "health.port",
                "0",
                "console.port",
                "0"));
        properties.putAll(extra);
        properties.putAll(own.apply(id));
        properties.computeIfAbsent(Loops.KEY, key -> loops.of(id));
        properties.computeIfAbsent(Loops.LEAST_THREADS, key -> loops.leastThreadsOf(id));
        BrokerConfig config = BrokerConfig.from(new ConfigReader("test", properties));
        try {
            nodes.put(id, NodeDirectory.openAny(config));
            Broker broker = new Broker(config, nodes.get(id), quorum.rpc(), fatal::add);
            brokers.put(id, broker);
            return broker;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Makes a replica fail with an error after which it must not continue, while its broker stays alive. */
    void failReplica(int id, String topic, int partition) {
        onLoop(id, topic, partition, host -> host.receive(null));
    }

    /** Posts work to the loop of a broker's replica. */
    public void onLoop(int id, String topic, int partition, Consumer<PartitionHost> work) {
        PartitionId replica = partition(topic, partition).id();
        PartitionLoop loop = loopOf(id, topic, partition);
        loop.post(() -> work.accept(loop.host(replica)));
    }

    /** Returns the loop of a broker's replica. */
    public PartitionLoop loopOf(int id, String topic, int partition) {
        return brokers.get(id).partitions().loopOf(partition(topic, partition).id());
    }

    /** Returns the comparison of a broker's metadata with that of the controllers. */
    public ImageCheck check(int id) {
        return brokers.get(id).controllers().check();
    }

    /** Returns the image that a broker has published. */
    public ClusterImage imageOf(int id) {
        return brokers.get(id).image();
    }

    /** Returns the threads of a broker's event loops. */
    public LoopThreads threads(int id) {
        return brokers.get(id).threads();
    }

    /** Returns the address of a broker's console. */
    public String console(int id) {
        return brokers.get(id).console();
    }

    /** Returns the health port of a broker. */
    public int healthPort(int id) {
        return brokers.get(id).healthPort();
    }

    /** Shuts a broker down in order. */
    public void stop(int id) {
        brokers.remove(id).close();
        nodes.remove(id).close();
    }

    /** Stops a broker without notifying anyone, as close to a killed process as possible within one process. */
    public void kill(int id) {
        brokers.remove(id).closeAbruptly();
        nodes.remove(id).close();
    }

    /** Until its fence, a killed broker is still the leader of its partitions in the metadata. */
    public void killAndAwaitFence(int id) {
        kill(id);
        Awaitility.await("the fence of broker " + id)
                .atMost(PATIENCE)
                .until(() -> quorum.leader().image().broker(id).fenced());
    }

    public String bootstrap() {
        return brokers.values().stream()
                .map(broker -> broker.endpoints().get(0))
                .map((Endpoint endpoint) -> endpoint.host() + ":" + endpoint.port())
                .collect(Collectors.joining(","));
    }

    /** Waits until each running broker has the metadata that any of them has now. */
    public void awaitSameMetadata() {
        awaitSameMetadata(brokers.values());
    }

    public static void awaitSameMetadata(Collection<Broker> brokers) {
        long newest = newestIndex(brokers);
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> brokers.stream().allMatch(broker -> broker.image().index() >= newest));
    }

    public List<String> fatal() {
        return fatal;
    }

    public ClusterImage image() {
        return newestImage(brokers.values());
    }

    /**
     * Returns metadata that is at least as new as any answer that a client has received, since any broker may have
     * given that answer. Waits until the first broker has it too, because tests send their raw requests there.
     */
    static ClusterImage newestImage(Collection<Broker> brokers) {
        long newest = newestIndex(brokers);
        Broker first = brokers.iterator().next();
        if (first.image().index() < newest) {
            Awaitility.await("the newest metadata on the first broker")
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> first.image().index() >= newest);
        }
        return first.image();
    }

    private static long newestIndex(Collection<Broker> brokers) {
        return brokers.stream()
                .mapToLong(broker -> broker.image().index())
                .max()
                .orElse(0);
    }

    public PartitionState partition(String topic, int partition) {
        TopicState state = image().topic(topic);
        return state == null ? null : state.partition(partition);
    }

    /** Also waits until the leader knows the topic, because a raw request is not repeated. */
    public PartitionState awaitIsr(String topic, int partition, int size) {
        return Awaitility.await("ISR of " + size)
                .atMost(PATIENCE)
                .until(
                        () -> partition(topic, partition),
                        state -> state != null && state.isr().size() == size && knows(state.leader(), topic));
    }

    private boolean knows(int id, String topic) {
        return !brokers.containsKey(id) || brokers.get(id).image().topic(topic) != null;
    }

    @Override
    public void close() {
        // All at once: each waits for its own threads to end, up to a second.
        CompletableFuture<Void> controllers = CompletableFuture.runAsync(quorum::close);
        brokers.values().parallelStream().forEach(Broker::closeAbruptly);
        nodes.values().forEach(NodeDirectory::close);
        controllers.join();
    }
}
