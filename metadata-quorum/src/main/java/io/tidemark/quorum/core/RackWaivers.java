package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.WaiveRacks;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackRule;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.RackText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Lets partitions go on in the racks that are left, once the others have been gone for {@code
 * min.insync.racks.waive.ms} (RK5). A waiver is safe at any moment, so the clock only decides when it comes. An instance
 * is the active controller's memory of how long each partition has waited; a new one begins every wait anew.
 *
 * <p>Not thread-safe; its owner serializes the calls. Times are monotonic.
 */
public final class RackWaivers {
    /** Time between two searches through the partitions that lack racks, milliseconds. */
    static final long SEARCH_MS = 200;

    /**
     * The wait of a partition that lacks racks. The times add up, so that a flapping link cannot put the waiver off for ever.
     *
     * @param goneMs for how long the missing racks have been gone in all
     * @param gone true if they were gone at the last search
     */
    private record Wait(long goneMs, boolean gone) {
        private static final Wait NEW = new Wait(0, false);
    }

    private final IntToLongFunction goneBeforeFenceMs;
    private Map<PartitionId, Wait> waiting = new HashMap<>();
    /** Null before the first search. */
    private MonoTime searched;

    /**
     * @param goneBeforeFenceMs gives for a broker's id how long it had surely been gone when it was fenced; 0 if that is
     *     unknown
     */
    public RackWaivers(IntToLongFunction goneBeforeFenceMs) {
        this.goneBeforeFenceMs = goneBeforeFenceMs;
    }

    /** This node begins a term as the active controller. */
    public void activate() {
        waiting.clear();
        searched = null;
    }

    /** Ends the wait of the partitions that get their racks back, even if they lose them again before the next search. */
    public void decided(Decision decision, ClusterImage pending) {
        if (waiting.isEmpty()) {
            return;
        }
        for (MetadataRecord record : decision.records()) {
            if (record instanceof PartitionChanged change && waiting.containsKey(change.id())) {
                PartitionState state = pending.partition(change.id());
                if (state == null || !state.with(change).lacksRacks()) {
                    waiting.remove(change.id());
                }
            }
        }
    }

    /** Returns the command that writes the waivers whose time has come, if there are any. */
    public Optional<WaiveRacks> due(ClusterImage applied, OutOfService outOfService, MonoTime now) {
        if (waiting.isEmpty() && applied.lackingRacks().isEmpty()
                || searched != null && now.since(searched) < SEARCH_MS) {
            return Optional.empty();
        }
        long passedMs = searched == null ? 0 : now.since(searched);
        searched = now;
        Map<PartitionId, Wait> stillWaiting = new HashMap<>();
        Map<TopicId, Long> limits = new HashMap<>();
        List<PartitionId> over = new ArrayList<>();
        for (PartitionId id : applied.lackingRacks()) {
            PartitionState state = applied.partition(id);
            Wait before = waiting.getOrDefault(id, Wait.NEW);
            boolean gone = areGone(applied, outOfService, state);
            // Only the first silence counts, because a later change of the missing racks would count it again.
            long addedMs = before.gone ? passedMs : gone && before.goneMs == 0 ? goneUnnoticedMs(state) : 0;
            Wait wait = new Wait(before.goneMs + addedMs, gone);
            stillWaiting.put(id, wait);
            long limitMs = limits.computeIfAbsent(id.topicId(), topic -> limitMs(applied, topic));
            if (limitMs != RackSettings.NEVER && wait.goneMs >= limitMs && allows(applied, outOfService, state)) {
                over.add(id);
            }
        }
        waiting = stillWaiting;
        List<PartitionId> first =
                over.stream().sorted().limit(EntryBound.USUAL.changes()).toList();
        return first.isEmpty() ? Optional.empty() : Optional.of(new WaiveRacks(first));
    }

    /** Returns how long the missing racks had been gone when the last of their brokers was fenced. */
    private long goneUnnoticedMs(PartitionState state) {
        return awaited(state).mapToLong(goneBeforeFenceMs).min().orElse(0);
    }

    /** Checks each partition again, because its ISR, a broker or the setting may have changed since the search. */
    static Decision decide(ClusterImage image, WaiveRacks command, OutOfService outOfService) {
        List<PartitionChanged> changes = new ArrayList<>();
        Set<String> lost = new TreeSet<>();
        for (PartitionId id : new LinkedHashSet<>(command.partitions())) {
            PartitionState state = image.partition(id);
            if (state != null
                    && limitMs(image, id.topicId()) != RackSettings.NEVER
                    && allows(image, outOfService, state)) {
                lost.addAll(RackText.missing(state));
                new PartitionChange(state, PartitionMoves.acceptable(image, outOfService, state))
                        .waiving()
                        .build()
                        .ifPresent(changes::add);
            }
        }
        String reason = "the ISR has lacked " + (lost.isEmpty() ? "a rack" : RackText.names(List.copyOf(lost)))
                + " for " + RackSettings.WAIVE;
        return Decision.of(
                EntryBound.USUAL.first(changes), new QuorumReply.Done(), Causes.controller("WaiveRacks", reason));
    }

    private static long limitMs(ClusterImage image, TopicId topic) {
        return RackSettings.waiveMs(image, image.anyTopic(topic).name());
    }

    /**
     * True if nothing but racks is missing, and the missing ones are gone. Two members are needed, so that a leader from the ELR always waits for a second log (B26).
     */
    private static boolean allows(ClusterImage image, OutOfService outOfService, PartitionState state) {
        List<Integer> isr = state.isr();
        return state.lacksRacks()
                && isr.size() >= state.smallestVoluntaryIsr()
                && isr.stream().allMatch(member -> PartitionMoves.active(image, member))
                && areGone(image, outOfService, state);
    }

    /**
     * True if no missing rack with an eligible replica has a replica in service, so a site that is live but slow is never given up. A rack
     * without an eligible replica counts as gone: it may have returned with empty disks, and must stop no writes while it copies.
     */
    private static boolean areGone(ClusterImage image, OutOfService outOfService, PartitionState state) {
        return awaited(state)
                .allMatch(replica ->
                        image.broker(replica).fenced() || outOfService.barsFromIsr(image, state.id(), replica));
    }

    /** Returns the replicas in the racks that have a member of the ELR, but none of the ISR. */
    private static IntStream awaited(PartitionState state) {
        RackRule rule = state.racks();
        List<String> racks = new ArrayList<>(rule.racksOf(state.elr()));
        racks.removeAll(rule.racksOf(state.isr()));
        return state.replicas().stream()
                .mapToInt(Integer::intValue)
                .filter(replica -> racks.contains(rule.racks().get(replica)));
    }
}
