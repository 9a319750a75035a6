package io.tidemark.quorum.ratis;

import io.tidemark.node.Threads;
import io.tidemark.quorum.ratis.guard.PeerCalls;
import io.tidemark.quorum.ratis.guard.StuckElection;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a follower stand for election after the least election timeout, if the active controller has hung up and stays
 * silent. Ratis alone takes up to twice its random timeout, because it looks only when a whole one has passed.
 *
 * <p>The follower first asks for pre-votes, as Ratis would. So it cannot depose a leader that the majority still hears.
 * Whenever this class gives up, the timer of Ratis remains. Its thread also watches for a {@link StuckElection}.
 */
final class Succession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    /** The followers take turns by their ids, so that they do not split the vote. */
    private static final long TURN_MS = 100;

    private final RaftServer.Division division;
    private final PeerCalls calls;
    private final long timeoutMs;
    private final ScheduledThreadPoolExecutor thread;

    /** The attempt after the last hang-up; null before the first. Guarded by this. */
    private Future<?> attempt;

    Succession(RaftServer.Division division, PeerCalls calls, long electionTimeoutMinMs) {
        this.division = division;
        this.calls = calls;
        this.timeoutMs = electionTimeoutMinMs;
        this.thread = new ScheduledThreadPoolExecutor(
                1,
                Threads.daemon("controller-" + division.getId() + "-succession"),
                new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.scheduleWithFixedDelay(
                new StuckElection(division)::look, StuckElection.LOOK_MS, StuckElection.LOOK_MS, TimeUnit.MILLISECONDS);
    }

    /** May be called on any thread. */
    synchronized void hungUp(RaftPeerId leader) {
        if (!leader.equals(division.getInfo().getLeaderId())) {
            return;
        }
        long turn = otherFollowers(leader).stream()
                .filter(other -> other.toString().compareTo(division.getId().toString()) < 0)
                .count();
        if (attempt == null || !attempt.cancel(false)) {
            // The others refuse so early, but the connections to them are then open when it counts.
            thread.execute(() -> wouldWin(leader));
        }
        attempt = thread.schedule(() -> standIfSilent(leader), timeoutMs + turn * TURN_MS, TimeUnit.MILLISECONDS);
    }

    private void standIfSilent(RaftPeerId leader) {
        try {
            if (isSilent(leader) && wouldWin(leader) && isSilent(leader)) {
                LOG.info("controller {} has hung up and stays silent: standing for election", leader);
                // Ratis takes this as the leader's wish, and refuses it if another term has begun meanwhile.
                calls.stand(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(PreVote.header(division, leader, division.getId()))
                        .setLeaderLastEntry(lastEntry())
                        .build());
            }
        } catch (IOException | RuntimeException e) {
            LOG.info("cannot stand for election early: {}", e.toString());
        }
    }

    private boolean isSilent(RaftPeerId leader) {
        ServerRpcProto heard =
                division.getInfo().getRoleInfoProto().getFollowerInfo().getLeaderInfo();
        return leader.equals(division.getInfo().getLeaderId()) && heard.getLastRpcElapsedTimeMs() >= timeoutMs;
    }

    /** False during a change of the members, which needs two majorities. */
    private boolean wouldWin(RaftPeerId leader) {
        RaftConfiguration members = division.getRaftConf();
        int needed = members.getCurrentPeers().size() / 2;
        return members.getPreviousPeers().isEmpty()
                && members.getPeer(division.getId()) != null
                && otherFollowers(leader).stream()
                                .filter(this::wouldVote)
                                .limit(needed)
                                .count()
                        == needed;
    }

    private boolean wouldVote(RaftPeerId other) {
        try {
            return PreVote.ask(division, other, lastEntry());
        } catch (IOException | RuntimeException e) {
            LOG.debug("controller {} gives no pre-vote", other, e);
            return false;
        }
    }

    private List<RaftPeerId> otherFollowers(RaftPeerId leader) {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(leader) && !id.equals(division.getId()))
                .toList();
    }

    private TermIndexProto lastEntry() throws IOException {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            throw new IOException("the log has no entry after its snapshot");
        }
        return last.toProto();
    }

    /** Does not interrupt the thread, which may be storing a vote. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
