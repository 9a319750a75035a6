package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the commit rule of racks (RK1 to RK6) after every entry of the metadata log. It counts the racks and follows the
 * waivers by itself, from the registrations and the records, so a fault in the product's rule cannot excuse anything.
 */
final class SiteChecks {
    private final Simulation sim;
    /** The number of racks that suffices for each partition during its waiver. */
    private final Map<PartitionId, Integer> waivers = new HashMap<>();

    /** The partitions whose ISR is in too few racks for a commit. */
    private final Set<PartitionId> lacking = new HashSet<>();

    SiteChecks(Simulation sim) {
        this.sim = sim;
    }

    void applied(MetadataEntry entry) {
        for (MetadataRecord record : entry.records()) {
            if (record instanceof MetadataRecord.PartitionChanged change && change.waivedTo() > 0) {
                waivers.put(change.id(), change.waivedTo());
                sim.checks().care.seen.add("a waiver");
            }
        }
    }

    /** True if the ISR of the last {@link #committed} state is in too few racks for a commit. */
    boolean lacksRacks(PartitionId id) {
        return lacking.contains(id);
    }

    /** True if the ISR of that state, which must be the last {@link #committed} one, has too few members or racks. */
    boolean cannotCommit(PartitionState state) {
        return state.isr().size() < state.minIsr() || lacksRacks(state.id());
    }

    /** Checks a new state of a partition. */
    void committed(PartitionState state) {
        lacking.remove(state.id());
        if (sim.sites().areWanted() && spansTooFew(state)) {
            lacking.add(state.id());
        }
        if (!cannotCommit(state) && !state.elr().isEmpty()) {
            throw new Violation("B21", "an ISR at the min ISR of " + state.minIsr() + " has an ELR: " + state);
        }
    }

    private boolean spansTooFew(PartitionState state) {
        // Without the keys, a partition needs four replicas for the rule (RK13). The copy of a twin's topic may have
        // three.
        int wanted = sim.sites().defaults().isEmpty() && state.targetReplicas() < 4
                ? 1
                : Math.min(sim.plan().get(Setting.MIN_RACKS), state.targetReplicas());
        int spanned = racksOf(state.isr()).size();
        if (waivers.computeIfPresent(state.id(), (id, level) -> Math.max(level, spanned)) != null
                && spanned >= wanted) {
            waivers.remove(state.id());
            sim.checks().care.seen.add("a waiver ends");
        }
        int required = waivers.getOrDefault(state.id(), wanted);
        if (required != state.racks().required()) {
            throw new Violation("RK6", state + " requires " + state.racks().required() + " racks, not " + required);
        }
        // Only the victim's rack can have lost data, and with it its ELR memberships.
        Set<String> holding = racksOf(state.isr());
        holding.addAll(racksOf(state.eligible()));
        holding.add(sim.sites().rackOfVictim());
        if (holding.size() < required && sim.checks().history(state.id()).lastExposed() != null) {
            throw new Violation("RK1", "the members of " + state + " are in too few racks: " + state.racks());
        }
        if (spanned < required && state.hasLeader() && !state.elr().isEmpty()) {
            sim.checks().care.seen.add("only members of the ELR are in the other site");
        }
        belowFloor(state.id());
        return spanned < required;
    }

    /** B1: ELR memberships are judged by the floor, so nothing above it may be exposed. */
    void belowFloor(PartitionId id) {
        PartitionState state = sim.sites().areWanted() ? sim.checks().newest().partition(id) : null;
        PartitionHistory.Batch last = sim.checks().history(id).lastExposed();
        if (state != null
                && last != null
                && state.floor().kind() == Floor.Kind.KNOWN
                && last.next() > state.floor().offset()) {
            throw new Violation("B1", last + " is exposed above the floor " + state.floor() + " of " + state);
        }
    }

    private Set<String> racksOf(List<Integer> members) {
        ClusterImage image = sim.checks().newest();
        return members.stream().map(id -> image.broker(id).rack()).collect(Collectors.toCollection(HashSet::new));
    }
}
