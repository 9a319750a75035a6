package io.tidemark.quorum.ratis;

import io.tidemark.node.Threads;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the connections to controllers that do not answer (R7.102). Ratis keeps a connection until it fails, and only
 * a new one resolves the host name again. If a machine vanishes without closing its connections, that takes Linux up to
 * half an hour.
 *
 * <p>The active controller renews the connections to silent followers. A controller that knows no active one needs
 * all connections for votes. It renews those that fail a test, and keeps the others: on a busy machine a new connection
 * takes longer than a candidate waits for votes.
 *
 * <p>Followers do not speak to each other, so a follower would keep the old address of another one until it needs that
 * one for its majority, as in the next step of a rolling restart. So a controller that has restarted greets the other
 * followers once, with the same test, and they drop their connections to it.
 */
final class SilentMembers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SilentMembers.class);
    private static final long LOOK_MS = 250;

    private static final long LEAST_QUIET_MS = 1_000;

    private static final long FIRST_WAIT_MS = 2_000;

    /** The wait doubles up to this time, so that a busy machine can finish a TLS handshake. */
    private static final long LONGEST_WAIT_MS = 8_000;

    /** The next renewal for one controller, and the time that it is waited for. */
    private record Renewal(long dueMs, long waitMs) {}

    private final RaftServer.Division division;
    private final NodeClock clock;
    /** A follower that has not answered for longer is silent. Ratis sends two heartbeats in an election timeout. */
    private final long quietMs;

    private final ScheduledThreadPoolExecutor thread;
    /** Closing a connection to a silent peer blocks for seconds. */
    private final ExecutorService closing;
    /** Used on {@link #thread} only. */
    private final Map<RaftPeerId, Renewal> renewals = new HashMap<>();

    /** Used on {@link #thread} only. */
    private boolean mustGreet;

    /** @param returned false for a founder of a new quorum, to which nobody can have an old connection */
    SilentMembers(RaftServer.Division division, NodeClock clock, long electionTimeoutMinMs, boolean returned) {
        this.mustGreet = returned;
        this.division = division;
        this.clock = clock;
        this.quietMs = Math.max(LEAST_QUIET_MS, electionTimeoutMinMs);
        String name = "controller-" + division.getId() + "-peers";
        this.closing = Executors.newCachedThreadPool(Threads.daemon(name + "-closing"));
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.daemon(name));
        thread.scheduleWithFixedDelay(this::look, LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        try {
            greetOnce();
            long now = clock.mono().ms();
            Set<RaftPeerId> silent = silent();
            renewals.keySet().retainAll(silent);
            for (RaftPeerId peer : silent) {
                Renewal next = renewals.computeIfAbsent(peer, id -> new Renewal(now + FIRST_WAIT_MS, FIRST_WAIT_MS));
                if (now >= next.dueMs()) {
                    renew(peer, next.waitMs() == FIRST_WAIT_MS);
                    long waitMs = Math.min(2 * next.waitMs(), LONGEST_WAIT_MS);
                    renewals.put(peer, new Renewal(now + waitMs, waitMs));
                }
            }
        } catch (RuntimeException e) {
            LOG.debug("the role or the members are changing; the next look sees the result", e);
        }
    }

    private void greetOnce() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (mustGreet && leader != null) {
            mustGreet = false;
            division.getRaftConf().getCurrentPeers().stream()
                    .map(RaftPeer::getId)
                    .filter(id -> !id.equals(division.getId()) && followsAnotherThan(id))
                    .forEach(id -> closing.execute(() -> answers(id)));
        }
    }

    /** Called on a thread of the transport when another controller has tested its connection to this one. */
    void greeted(RaftPeerId peer) {
        if (followsAnotherThan(peer) && division.getRaftConf().getPeer(peer) != null) {
            try {
                closing.execute(() -> drop(peer));
            } catch (RejectedExecutionException e) {
                LOG.debug("this controller stops", e);
            }
        }
    }

    private boolean followsAnotherThan(RaftPeerId peer) {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return division.getInfo().isFollower() && leader != null && !leader.equals(peer);
    }

    /** The next request opens a new connection. */
    private void drop(RaftPeerId peer) {
        division.getRaftServer().getServerRpc().handleException(peer, new TimeoutException("no answer"), true);
    }

    private Set<RaftPeerId> silent() {
        Set<RaftPeerId> silent = new HashSet<>();
        if (division.getInfo().isLeader()) {
            RoleInfoProto role = division.getInfo().getRoleInfoProto();
            for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
                if (follower.getLastRpcElapsedTimeMs() > quietMs) {
                    silent.add(RaftPeerId.valueOf(follower.getId().getId()));
                }
            }
        } else if (division.getInfo().isCandidate() || division.getInfo().getLeaderId() == null) {
            RaftConfiguration members = division.getRaftConf();
            Stream.concat(members.getCurrentPeers().stream(), members.getPreviousPeers().stream())
                    .map(RaftPeer::getId)
                    .filter(id -> !id.equals(division.getId()))
                    .forEach(silent::add);
        }
        return silent;
    }

    private void renew(RaftPeerId peer, boolean first) {
        boolean leads = division.getInfo().isLeader();
        closing.execute(() -> {
            if (leads || !answers(peer)) {
                if (first) {
                    LOG.info("no answer from controller {}: connecting to it again", peer);
                }
                drop(peer);
            }
        });
    }

    /** Asks with an empty log, so that the other controller refuses and does not put off its own election. */
    private boolean answers(RaftPeerId peer) {
        try {
            PreVote.ask(division, peer, TermIndexProto.getDefaultInstance());
            return true;
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        closing.shutdownNow();
    }
}
