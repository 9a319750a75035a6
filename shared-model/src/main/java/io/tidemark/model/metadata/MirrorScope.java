package io.tidemark.model.metadata;

import java.util.function.Predicate;

/** Selects the ACLs that a mirror copies (M6). The driver and {@code mirror verify} share this rule. */
public final class MirrorScope {
    private static final byte TOPIC = 2;

    private MirrorScope() {}

    /**
     * True unless the ACL is about the cluster, or about a single topic that the mirror leaves out. A local topic may have
     * that name, and other readers.
     */
    public static boolean copiesAcl(Acl acl, Predicate<String> matches) {
        boolean ofOneTopic = acl.resourceType() == TOPIC
                && acl.patternType() == Acl.LITERAL
                && !acl.name().equals(Acl.WILDCARD);
        return ofOneTopic ? matches.test(acl.name()) : acl.resourceType() != Acl.CLUSTER;
    }
}
