package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import java.net.ConnectException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.exceptions.NotLeaderException;

/**
 * Keeps the list of controllers and the one that this broker takes for the active one. Shared by all who send to
 * controllers; may be called on any thread.
 */
final class LeaderGuess {
    private List<QuorumVoter> voters;
    /** The controllers of this broker's file, and of every later list. */
    private final Set<QuorumVoter> everKnown;

    private int current;
    private boolean confirmed;
    /** How often a controller has answered as the active one. */
    private long confirmations;
    /** Ids of controllers whose port has refused a connection since the active controller answered last. */
    private final Set<Integer> absent = new HashSet<>();

    LeaderGuess(List<QuorumVoter> voters) {
        this.voters = voters;
        this.everKnown = new LinkedHashSet<>(voters);
    }

    /** All controllers, at least one. */
    synchronized List<QuorumVoter> voters() {
        return voters;
    }

    /**
     * Returns the controllers, and then all other addresses that this broker has known. A controller names outdated
     * addresses if it lags, or if its own new one is not in the log yet. Only the other addresses lead to a better list.
     */
    synchronized List<QuorumVoter> contacts() {
        return Stream.concat(voters.stream(), everKnown.stream()).distinct().toList();
    }

    /** Replaces the list of controllers after a change of the quorum. An empty list is ignored. */
    synchronized void update(List<QuorumVoter> members) {
        if (members.isEmpty() || members.equals(voters)) {
            return;
        }
        QuorumVoter before = voters.get(current);
        voters = List.copyOf(members);
        everKnown.addAll(members);
        current = Math.max(0, voters.indexOf(before));
        confirmed = confirmed && voters.contains(before);
    }

    synchronized QuorumVoter current() {
        return voters.get(current);
    }

    /** True if the current controller has answered as the active one, and no request to it has failed since. */
    synchronized boolean confirmed() {
        return confirmed;
    }

    /**
     * True if so many controllers refuse connections that the others are no majority. A controller that does not answer
     * at all is not counted: it may be running.
     */
    synchronized boolean majorityAbsent() {
        long left =
                voters.stream().filter(voter -> !absent.contains(voter.id())).count();
        return left <= voters.size() / 2;
    }

    /** Called when {@code voter} has answered as the active controller. */
    synchronized void confirm(QuorumVoter voter) {
        // There is an active controller only if a majority is running.
        absent.clear();
        int place = voters.indexOf(voter);
        if (place >= 0) {
            current = place;
            confirmed = true;
            confirmations++;
        }
    }

    /**
     * Returns a check that is true if {@code voter} is the current controller, and has answered as the active one since
     * the previous check, or since this call.
     */
    synchronized BooleanSupplier watch(QuorumVoter voter) {
        AtomicLong seen = new AtomicLong(confirmations);
        return () -> confirmedAgain(voter, seen);
    }

    private synchronized boolean confirmedAgain(QuorumVoter voter, AtomicLong seen) {
        return seen.getAndSet(confirmations) != confirmations
                && confirmed
                && current().equals(voter);
    }

    /**
     * Called when a request to {@code voter} failed. If that was the current controller, the next one is the leader
     * that the failure names, else the next in the list.
     */
    synchronized void failed(QuorumVoter voter, Throwable failure) {
        if (refused(failure)) {
            absent.add(voter.id());
        } else {
            absent.remove(voter.id());
        }
        if (voters.indexOf(voter) != current) {
            return;
        }
        confirmed = false;
        current = (current + 1) % voters.size();
        suggest(namedBy(failure));
    }

    /**
     * Called when the current controller is silent and another one answered with {@code failure}. Returns true if the
     * failure names another leader, which then becomes the current controller.
     */
    synchronized boolean corrected(Throwable failure) {
        int named = namedBy(failure);
        int before = current;
        if (named >= 0 && named != voters.get(current).id()) {
            confirmed = false;
            suggest(named);
        }
        return current != before;
    }

    /** The id of the leader that the failure names, or -1. */
    private static int namedBy(Throwable failure) {
        return failure instanceof NotLeaderException notLeader && notLeader.getSuggestedLeader() != null
                ? Integer.parseInt(notLeader.getSuggestedLeader().getId().toString())
                : -1;
    }

    private static boolean refused(Throwable failure) {
        Throwable cause = failure;
        while (cause != null && !(cause instanceof ConnectException)) {
            cause = cause.getCause();
        }
        return cause != null;
    }

    /**
     * Called when some controller names {@code nodeId} as the leader. Ignored while the current controller is
     * confirmed.
     */
    synchronized void suggest(int nodeId) {
        if (confirmed) {
            return;
        }
        for (int i = 0; i < voters.size(); i++) {
            if (voters.get(i).id() == nodeId && i != current) {
                current = i;
            }
        }
    }
}
