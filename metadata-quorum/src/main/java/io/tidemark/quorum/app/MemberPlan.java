package io.tidemark.quorum.app;

import io.tidemark.model.metadata.QuorumQuery.Member;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.ratis.QuorumAdmin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans how a controller becomes a member of the quorum, alone or in place of another member.
 *
 * <p>A plan is a list of steps for {@code cluster.sh}: {@code stop ID}, {@code format ID}, {@code start ID}, {@code
 * await ID} (until it is a member), {@code remove ID} and {@code say TEXT}. It holds only steps that are still to do, so
 * a change can be repeated, also one that has finished. All methods name the reason and the remedy if they refuse: with
 * an IOException if the members may allow the change later, else with an IllegalArgumentException.
 */
final class MemberPlan {
    private static final String FORMATTED = "meta.properties";
    private static final String REMOVED = "quorum.removed";

    private MemberPlan() {}

    /**
     * The controller that joins, as its machine describes it.
     *
     * @param state running, paused or stopped
     * @param pid of its process; only shown
     * @param marks names of the files in its data directory that tell the state of the directory
     */
    record Node(int id, String state, String pid, Set<String> marks, String directory) {
        /** True if the node was formatted to join and is not a member yet. */
        boolean joining() {
            return marks.contains(NodeDirectory.JOINING);
        }

        /** True if the directory belongs to a controller that has been a member. */
        boolean used() {
            return marks.contains(FORMATTED) && !joining();
        }

        /** True if the directory was deleted under the process, which still writes to the deleted files. */
        boolean runsWithoutDirectory() {
            return !state.equals("stopped") && !marks.contains(FORMATTED);
        }

        Node stopped() {
            return new Node(id, "stopped", pid, marks, directory);
        }
    }

    static List<String> add(Node node, MembersAnswer members) throws IOException {
        if (node.runsWithoutDirectory() && QuorumAdmin.has(members, node.id())) {
            requireMajorityWithout(node, members);
            List<String> steps = new ArrayList<>(List.of("stop " + node.id()));
            steps.addAll(add(node.stopped(), members));
            return steps;
        }
        if (runsAsMember(node, members)) {
            return List.of(alreadyMember(node));
        }
        requireUnused(node);
        requireMayJoin(node.id(), members);
        List<String> steps = new ArrayList<>();
        if (!node.marks().contains(FORMATTED)) {
            steps.add("format " + node.id());
        }
        steps.add("start " + node.id());
        steps.add("await " + node.id());
        return steps;
    }

    /**
     * @param old the member to replace; the id of {@code node} if that one has lost its directory, or has a new disk
     */
    static List<String> replace(int old, Node node, MembersAnswer members) throws IOException {
        if (old == node.id()) {
            if (runsAsMember(node, members)) {
                return List.of(alreadyMember(node) + ", and keeps its log. To discard that log, stop " + old
                        + " and move " + node.directory() + " away first");
            }
            if (node.used()) {
                throw new IllegalArgumentException(node.directory() + " is not empty: stop " + old
                        + " and move that directory away first, or replace it by another node");
            }
            return add(node, members);
        }
        if (!QuorumAdmin.has(members, old) && !QuorumAdmin.has(members, node.id())) {
            throw new IllegalArgumentException("controller " + old
                    + " is no member of the quorum, so there is nothing to replace; members are: "
                    + members.voters().stream()
                            .map(member -> String.valueOf(member.id()))
                            .collect(Collectors.joining(" ")));
        }
        List<String> steps = new ArrayList<>();
        if (QuorumAdmin.has(members, node.id())) {
            steps.add(alreadyMember(node));
            steps.add("start " + node.id());
        } else {
            steps.addAll(add(node, members));
        }
        steps.add("remove " + old);
        return steps;
    }

    private static boolean runsAsMember(Node node, MembersAnswer members) {
        return node.state().equals("running") && node.used() && QuorumAdmin.has(members, node.id());
    }

    private static String alreadyMember(Node node) {
        return "say controller " + node.id() + " is a member already";
    }

    /** Refuses to stop a controller if the others could not add it again. */
    private static void requireMajorityWithout(Node node, MembersAnswer members) {
        int others = members.voters().size() - 1;
        if (others <= members.voters().size() / 2) {
            throw new IllegalArgumentException(
                    "controller " + node.id() + " still runs, but its directory " + node.directory()
                            + " is gone, and without this controller there is no majority. First add another one: "
                            + ClusterCommand.of("quorum add N"));
        }
    }

    private static void requireUnused(Node node) {
        if (!node.state().equals("stopped") && !node.joining()) {
            throw new IllegalArgumentException(
                    "node " + node.id() + " is " + node.state() + ", process " + node.pid() + ": stop it first");
        }
        if (node.marks().contains(REMOVED)) {
            throw new IllegalArgumentException(node.directory() + " holds the log of controller " + node.id()
                    + " from before it was removed: move that directory away first");
        }
        if (node.used()) {
            throw new IllegalArgumentException(node.directory()
                    + " is the directory of a controller that has been a member. To start it: "
                    + ClusterCommand.of("start " + node.id()));
        }
    }

    /** Refuses to let a member join anew, with an empty log, while another member lacks a part of the log. */
    static void requireMayJoin(int id, MembersAnswer members) throws IOException {
        List<Integer> missing = members.voters().stream()
                .filter(other -> other.id() != id && !QuorumAdmin.isThere(members, other))
                .map(Member::id)
                .toList();
        if (QuorumAdmin.has(members, id) && !missing.isEmpty()) {
            throw new IOException("controller " + id + " is a member whose log is gone, and " + missing
                    + " is down or lacks a part of the log. With two copies missing at once, no remaining copy may have"
                    + " all committed entries. Bring " + missing + " back first");
        }
    }
}
