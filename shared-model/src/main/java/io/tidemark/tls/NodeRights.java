package io.tidemark.tls;

import io.tidemark.config.SecurityConfig;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Decides as Kafka does whether the holder of a certificate may act as a node, whatever its name: as a super user, or
 * with CLUSTER_ACTION (U4.12). A node in strict security mode grants nothing this way.
 */
public final class NodeRights {
    /** Looks up CLUSTER_ACTION in the ACLs. */
    public interface Acls {
        /**
         * Returns nothing if the cluster has no ACL at all.
         *
         * @param host the caller's address; null to ask whether some address has the right
         */
        Optional<Boolean> allow(String principal, String host);

        /** True if an ACL with this very name denies everything on the cluster, from every address. */
        default boolean locksOut(String principal) {
            return false;
        }
    }

    private final SecurityConfig security;
    private final Set<String> superUsers;
    /** Null where only super users count. */
    private volatile Acls acls;

    /** @param keys as one listener sees them */
    public NodeRights(Map<String, String> keys) {
        this.security = new SecurityConfig(keys, Optional.empty());
        this.superUsers = security.superUsers();
    }

    /** Makes CLUSTER_ACTION count from now on. Without an authorizer everyone has it. */
    public void follow(Acls current) {
        acls = current;
    }

    /** True if the metadata says that this is an operator who has been removed (U7.7). */
    boolean isWithdrawn(NodeName name) {
        Acls current = acls;
        return name.role() == NodeName.Role.OPERATOR
                && current != null
                && !superUsers.contains("User:" + name)
                && current.locksOut("User:" + name);
    }

    boolean strict() {
        return SecurityConfig.isStrict(security.values());
    }

    /** True if Kafka would let a caller of this listener stay anonymous. */
    boolean admitsAnonymous() {
        return !strict() && !"required".equalsIgnoreCase(security.values().get("ssl.client.auth"));
    }

    /** Returns the subject after {@code ssl.principal.mapping.rules}, or as it is if no rule fits. */
    String principal(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        try {
            return "User:"
                    + SslPrincipalMapper.fromRules(security.values().get(PeerTrust.RULES))
                            .getName(subject);
        } catch (IOException noRuleFits) {
            return "User:" + subject;
        }
    }

    public boolean isSuperUser(X509Certificate certificate) {
        return !strict() && superUsers.contains(principal(certificate));
    }

    /** @param host see {@link Acls#allow} */
    boolean grants(String principal, String host) {
        if (strict()) {
            return false;
        }
        return acls == null
                ? superUsers.contains(principal)
                : hasClusterAction(principal, host)
                        || admitsAnonymous() && hasClusterAction(SecurityConfig.ANONYMOUS, host);
    }

    private boolean hasClusterAction(String principal, String host) {
        return superUsers.contains(principal)
                || security.authorizer().isEmpty()
                || acls.allow(principal, host).orElseGet(security::allowsEveryone);
    }
}
