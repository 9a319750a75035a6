package io.tidemark.model.metadata;

import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Selects the ACLs that a mirror follows (M6). The driver, the controllers and the mirror tool share this rule. */
public final class MirrorScope {
    private final Mirror mirror;

    /** The names of the local topics inside and outside the mirror. */
    private final NavigableSet<String> copies = new TreeSet<>();

    private final Set<String> others = new HashSet<>();

    public MirrorScope(ClusterImage image, Mirror mirror) {
        this(MirrorView.of(image, topic -> true), mirror);
    }

    public MirrorScope(MirrorView view, Mirror mirror) {
        this.mirror = mirror;
        view.topics().forEach(topic -> (topic.mirror().equals(mirror.name()) ? copies : others).add(topic.name()));
    }

    /**
     * False for an ACL of the cluster, and for one that is only about topics outside the mirror. Such a local topic has its
     * own readers, and its namesake at the source may still have the fence of an earlier switch. A denying prefix is always
     * included, because it may limit an ACL for all topics.
     */
    public boolean includes(Acl acl) {
        String name = acl.name();
        if (acl.resourceType() != Acl.TOPIC) {
            return acl.resourceType() != Acl.CLUSTER;
        } else if (acl.patternType() == Acl.PREFIXED) {
            return acl.permission() == Acl.DENY || mayBeginACopy(name);
        }
        return name.equals(Acl.WILDCARD) || copies.contains(name) || (mirror.matches(name) && !others.contains(name));
    }

    private boolean mayBeginACopy(String prefix) {
        return Objects.requireNonNullElse(copies.ceiling(prefix), "").startsWith(prefix)
                || mirror.settings().patterns().stream()
                        .anyMatch(pattern -> pattern.startsWith(prefix)
                                || (pattern.contains("*")
                                        && prefix.startsWith(pattern.substring(0, pattern.indexOf('*')))));
    }
}
