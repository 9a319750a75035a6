package io.tidemark.broker.api.admin;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.AccessChange;
import io.tidemark.model.metadata.QuorumReply;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Submits changes of ACLs, credentials and quotas, and turns every way in which they can end into a reply. */
final class AccessChanges {
    /** These requests contain no timeout. */
    private static final int TIMEOUT_MS = 30_000;

    private static final QuorumReply UNANSWERED = new QuorumReply.Refused(
            ErrorCode.REQUEST_TIMED_OUT,
            "the controllers did not answer in time: the change may or may not have been made");

    private final QuorumRequest quorum;

    AccessChanges(QuorumRequest quorum) {
        this.quorum = quorum;
    }

    /**
     * Passes the reply to {@code then}, on any thread, once this broker's image has the change.
     */
    <C extends QuorumCommand & AccessChange> void submit(C command, Consumer<QuorumReply> then) {
        QuorumReply refusal = command.refusalOfSize();
        if (refusal != null) {
            then.accept(refusal);
        } else {
            quorum.submit(
                    command,
                    TIMEOUT_MS,
                    (answer, failure) -> then.accept(answer == null ? UNANSWERED : answer.reply()));
        }
    }

    /** Like {@link #submit}, for a command with one outcome for each row. */
    <C extends QuorumCommand & AccessChange> void submitRows(C command, Consumer<List<ApiError>> then) {
        submit(command, reply -> then.accept(outcomes(reply, command.rows())));
    }

    private static List<ApiError> outcomes(QuorumReply reply, int rows) {
        return reply instanceof QuorumReply.Rows all
                ? all.rows().stream()
                        .map(row -> error(row.error(), row.message()))
                        .toList()
                : Collections.nCopies(rows, refusal(reply));
    }

    /** Returns the error of a reply that refuses the whole command. */
    static ApiError refusal(QuorumReply reply) {
        return reply instanceof QuorumReply.Refused refused
                ? error(refused.error(), refused.message())
                : new ApiError(Errors.UNKNOWN_SERVER_ERROR, "the controllers sent a reply of another command");
    }

    static ApiError error(ErrorCode error, String message) {
        return error == ErrorCode.NONE ? ApiError.NONE : new ApiError(Errors.forCode(error.clientCode()), message);
    }
}
