package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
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
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;

/**
 * Changes the members of a running quorum, one at a time. Every change names the members that it was decided on, and
 * has no effect if the quorum has others. If the answer to a change is lost, this class looks up the result. Failures
 * are IOExceptions with a message for the operator. Not thread-safe.
 */
public final class QuorumAdmin implements Closeable {
    /** A member that was silent for longer counts as down, milliseconds. */
    static final long SILENT_MS = 3_000;

    /** Timeout of a change, which includes copying the log to a new member; milliseconds. */
    private static final long CHANGE_MS = 60_000;

    /** Attempts to transfer the leadership to one controller: another one may win the election that follows. */
    private static final int TRANSFERS = 5;

    private final ActingController acting;
    private final long patienceMs;

    /**
     * Creates the client of a tool.
     *
     * @param known some controllers of the quorum; the others are learned from them
     * @param identity empty for a plain port
     * @param patienceMs how long to look for an active controller, milliseconds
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
        this.acting = new ActingController(known, clusterId, rpc, identity, patienceMs, CHANGE_MS, tool);
    }

    /**
     * Returns the members as the active controller sees them. Throws IOException if no active controller is found in
     * time.
     */
    public MembersAnswer members() throws IOException {
        return acting.members();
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

    /** Sends a command to the active controller once. The metadata shows whether it has taken effect. */
    void submit(QuorumCommand command) throws IOException {
        acting.submit(members().leaderId(), command);
    }

    /** Waits until no change is in progress, then returns the members. */
    private MembersAnswer settled() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
        MembersAnswer members = members();
        while (members.changing()) {
            if (System.nanoTime() - deadline >= 0) {
                throw new IOException("another change of the members is in progress: " + names(voters(members)));
            }
            ActingController.pause();
            members = members();
        }
        return members;
    }

    /**
     * Adds a running controller with an empty log; returns when it has the log and can vote. False if it was a member
     * already.
     */
    public boolean add(QuorumVoter voter) throws IOException {
        acting.know(voter);
        MembersAnswer now = settled();
        if (has(now, voter.id())) {
            return false;
        }
        List<QuorumVoter> coming = new ArrayList<>(voters(now));
        coming.add(voter);
        now = awaitMajority(now, coming, voter.id());
        change(
                now,
                coming,
                "controller " + voter.id()
                        + " did not receive the log: check that it is running and that the other controllers reach it"
                        + " at "
                        + voter.address());
        return true;
    }

    /**
     * Removes a member, running or not. If it is the active controller, another one takes over first. False if it was
     * not a member.
     *
     * @param force removes it even if the remaining members are too few for a majority, or too many of them are down
     */
    public boolean remove(int id, boolean force) throws IOException {
        MembersAnswer now = settled();
        if (!has(now, id)) {
            return false;
        }
        List<QuorumVoter> coming = new ArrayList<>(voters(now));
        coming.removeIf(voter -> voter.id() == id);
        if (coming.isEmpty()) {
            throw new IOException("controller " + id + " is the only one");
        }
        if (!force) {
            now = awaitMajority(now, coming, -1);
        }
        if (now.leaderId() == id) {
            now = transfer(-1);
        }
        change(now, coming, "the other controllers did not agree in time");
        return true;
    }

    /**
     * Makes another controller the active one; returns the members after that.
     *
     * @param to a member that is up, or -1 for the one with the longest log
     */
    public MembersAnswer transfer(int to) throws IOException {
        MembersAnswer now = settled();
        int from = now.leaderId();
        String problem = "";
        for (int i = 0; i < TRANSFERS; i++) {
            if (to >= 0 ? now.leaderId() == to : now.leaderId() != from) {
                return now;
            }
            now = awaitSuccessor(now, to);
            problem = handOver(now, successor(now, to));
            // Another controller may have won the election; the next attempt asks that one to hand over.
            now = members();
        }
        if (to >= 0 ? now.leaderId() == to : now.leaderId() != from) {
            return now;
        }
        throw new IOException("controller " + now.leaderId() + " is still the active controller"
                + (problem.isEmpty() ? "" : ": " + problem));
    }

    /** Waits for a successor: just after an election the active controller has not yet heard from every member. */
    private MembersAnswer awaitSuccessor(MembersAnswer members, int to) throws IOException {
        MembersAnswer now = members;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SILENT_MS);
        while ((to < 0 || has(now, to)) && !canSucceed(now, to) && System.nanoTime() - deadline < 0) {
            ActingController.pause();
            now = members();
        }
        return now;
    }

    /** True if controller {@code to}, or for -1 any but the active one, is up and has the log. */
    private static boolean canSucceed(MembersAnswer now, int to) {
        return now.voters().stream()
                .filter(member -> to < 0 ? member.id() != now.leaderId() : member.id() == to)
                .anyMatch(member -> isThere(now, member));
    }

    private static Member successor(MembersAnswer now, int to) throws IOException {
        Member successor = now.voters().stream()
                .filter(member -> to < 0 ? member.id() != now.leaderId() : member.id() == to)
                .filter(member -> to >= 0 || isThere(now, member))
                .max(Comparator.comparingLong(Member::endIndex))
                .orElseThrow(() -> new IOException(
                        to < 0
                                ? "no other controller has the whole log"
                                : "controller " + to + " is not a member of the quorum: " + names(voters(now))));
        if (!isThere(now, successor)) {
            throw new IOException("controller " + successor.id() + " is down or does not have the whole log");
        }
        return successor;
    }

    /** Returns the problem, or an empty text. */
    private String handOver(MembersAnswer now, Member successor) {
        try {
            acting.transfer(now.leaderId(), successor.id());
            return "";
        } catch (IOException e) {
            return ControllerClient.firstLine(e);
        }
    }

    private void change(MembersAnswer from, List<QuorumVoter> coming, String whatIfLate) throws IOException {
        List<QuorumVoter> present = voters(from);
        MembersAnswer now = from;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CHANGE_MS);
        String problem = "";
        while (System.nanoTime() - deadline < 0) {
            try {
                acting.change(now.leaderId(), arguments(present, coming));
                return;
            } catch (ReconfigurationTimeoutException e) {
                throw new IOException(whatIfLate, e);
            } catch (ReconfigurationInProgressException e) {
                problem = "another change of the members is in progress";
            } catch (IOException e) {
                problem = ControllerClient.firstLine(e);
                acting.learnFrom(e);
            }
            ActingController.pause();
            now = members();
            if (now.changing()) {
                // This change or an earlier one is still in progress. The next attempt shows how it ended.
                continue;
            }
            if (ids(voters(now)).equals(ids(coming))) {
                return;
            }
            if (!ids(voters(now)).equals(ids(present))) {
                throw new IOException("the members were changed by another command: " + names(voters(now)));
            }
        }
        throw new IOException(whatIfLate + " (" + problem + ")");
    }

    private static SetConfigurationRequest.Arguments arguments(List<QuorumVoter> present, List<QuorumVoter> coming) {
        return SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(
                        present.stream().map(RatisProperties::peer).toList())
                .setServersInNewConf(coming.stream().map(RatisProperties::peer).toList())
                .build();
    }

    /** Retries the check: just after an election the active controller has not yet heard from every member. */
    private MembersAnswer awaitMajority(MembersAnswer members, List<QuorumVoter> coming, int joining)
            throws IOException {
        MembersAnswer now = members;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SILENT_MS);
        while (true) {
            try {
                requireMajority(now, coming, joining);
                return now;
            } catch (IOException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
            }
            ActingController.pause();
            now = settled();
        }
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

    private static List<QuorumVoter> voters(MembersAnswer members) {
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
