package io.tidemark.conformance;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.model.metadata.AclFilter;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord.AclCreated;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.app.ControllerNode;
import io.tidemark.server.Broker;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Controllers and brokers of one test in this process, with files below one directory that goes with them. */
final class TidemarkCluster implements Nodes {
    /** Kafka's tests of share groups assume these defaults of Kafka, which are not Tidemark's. */
    private static final Map<String, String> KAFKAS_SHARE_DEFAULTS = Map.of(
            "group.share.auto.offset.reset", "latest",
            "group.share.delivery.count.limit", "5",
            "group.share.isolation.level", "read_uncommitted");

    private final Spec spec;
    private final String clusterId = Uuids.random();
    private final Path root;
    private final Path store;
    private final String voters;
    /** Null if the test has no authorizer; the quorum's port is plain then. */
    private final QuorumKeys keys;

    private final Map<Integer, ControllerConfig> controllerConfigs = new TreeMap<>();
    private final Map<Integer, NodeDirectory> directories = new TreeMap<>();
    private final Map<Integer, ControllerNode> controllers = new TreeMap<>();
    private final Map<Integer, Broker> brokers = new TreeMap<>();
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final List<String> fatal = new CopyOnWriteArrayList<>();

    /** Formats the directories. Throws {@link Nodes.RefusedException}. */
    TidemarkCluster(Spec spec) throws IOException {
        this.spec = spec;
        this.voters = freeVoters(spec.controllers());
        this.root = Files.createTempDirectory("tidemark-");
        this.store = Files.createDirectory(root.resolve("store"));
        this.keys = spec.properties().containsKey("authorizer.class.name") ? new QuorumKeys(root) : null;
        try {
            for (int id : spec.controllers()) {
                controllerConfigs.put(
                        id, ControllerConfig.from(new ConfigReader("the test", controllerProperties(id))));
            }
            spec.brokers().forEach(this::brokerConfig);
        } catch (ConfigException e) {
            throw new RefusedException(e.problems());
        }
        Stream.concat(spec.controllers().stream(), spec.brokers().stream())
                .forEach(
                        id -> directories(id).forEach(one -> NodeDirectory.format(one.toPath(), clusterId, id, false)));
    }

    @Override
    public List<PolicyCall> takePolicyCalls() {
        return PolicyCall.takeAll();
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public List<String> fatal() {
        return List.copyOf(fatal);
    }

    @Override
    public synchronized Map<Integer, Integer> ports() {
        return new TreeMap<>(ports);
    }

    private synchronized Set<Integer> running() {
        return Set.copyOf(brokers.keySet());
    }

    @Override
    public Map<Integer, Metadata> metadata() {
        Map<Integer, ClusterImage> images = new TreeMap<>();
        synchronized (this) {
            brokers.forEach((id, broker) -> images.put(id, broker.image()));
        }
        Map<Integer, Metadata> metadata = new TreeMap<>();
        images.forEach((id, image) -> metadata.put(id, metadata(image)));
        return metadata;
    }

    private static Metadata metadata(ClusterImage image) {
        Map<String, Topic> topics = new HashMap<>();
        for (TopicState topic : image.topics().values()) {
            List<Partition> partitions = new ArrayList<>();
            for (PartitionState partition : topic.partitions()) {
                partitions.add(new Partition(
                        partition.leader(),
                        partition.leaderEpoch(),
                        partition.partitionEpoch(),
                        new ArrayList<>(partition.isr())));
            }
            topics.put(topic.name(), new Topic(topic.id().high(), topic.id().low(), partitions));
        }
        return new Metadata(image.tip(), ids(image, BrokerState::active), ids(image, BrokerState::fenced), topics);
    }

    private static Set<Integer> ids(ClusterImage image, Predicate<BrokerState> selected) {
        return image.brokers().values().stream()
                .filter(selected)
                .map(BrokerState::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public synchronized List<Acl> acls(int broker) {
        return brokers.get(broker).image().access().acls().values().stream()
                .map(acl -> new Acl(
                        acl.resourceType(),
                        acl.name(),
                        acl.patternType(),
                        acl.principal(),
                        acl.host(),
                        acl.operation(),
                        acl.permission()))
                .toList();
    }

    @Override
    public void createAcl(Acl acl) {
        AclCreated created = new AclCreated(
                UUID.randomUUID(),
                new io.tidemark.model.metadata.Acl(
                        acl.resourceType(),
                        acl.name(),
                        acl.patternType(),
                        acl.principal(),
                        acl.host(),
                        acl.operation(),
                        acl.permission()));
        submit(new QuorumCommand.CreateAcls(List.of(created), "the test"));
    }

    @Override
    public void deleteAcls(Acl filter) {
        AclFilter selected = new AclFilter(
                filter.resourceType(),
                filter.name(),
                filter.patternType(),
                filter.principal(),
                filter.host(),
                filter.operation(),
                filter.permission());
        submit(new QuorumCommand.DeleteAcls(List.of(selected), "the test"));
    }

    private void submit(QuorumCommand command) {
        keys.submit(command, clusterId, controllerConfigs.values().iterator().next());
    }

    @Override
    public List<File> directories(int id) {
        return IntStream.range(0, spec.brokers().contains(id) ? spec.disksPerBroker() : 1)
                .mapToObj(disk -> root.resolve("node-" + id + "-" + disk).toFile())
                .toList();
    }

    private File directory(int id) {
        return directories(id).get(0);
    }

    private String logDirs(int id) {
        return directories(id).stream().map(File::getPath).collect(Collectors.joining(","));
    }

    @Override
    public void start() {
        controllerConfigs.forEach(this::startController);
        inParallel(spec.brokers(), this::startBroker);
    }

    private synchronized void startController(int id, ControllerConfig config) {
        NodeDirectory directory = NodeDirectory.open(directory(id).toPath(), id);
        directories.put(id, directory);
        try {
            controllers.put(
                    id,
                    ControllerNode.start(
                            config,
                            directory,
                            (what, cause) -> fatal.add("controller " + id + ": " + what + " " + cause)));
        } catch (IOException e) {
            throw new IllegalStateException("controller " + id + " does not start", e);
        }
    }

    @Override
    public void startBroker(int id) {
        if (running().contains(id)) {
            return;
        }
        NodeDirectory directory = NodeDirectory.open(directory(id).toPath(), id);
        try {
            BrokerConfig config = brokerConfig(id);
            Broker broker = new Broker(
                    config,
                    directory,
                    controllerConfigs.values().iterator().next().rpc(),
                    fatal::add);
            synchronized (this) {
                directories.put(id, directory);
                brokers.put(id, broker);
                broker.endpoints().forEach((Endpoint endpoint) -> ports.put(id, endpoint.port()));
            }
            broker.start();
        } catch (IOException e) {
            throw new IllegalStateException("broker " + id + " does not start", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void stopBroker(int id) {
        Broker broker;
        NodeDirectory directory;
        synchronized (this) {
            broker = brokers.remove(id);
            directory = broker == null ? null : directories.remove(id);
        }
        if (broker != null) {
            broker.close();
            directory.close();
        }
    }

    /**
     * Brokers first, since their orderly stop needs the controllers. These take a second for which no test waits, and
     * so do the files.
     */
    @Override
    public void stop() {
        inParallel(running(), this::stopBroker);
        new Thread(this::stopControllers, "stop").start();
    }

    private void stopControllers() {
        try {
            for (ControllerNode controller : controllers.values()) {
                controller.close();
            }
            directories.values().forEach(NodeDirectory::close);
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface OnBroker {
        void run(int id);
    }

    private static void inParallel(Collection<Integer> ids, OnBroker action) {
        if (ids.isEmpty()) {
            return;
        }
        ExecutorService threads = Executors.newFixedThreadPool(ids.size());
        try {
            CompletableFuture.allOf(ids.stream()
                            .map(id -> CompletableFuture.runAsync(() -> action.run(id), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public Map<String, String> kafkaProperties(int id) {
        Map<String, String> properties = properties(id);
        properties.put("process.roles", "broker");
        properties.put("log.dirs", logDirs(id));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.putIfAbsent("listeners", spec.listener() + "://localhost:" + ports().getOrDefault(id, 0));
        properties.putIfAbsent(
                "listener.security.protocol.map", spec.listener() + ":" + spec.protocol() + ",CONTROLLER:PLAINTEXT");
        properties.putIfAbsent("inter.broker.listener.name", spec.listener());
        properties.putIfAbsent("offsets.topic.replication.factor", "3");
        properties.putIfAbsent("transaction.state.log.replication.factor", "3");
        return properties;
    }

    private Map<String, String> properties(int id) {
        Map<String, String> properties = new HashMap<>(spec.properties());
        properties.putAll(spec.perServer().getOrDefault(id, Map.of()));
        properties.put("node.id", Integer.toString(id));
        properties.put("controller.quorum.voters", voters);
        // Hundreds of clusters one after the other, and nobody looks.
        properties.put("health.port", "-1");
        // Kafka's tests restart brokers with other listeners, and without their authorizer.
        properties.put("security.waive", "all");
        // A directory takes the place of the test's plug-ins.
        if (Boolean.parseBoolean(properties.get(TIERED))) {
            properties.put("remote.log.storage.url", store.toUri().toString());
        }
        return properties;
    }

    private Map<String, String> controllerProperties(int id) {
        Map<String, String> properties = properties(id);
        properties.put("process.roles", "controller");
        // Tidemark's brokers apply the policies.
        properties.keySet().removeIf(key -> key.endsWith(".policy.class.name"));
        secureQuorum(properties, "controller-" + id);
        // Kafka's tests assume these defaults of Kafka.
        properties.putIfAbsent("default.replication.factor", "1");
        properties.putIfAbsent("min.insync.replicas", "1");
        properties.put("metadata.log.dir", directory(id).getPath());
        return properties;
    }

    private BrokerConfig brokerConfig(int id) {
        Map<String, String> properties = properties(id);
        int port = ports().getOrDefault(id, 0);
        properties.put("process.roles", "broker");
        properties.put("log.dirs", logDirs(id));
        properties.putIfAbsent("listeners", spec.listener() + "://localhost:" + port);
        secureQuorum(properties, "broker-" + id);
        KAFKAS_SHARE_DEFAULTS.forEach(properties::putIfAbsent);
        properties.putIfAbsent("listener.security.protocol.map", spec.listener() + ":" + spec.protocol());
        properties.putIfAbsent("inter.broker.listener.name", spec.listener());
        return BrokerConfig.from(new ConfigReader("the test", properties));
    }

    private void secureQuorum(Map<String, String> properties, String name) {
        if (keys != null) {
            properties.put("controller.listener.names", "CONTROLLER");
            properties.put(
                    "listener.security.protocol.map", spec.listener() + ":" + spec.protocol() + ",CONTROLLER:SSL");
            properties.putAll(keys.properties(name));
        }
    }

    private static String freeVoters(Collection<Integer> ids) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<String> voters = new ArrayList<>();
        for (int id : ids) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            sockets.add(socket);
            voters.add(id + "@127.0.0.1:" + socket.getLocalPort());
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return voters.stream().collect(Collectors.joining(","));
    }
}
