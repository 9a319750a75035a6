package io.tidemark.quorum.ratis;

import io.tidemark.config.HostPort;
import io.tidemark.config.Loopback;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.Safeguards;
import io.tidemark.node.Threads;
import io.tidemark.quorum.ratis.Introductions.Answer;
import io.tidemark.quorum.ratis.Introductions.Kind;
import io.tidemark.quorum.ratis.guard.PeerRoutes;
import io.tidemark.quorum.ratis.guard.RecordedAddresses;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the members to their new addresses.
 *
 * <ol>
 *   <li>A member that answers at the address in the log is called there, whatever a file or another process says.
 *   <li>Otherwise it is called where it answers: at the address that it has announced, or at one in this node's file.
 *   <li>A controller announces its address while the log has another one, or while it knows no active controller.
 *   <li>The active controller writes an address into the log only if the member itself has announced it.
 * </ol>
 *
 * While the files agree with the log and a controller is active, this class sends nothing.
 */
final class MemberAddresses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAddresses.class);

    private static final long LOOK_MS = 2_000;

    /** The interval while an address is not recorded, or no controller is active. */
    private static final long HURRIED_LOOK_MS = 250;

    /** A silent member keeps its address this long, because its process may only be paused. */
    private static final long SILENCE_MS = 10_000;

    /** An election ends sooner. A controller that is alone for longer may be one that the others cannot find. */
    private static final long ALONE_MS = 2_000;

    private final RaftServer.Division division;
    private final QuorumSettings settings;
    private final NodeClock clock;
    private final Introductions introductions;
    private final PeerRoutes routes;
    private final SecondProcess second;
    private final ScheduledThreadPoolExecutor thread;

    // The following fields are used on the thread only.

    /** The answers of the present look, by address. */
    private final Map<String, Answer> answers = new HashMap<>();

    /** The time since which each address has been silent at every look. */
    private final Map<String, Long> silentSinceMs = new HashMap<>();

    private long leaderKnownMs;
    private boolean hurried;
    private Future<?> next;

    MemberAddresses(
            RaftServer.Division division,
            QuorumSettings settings,
            NodeClock clock,
            Introductions introductions,
            FatalHandler fatal) {
        this.division = division;
        this.settings = settings;
        this.clock = clock;
        this.introductions = introductions;
        this.routes = new PeerRoutes(division.getRaftServer());
        this.second = new SecondProcess(settings, clock, this::whoIsAt, fatal);
        this.leaderKnownMs = clock.mono().ms();
        this.thread = new ScheduledThreadPoolExecutor(
                1,
                Threads.daemon("controller-" + settings.nodeId() + "-addresses"),
                new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        // Ratis begins with the addresses of the file, which may be outdated.
        others().forEach(routes::use);
        introductions.reportTo(() -> thread.execute(this::lookAndPlan));
        thread.execute(this::lookAndPlan);
    }

    private void lookAndPlan() {
        if (next != null) {
            next.cancel(false);
        }
        answers.clear();
        hurried = division.getInfo().getLeaderId() == null;
        try {
            look();
        } catch (RuntimeException e) {
            LOG.debug("the role or the members are changing; the next look sees the result", e);
        }
        silentSinceMs.keySet().retainAll(answers.keySet());
        next = thread.schedule(this::lookAndPlan, hurried ? HURRIED_LOOK_MS : LOOK_MS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        RaftPeer recorded = division.getRaftConf().getPeer(division.getId());
        long now = clock.mono().ms();
        if (recorded == null || division.getInfo().getLeaderId() != null) {
            leaderKnownMs = now;
        }
        if (recorded == null) {
            // A joining controller names its address in its request.
            return;
        }
        others().forEach(this::find);
        boolean moved = !recorded.getAddress().equals(settings.self().address())
                && whoIsAt(recorded.getAddress()).kind() != Kind.THIS_PROCESS;
        if (moved || now - leaderKnownMs >= ALONE_MS) {
            hurried = true;
            List<QuorumVoter> reached = announce();
            announceToNewerMembers();
            // The active controller calls only one process of a member, so a follower is never the second one.
            if (division.getInfo().isLeader() || division.getInfo().getLeaderId() == null) {
                second.endIfAnotherAnswers(recorded.getAddress(), reached);
            }
        }
        if (moved && hasLeft(recorded) && othersCanReachOwnAddress()) {
            record(recorded, settings.self().address());
        }
    }

    /** Directs the calls for another member to the address at which it answers. */
    private void find(RaftPeer member) {
        RaftPeerId id = member.getId();
        String route = routes.address(id).orElse(member.getAddress());
        List<String> elsewhere = Stream.of(introductions.announced(id).stream(), Stream.of(route), inFile(id))
                .flatMap(addresses -> addresses)
                .filter(address -> !address.equals(member.getAddress()))
                .toList();
        if (elsewhere.isEmpty() || (route.equals(member.getAddress()) && followsThisController(id))) {
            return;
        }
        if (answersAt(id, member.getAddress())) {
            use(member, member.getAddress());
        } else if (hasLeft(member)) {
            elsewhere.stream()
                    .filter(address -> answersAt(id, address))
                    .findFirst()
                    .ifPresent(address -> {
                        use(member, address);
                        if (introductions.announced(id).filter(address::equals).isPresent()) {
                            record(member, address);
                        }
                    });
        }
    }

    /** An address without an id (controller.quorum.bootstrap.servers) may be that of any member. */
    private Stream<String> inFile(RaftPeerId member) {
        List<String> recorded = division.getRaftConf().getAllPeers().stream()
                .map(RaftPeer::getAddress)
                .toList();
        return settings.others().stream()
                .filter(voter -> voter.named()
                        ? RatisProperties.peerId(voter.id()).equals(member)
                        : !recorded.contains(voter.address()))
                .map(QuorumVoter::address);
    }

    /** An open connection proves that the member lives, also if a new one fails. */
    private boolean followsThisController(RaftPeerId member) {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .anyMatch(follower -> follower.getId().getId().equals(member.toByteString())
                        && follower.getLastRpcElapsedTimeMs() <= QuorumAdmin.SILENT_MS);
    }

    /** True if no process of the member is at its recorded address. */
    private boolean hasLeft(RaftPeer member) {
        String address = member.getAddress();
        if (whoIsAt(address).kind() != Kind.SILENCE) {
            return !answersAt(member.getId(), address);
        }
        long now = clock.mono().ms();
        return now - silentSinceMs.computeIfAbsent(address, first -> now) >= SILENCE_MS;
    }

    /** Returns the other members that have received the address of this controller. */
    private List<QuorumVoter> announce() {
        return others().stream()
                .flatMap(member ->
                        routes.address(member.getId()).filter(route -> answersAt(member.getId(), route)).stream()
                                .flatMap(route -> QuorumVoter.parseList(member.getId() + "@" + route).stream()))
                .toList();
    }

    /** The active controller may have become a member after the end of this log. Only the file names it then. */
    private void announceToNewerMembers() {
        settings.others().stream()
                .filter(voter ->
                        !voter.named() || division.getRaftConf().getPeer(RatisProperties.peerId(voter.id())) == null)
                .forEach(voter -> whoIsAt(voter.address()));
    }

    /** Nobody else tests the address of the active controller, and its file may call it "localhost". */
    private boolean othersCanReachOwnAddress() {
        String host = settings.self().host();
        return others().isEmpty()
                || !(Loopback.is(host) || Safeguards.isEverywhere(host))
                || others().stream()
                        .flatMap(member -> routes.address(member.getId()).stream())
                        .anyMatch(route -> Loopback.is(HostPort.parse(route).host()));
    }

    private void use(RaftPeer member, String address) {
        if (routes.address(member.getId()).filter(address::equals).isEmpty()) {
            LOG.info("controller {} answers at {}: calling it there", member.getId(), address);
            routes.use(at(member, address));
        }
    }

    /** Makes one attempt if this controller is the active one. */
    private void record(RaftPeer member, String address) {
        hurried = true;
        if (!division.getInfo().isLeaderReady()) {
            return;
        }
        try {
            RecordedAddresses.change(division, at(member, address)).thenAccept(reply -> {
                if (reply.isSuccess()) {
                    LOG.info("controller {} has moved from {} to {}", member.getId(), member.getAddress(), address);
                }
            });
        } catch (IOException e) {
            LOG.debug("cannot record the address of controller {} yet", member.getId(), e);
        }
    }

    private static RaftPeer at(RaftPeer member, String address) {
        return RaftPeer.newBuilder(member).setAddress(address).build();
    }

    private boolean answersAt(RaftPeerId member, String address) {
        return member.equals(whoIsAt(address).id());
    }

    private Answer whoIsAt(String address) {
        Answer answer = answers.computeIfAbsent(address, asked -> introductions.ask(division, asked));
        if (answer.kind() != Kind.SILENCE) {
            silentSinceMs.remove(address);
        }
        return answer;
    }

    private List<RaftPeer> others() {
        return division.getRaftConf().getAllPeers().stream()
                .filter(member -> !member.getId().equals(division.getId()))
                .toList();
    }

    /** Does not interrupt the thread, which may be appending to the log. */
    @Override
    public void close() {
        second.close();
        thread.shutdown();
    }
}
