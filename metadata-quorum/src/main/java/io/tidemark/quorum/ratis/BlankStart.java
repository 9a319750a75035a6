package io.tidemark.quorum.ratis;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.NodeRole;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.Variables;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Uuids;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;

/**
 * Decides how a node with a blank directory starts where no operator says so: which cluster it belongs to, and whether
 * a controller founds its quorum or joins it.
 *
 * <p>A node that was given no <b>cluster id</b> asks the controllers for it. If all are blank and none was given one,
 * the controller with the lowest node id draws it. The others learn that id only when it is on that controller's disk,
 * so a restart cannot leave a cluster with two ids.
 *
 * <p>A blank controller may have lost its volume, and with it votes and entries that others rely on. So it asks all
 * other voters whether it may <b>found the quorum</b>.
 *
 * <pre>
 * one has seen an election (term above 0)      join, as in "quorum replace"
 * each is blank, or runs in term 0             found: no earlier vote or entry of this controller counts anywhere
 * otherwise                                    wait, and say for whom
 * </pre>
 *
 * An answer stays valid, because this controller takes no part in anything that happens after it.
 */
public final class BlankStart {
    private static final long ASK_AGAIN_MS = 200;
    private static final long ANSWER_MS = 5_000;

    /** @param founds true for a controller that is one of the first members of the quorum */
    public record Plan(String clusterId, boolean founds) {}

    private final NodeConfig node;
    private final String formerId;
    private final Optional<NodeIdentity> identity;
    private final Consumer<String> progress;
    private final List<QuorumVoter> others;

    /** The other controllers that may still have the cluster's log. */
    private final List<QuorumVoter> unknown;

    private final Set<String> said = new HashSet<>();

    private BlankStart(NodeConfig node, String formerId, Optional<NodeIdentity> identity, Consumer<String> progress) {
        this.node = node;
        this.formerId = formerId;
        this.identity = identity;
        this.progress = progress;
        others = new ArrayList<>(node.voters());
        node.controller().map(ControllerConfig::self).ifPresent(others::remove);
        unknown = new ArrayList<>(others);
    }

    /**
     * Blocks until the plan is known.
     *
     * @param given the cluster's id, if the operator or another directory of the node names it
     * @param formerId the id of a cluster with {@code quorum.rpc=netty}, whose controllers can confirm an id, but cannot
     *     tell theirs
     * @param progress receives each new reason for waiting, and the decision
     */
    public static Plan plan(NodeConfig node, Optional<String> given, String formerId, Consumer<String> progress)
            throws IOException, InterruptedException {
        Optional<ControllerConfig> controller = node.controller();
        if (controller.isEmpty() && given.isPresent()) {
            return new Plan(given.get(), false);
        }
        if (controller.isPresent() && node.voters().size() == 1) {
            return new Plan(given.orElseGet(() -> newId(node, formerId)), true);
        }
        Set<NodeRole> roles = controller
                .map(ControllerConfig::roles)
                .or(() -> node.broker().map(BrokerConfig::roles))
                .orElseThrow();
        Optional<NodeIdentity> identity = NodeIdentity.ofNode(node.security(), node.nodeId(), roles);
        try {
            BlankStart start = new BlankStart(node, formerId, identity, progress);
            return controller.filter(ControllerConfig::quorumNamed).isPresent()
                    ? start.ofVoter(controller.get(), given)
                    : start.ofNewcomer(given);
        } finally {
            identity.ifPresent(NodeIdentity::close);
        }
    }

    /** Controllers cannot tell their id over netty, so the other nodes would never learn a drawn one. */
    private static String newId(NodeConfig node, String formerId) {
        return node.rpc() == QuorumRpc.NETTY ? formerId : Uuids.random();
    }

    /** Plans for a broker, or for a controller that does not know all voters and so can only join. */
    private Plan ofNewcomer(Optional<String> given) throws InterruptedException {
        if (node.controller().isPresent()) {
            progress.accept(Variables.explain(
                    "this blank controller joins a running quorum; to found one, set controller.quorum.voters"));
        }
        return new Plan(given.isPresent() ? given.get() : findId(Optional.empty()), false);
    }

    private Plan ofVoter(ControllerConfig config, Optional<String> given) throws IOException, InterruptedException {
        try (BlankPort port = new BlankPort(config, given, identity)) {
            String clusterId = given.isPresent() ? given.get() : findId(Optional.of(port));
            return new Plan(clusterId, mayFound(port, clusterId));
        }
    }

    /** @param port empty for a node that asks only running controllers, and never draws the id */
    private String findId(Optional<BlankPort> port) throws InterruptedException {
        while (true) {
            Map<QuorumVoter, String> ids = new LinkedHashMap<>();
            int answers = 0;
            for (QuorumVoter other : others) {
                try {
                    idOf(other, port).ifPresent(id -> ids.put(other, id));
                    answers++;
                } catch (GroupMismatchException e) {
                    waitFor(other, e, "it cannot tell the id of its cluster; set CLUSTER_ID");
                } catch (IOException e) {
                    waitFor(other, e, reason(e));
                }
            }
            Optional<String> agreed = mostOf(ids.values());
            if (agreed.isPresent()) {
                progress.accept(
                        "the controllers belong to the cluster " + agreed.get() + ", so this node takes that id");
                return agreed.get();
            } else if (!ids.isEmpty()) {
                sayOnce(
                        "disagree",
                        Variables.explain("this node is blank, and waits because the controllers belong to"
                                + " different clusters " + ids
                                + "; correct controller.quorum.voters, or set CLUSTER_ID"));
            } else if (answers == others.size()) {
                if (others.stream().allMatch(other -> other.id() > node.nodeId())) {
                    return newId(node, formerId);
                }
                sayOnce("draws", "all controllers are blank, and the one with the lowest id draws the cluster's id");
            }
            TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MS);
        }
    }

    /** Returns empty for a blank controller that was given no id. */
    private Optional<String> idOf(QuorumVoter other, Optional<BlankPort> port) throws IOException {
        Optional<BlankPort.Blank> blank = port.isPresent() ? port.get().ask(other) : Optional.empty();
        if (blank.isPresent()) {
            unknown.remove(other);
            return blank.get().clusterId();
        }
        // gRPC would print a stack trace at each attempt.
        if (new InetSocketAddress(other.host(), other.port()).isUnresolved()) {
            throw new UnknownHostException(other.host());
        }
        try (ControllerClient client = client(other, formerId)) {
            return Optional.of(client.clusterId());
        }
    }

    /**
     * Returns the id of more than half of the answers: an outdated address may lead to another cluster's controller.
     */
    private static Optional<String> mostOf(Collection<String> ids) {
        return ids.stream()
                .filter(id -> 2 * Collections.frequency(ids, id) > ids.size())
                .findFirst();
    }

    private boolean mayFound(BlankPort port, String clusterId) throws InterruptedException {
        while (true) {
            for (QuorumVoter other : List.copyOf(unknown)) {
                try {
                    if (port.ask(other).isEmpty() && hasLog(other, clusterId)) {
                        progress.accept(
                                "controller " + other.id() + " has a log, so this blank controller joins its quorum");
                        return false;
                    }
                    unknown.remove(other);
                } catch (IOException | QueryCodec.QueryFailedException e) {
                    waitFor(other, e, reason(e));
                }
            }
            if (unknown.isEmpty()) {
                progress.accept("all controllers are blank, so they found a new quorum");
                return true;
            }
            TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MS);
        }
    }

    private boolean hasLog(QuorumVoter other, String clusterId) throws IOException {
        try (ControllerClient client = client(other, clusterId)) {
            QuorumQuery.StatusAnswer status = client.smallStatus();
            // A controller that was made from an image has metadata before its first election.
            return status == null || status.term() > 0 || status.appliedIndex() > 0;
        }
    }

    private ControllerClient client(QuorumVoter other, String clusterId) {
        return new ControllerClient(other, List.of(other), clusterId, node.rpc(), identity, ANSWER_MS);
    }

    private void waitFor(QuorumVoter other, Exception failure, String reason) {
        sayOnce(
                other + " " + failure.getClass(),
                node.controller().isPresent()
                        ? "this controller is blank, and waits for controller " + other
                                + ", which may have the cluster's log: " + reason
                        : "this broker is blank, and waits for the cluster's id from controller " + other + ": "
                                + reason);
    }

    private void sayOnce(String subject, String line) {
        if (said.add(subject)) {
            progress.accept(line);
        }
    }

    private static String reason(Exception failure) {
        if (failure instanceof GroupMismatchException) {
            return "it belongs to another cluster (CLUSTER_ID)";
        }
        return failure instanceof UnknownHostException
                ? "its name does not resolve"
                : ControllerClient.firstLine(failure);
    }
}
