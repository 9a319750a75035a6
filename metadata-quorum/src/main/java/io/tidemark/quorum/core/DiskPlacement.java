package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskChoice;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Site;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the data directory ({@link Site}) of new replicas (D3), and records that of replicas which are rebuilt
 * because their failed disk was given up (D8). Part of the active controller's decisions.
 */
final class DiskPlacement {
    private DiskPlacement() {}

    /** Adds the sites of the replicas that the decision assigns, so that both are in one entry. */
    static Decision placed(ClusterImage image, QuorumCommand command, Decision decision, DecideContext context) {
        if (image.disks().isEmpty()) {
            return decision;
        }
        Map<Integer, List<PartitionId>> added = new TreeMap<>();
        for (MetadataRecord record : decision.records()) {
            if (record instanceof MetadataRecord.PartitionCreated created) {
                note(added, created.state().id(), created.state().replicas());
            } else if (record instanceof MetadataRecord.PartitionChanged changed && changed.replicas() != null) {
                note(
                        added,
                        changed.id(),
                        PartitionChange.without(
                                changed.replicas(),
                                image.partition(changed.id()).replicas()));
            }
        }
        List<MetadataRecord> records = new ArrayList<>();
        Map<PartitionId, String> planned = new HashMap<>();
        if (command instanceof QuorumCommand.MoveReplicas balancer) {
            balancer.moves().forEach(move -> planned.put(move.id(), move.directory()));
        }
        added.forEach((broker, ids) -> {
            if (image.disks().of(broker) != null) {
                DiskChoice choice =
                        new DiskChoice(image.disks().of(broker), context.now().ms());
                Map<PartitionId, Site> sites = new HashMap<>();
                ids.forEach(id -> sites.put(
                        id,
                        choice.next(planned.getOrDefault(id, ""), context.full().directories())));
                records.addAll(MetadataRecord.ReplicasPlaced.of(broker, sites, false));
            }
        });
        return records.isEmpty() ? decision : decision.followedBy(records);
    }

    private static void note(Map<Integer, List<PartitionId>> added, PartitionId id, List<Integer> brokers) {
        brokers.forEach(broker ->
                added.computeIfAbsent(broker, first -> new ArrayList<>()).add(id));
    }

    /** Drops each replica that is back, or has lost its leader, since the command was planned. */
    static Decision rebuild(ClusterImage image, QuorumCommand.RebuildReplicas command, DecideContext context) {
        int broker = command.brokerId();
        BrokerDisks disks = image.disks().of(broker);
        List<MetadataRecord> records = new ArrayList<>();
        Map<PartitionId, Site> sites = new HashMap<>();
        Set<String> from = new TreeSet<>();
        new TreeMap<>(command.sites()).forEach((id, site) -> {
            PartitionState state = image.partition(id);
            if (disks != null
                    && image.partitionsOf(broker).contains(id)
                    && disks.isOffline(id)
                    && disks.isOnline(site.directory())
                    && state.hasLeader()) {
                new PartitionChange(state, PartitionMoves.acceptable(image, context.outOfService(), state))
                        .forgetting(Set.of(broker))
                        .build()
                        .ifPresent(records::add);
                sites.put(id, new Site(site.directory(), "", context.now().ms()));
                from.add(disks.offlineDisk(id).name());
            }
        });
        records.addAll(MetadataRecord.ReplicasPlaced.of(broker, staying(sites, broker, records), true));
        return Decision.of(
                records,
                new QuorumReply.Done(),
                Causes.controller(
                        "RebuildReplicas",
                        "broker " + broker + " rebuilds the replicas of " + String.join(", ", from)
                                + " on its other disks"));
    }

    /** Any change of a partition may complete a reassignment that takes the replica from the broker. */
    static Map<PartitionId, Site> staying(
            Map<PartitionId, Site> sites, int broker, List<? extends MetadataRecord> records) {
        Map<PartitionId, Site> staying = new HashMap<>(sites);
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.PartitionChanged change
                    && change.replicas() != null
                    && !change.replicas().contains(broker)) {
                staying.remove(change.id());
            }
        }
        return staying;
    }
}
