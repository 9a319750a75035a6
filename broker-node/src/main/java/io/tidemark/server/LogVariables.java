package io.tidemark.server;

import io.tidemark.broker.api.admin.LogLevels;
import io.tidemark.broker.security.access.AuditLog;
import java.util.Map;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;

/** Sets log levels at the start of a node, from the environment variables that Kafka's container image has for that. */
final class LogVariables {
    static final String ROOT = "KAFKA_LOG4J_ROOT_LOGLEVEL";
    static final String LOGGERS = "KAFKA_LOG4J_LOGGERS";

    private LogVariables() {}

    /** Prints a warning for each entry without an effect. */
    static void apply(Map<String, String> environment) {
        // A configuration that was written for Kafka lacks these. config/log4j2.xml has the reasons.
        LogLevels.setUnlessConfigured("org.apache.ratis", "WARN");
        LogLevels.setUnlessConfigured(AuditLog.LOGGER, "INFO");
        LogLevels.setUnlessConfigured(OAuthBearerValidatorCallbackHandler.class.getName(), "ERROR");
        if (!environment.getOrDefault(ROOT, "").isBlank()) {
            set(ROOT, LogLevels.ROOT, environment.get(ROOT).strip());
        }
        for (String entry : environment.getOrDefault(LOGGERS, "").split(",", -1)) {
            String[] parts = entry.strip().split("\\s*=\\s*", 2);
            if (parts[0].matches("kafka(?!\\.authorizer\\.logger)(\\..*)?|state\\.change\\.logger")) {
                warn(LOGGERS, "there is no logger " + parts[0] + "; those of this node begin with io.tidemark");
            } else if (!entry.isBlank()) {
                set(LOGGERS, parts[0], parts.length == 2 ? parts[1] : "");
            }
        }
    }

    private static void set(String variable, String logger, String level) {
        LogLevels.problem(level)
                .ifPresentOrElse(
                        problem -> warn(variable, logger + ": " + problem), () -> LogLevels.set(logger, level));
    }

    private static void warn(String variable, String problem) {
        System.err.println("warning: " + variable + ": " + problem);
    }
}
