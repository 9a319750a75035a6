package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.WaiveRacks;
import io.tidemark.model.metadata.QuorumReply;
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

/**
 * Lets partitions go on in the racks that are left, once their ISR has lacked the others for {@code
 * min.insync.racks.waive.ms} (RK5). A waiver is safe at any moment, so the clock only decides when it comes. An instance
 * is the active controller's memory of how long each partition has waited; a new one begins every wait anew.
 *
 * <p>Not thread-safe; its owner serializes the calls. Times are monotonic.
 */
public final class RackWaivers {
    /** Time between two searches through the partitions that lack racks, milliseconds. */
    static final long SEARCH_MS = 200;

    /** Since when each partition has lacked racks. */
    private Map<PartitionId, MonoTime> waiting = new HashMap<>();
    /** Null before the first search. */
    private MonoTime searched;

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
        searched = now;
        Map<PartitionId, MonoTime> stillWaiting = new HashMap<>();
        Map<TopicId, Long> limits = new HashMap<>();
        List<PartitionId> over = new ArrayList<>();
        for (PartitionId id : applied.lackingRacks()) {
            MonoTime since = waiting.getOrDefault(id, now);
            stillWaiting.put(id, since);
            long limitMs = limits.computeIfAbsent(id.topicId(), topic -> limitMs(applied, topic));
            if (limitMs != RackSettings.NEVER
                    && now.since(since) >= limitMs
                    && allows(applied, outOfService, applied.partition(id))) {
                over.add(id);
            }
        }
        waiting = stillWaiting;
        List<PartitionId> first =
                over.stream().sorted().limit(EntryBound.USUAL.changes()).toList();
        return first.isEmpty() ? Optional.empty() : Optional.of(new WaiveRacks(first));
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
                new PartitionChange(state, image.level(), PartitionMoves.acceptable(image, outOfService, state))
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
     * True if nothing but racks is missing, and the missing ones are gone. A site that is live but slow is never given
     * up. Two members are needed, so that a leader from the ELR always waits for a second log (B26).
     */
    private static boolean allows(ClusterImage image, OutOfService outOfService, PartitionState state) {
        List<Integer> isr = state.isr();
        if (!state.lacksRacks()
                || isr.size() < state.smallestVoluntaryIsr()
                || !isr.stream().allMatch(member -> PartitionMoves.active(image, member))) {
            return false;
        }
        List<String> present = state.racks().racksOf(isr);
        return state.elr().stream().allMatch(seat -> {
            BrokerState broker = image.broker(seat);
            return broker == null
                    || broker.fenced()
                    || broker.rack().isEmpty()
                    || present.contains(broker.rack())
                    || outOfService.barsFromIsr(image, state.id(), seat);
        });
    }
}
