package io.tidemark.server;

import io.tidemark.config.Listener;
import io.tidemark.config.SecurityConfig;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ScramUser;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/**
 * Finds out whether a cluster with Kafka's authorizer and SASL has locked out all its administrators (U2.7). Where the
 * names of users come from elsewhere (certificates, other mechanisms, plug-ins), it assumes that they can log in.
 */
final class WayIn {
    private static final String EVERYONE = "User:*";

    private WayIn() {}

    /** Returns the reason why the broker must not start; empty if an administrator may be able to log in. */
    static Optional<String> problem(SecurityConfig security, List<Listener> listeners, AccessState access) {
        if (listeners.stream().noneMatch(listener -> listener.protocol().logsIn())
                || !security.authorizer().equals(Optional.of(StandardAuthorizer.class.getName()))) {
            return Optional.empty();
        }
        Set<String> administrators = administrators(security.values(), access);
        if (administrators.isEmpty()) {
            return Optional.of("super.users is not set and no ACL allows anyone to alter the cluster, so nobody could"
                    + " ever be given a right; set super.users=User:NAME on all brokers");
        }
        if (listeners.stream()
                .anyMatch(listener -> admits(listener, security.ofListener(listener.name()), administrators, access))) {
            return Optional.empty();
        }
        return Optional.of("no administrator can log in: none of " + administrators + " has a SCRAM credential for a"
                + " mechanism in sasl.enabled.mechanisms. For a new cluster, format all controllers with --add-scram"
                + " 'SCRAM-SHA-512=[name=NAME,password=PASSWORD]'. Otherwise add a user that has a credential to"
                + " super.users, or add an SSL listener with ssl.client.auth=required");
    }

    /** Returns the principals that may create ACLs. */
    private static Set<String> administrators(Map<String, String> keys, AccessState access) {
        Set<String> principals =
                new TreeSet<>(items(keys.getOrDefault("super.users", ""), ";").toList());
        List<Acl> ofCluster = access.acls().values().stream()
                .filter(acl -> acl.resourceType() == Acl.CLUSTER)
                .toList();
        ofCluster.stream()
                .filter(acl -> acl.permission() == AclPermissionType.ALLOW.code())
                .filter(acl ->
                        acl.operation() == AclOperation.ALTER.code() || acl.operation() == AclOperation.ALL.code())
                .forEach(acl -> principals.add(acl.principal()));
        if (ofCluster.isEmpty() && Boolean.parseBoolean(keys.get("allow.everyone.if.no.acl.found"))) {
            principals.add(EVERYONE);
        }
        return principals;
    }

    private static boolean admits(
            Listener listener, Map<String, String> keys, Set<String> administrators, AccessState access) {
        if (keys.containsKey("principal.builder.class")) {
            return true;
        }
        if (!listener.protocol().logsIn()) {
            boolean certificates = listener.protocol().encrypted()
                    && !keys.getOrDefault("ssl.client.auth", "none").equalsIgnoreCase("none");
            return certificates || administrators.contains("User:ANONYMOUS") || administrators.contains(EVERYONE);
        }
        List<String> mechanisms = items(keys.getOrDefault("sasl.enabled.mechanisms", "GSSAPI"), ",")
                .toList();
        boolean otherSource = mechanisms.stream().anyMatch(mechanism -> !mechanism.startsWith("SCRAM-"))
                || keys.keySet().stream().anyMatch(key -> key.matches("scram-.*\\.sasl\\.server\\.callback\\..*"));
        return otherSource
                || access.credentials().keySet().stream()
                        .filter(user -> mechanisms.contains(user.mechanismName()))
                        .map(ScramUser::name)
                        .anyMatch(name -> administrators.contains("User:" + name) || administrators.contains(EVERYONE));
    }

    private static Stream<String> items(String list, String separator) {
        return Arrays.stream(list.split(separator, -1)).map(String::strip).filter(item -> !item.isEmpty());
    }
}
