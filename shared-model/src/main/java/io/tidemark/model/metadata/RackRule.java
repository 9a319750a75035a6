package io.tidemark.model.metadata;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Says how many racks the ISR of one partition must span before a record commits (RK1). The fold derives it from
 * {@code min.insync.racks} and the brokers' registrations, so the leader and the controllers judge each partition epoch
 * by the same racks. Only the waiver is stored. Immutable.
 *
 * @param configured the value of the topic or the cluster, or {@link #UNSET}
 * @param wanted that value, but at most the number of target replicas. Without a value it is 2, or 1 until a
 *     reassignment has added the replicas for that
 * @param racks the rack of each replica; lacks the brokers that have none or are not registered
 * @param waivedTo the number of racks that suffices during a waiver; 0 outside one (RK5)
 * @param waivedMs the wall-clock time at which the waiver began
 */
public record RackRule(int configured, int wanted, Map<Integer, String> racks, int waivedTo, long waivedMs) {
    /** The rule of a partition that asks nothing of racks. */
    public static final RackRule NONE = new RackRule(1, 1, Map.of(), 0, 0);

    /**
     * Stands for no value of the key. A partition with two replicas in each of two racks then wants two racks, because it
     * can go on without either (RK13). Every other one has the rule {@link #NONE}.
     */
    public static final int UNSET = 0;

    public RackRule {
        racks = Map.copyOf(racks);
    }

    /**
     * The one test of a set of replicas: true if records may commit while these are the ISR. The high watermark, the
     * the ELR and every forecast use it. It allocates nothing.
     */
    public boolean isEnough(List<Integer> members, int minIsr) {
        return members.size() >= minIsr && !isLackedBy(members);
    }

    /** True if these replicas are in too few racks, however many they are. */
    public boolean isLackedBy(List<Integer> members) {
        return required() > 1 && span(members) < required();
    }

    /** True if the partition wants more than one rack, also during a waiver. */
    public boolean applies() {
        return wanted > 1;
    }

    public boolean waived() {
        return waivedTo > 0;
    }

    /** The number of racks that a commit needs now. */
    public int required() {
        return waived() ? waivedTo : wanted;
    }

    /** Returns the number of different racks among these replicas. */
    public int span(List<Integer> members) {
        int span = 0;
        for (int i = 0; i < members.size(); i++) {
            String rack = racks.get(members.get(i));
            boolean isNew = rack != null;
            for (int earlier = 0; isNew && earlier < i; earlier++) {
                isNew = !rack.equals(racks.get(members.get(earlier)));
            }
            span += isNew ? 1 : 0;
        }
        return span;
    }

    /** Returns the racks of these replicas, each once, in alphabetical order. */
    public List<String> racksOf(List<Integer> members) {
        return members.stream()
                .map(racks::get)
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the rule for another value of the key, or for other replicas or racks. A waiver stays. */
    public RackRule derived(int value, PartitionState state, Racks ofBrokers) {
        return derived(value, state.replicas(), state.adding(), state.removing(), state.isr(), ofBrokers);
    }

    /** Returns the rule for a partition that is about to get these replicas. */
    public RackRule derived(
            int value,
            List<Integer> replicas,
            List<Integer> adding,
            List<Integer> removing,
            List<Integer> isr,
            Racks ofBrokers) {
        int targets = replicas.size() - removing.size();
        if (value == 1 || value == UNSET && targets < 4) {
            return NONE;
        }
        Map<Integer, String> found = new HashMap<>();
        for (int replica : replicas) {
            // A value is about sites. Hosts would meet it although all of them are in one.
            String rack = value == UNSET ? ofBrokers.counted(replica) : ofBrokers.named(replica);
            if (!rack.isEmpty()) {
                found.put(replica, rack);
            }
        }
        if (value == UNSET && !hasTwoPairs(without(replicas, removing), found)) {
            return NONE;
        }
        int ifUnset = value == UNSET && hasTwoPairs(without(replicas, adding), found) ? 2 : 1;
        return new RackRule(value, ifUnset, found, waivedTo, waivedMs).following(isr, targets);
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> others) {
        return replicas.stream().filter(replica -> !others.contains(replica)).toList();
    }

    /** True if two racks have at least two of these brokers each. */
    static boolean hasTwoPairs(Collection<Integer> brokers, Map<Integer, String> racks) {
        Set<String> seen = new HashSet<>();
        Set<String> pairs = new HashSet<>();
        for (int broker : brokers) {
            String rack = racks.get(broker);
            if (rack != null && !seen.add(rack)) {
                pairs.add(rack);
            }
        }
        return pairs.size() > 1;
    }

    /** Returns the rule once no replica is being added any more (RK13). */
    public RackRule settled() {
        return configured == UNSET && wanted == 1 ? new RackRule(UNSET, 2, racks, 0, 0) : this;
    }

    /**
     * Returns the rule that goes with another ISR or number of target replicas. A rack that returns to the ISR counts
     * again from that change on, so the waiver ends with the last missing one (RK6).
     */
    public RackRule following(List<Integer> isr, int targetReplicas) {
        int nowWanted = configured == UNSET ? wanted : Math.min(configured, targetReplicas);
        int level = waived() ? Math.max(waivedTo, span(isr)) : 0;
        if (level == 0 || level >= nowWanted) {
            return nowWanted == wanted && !waived() ? this : new RackRule(configured, nowWanted, racks, 0, 0);
        }
        return new RackRule(configured, nowWanted, racks, level, waivedMs);
    }

    /** Returns the fields that the JSON of a partition gets; none unless it wants several racks. */
    public Map<String, Object> json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (applies()) {
            fields.put("minRacks", wanted);
        }
        if (waived()) {
            fields.put("waivedTo", waivedTo);
            fields.put("waivedMs", waivedMs);
        }
        return fields;
    }

    /** Returns the rule during a waiver that begins at that time. */
    public RackRule withWaiver(int level, long timeMs) {
        return new RackRule(configured, wanted, racks, level, timeMs);
    }
}
