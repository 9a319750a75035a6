package io.tidemark.model.metadata;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Says whether a node's metadata is that of a majority of the controllers (R7.121). */
public enum Verdict {
    /** A majority has this node's digest. */
    CONFIRMED,
    /** A majority has one other digest. */
    OUTVOTED,
    /** No digest has a majority, and a running controller has another one than this node. */
    DISPUTED,
    /** No digest has a majority, and no running controller contradicts this node. */
    OPEN;

    /**
     * Judges a controller or a broker by the digests for one index. The author of the entry counts with its stamp if it
     * gave no answer, so that a wrong follower does not succeed an active controller that has just failed.
     *
     * @param members the ids of all controllers of the quorum
     * @param answers the digests of the controllers that know theirs; a controller includes its own
     */
    public static Verdict of(StampTrail.Comparison compared, Set<Integer> members, Map<Integer, Long> answers) {
        long own = compared.own().digest();
        Map<Integer, Long> votes = new HashMap<>(answers);
        votes.keySet().retainAll(members);
        boolean contradicted = votes.values().stream().anyMatch(digest -> digest != own);
        if (members.contains(compared.author())) {
            votes.putIfAbsent(compared.author(), compared.written().digest());
        }
        return majority(members, votes).stream()
                .findAny()
                .map(member -> votes.get(member) == own ? CONFIRMED : OUTVOTED)
                .orElse(contradicted ? DISPUTED : OPEN);
    }

    /**
     * Returns the controllers whose answers are equal and form a majority by themselves; none if there is no such
     * majority. Only these may replace the metadata of an outvoted node (R7.123, R7.124).
     */
    public static Set<Integer> majority(Set<Integer> members, Map<Integer, Long> answers) {
        return members.stream()
                .filter(answers::containsKey)
                .collect(Collectors.groupingBy(answers::get, Collectors.toSet()))
                .values()
                .stream()
                .filter(equal -> equal.size() > members.size() / 2)
                .findAny()
                .orElse(Set.of());
    }
}
