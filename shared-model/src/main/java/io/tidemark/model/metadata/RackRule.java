package io.tidemark.model.metadata;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Says how many racks the ISR of one partition must span before a record commits (RK1). The fold derives it from
 * {@code min.insync.racks} and the brokers' registrations, so the leader and the controllers judge each partition epoch
 * by the same racks. Only the waiver is stored. Immutable.
 *
 * @param configured the value of the topic or the cluster
 * @param wanted that value, but at most the number of target replicas
 * @param racks the rack of each replica; lacks the brokers that have none or are not registered
 * @param waivedTo the number of racks that suffices during a waiver; 0 outside one (RK5)
 * @param waivedMs the wall-clock time at which the waiver began
 */
public record RackRule(int configured, int wanted, Map<Integer, String> racks, int waivedTo, long waivedMs) {
    /** The rule of a partition that asks nothing of racks. */
    public static final RackRule NONE = new RackRule(1, 1, Map.of(), 0, 0);

    public RackRule {
        racks = Map.copyOf(racks);
    }

    /**
     * The one test of a set of replicas: true if records may commit while these are the ISR. The high watermark, the
     * seats in the ELR and every forecast use it. It allocates nothing.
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
    public RackRule derived(int value, PartitionState state, Map<Integer, BrokerState> brokers) {
        if (value <= 1) {
            return NONE;
        }
        Map<Integer, String> found = new HashMap<>();
        for (int replica : state.replicas()) {
            BrokerState broker = brokers.get(replica);
            if (broker != null && !broker.rack().isEmpty()) {
                found.put(replica, broker.rack());
            }
        }
        return new RackRule(value, wanted, found, waivedTo, waivedMs).following(state.isr(), state.targetReplicas());
    }

    /**
     * Returns the rule that goes with another ISR or number of target replicas. A rack that returns to the ISR counts
     * again from that change on, so the waiver ends with the last missing one (RK6).
     */
    public RackRule following(List<Integer> isr, int targetReplicas) {
        int nowWanted = Math.min(configured, targetReplicas);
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
