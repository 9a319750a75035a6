package io.tidemark.server;

import io.tidemark.config.KnownKeys;
import io.tidemark.config.Safeguards;
import io.tidemark.config.Typos;
import io.tidemark.config.Variables;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Translates the environment variables of a container into configuration keys, for {@link ContainerSettings}. It
 * accepts the spellings of Kafka's image and of Bitnami's.
 */
final class ContainerVariables {
    static final String BITNAMI = "KAFKA_CFG_";

    private static final Pattern NO_KEY =
            Pattern.compile("KAFKA_(.*OPTS|VERSION|HOME|DEBUG|(KRAFT_)?CLUSTER_ID|JMX_.*|(TOOLS_)?LOG4J_.*)");
    /** Kubernetes sets these for each Service, such as "kafka" or "kafka-tls". */
    private static final Pattern OF_A_SERVICE =
            Pattern.compile(".*_(SERVICE_(HOST|PORT(_.*)?)|PORT_\\d+_(TCP|UDP|SCTP)(_.*)?)");

    private static final Pattern OF_OTHER_IMAGES = Pattern.compile(
            "(confluent|kafkacfg)\\..*|allow\\.plaintext\\.listener|(enable|use)\\.(ssl|tls|sasl|acls?|auth)"
                    + "|(ssl|tls|sasl|acls?)\\.enabled?");

    private ContainerVariables() {}

    /** Removes what an editor or a shell's syntax has left in front of a name in a file of variables. */
    static String clean(String variable) {
        return variable.replaceFirst("^[\\uFEFF\\s]*(export\\s+)?", "").strip();
    }

    /**
     * Returns empty if the variable is not meant for the node. One that seems to be, but has no valid prefix, stands
     * for an unknown key of its own name. So the node refuses it if it asks for protection, and warns otherwise.
     */
    static Optional<String> keyOf(String variable, String value) {
        if (NO_KEY.matcher(variable).matches()
                || OF_A_SERVICE.matcher(variable).matches()
                || variable.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*")) {
            return Optional.empty();
        } else if (variable.startsWith(Variables.PREFIX)) {
            return Optional.of(withNames(Variables.keyOf(variable.replaceFirst("^" + BITNAMI, Variables.PREFIX))));
        }
        String dotted = Safeguards.dotted(variable);
        boolean meant = Typos.distance(dotted.replaceFirst("\\..*", ""), "kafka") <= 1
                || OF_OTHER_IMAGES.matcher(dotted).matches();
        return meant && !KnownKeys.contains(variable) ? Optional.of(variable) : Optional.empty();
    }

    /** Users write the names SASL_SSL and SCRAM-SHA-512 with single underscores, which stand for dots. */
    private static String withNames(String key) {
        String named = key.replaceFirst("\\.scram\\.sha\\.(256|512)\\.", ".scram-sha-$1.");
        if (!KnownKeys.contains(named)) {
            named = named.replaceFirst("^listener\\.name\\.sasl\\.(ssl|plaintext)\\.", "listener.name.sasl_$1.");
        }
        return KnownKeys.contains(named) ? named : key;
    }
}
