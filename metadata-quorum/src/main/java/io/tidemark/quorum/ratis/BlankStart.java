package io.tidemark.quorum.ratis;

import io.tidemark.config.ControllerConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.Variables;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;

/**
 * Decides whether a controller with a blank directory founds its quorum or joins it, where no operator says so. Such a
 * controller may have lost its volume, and with it votes and entries that others rely on. So it asks all other voters.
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

    private BlankStart() {}

    /**
     * Blocks until the answer is known.
     *
     * @param progress receives each new reason for waiting, and the decision
     */
    public static boolean mustJoin(ControllerConfig config, String clusterId, Consumer<String> progress)
            throws IOException, InterruptedException {
        if (config.voters().size() == 1) {
            return false;
        }
        if (!config.quorumNamed()) {
            progress.accept(Variables.explain(
                    "this blank controller joins a running quorum; to found one, set controller.quorum.voters"));
            return true;
        }
        Optional<NodeIdentity> identity = NodeIdentity.ofNode(config.security(), config.nodeId(), config.roles());
        try (BlankPort port = new BlankPort(config, clusterId, identity)) {
            List<QuorumVoter> unknown = new ArrayList<>(config.voters());
            unknown.remove(config.self());
            Set<String> said = new HashSet<>();
            while (true) {
                for (QuorumVoter other : List.copyOf(unknown)) {
                    try {
                        if (!port.isBlank(other) && hasLog(other, config, clusterId, identity)) {
                            progress.accept("controller " + other.id()
                                    + " has a log, so this blank controller joins its quorum");
                            return true;
                        }
                        unknown.remove(other);
                    } catch (IOException | QueryCodec.QueryFailedException e) {
                        if (said.add(other + " " + e.getClass())) {
                            progress.accept("this controller is blank, and waits for controller " + other
                                    + ", which may have the cluster's log: " + reason(e));
                        }
                    }
                }
                if (unknown.isEmpty()) {
                    progress.accept("all controllers are blank, so they found a new quorum");
                    return false;
                }
                TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MS);
            }
        } finally {
            identity.ifPresent(NodeIdentity::close);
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

    private static boolean hasLog(
            QuorumVoter other, ControllerConfig config, String clusterId, Optional<NodeIdentity> identity)
            throws IOException {
        try (ControllerClient client =
                new ControllerClient(other, List.of(other), clusterId, config.rpc(), identity, ANSWER_MS)) {
            QuorumQuery.StatusAnswer status = client.smallStatus();
            // A controller that was made from an image has metadata before its first election.
            return status == null || status.term() > 0 || status.appliedIndex() > 0;
        }
    }
}
