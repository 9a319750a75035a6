package io.tidemark.node;

import com.google.common.net.InetAddresses;
import io.tidemark.model.metadata.Acl;
import java.util.Optional;

/** Knows how the texts of an ACL are compared with a request, and so which ACLs can never match one. */
public final class AclRules {
    private AclRules() {}

    /** Returns the ACL with its host as a connection spells it. Kafka's authorizer compares only the texts. */
    public static Acl withPlainHost(Acl acl) {
        String address = address(acl.host());
        return address == null || address.equals(acl.host())
                ? acl
                : new Acl(
                        acl.resourceType(),
                        acl.name(),
                        acl.patternType(),
                        acl.principal(),
                        address,
                        acl.operation(),
                        acl.permission());
    }

    /** Returns null unless the text is an IP address. Asks no name service. */
    private static String address(String host) {
        if (host.equals(Acl.WILDCARD)) {
            return null;
        }
        String bare = host.strip().replaceFirst("^\\[(.*)]$", "$1");
        // The meaning of a scope such as %eth0 depends on the machine, so it stays as it is.
        String[] parts = bare.split("(?=%)", 2);
        return InetAddresses.isInetAddress(parts[0])
                ? InetAddresses.forString(parts[0]).getHostAddress() + (parts.length > 1 ? parts[1] : "")
                : null;
    }

    /** Says why the ACL does not match the requests that its author means, with the remedy; empty for a sound one. */
    public static Optional<String> flaw(Acl acl) {
        String user = acl.principal().substring(acl.principal().indexOf(':') + 1);
        boolean wildcard = acl.patternType() == Acl.LITERAL && acl.name().equals(Acl.WILDCARD);
        if (!acl.host().equals(Acl.WILDCARD) && address(acl.host()) == null) {
            return Optional.of("the host '" + acl.host() + "' is no IP address; give one address, or * for all."
                    + " localhost has two: 127.0.0.1 and ::1");
        } else if (withPlainHost(acl).host().matches("0(\\.0){3}|0(:0){7}")) {
            return Optional.of("no client connects from '" + acl.host() + "'; give * for all hosts");
        } else if (user.isBlank()
                || !user.equals(user.strip())
                || user.matches("(?i)user:.*")
                || acl.principal().matches("(?!User:)(?i:user):.*")) {
            return Optional.of("nobody has the principal '" + acl.principal() + "'; give one such as User:alice");
        } else if (user.matches("[^=]*\\*[^=]*") && !user.equals(Acl.WILDCARD)) {
            return Optional.of(
                    "the principal '" + acl.principal() + "' is no pattern; name one user, or User:* for all");
        } else if (acl.name().contains(Acl.WILDCARD) && !wildcard) {
            return Optional.of(
                    "the name '" + acl.name() + "' is no pattern; only a prefix, or * for all, matches several");
        } else if (acl.resourceType() == Acl.TOPIC && !wildcard && !acl.name().matches("[a-zA-Z0-9._-]{1,249}")) {
            return Optional.of("no topic can have the name '" + acl.name() + "'; add one ACL for each topic");
        }
        return Optional.empty();
    }
}
