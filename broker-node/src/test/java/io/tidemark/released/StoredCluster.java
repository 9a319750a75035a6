package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.ratis.MigrationOrder;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.EmbeddedBroker;
import io.tidemark.server.EmbeddedController;
import io.tidemark.server.TieredCluster;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs the files of a frozen cluster with this build, in this process: the controller 101, and the brokers 1 and 2. */
final class StoredCluster implements AutoCloseable {
    static final Path ARCHIVES = Path.of("src", "test", "resources", "stored");

    /** The release that has written the files: 3 for 0.3. */
    final int minor;

    private final Path data;
    private final List<Integer> ports = FreePorts.next(3);
    private final List<EmbeddedBroker> brokers = new ArrayList<>();
    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private EmbeddedController controller;

    /** Unpacks the archive of that name into the empty folder {@code data}. */
    StoredCluster(String name, Path data) throws IOException {
        this.minor = Integer.parseInt(name.split("[.-]", -1)[1]);
        this.data = data;
        try (FileSystem zip = FileSystems.newFileSystem(ARCHIVES.resolve(name + ".zip"))) {
            copy(zip.getPath("/"), data);
        }
    }

    /** Returns the settings of the brokers of a release, whose cluster lies in {@code data}. */
    static Map<String, String> settings(int minor, Path data) {
        Map<String, String> settings = new HashMap<>();
        settings.put("offsets.topic.replication.factor", "2");
        settings.put("offsets.topic.num.partitions", "2");
        settings.put("offsets.retention.minutes", String.valueOf(Integer.MAX_VALUE));
        if (minor >= 2) {
            settings.put("transaction.state.log.replication.factor", "2");
            settings.put("transaction.state.log.num.partitions", "2");
        }
        if (minor >= 3) {
            settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            settings.put("super.users", "User:ANONYMOUS");
            settings.put("share.coordinator.state.topic.replication.factor", "2");
            settings.put("share.coordinator.state.topic.num.partitions", "2");
        }
        if (minor >= 4) {
            settings.putAll(TieredCluster.settings(data.resolve("store")));
        }
        return settings;
    }

    /** Returns once the controller has replayed its log. */
    void startController() throws IOException {
        controller = new EmbeddedController(controllerConfig(), fatal::add);
        StoredContent.soon(() -> assertThat(image().topic("orders")).isNotNull());
    }

    List<String> migrate() throws IOException {
        ControllerConfig config = controllerConfig();
        String id = DirectoryIdentity.read(config.directory()).orElseThrow().clusterId();
        return new MigrationOrder(config.voters(), id, config.rpc(), Optional.empty())
                .give(Duration.ofSeconds(60), obstacle -> {});
    }

    /** Lets the brokers recover their logs. They do not register yet. */
    void openBrokers() throws IOException, InterruptedException {
        for (int id = 1; id <= 2; id++) {
            Map<String, String> settings = settings(minor, data);
            String directory = data.resolve("broker-" + id).toString();
            settings.put("log.dirs", directory + (minor >= 3 ? "," + directory + "-second" : ""));
            settings.put("listeners", "PLAINTEXT://" + address(id));
            if (minor >= 5) {
                settings.put("broker.rack", "rack-" + id);
            }
            brokers.add(new EmbeddedBroker(
                    BrokerConfig.from(file(id, "broker", settings)), UnaryOperator.identity(), fatal::add));
        }
    }

    void registerBrokers() throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Callable<Object>> starts = brokers.stream()
                    .<Callable<Object>>map(broker -> () -> {
                        broker.start();
                        return broker;
                    })
                    .toList();
            for (Future<Object> start : threads.invokeAll(starts)) {
                start.get();
            }
        }
    }

    /** Leaves the files as a {@code kill -9} of all nodes does. The controller gets back those from before its stop. */
    void kill() throws IOException {
        Path directory = controllerConfig().directory();
        Path before = data.resolve("before-the-stop");
        killBrokers();
        Awaitility.await("a copy during which the controller has changed no file")
                .atMost(BrokerCluster.PATIENCE)
                .ignoreExceptionsMatching(e -> Throwables.getRootCause(e) instanceof NoSuchFileException)
                .until(() -> copyAtRest(directory, before));
        close();
        MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        Files.move(before, directory);
    }

    void killBrokers() {
        brokers.parallelStream().forEach(EmbeddedBroker::kill);
        brokers.clear();
    }

    ClusterImage image() {
        return controller.image();
    }

    String address(int broker) {
        return "127.0.0.1:" + ports.get(broker);
    }

    private ControllerConfig controllerConfig() {
        return ControllerConfig.from(file(
                101,
                "controller",
                Map.of("metadata.log.dir", data.resolve("controller-101").toString())));
    }

    private ConfigReader file(int id, String role, Map<String, String> own) {
        Map<String, String> values = new HashMap<>(own);
        values.put("node.id", String.valueOf(id));
        values.put("process.roles", role);
        values.put("controller.quorum.voters", "101@" + address(0));
        return new ConfigReader("node " + id, values);
    }

    /** Returns false if a file has changed meanwhile, because no kill leaves files from different moments. */
    private static boolean copyAtRest(Path from, Path to) throws IOException {
        if (Files.exists(to)) {
            MoreFiles.deleteRecursively(to, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        Map<Path, FileTime> before = changeTimes(from);
        copy(from, Files.createDirectory(to));
        return before.equals(changeTimes(from));
    }

    private static Map<Path, FileTime> changeTimes(Path folder) throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        killBrokers();
        if (controller != null) {
            controller.close();
            controller = null;
        }
        assertThat(fatal).isEmpty();
    }
}
