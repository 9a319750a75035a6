package io.tidemark.broker.api.admin;

import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and applies the edits of a resource of the type BROKER_LOGGER. They reach no controller. */
final class LoggerChange {
    private static final Logger LOG = LoggerFactory.getLogger(LoggerChange.class);

    private LoggerChange() {}

    /** Applies all edits or none. */
    static ApiError apply(List<ConfigEdit> edits, boolean validateOnly) {
        Set<String> loggers = LogLevels.all().keySet();
        for (ConfigEdit edit : edits) {
            ApiError error = check(edit, loggers);
            if (error.isFailure()) {
                return error;
            }
        }
        for (ConfigEdit edit : validateOnly ? List.<ConfigEdit>of() : edits) {
            if (edit.kind() == ConfigEdit.Kind.SET) {
                LOG.info("a request sets the logger {} to {}", edit.key(), edit.value());
                LogLevels.set(edit.key(), edit.value());
            } else {
                LogLevels.reset(edit.key());
            }
        }
        return ApiError.NONE;
    }

    private static ApiError check(ConfigEdit edit, Set<String> loggers) {
        if (!loggers.contains(edit.key())) {
            return new ApiError(
                    Errors.INVALID_CONFIG,
                    "the logger " + edit.key() + " does not exist; describe the broker's loggers to see their names");
        }
        if (edit.key().equals(AuditLog.LOGGER)) {
            return new ApiError(Errors.INVALID_CONFIG, "no request can silence the audit log; see audit.log.enable");
        }
        return switch (edit.kind()) {
            case SET ->
                LogLevels.problem(edit.value())
                        .map(why -> new ApiError(Errors.INVALID_CONFIG, why))
                        .orElse(ApiError.NONE);
            case DELETE ->
                edit.key().equals(LogLevels.ROOT)
                        ? new ApiError(Errors.INVALID_REQUEST, "the root logger needs a level; set another one")
                        : ApiError.NONE;
            default -> new ApiError(Errors.INVALID_REQUEST, "a log level is no list; set it or delete it");
        };
    }
}
