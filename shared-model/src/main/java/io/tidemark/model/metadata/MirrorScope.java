package io.tidemark.model.metadata;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Selects the ACLs that a mirror follows, and narrows the grants that would open this cluster's own resources (M6). The
 * driver, the controllers and the mirror tool share these rules.
 */
public final class MirrorScope {
    /** A rewind adds this to the name of a topic that is copied anew (M18). */
    public static final String BEFORE_REWIND = ".before-rewind";

    /** A grant names at most so many copies one by one, because a cluster holds a limited number of ACLs. */
    private static final int MOST_NAMED = 100;

    private final Mirror mirror;

    /** The names of the local topics inside and outside the mirror. */
    private final NavigableSet<String> copies = new TreeSet<>();

    private final Set<String> others = new HashSet<>();

    /** The other topics, without former copies. */
    private final NavigableSet<String> own = new TreeSet<>();

    private final boolean whole;
    private final boolean dedicated;

    /** @param coming the source's topics, whose ACLs must exist before their copies do */
    public MirrorScope(ClusterImage image, Mirror mirror, Collection<String> coming) {
        this(MirrorView.of(image, topic -> true), mirror);
        coming.stream().filter(name -> !others.contains(name)).forEach(copies::add);
    }

    public MirrorScope(MirrorView view, Mirror mirror) {
        this.mirror = mirror;
        view.topics().forEach(topic -> (topic.mirror().equals(mirror.name()) ? copies : others).add(topic.name()));
        others.stream().filter(name -> !name.contains(BEFORE_REWIND)).forEach(own::add);
        whole = mirror.settings().patterns().contains("*");
        dedicated = whole && DefaultReplicas.KEYS_OF_INTERNAL.keySet().containsAll(own);
    }

    /**
     * False for an ACL of the cluster, and for one that is only about topics outside the mirror. Such a local topic has its
     * own readers, and its namesake at the source may still have the fence of an earlier switch. The denials of a prefix
     * and of a dropped topic are included, because they may limit a wider grant.
     */
    public boolean includes(Acl acl) {
        String name = acl.name();
        if (acl.resourceType() != Acl.TOPIC) {
            return acl.resourceType() != Acl.CLUSTER;
        } else if (acl.patternType() == Acl.PREFIXED) {
            return acl.denies() || mayBeginACopy(name);
        }
        boolean named = acl.denies() ? mirror.settings().matches(name) : mirror.matches(name);
        return name.equals(Acl.WILDCARD) || copies.contains(name) || (named && !others.contains(name));
    }

    private boolean mayBeginACopy(String prefix) {
        return begins(prefix, copies)
                || mirror.settings().patterns().stream()
                        .anyMatch(pattern -> pattern.startsWith(prefix)
                                || (pattern.contains("*")
                                        && prefix.startsWith(pattern.substring(0, pattern.indexOf('*')))));
    }

    /**
     * True for a grant for many groups or transactional ids, unless the cluster has nothing but the copies of a mirror of
     * all topics. Only the driver can learn whether it would open one of this cluster's own.
     */
    public boolean dependsOnIds(Acl acl) {
        return !dedicated && !acl.denies() && acl.isWide() && acl.resourceType() != Acl.TOPIC;
    }

    /** True if the mirror copies all topics of its source. */
    public boolean isWhole() {
        return whole;
    }

    /** True if the ACL is a grant for a topic of this cluster's own. */
    public boolean opensOwnTopic(Acl acl) {
        return !dedicated
                && !acl.denies()
                && acl.resourceType() == Acl.TOPIC
                && (acl.isWide() ? begins(acl.prefix(), own) : own.contains(acl.name()));
    }

    /**
     * Returns the ACLs that this cluster has for one of the source; none if that {@link #dependsOnIds}. A grant for many
     * topics keeps the prefixes that lie within the mirror's patterns and have no own topic, and names each other copy.
     * Many such copies share longer prefixes.
     */
    public List<Acl> copiesOf(Acl acl) {
        if (!includes(acl) || dependsOnIds(acl)) {
            return List.of();
        } else if (dedicated || acl.denies() || !acl.isWide()) {
            return List.of(acl);
        }
        String prefix = acl.prefix();
        List<String> starts = mirror.settings().patterns().stream()
                .filter(pattern -> !pattern.isEmpty() && pattern.indexOf('*') == pattern.length() - 1)
                .map(pattern -> pattern.substring(0, pattern.length() - 1))
                .flatMap(start -> prefix.startsWith(start)
                        ? Stream.of(prefix)
                        : Stream.of(start).filter(longer -> longer.startsWith(prefix)))
                .distinct()
                .toList();
        List<Acl> prefixed = starts.stream()
                .filter(start -> !begins(start, own))
                .map(start -> acl.on(Acl.PREFIXED, start))
                .toList();
        List<String> left = copies.tailSet(prefix).stream()
                .takeWhile(name -> name.startsWith(prefix))
                .filter(name -> prefixed.stream().noneMatch(wide -> wide.appliesTo(name)))
                .toList();
        Stream<Acl> named = left.stream()
                .map(name -> left.size() > MOST_NAMED ? widest(acl, name, starts) : acl.on(Acl.LITERAL, name));
        return Stream.concat(prefixed.stream(), named).distinct().toList();
    }

    /** Returns the grant for the shortest prefix of a copy that has one of the starts and no own topic, or else for its name. */
    private Acl widest(Acl grant, String copy, List<String> starts) {
        return IntStream.rangeClosed(1, copy.length())
                .mapToObj(length -> copy.substring(0, length))
                .filter(prefix -> !begins(prefix, own) && starts.stream().anyMatch(prefix::startsWith))
                .findFirst()
                .map(prefix -> grant.on(Acl.PREFIXED, prefix))
                .orElseGet(() -> grant.on(Acl.LITERAL, copy));
    }

    /** True if an old source hands this ACL to its mirror. It keeps a grant that may serve its own resources too. */
    public boolean adopts(Acl acl) {
        return copiesOf(acl).contains(acl);
    }

    private static boolean begins(String prefix, NavigableSet<String> names) {
        String next = names.ceiling(prefix);
        return next != null && next.startsWith(prefix);
    }
}
