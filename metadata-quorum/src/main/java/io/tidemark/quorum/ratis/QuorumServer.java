package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.Stamp;
import io.tidemark.node.OtherClusterException;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.RecoveryFile;
import io.tidemark.quorum.ratis.guard.AddressedCalls;
import io.tidemark.quorum.ratis.guard.GuardSettings;
import io.tidemark.quorum.ratis.guard.GuardedRpc;
import io.tidemark.quorum.ratis.guard.LeaderGate;
import io.tidemark.quorum.ratis.guard.PeerCalls;
import io.tidemark.quorum.ratis.guard.RatisSyncs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one controller: a Ratis server of the quorum with its replica of the metadata. */
public final class QuorumServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumServer.class);
    private static final long TRANSFER_MS = 1_000;
    private static final long REMOVED_MS = 3_000;

    /** Ratis can pause elections only once it runs, so a controller that may lack entries stands so many turns later. */
    private static final int TURNS_BEFORE_PAUSE = 2;

    private final QuorumSettings settings;
    private final DecisionMaker decisions;
    private final NodeClock clock;
    private final RaftGroup group;
    private final MetadataStateMachine machine;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final InternalCommands commands;
    private final LeaderDuties duties;
    private final BalancerThread balancer;
    private final BrokerConnections brokers;
    private final Snapshotter snapshotter;
    private final SilentMembers silentMembers;
    private final MemberAddresses addresses;
    private final PeerCalls peerCalls;
    private final Succession succession;
    private final Inquiry inquiry;
    private final LeaderGate gate = new LeaderGate();

    private QuorumServer(
            QuorumSettings settings,
            DecisionMaker decisions,
            NodeClock clock,
            FatalHandler fatal,
            UnaryOperator<RaftServer> tap)
            throws IOException {
        this.settings = settings;
        this.decisions = decisions;
        this.clock = clock;
        QuorumStorage.requireNotRemoved(settings.directory());
        QuorumStorage.requireImage(settings.directory());
        SnapshotRepair.run(settings);
        boolean joining = QuorumStorage.joining(settings.directory());
        RaftGroup founders = RatisProperties.group(
                settings.clusterId(),
                settings.voters().stream().filter(QuorumVoter::named).toList());
        // A joining controller belongs to no group until the active controller adds it.
        group = joining ? RaftGroup.valueOf(founders.getGroupId()) : founders;
        HistoryKeeper history = new HistoryKeeper(
                QuorumStorage.root(settings.directory()),
                settings.directory().resolve(NodeFiles.HISTORY),
                settings.history().maxAgeMs(),
                settings.history().maxBytes());
        RatisSyncs syncs =
                new RatisSyncs(QuorumStorage.group(settings.directory(), settings.clusterId()), fatal::fatal);
        machine = new MetadataStateMachine(settings, decisions, clock, new SecureRandom(), fatal, history, syncs);
        machine.membership().excludedIf(this::whyExcluded);
        settings.security().identity().ifPresent(own -> ClusterAction.grantAt(own, this::image));
        FirstEntry first = new FirstEntry(settings);
        requireFreePort(settings.bindHost(), settings.self().port());
        if (joining) {
            new QuorumJoin(settings).leave();
        } else if (!QuorumStorage.started(settings.directory())) {
            QuorumJoin.requireFounder(settings);
        }
        boolean forming = QuorumStorage.begin(settings.directory()) && !joining;
        syncs.beforeStart();
        machine.recovery(RecoveryFile.read(RecoveryFile.in(settings.directory())));
        Introductions introductions = new Introductions(settings.self());
        Hangups hangups = new Hangups();
        DirectAnswers direct = new DirectAnswers(machine.answers());
        int turn = machine.knownCommit().load() ? TURNS_BEFORE_PAUSE : forming ? votersBefore() : 0;
        RaftProperties properties = RatisProperties.server(settings, turn);
        Parameters parameters = PortGuard.parameters(settings.security().identity(), hangups, direct, gate);
        CompletableFuture<PeerCalls> calls = GuardedRpc.configure(
                parameters,
                settings.rpc(),
                machine,
                standIn -> tap.apply(AddressedCalls.around(standIn, introductions)));
        server = RaftServer.newBuilder()
                .setServerId(RatisProperties.peerId(settings.nodeId()))
                .setGroup(group)
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachineRegistry(id -> {
                    GuardSettings.beforeDivision(properties, settings.electionTimeoutMinMs());
                    return machine;
                })
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        try {
            server.start();
            division = server.getDivision(group.getGroupId());
            machine.electionPause().update();
            if (!joining) {
                QuorumStorage.takesPart(settings.directory());
            }
        } catch (IOException | RuntimeException e) {
            machine.membership().expectShutdown();
            server.close();
            throw e;
        }
        commands = new InternalCommands(server, group.getGroupId(), decisions::finished);
        ControllerPlace place =
                new ControllerPlace(settings, machine, clock, id -> handOver(RatisProperties.peerId(id)));
        duties = new LeaderDuties(machine, division.getInfo(), decisions, commands, clock, settings, first, place);
        balancer = new BalancerThread(machine, division.getInfo(), decisions, commands, clock, settings.nodeId());
        machine.answers().balanceWith(balancer::answer);
        brokers = new BrokerConnections(machine, division.getInfo(), decisions, clock, duties::submit, settings);
        snapshotter = new Snapshotter(machine, server, group.getGroupId(), clock, history, settings);
        silentMembers = new SilentMembers(division, clock, settings.electionTimeoutMinMs(), !forming);
        addresses = new MemberAddresses(division, settings, clock, introductions, fatal);
        peerCalls = calls.join();
        succession = new Succession(division, peerCalls, settings.electionTimeoutMinMs());
        inquiry = new Inquiry(settings, machine, division);
        hangups.reportTo(brokers::line, succession::hungUp, silentMembers::greeted);
        direct.started(division);
        machine.onActive(() -> {
            duties.wake();
            brokers.wake();
        });
    }

    /** True if a controller in that directory founds a quorum when it starts: it has no log yet, and is not to join one. */
    public static boolean foundsQuorum(Path directory) {
        return !QuorumStorage.started(directory) && !QuorumStorage.joining(directory);
    }

    /**
     * Starts a controller; when this returns, it listens and takes part in the quorum. Throws IOException if it cannot
     * listen or its log cannot be read, DirectoryException if the log is gone.
     */
    public static QuorumServer start(QuorumSettings settings, DecisionMaker decisions, FatalHandler fatal)
            throws IOException {
        return start(settings, decisions, NodeClock.SYSTEM, fatal);
    }

    static QuorumServer start(QuorumSettings settings, DecisionMaker decisions, NodeClock clock, FatalHandler fatal)
            throws IOException {
        return start(settings, decisions, clock, fatal, UnaryOperator.identity());
    }

    /** @param tap wraps the server that the transport calls, so that a fault test sees every call */
    static QuorumServer start(
            QuorumSettings settings,
            DecisionMaker decisions,
            NodeClock clock,
            FatalHandler fatal,
            UnaryOperator<RaftServer> tap)
            throws IOException {
        while (true) {
            QuorumServer started = new QuorumServer(settings, decisions, clock, fatal, tap);
            boolean member = false;
            try {
                member = started.becomeMember();
            } finally {
                if (!member) {
                    started.closeAbruptly();
                }
            }
            if (member) {
                return started;
            }
        }
    }

    /** Returns false if a joining controller needs a new server. */
    private boolean becomeMember() throws IOException {
        if (QuorumStorage.joining(settings.directory())) {
            if (!new QuorumJoin(settings).enter(division.getInfo()::isAlive)) {
                return false;
            }
            QuorumStorage.takesPart(settings.directory());
            QuorumStorage.joined(settings.directory());
        }
        machine.membership().expectMembership();
        return true;
    }

    /** Returns the number of controllers that stand for the first election before this one. */
    private int votersBefore() {
        return (int) settings.voters().stream()
                .filter(voter -> voter.id() < settings.nodeId())
                .count();
    }

    /** Throws if the port is in use. Ratis would end the process without a message. */
    private static void requireFreePort(String host, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port));
        }
    }

    public int nodeId() {
        return settings.nodeId();
    }

    /** True if this is the active controller and has applied everything from before its term (R7.97). */
    public boolean leads() {
        return division.getInfo().isLeader() && division.getInfo().isLeaderReady();
    }

    /** True if this controller follows another one that is active. */
    public boolean follows() {
        int leader = machine.leaderId();
        return leader >= 0 && leader != nodeId();
    }

    /** The image that this controller has applied. */
    public ClusterImage image() {
        return machine.applied().image();
    }

    /**
     * False if the files of this controller were deleted while it runs. It has them open, so it may notice that only
     * much later.
     */
    public boolean hasItsFiles() {
        return QuorumStorage.isThere(settings.directory());
    }

    /** The status of this controller. */
    public QuorumQuery.StatusAnswer status() {
        return machine.status();
    }

    /** Returns the index of the last entry in this controller's log, committed or not; -1 if the log is empty. */
    public long endIndex() {
        return division.getRaftLog().getNextIndex() - 1;
    }

    /** The controller that has this one's vote in the present term; -1 if none has. */
    public int votedFor() throws IOException {
        RaftPeerId vote =
                division.getRaftStorage().getMetadataFile().getMetadata().getVotedFor();
        return vote == null || vote.toString().isEmpty() ? -1 : Integer.parseInt(vote.toString());
    }

    /** Void entries since this process started. Outside of fault tests each one is a bug. */
    public long voidEntries() {
        return machine.voidEntries();
    }

    /** Empty unless the other controllers have confirmed that this one's metadata differs from one of theirs. */
    public Optional<Difference> difference() {
        return machine.stamps().difference();
    }

    /**
     * Returns the digest after the first entry of the latest five minutes. All controllers choose the same entry, so
     * scrapes at different moments can be compared. Empty until this server has applied such an entry.
     */
    public Optional<Stamp> landmark() {
        return machine.stamps().landmark();
    }

    /** Entries since this server started whose stamp differed from its own. Outside of fault tests each is a bug. */
    public long stampMismatches() {
        return machine.stamps().trail().mismatches();
    }

    /** The counts since this process started. */
    public ControllerCounts counts() {
        return machine.counts();
    }

    /** The progress of all followers of the metadata log. Valid on the active controller only. */
    public QuorumQuery.MembersAnswer members() {
        return machine.members().answer(image());
    }

    /** The wall-clock time since which this controller is active. Valid on the active controller only. */
    public long actsSinceMs() {
        return machine.members().since();
    }

    /** Returns a line for each broker with which the active controller cannot speak TLS (U4.6). */
    public List<String> listenerWarnings() {
        return brokers.warnings();
    }

    /** Returns a line for each second process with a live broker's id. Empty unless this is the active controller. */
    public List<String> brokerProblems() {
        return leads() ? decisions.problems(clock.mono()) : List.of();
    }

    /** Names the last purge of a deleted topic before its time. Empty unless this is the active controller. */
    public Optional<String> earlyPurge() {
        return balancer.warning();
    }

    /** Says what is wrong with the clock of this controller. */
    public Optional<String> clockWarning() {
        return machine.time().cluster().warning();
    }

    MetadataStateMachine machine() {
        return machine;
    }

    Inquiry inquiry() {
        return inquiry;
    }

    InternalCommands commands() {
        return commands;
    }

    PeerCalls peerCalls() {
        return peerCalls;
    }

    RaftServer.Division division() {
        return division;
    }

    /** Takes a snapshot now; returns false if that failed. */
    boolean takeSnapshot() throws InterruptedException, ExecutionException {
        return snapshotter.take();
    }

    /** Stops in bounded time. Transfers the leadership first if another controller can take it. */
    @Override
    public void close() throws IOException {
        machine.membership().expectShutdown();
        brokers.close();
        duties.close();
        balancer.close();
        snapshotter.close();
        if (leads()) {
            handOver();
        }
        stop();
    }

    /** Stops without transferring the leadership, as a crash would. */
    void closeAbruptly() throws IOException {
        machine.membership().expectShutdown();
        brokers.close();
        duties.close();
        balancer.close();
        snapshotter.close();
        stop();
    }

    private void stop() throws IOException {
        inquiry.close();
        succession.close();
        silentMembers.close();
        addresses.close();
        gate.close();
        server.close();
        machine.close();
    }

    /**
     * Transfers the leadership to the follower with the longest log. Returns false if it gets no answer in time; the
     * other controllers then elect a leader by themselves.
     */
    boolean handOver() {
        RaftPeerId successor = furthestFollower();
        return successor != null && handOver(successor);
    }

    private boolean handOver(RaftPeerId successor) {
        try {
            return server.transferLeadershipAsync(new TransferLeadershipRequest(
                            ClientId.randomId(),
                            server.getId(),
                            group.getGroupId(),
                            CallId.getAndIncrement(),
                            successor,
                            TRANSFER_MS))
                    .get(TRANSFER_MS, TimeUnit.MILLISECONDS)
                    .isSuccess();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
            LOG.info("cannot transfer the leadership to {}: {}", successor, e.toString());
        }
        return false;
    }

    /** Of followers with equal logs, the one that has answered last is the most likely to run. */
    private RaftPeerId furthestFollower() {
        return machine.members().answer(image()).voters().stream()
                .filter(member -> member.id() != nodeId() && member.seenMs() >= 0)
                .max(Comparator.comparingLong(QuorumQuery.Member::endIndex)
                        .thenComparingLong(QuorumQuery.Member::seenMs))
                .map(member -> RatisProperties.peerId(member.id()))
                .orElse(null);
    }

    /**
     * Throws {@link OtherClusterException} if so many of the other controllers belong to another cluster that this one
     * would wait for an active controller forever. Asks each of them once. Blocks for a few seconds if one does not
     * answer.
     */
    public void requireSameCluster() throws OtherClusterException {
        List<QuorumVoter> others = settings.others();
        if (others.isEmpty()) {
            return;
        }
        try (QuorumAdmin quorum = settings.admin(others, 0)) {
            quorum.members();
        } catch (OtherClusterException e) {
            throw e;
        } catch (IOException e) {
            LOG.debug("no other controller knows an active controller", e);
        }
    }

    /**
     * Asks the other controllers whether this one is a member, and records a removal for the next start. Returns why it
     * is none, or nothing if it is one or they do not answer.
     */
    private Optional<String> whyExcluded() {
        List<QuorumVoter> others = settings.others();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        boolean blank = machine.membership().isBlank();
        try (QuorumAdmin quorum = settings.admin(others, blank ? 0 : REMOVED_MS)) {
            if (QuorumAdmin.has(quorum.members(), nodeId())) {
                return Optional.empty();
            } else if (blank) {
                return Optional.of(QuorumJoin.neverAMember(settings));
            }
            QuorumStorage.removed(settings.directory());
            return Optional.of("it was removed from the quorum");
        } catch (IOException e) {
            LOG.debug("cannot find out whether this controller is a member of the quorum: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
