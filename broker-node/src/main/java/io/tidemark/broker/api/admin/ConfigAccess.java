package io.tidemark.broker.api.admin;

import io.tidemark.broker.security.access.Rights;
import io.tidemark.config.DiskConfig;
import io.tidemark.config.KafkaKeys;
import io.tidemark.config.Key;
import io.tidemark.config.SecurityKeys;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Decides whose configuration a client may see or change (U3.5), and which keys no request may set (U4.8). */
final class ConfigAccess {
    /** Plug-ins have keys that no table lists, so their names must tell. */
    private static final Pattern SECRET = Pattern.compile("password|passphrase|secret|jaas\\.config$|keystore\\.key$");

    private static final Pattern CLASS_OR_PATH = Pattern.compile(
            "(^|\\.)(class|classes|class\\.name|reporters|providers|location|path|file|dirs|(log|sources)\\.dir|url)$"
                    + "|^config\\.providers\\.");

    private ConfigAccess() {}

    /** Returns NONE if the client may perform the operation. All types but topics and groups belong to the cluster. */
    static Errors refusal(Rights rights, AclOperation operation, byte type, String name) {
        return switch (Type.forId(type)) {
            case TOPIC ->
                rights.may(operation, ResourceType.TOPIC, name) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP ->
                rights.may(operation, ResourceType.GROUP, name) ? Errors.NONE : Errors.GROUP_AUTHORIZATION_FAILED;
            default -> rights.mayOnCluster(operation) ? Errors.NONE : Errors.CLUSTER_AUTHORIZATION_FAILED;
        };
    }

    /** True if the name of the key marks its value as a secret. */
    static boolean namesSecret(String key) {
        return SECRET.matcher(key.toLowerCase(Locale.ROOT)).find();
    }

    /**
     * True if only the files of a node may set the key. A secret would stand in the metadata log, and a class, a path
     * or a URL would let a client choose what a broker loads.
     */
    static boolean isKeptInFiles(String key) {
        return SecurityKeys.find(key).isPresent()
                || SecurityKeys.isSecret(key)
                || KafkaKeys.withoutEffect(key).filter(Key::sensitive).isPresent()
                || namesSecret(key)
                || !key.equals(DiskConfig.CORDONED)
                        && CLASS_OR_PATH.matcher(key.toLowerCase(Locale.ROOT)).find();
    }
}
