package io.tidemark.tool.check.survey;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.status.StatusProbe;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The cluster that a check or a bundle examines.
 *
 * @param clusterId empty before the cluster is formatted
 * @param states has every node; {@link State#RUNNING} for all if there is no inventory that could tell more
 * @param healthPorts lacks the nodes whose health port is unknown
 */
public record Target(
        List<QuorumVoter> controllers,
        String clusterId,
        QuorumRpc rpc,
        Map<Integer, State> states,
        Map<Integer, QuorumVoter> healthPorts,
        StandIns standIns) {
    /** On a busy machine the first handshake of this process can take longer than the usual wait for a controller. */
    private static final long SECOND_PATIENCE_MS = 20_000;

    /** The state of a node's process, as {@code tidemark cluster nodes} prints it. */
    public enum State {
        RUNNING,
        PAUSED,
        STOPPED,
        /** The node's machine does not answer over ssh. */
        UNREACHABLE
    }

    public List<Integer> controllerIds() {
        return controllers.stream().map(QuorumVoter::id).toList();
    }

    public boolean isStopped(int id) {
        return states.get(id) == State.STOPPED;
    }

    /** True if a stand-in can read the node's files, whether the node runs or not. */
    public boolean hasFilesOf(int id) {
        return standIns.exist() && states.get(id) != State.UNREACHABLE;
    }

    /** True if a controller may answer. */
    public boolean hasQuorum() {
        return !clusterId.isEmpty()
                && !controllerIds().stream().allMatch(id -> isStopped(id) || states.get(id) == State.PAUSED);
    }

    /** Returns the newest metadata of any controller; the empty image if none answers. */
    public ClusterImage image() throws InterruptedException {
        List<StatusProbe.Result> answers = hasQuorum() ? StatusProbe.ask(controllers, clusterId, rpc) : List.of();
        if (hasQuorum() && answers.stream().allMatch(result -> result.answer() == null)) {
            answers = StatusProbe.ask(controllers, clusterId, rpc, SECOND_PATIENCE_MS);
        }
        return answers.stream()
                .map(StatusProbe.Result::answer)
                .filter(Objects::nonNull)
                .map(answer -> answer.image())
                .max(Comparator.comparingLong(ClusterImage::index))
                .orElse(ClusterImage.EMPTY);
    }
}
