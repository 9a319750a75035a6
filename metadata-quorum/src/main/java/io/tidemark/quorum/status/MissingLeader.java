package io.tidemark.quorum.status;

import io.tidemark.quorum.ratis.ControllerClient;
import io.tidemark.quorum.status.ClusterStatus.Controller;
import java.util.List;
import java.util.Optional;

/**
 * Tells the status tools whether there may be an active controller although none has answered as such. A controller
 * that is merely late, or that the tool cannot reach, may be active or follow one.
 */
final class MissingLeader {
    private MissingLeader() {}

    /** Returns why an active controller may exist; nothing if the answers and the closed ports rule that out. */
    static Optional<String> doubt(List<Controller> controllers) {
        List<Integer> unknown = controllers.stream()
                .filter(controller -> !controller.reachable() && !ControllerClient.isClosedPort(controller.problem()))
                .map(Controller::id)
                .toList();
        List<Integer> followed = controllers.stream()
                .filter(Controller::reachable)
                .map(controller -> controller.answer().leaderId())
                .filter(id -> id >= 0 && unknown.contains(id))
                .toList();
        if (unknown.size() + followed.size() <= controllers.size() / 2) {
            return Optional.empty();
        }
        return Optional.of(
                followed.isEmpty()
                        ? "no controller answered as the active one, so it is unknown whether there is one"
                        : "controller " + followed.get(0)
                                + " did not answer, but the others follow it as the active controller");
    }
}
