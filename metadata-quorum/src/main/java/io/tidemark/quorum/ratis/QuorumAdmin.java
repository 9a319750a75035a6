package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.ratis.Attempts.Refused;
import io.tidemark.tls.NodeIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;

/**
 * Changes the members of a running quorum, one at a time. Each request is retried until it is done or the patience
 * ends. Every attempt looks at the members first, so a lost answer or an earlier request that has finished does no harm.
 * A change names the members that it was decided on, and has no effect if the quorum has others. Failures are
 * IOExceptions with a message for the operator. Not thread-safe.
 */
public final class QuorumAdmin implements Closeable {
    /** A member that was silent for longer counts as down, milliseconds. */
    static final long SILENT_MS = 3_000;

    /** One attempt looks for an active controller this long, milliseconds. */
    private static final long SEARCH_MS = 2_000;

    private static final String CHANGING =
            "a change of the members is in progress; a new controller may still be copying the log";

    /** Decides on the members. Throws IOException if they do not allow a decision yet. */
    public interface Decision<T> {
        T on(MembersAnswer members) throws IOException;
    }

    private final ActingController acting;
    private final long patienceMs;
    private Consumer<String> waiting = obstacle -> {};

    /**
     * Creates the client of a tool.
     *
     * @param known some controllers of the quorum; the others are learned from them
     * @param identity empty for a plain port
     * @param patienceMs how long each request is retried, milliseconds
     */
    public QuorumAdmin(
            List<QuorumVoter> known,
            String clusterId,
            QuorumRpc rpc,
            Optional<NodeIdentity> identity,
            long patienceMs) {
        this(known, clusterId, rpc, identity, patienceMs, true);
    }

    /** @param tool false for a node, whose failures must not send the operator to the settings of the tools */
    QuorumAdmin(
            List<QuorumVoter> known,
            String clusterId,
            QuorumRpc rpc,
            Optional<NodeIdentity> identity,
            long patienceMs,
            boolean tool) {
        this.patienceMs = patienceMs;
        this.acting = new ActingController(known, clusterId, rpc, identity, tool);
    }

    /** Tells the listener every few seconds why a request is not done yet. */
    public void reportWaitsTo(Consumer<String> listener) {
        waiting = listener;
    }

    /**
     * Returns the members as the active controller sees them. Throws IOException if no active controller is found in
     * time.
     */
    public MembersAnswer members() throws IOException {
        return acting.members(patienceMs);
    }

    /**
     * Like {@link #members}, but gives members time to report: just after an election the active controller has not yet
     * heard from every one.
     */
    public MembersAnswer membersHeardFrom() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SILENT_MS);
        MembersAnswer members = members();
        while (live(members) < members.voters().size() && System.nanoTime() - deadline < 0) {
            ActingController.pause();
            members = members();
        }
        return members;
    }

    /** Sends a command to the active controller once. */
    QuorumReply submit(QuorumCommand command) throws IOException {
        members();
        return acting.submit(command);
    }

    /** Retries the decision on the latest members, whenever no change is in progress, until it returns. */
    public <T> T decide(Decision<T> decision) throws IOException {
        Attempts attempts = new Attempts(patienceMs, waiting);
        return attempts.untilDone(() -> {
            MembersAnswer now = acting.members(Math.min(SEARCH_MS, attempts.leftMs()));
            if (now.changing()) {
                throw new IOException(CHANGING + ": " + names(voters(now)));
            }
            return decision.on(now);
        });
    }

    /**
     * Adds a running controller with an empty log; returns when it has the log and can vote. False if it was a member
     * already.
     */
    public boolean add(QuorumVoter voter) throws IOException {
        acting.know(voter);
        AtomicBoolean wasMissing = new AtomicBoolean();
        return decide(now -> {
            if (!has(now, voter.id())) {
                wasMissing.set(true);
                List<QuorumVoter> coming = new ArrayList<>(voters(now));
                coming.add(voter);
                requireMajority(now, coming, voter.id());
                change(
                        now,
                        coming,
                        "controller " + voter.id() + " did not receive the log: check that it is running and that the"
                                + " other controllers reach it at " + voter.address());
            }
            return wasMissing.get();
        });
    }

    /**
     * Removes a member, running or not. If it is the active controller, another one takes over first. False if it was
     * not a member.
     *
     * @param force removes it even if the remaining members are too few for a majority, or too many of them are down
     */
    public boolean remove(int id, boolean force) throws IOException {
        AtomicBoolean wasMember = new AtomicBoolean();
        return decide(now -> {
            if (has(now, id)) {
                wasMember.set(true);
                List<QuorumVoter> coming = new ArrayList<>(voters(now));
                coming.removeIf(voter -> voter.id() == id);
                if (coming.isEmpty()) {
                    throw new Refused("controller " + id + " is the only one; add another one first");
                }
                if (!force) {
                    requireMajority(now, coming, -1);
                }
                if (now.leaderId() == id) {
                    handOver(now, -1);
                }
                change(now, coming, "the other controllers did not agree in time");
            }
            return wasMember.get();
        });
    }

    /**
     * Makes another controller the active one; returns the members after that.
     *
     * @param to a member, or -1 for the one with the longest log
     */
    public MembersAnswer transfer(int to) throws IOException {
        AtomicInteger first = new AtomicInteger(-1);
        return decide(now -> {
            first.compareAndSet(-1, now.leaderId());
            boolean done = to < 0 ? now.leaderId() != first.get() : now.leaderId() == to;
            return done ? now : handOver(now, to);
        });
    }

    /** Makes one attempt, and returns the members as the successor sees them. */
    private MembersAnswer handOver(MembersAnswer now, int to) throws IOException {
        int successor = successor(now, to).id();
        String problem = "the successor has lost the leadership again";
        try {
            acting.transfer(successor);
        } catch (Refused e) {
            throw e;
        } catch (IOException e) {
            problem = ControllerClient.firstLine(e);
        }
        // The answer proves little: it may be lost, and another controller may have won the election.
        MembersAnswer after = acting.members(SEARCH_MS);
        if (to < 0 ? after.leaderId() == now.leaderId() : after.leaderId() != to) {
            throw new IOException("controller " + after.leaderId() + " is still the active controller: "
                    + (problem.contains("reconfiguration in progress") ? CHANGING : problem));
        }
        return after;
    }

    private static Member successor(MembersAnswer now, int to) throws IOException {
        if (to >= 0 && !has(now, to)) {
            throw new Refused("controller " + to + " is not a member of the quorum: " + names(voters(now)));
        }
        if (now.voters().size() == 1) {
            throw new Refused("controller " + now.leaderId() + " is the only one; add another one first");
        }
        return now.voters().stream()
                .filter(member -> to < 0 ? member.id() != now.leaderId() : member.id() == to)
                .filter(member -> isThere(now, member))
                .max(Comparator.comparingLong(Member::endIndex))
                .orElseThrow(() -> new IOException(
                        to < 0
                                ? "no other controller has the whole log; start one"
                                : "controller " + to + " is down or does not have the whole log; start it"));
    }

    /** Makes one attempt. A change goes on at the active controller if its answer is late. */
    private void change(MembersAnswer from, List<QuorumVoter> coming, String whatIfLate) throws IOException {
        try {
            acting.change(arguments(voters(from), coming));
        } catch (Refused e) {
            throw e;
        } catch (ReconfigurationTimeoutException e) {
            throw new IOException(whatIfLate, e);
        } catch (ReconfigurationInProgressException e) {
            throw new IOException(CHANGING, e);
        } catch (IOException e) {
            throw new IOException(
                    "the active controller has not confirmed the change of the members: "
                            + ControllerClient.firstLine(e),
                    e);
        }
    }

    private static SetConfigurationRequest.Arguments arguments(List<QuorumVoter> present, List<QuorumVoter> coming) {
        return SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(
                        present.stream().map(RatisProperties::peer).toList())
                .setServersInNewConf(coming.stream().map(RatisProperties::peer).toList())
                .build();
    }

    /** Refuses a change that leaves the quorum without a majority: it could be neither completed nor undone. */
    private static void requireMajority(MembersAnswer now, List<QuorumVoter> coming, int joining) throws IOException {
        Set<Integer> there = new LinkedHashSet<>();
        now.voters().stream().filter(member -> isThere(now, member)).forEach(member -> there.add(member.id()));
        there.add(joining);
        List<Integer> missing =
                ids(coming).stream().filter(id -> !there.contains(id)).toList();
        if (coming.size() - missing.size() <= coming.size() / 2) {
            throw new IOException(
                    "of the controllers " + names(coming) + " these are down or do not have the whole log: " + missing
                            + "; too few would remain for a majority. Start them first");
        }
    }

    /** True if the member was heard from just now and has all committed entries, apart from the most recent ones. */
    public static boolean isThere(MembersAnswer members, Member member) {
        long now = members.voters().stream()
                .filter(other -> other.id() == members.leaderId())
                .mapToLong(Member::seenMs)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        return member.seenMs() >= 0
                && now - member.seenMs() <= SILENT_MS
                && (member.endIndex() >= members.commitIndex() || now - member.caughtUpMs() <= SILENT_MS);
    }

    /** Returns how many more members may fail while a majority stays; at most 0 if none may. */
    public static int spare(MembersAnswer members) {
        return live(members) - (members.voters().size() / 2 + 1);
    }

    private static int live(MembersAnswer members) {
        return (int) members.voters().stream()
                .filter(member -> isThere(members, member))
                .count();
    }

    /** True if that controller is a member. */
    public static boolean has(MembersAnswer members, int id) {
        return members.voters().stream().anyMatch(member -> member.id() == id);
    }

    static List<QuorumVoter> voters(MembersAnswer members) {
        return members.voters().stream().map(QuorumAdmin::voter).toList();
    }

    private static QuorumVoter voter(Member member) {
        return QuorumVoter.parseList(member.id() + "@" + member.address()).get(0);
    }

    private static List<Integer> ids(List<QuorumVoter> voters) {
        return voters.stream().map(QuorumVoter::id).sorted().toList();
    }

    private static String names(List<QuorumVoter> voters) {
        return ids(voters).toString();
    }

    @Override
    public void close() throws IOException {
        acting.close();
    }
}
