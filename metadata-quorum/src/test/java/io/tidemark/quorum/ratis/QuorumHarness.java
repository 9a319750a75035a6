package io.tidemark.quorum.ratis;

import com.google.common.collect.Maps;
import com.google.common.reflect.Reflection;
import io.tidemark.config.HistoryConfig;
import io.tidemark.config.Keys;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.node.TestWaits;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.core.BalanceSchedule;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.files.RecoveryFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Runs a real quorum of controllers in this process, on free ports of the loopback interface and files in a test's
 * folder.
 */
public final class QuorumHarness implements AutoCloseable {
    /**
     * The transport of tests that need no particular one; {@code -Dtidemark.test.quorum.rpc=netty} selects the other
     * one.
     */
    public static final QuorumRpc RPC = QuorumRpc.valueOf(
            System.getProperty("tidemark.test.quorum.rpc", "grpc").toUpperCase(Locale.ROOT));

    private static final int FIRST_ID = 101;
    public static final Duration PATIENCE = TestWaits.PATIENCE;

    /** The shipped default of broker.session.timeout.ms. */
    public static final long SESSION_MS = 2_500;

    /** The shipped defaults of quorum.election.timeout.min.ms and .max.ms. */
    private static final int ELECTION_MIN_MS = 300;

    private static final int ELECTION_MAX_MS = 600;

    /** The shipped defaults for snapshots of the metadata, and for preferred and unclean elections. */
    private static final long SNAPSHOT_MS = 3_600_000;

    private static final long SNAPSHOT_BYTES = 20 << 20;
    private static final long BALANCE_MS = 300_000;

    /**
     * Keeps an idle leader from writing entries, which would change the digest between two looks of a slow test.
     * Milliseconds.
     */
    private static final long NO_EMPTY_ENTRIES = 3_600_000;

    private final Path root;
    private String clusterId = Uuids.random();
    private final List<QuorumVoter> voters;
    private final BiFunction<String, Integer, DecisionMaker> decisions;
    private final NodeClock clock;
    private final UnaryOperator<QuorumSettings> adjust;
    private final QuorumRpc rpc;
    private final Map<Integer, QuorumServer> running = new TreeMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    /**
     * Starts a quorum with the real rules. They fence brokers after {@code sessionMs} of silence, 400 or more, or when
     * the inter-broker listener goes away and a heartbeat is missing; heartbeats are due every 250 ms, or
     * every quarter of a shorter session.
     */
    public static QuorumHarness withCore(Path root, int controllers, long sessionMs) {
        return new QuorumHarness(root, controllers, core(sessionMs));
    }

    /** Starts controllers that report these values of their files, by id. Each start asks for them anew. */
    public static QuorumHarness withFiles(Path root, int controllers, IntFunction<Map<String, String>> files) {
        BiFunction<String, Integer, DecisionMaker> decisions = (clusterId, id) -> new CoreDecisions(
                new ControllerSettings(
                        clusterId, 1, 3, 10_000, true, false, new ControllerSettings.File(id, files.apply(id))),
                SESSION_MS,
                250);
        return new QuorumHarness(root, controllers, decisions, RPC, NodeClock.SYSTEM, UnaryOperator.identity());
    }

    /** Starts one controller that founds its cluster at an older metadata level, as an earlier release did. */
    public static QuorumHarness withCoreAtLevel(Path root, int level) {
        return new QuorumHarness(root, 1, core(SESSION_MS, level));
    }

    /** Does the same as {@link #withCore}, with the default session timeout and that clock. */
    public static QuorumHarness withCoreAndClock(Path root, int controllers, NodeClock clock) {
        return new QuorumHarness(root, controllers, core(SESSION_MS), RPC, clock, UnaryOperator.identity());
    }

    /**
     * Does the same as {@link #withCore}, with TLS and sessions of an hour.
     *
     * @param listeners the protocols of the brokers' listeners
     */
    public static QuorumHarness secured(
            Path root, int controllers, TestNodes nodes, Map<String, SecurityProtocol> listeners) {
        return new QuorumHarness(
                root,
                controllers,
                core(3_600_000),
                QuorumRpc.GRPC,
                NodeClock.SYSTEM,
                securing(id -> new QuorumSettings.Security(Optional.of(nodes.controller(id)), listeners)));
    }

    /** Settings with that security for each controller. */
    static UnaryOperator<QuorumSettings> securing(IntFunction<QuorumSettings.Security> security) {
        return usual -> new QuorumSettings(
                usual.nodeId(),
                usual.voters(),
                usual.bindHost(),
                usual.clusterId(),
                usual.directory(),
                usual.rpc(),
                usual.electionTimeoutMinMs(),
                usual.electionTimeoutMaxMs(),
                usual.snapshotIntervalMs(),
                usual.snapshotBytes(),
                usual.segmentBytes(),
                usual.keptEntries(),
                usual.noOpIntervalMs(),
                usual.history(),
                security.apply(usual.nodeId()),
                usual.rack());
    }

    static Function<String, DecisionMaker> core(long sessionMs) {
        return core(sessionMs, MetadataLevel.LATEST);
    }

    private static Function<String, DecisionMaker> core(long sessionMs, int level) {
        return clusterId -> founding(
                level,
                new CoreDecisions(
                        new ControllerSettings(clusterId, 1, 1),
                        sessionMs,
                        Math.min(250, sessionMs / 4),
                        new BalanceSchedule(BALANCE_MS, BALANCE_MS)));
    }

    /** These controllers report no file, so their first entry turns the balancer and undo on, as that of 0.5 did. */
    private static DecisionMaker founding(int level, DecisionMaker real) {
        Map<String, String> configs = Maps.toMap(
                List.of(BalanceSettings.MODE, Deletion.RETENTION),
                key -> Keys.get(key).standard());
        return Reflection.newProxy(DecisionMaker.class, (proxy, method, arguments) -> {
            if (arguments != null) {
                Arrays.asList(arguments)
                        .replaceAll(one -> one instanceof QuorumCommand.Bootstrap first
                                ? new QuorumCommand.Bootstrap(level, configs, first.firstUsers(), first.secret())
                                : one);
            }
            try {
                return method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    /** Settings with which followers replace a leader only after it has been silent for that long, milliseconds. */
    static UnaryOperator<QuorumSettings> patience(int ms) {
        return usual -> new QuorumSettings(
                usual.nodeId(),
                usual.voters(),
                usual.clusterId(),
                usual.directory(),
                usual.rpc(),
                ms,
                ms + ms / 3,
                usual.snapshotIntervalMs(),
                usual.snapshotBytes(),
                usual.segmentBytes(),
                usual.keptEntries(),
                usual.noOpIntervalMs(),
                usual.history());
    }

    /**
     * Does the same as {@link #withCore}, with long sessions and without an idle leader's entries. Log files are small
     * and no entries are kept behind a snapshot, so every snapshot purges the log.
     */
    public static QuorumHarness withCoreThatPurges(Path root, int controllers, HistoryConfig history, QuorumRpc rpc) {
        return new QuorumHarness(
                root,
                controllers,
                core(3_600_000),
                rpc,
                NodeClock.SYSTEM,
                usual -> new QuorumSettings(
                        usual.nodeId(),
                        usual.voters(),
                        usual.clusterId(),
                        usual.directory(),
                        usual.rpc(),
                        usual.electionTimeoutMinMs(),
                        usual.electionTimeoutMaxMs(),
                        0,
                        1L << 40,
                        4_096,
                        1,
                        NO_EMPTY_ENTRIES,
                        history));
    }

    /** {@code decisions} creates the decision maker of each controller from the cluster id. */
    public QuorumHarness(Path root, int controllers, Function<String, DecisionMaker> decisions) {
        this(root, controllers, decisions, RPC, NodeClock.SYSTEM, UnaryOperator.identity());
    }

    public QuorumHarness(
            Path root,
            int controllers,
            Function<String, DecisionMaker> decisions,
            QuorumRpc rpc,
            NodeClock clock,
            UnaryOperator<QuorumSettings> adjust) {
        this(root, controllers, (clusterId, id) -> decisions.apply(clusterId), rpc, clock, adjust);
    }

    private QuorumHarness(
            Path root,
            int controllers,
            BiFunction<String, Integer, DecisionMaker> decisions,
            QuorumRpc rpc,
            NodeClock clock,
            UnaryOperator<QuorumSettings> adjust) {
        this.root = root;
        this.decisions = decisions;
        this.clock = clock;
        this.adjust = adjust;
        this.rpc = rpc;
        this.voters = new CopyOnWriteArrayList<>(freeVoters(FIRST_ID, controllers));
        startAll();
        // Ratis does not count the vote of an empty log once anything is committed, because the disk may have been
        // wiped. So a quorum survives the loss of a controller only after the others have received their first entries.
        converged();
    }

    /** All controllers that ever existed. */
    public List<QuorumVoter> voters() {
        return List.copyOf(voters);
    }

    /** Returns a new controller that is not running and not a member yet. */
    public QuorumVoter another() {
        QuorumVoter voter = freeVoters(FIRST_ID + voters.size(), 1).get(0);
        voters.add(voter);
        return voter;
    }

    /** Starts a controller with an empty directory; returns when the quorum has added it. */
    public void join(int id) {
        try {
            Files.createDirectories(directory(id));
            Files.createFile(directory(id).resolve(NodeDirectory.JOINING));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        startNode(id);
    }

    /** Returns a client that can change the members. */
    public QuorumAdmin admin() {
        return admin(PATIENCE.toMillis());
    }

    /** Returns a client that retries for that long; with 0 it makes one attempt. */
    public QuorumAdmin admin(long patienceMs) {
        return new QuorumAdmin(voters(), clusterId, rpc, Optional.empty(), patienceMs);
    }

    public String clusterId() {
        return clusterId;
    }

    public QuorumRpc rpc() {
        return rpc;
    }

    /** The fatal errors of all controllers. */
    public List<String> failures() {
        return failures;
    }

    public QuorumServer server(int id) {
        return running.get(id);
    }

    public Collection<QuorumServer> servers() {
        return List.copyOf(running.values());
    }

    /** Waits for an active controller that has bootstrapped the cluster. */
    public QuorumServer leader() {
        return promptly("an active controller")
                .until(
                        () -> servers().stream()
                                .filter(server ->
                                        server.leads() && server.image().level() > 0)
                                .findFirst()
                                .orElse(null),
                        server -> server != null);
    }

    /** Makes the active controller hand over, and returns the controller that is active afterwards. */
    public QuorumServer handOver() {
        leader().handOver();
        return leader();
    }

    /** Makes the active controller submit a command itself; returns the answer. */
    public QuorumReply.Answer order(QuorumCommand command) {
        return HarnessClient.answer(leader().commands().send(command).join());
    }

    /** Returns a controller that is not the active one. */
    public QuorumServer follower() {
        QuorumServer leader = leader();
        return servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    }

    /** The first one last: it is the first to stand for election in a new quorum, and finds the others there. */
    private void startAll() {
        List<QuorumVoter> all = new ArrayList<>(voters);
        Collections.reverse(all);
        all.forEach(voter -> startNode(voter.id()));
    }

    /** Starts a controller that is not running. */
    public void startNode(int id) {
        startNode(id, voters());
    }

    /** Starts a controller whose file names these controllers. */
    public void startNode(int id, List<QuorumVoter> file) {
        running.put(id, startProcess(id, file, directory(id)));
    }

    /** Gives a controller another port in the files of all later starts. */
    public void changePort(int id) {
        voters.replaceAll(voter -> voter.id() == id ? freeVoters(id, 1).get(0) : voter);
    }

    /** Starts a controller in any directory. The caller closes it. */
    QuorumServer startProcess(int id, List<QuorumVoter> file, Path directory) {
        try {
            Files.createDirectories(directory);
            QuorumSettings settings = adjust.apply(new QuorumSettings(
                    id,
                    file,
                    clusterId,
                    directory,
                    rpc,
                    ELECTION_MIN_MS,
                    ELECTION_MAX_MS,
                    SNAPSHOT_MS,
                    SNAPSHOT_BYTES,
                    1 << 20,
                    10_000,
                    5_000,
                    HistoryConfig.DEFAULT));
            // The port may be in use for a moment, because outgoing connections get ports from the same range.
            return promptly("the port of controller " + id)
                    .ignoreExceptionsMatching(BindException.class::isInstance)
                    .until(() -> start(id, settings), server -> true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private QuorumServer start(int id, QuorumSettings settings) throws IOException {
        return QuorumServer.start(
                settings,
                decisions.apply(clusterId, id),
                clock,
                (what, cause) -> failures.add("controller " + id + ": " + what + " " + cause));
    }

    /** Makes every running controller take a snapshot and purge its log behind it. */
    public void takeSnapshots() throws InterruptedException {
        for (QuorumServer server : servers()) {
            try {
                if (!server.takeSnapshot()) {
                    throw new IllegalStateException("controller " + server.nodeId() + " took no snapshot");
                }
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Makes all running controllers split answers above {@code moreThanBytes} into parts of {@code intoBytes}. */
    public void cutAnswers(int moreThanBytes, int intoBytes) {
        servers().forEach(server -> server.machine().large().cut(moreThanBytes, intoBytes));
    }

    /** The number of answers that a running controller keeps for readers. */
    public int keptAnswers(int id) {
        return server(id).machine().large().size();
    }

    /** Stops a controller as a crash would, without transferring the leadership. */
    public void kill(int id) {
        kill(running.remove(id));
    }

    /** All at once, as a power failure would: one after another, they would elect leaders meanwhile. */
    private void killAll() {
        List<QuorumServer> all = List.copyOf(running.values());
        running.clear();
        all.parallelStream().forEach(QuorumHarness::kill);
    }

    private static void kill(QuorumServer server) {
        try {
            server.closeAbruptly();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Shuts a controller down. */
    public void stop(int id) {
        try {
            running.remove(id).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Empties the directory of a stopped controller, as if its disk was replaced. */
    public void wipe(int id) {
        try (Stream<Path> files = Files.walk(directory(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Exports the image that a running controller has applied to that folder, as metadata-log.sh does; returns the
     * file.
     */
    public Path export(int id, Path to) {
        AppliedState state = server(id).machine().applied();
        byte[] bytes = SnapshotCodec.encode(state.image());
        Path file = to.resolve(KeyframeFile.nameOf(state.term(), state.index()));
        try {
            Files.createDirectories(to);
            Files.write(file, bytes);
            Files.writeString(KeyframeFile.digestOf(file), KeyframeFile.md5(bytes) + " *" + file.getFileName());
            RecoveryFile.write(RecoveryFile.beside(file), RecoveryFile.read(RecoveryFile.in(directory(id))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file;
    }

    /** Formats all controllers as if they had never run, with the same cluster id, and starts them. */
    public void beginEmpty() {
        killAll();
        for (QuorumVoter voter : voters()) {
            wipe(voter.id());
            NodeDirectory.format(directory(voter.id()), clusterId, voter.id(), false);
        }
        startAll();
        converged();
    }

    /** Replaces the controllers by those of a new cluster, at the same addresses. */
    public void beginOtherCluster() {
        clusterId = Uuids.random();
        beginEmpty();
    }

    /**
     * Copies the directories of all controllers. The result restores them: it stops all controllers and restarts them
     * from the copy.
     */
    public Runnable backup(Path to) {
        killAll();
        copyDirectories(root, to);
        startAll();
        converged();
        return () -> {
            killAll();
            voters().forEach(voter -> wipe(voter.id()));
            copyDirectories(to, root);
            startAll();
            converged();
        };
    }

    private void copyDirectories(Path from, Path to) {
        for (QuorumVoter voter : voters()) {
            String name = directory(voter.id()).getFileName().toString();
            try (Stream<Path> files = Files.walk(from.resolve(name))) {
                for (Path file : files.toList()) {
                    Path copy = to.resolve(from.relativize(file).toString());
                    if (Files.isDirectory(file)) {
                        Files.createDirectories(copy);
                    } else {
                        Files.copy(file, copy);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Simulates the recovery from a lost majority: stops all controllers and restarts them from that image, at their
     * old addresses.
     */
    public void beginAnew(Path image) {
        killAll();
        try {
            NewQuorum.Beginning from = NewQuorum.Beginning.read(image, Uuids.random());
            for (QuorumVoter voter : voters()) {
                wipe(voter.id());
                NodeDirectory.format(directory(voter.id()), clusterId, voter.id(), false);
                NewQuorum.write(directory(voter.id()), voter.id(), clusterId, voters(), from);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        startAll();
        converged();
    }

    public Path directory(int id) {
        return root.resolve("controller-" + id);
    }

    /** Waits until all running controllers have applied the same entries; returns their common image. */
    public ClusterImage converged() {
        promptly("equal replicas").until(() -> {
            List<ClusterImage> images =
                    servers().stream().map(QuorumServer::image).toList();
            return images.stream()
                            .allMatch(image -> image.tip() == images.get(0).tip())
                    && images.get(0).level() > 0;
        });
        return servers().iterator().next().image();
    }

    @Override
    public void close() {
        killAll();
    }

    /** Looks at once: most of these conditions are already true, and tests ask for them all the time. */
    private static ConditionFactory promptly(String condition) {
        return Awaitility.await(condition).atMost(PATIENCE).pollInterval(Duration.ofMillis(50));
    }

    private static List<QuorumVoter> freeVoters(int firstId, int count) {
        return IntStream.range(firstId, firstId + count)
                .mapToObj(id -> new QuorumVoter(id, "127.0.0.1", FreePorts.next()))
                .toList();
    }

    public ResolvedCluster resolved() {
        return ResolvedCluster.of(clusterId(), rpc(), voters(), List.of());
    }
}
