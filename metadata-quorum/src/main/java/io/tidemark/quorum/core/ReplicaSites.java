package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskChoice;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which log of each replica counts when a broker's directories change, and judges the ELR memberships by it (D2, D5 to
 * D7). Lives for one decision. For a replica whose log the broker has opened anew, the first line that applies decides:
 *
 * <pre>
 * its directory, or the target of its move, has the log   that log counts
 * one of these two is offline                             the replica is offline, and stays eligible
 * another directory has a copy                            the copy counts, and is doubted
 * nobody has it                                           the log is lost; it is placed anew if its directory is gone
 * </pre>
 *
 * <p>A site is the directory of a replica.
 */
final class ReplicaSites {
    private final ClusterImage image;
    private final OutOfService outOfService;
    private final BrokerDisks before;
    private final BrokerDisks after;
    private final int broker;
    private final Map<String, ReturnedLogs> opened;
    private final DiskChoice choice;
    private final Set<String> full;
    private final List<MetadataRecord.PartitionChanged> changes = new ArrayList<>();
    private final Map<PartitionId, Site> moved = new HashMap<>();
    private final Map<PartitionId, Site> renewed = new HashMap<>();

    /** @param opened the logs of each online directory, by its id */
    ReplicaSites(
            ClusterImage image,
            DecideContext context,
            BrokerDisks before,
            BrokerDisks after,
            Map<String, ReturnedLogs> opened) {
        this.image = image;
        this.outOfService = context.outOfService();
        this.before = before;
        this.after = after;
        this.broker = before.brokerId();
        this.opened = opened;
        this.full = context.full().directories();
        this.choice = new DiskChoice(after, context.now().ms());
    }

    /** A new incarnation has opened all its logs anew. */
    ReplicaSites registered(EntryBound most) {
        for (PartitionId id : PartitionMoves.heldBy(image, Set.of(broker))) {
            if (most.exceededBy(changes)) {
                break;
            }
            Site old = before.site(id);
            find(id).filter(site ->
                            !site.directory().equals(old.directory()) || old.moving() && !mayGoOn(id, old.target()))
                    .ifPresent(site -> moved.put(id, site));
        }
        return this;
    }

    /** A copy in the target would pass for the moved log. */
    private boolean mayGoOn(PartitionId id, String target) {
        return after.isOnline(target) && !opened.get(target).has(id);
    }

    /** @param running the sites that the broker names for replicas whose logs have been open all the time */
    ReplicaSites reported(Map<PartitionId, Site> running, EntryBound most) {
        for (PartitionId id : PartitionMoves.heldBy(image, Set.of(broker))) {
            if (most.exceededBy(changes)) {
                break;
            }
            Site old = before.site(id);
            Site told = running.get(id);
            if (told != null && old.names(told.directory()) && after.isOnline(told.directory())) {
                boolean moves = after.isOnline(told.target()) && !told.target().equals(told.directory());
                moved.put(id, new Site(told.directory(), moves ? told.target() : "", 0));
            } else if (before.isOffline(id)) {
                find(id).ifPresent(site -> renewed.put(id, site));
            } else if (after.isOffline(id)) {
                fence(id);
            }
        }
        return this;
    }

    /** Empty if the replica is offline. */
    private Optional<Site> find(PartitionId id) {
        Site old = before.site(id);
        List<String> holders = opened.keySet().stream()
                .filter(disk -> opened.get(disk).has(id))
                .toList();
        List<String> named = holders.stream().filter(old::names).toList();
        if (!named.isEmpty()) {
            return judge(id, Site.in(longest(named, id)), named.size() == 1);
        } else if (after.isOffline(id)) {
            fence(id);
            return Optional.empty();
        } else if (!holders.isEmpty()) {
            return judge(id, Site.in(longest(holders, id)), false);
        }
        return after.isOnline(old.directory())
                ? judge(id, Site.in(old.directory()), !old.moving() || isUnknownTo(old.target(), id))
                : judge(id, choice.next("", full), false);
    }

    /**
     * True if that directory misses no such log. If neither end of a move does, the log has never had a record, and a loss of
     * power has only undone the creation of its folder.
     */
    private boolean isUnknownTo(String directory, PartitionId id) {
        return after.isOnline(directory) && opened.get(directory).intact(id, Floor.NONE);
    }

    private String longest(List<String> holders, PartitionId id) {
        return Collections.max(
                holders,
                Comparator.comparing(
                        disk -> opened.get(disk).report(id),
                        Comparator.comparingInt(ReplicaReport::lastEpoch).thenComparingLong(ReplicaReport::logEnd)));
    }

    private Optional<Site> judge(PartitionId id, Site site, boolean expected) {
        ReturnedLogs logs = opened.get(site.directory());
        PartitionMoves.returned(
                        image,
                        outOfService,
                        logs.report(id),
                        floor -> expected && !before.isOffline(id) && logs.intact(id, floor),
                        RecoveryStrategy.of(image, id))
                .ifPresent(changes::add);
        return Optional.of(site);
    }

    private void fence(PartitionId id) {
        PartitionState state = image.partition(id);
        if (state.isr().contains(broker)) {
            new PartitionChange(
                            state,
                            PartitionMoves.acceptable(image, outOfService, state)
                                    .and(other -> other != broker))
                    .leavingIsr(Set.of(broker))
                    .mode(RecoveryStrategy.of(image, id))
                    .build()
                    .ifPresent(changes::add);
        }
    }

    /** These come first, in as many entries as they need. */
    List<MetadataRecord.PartitionChanged> changes() {
        return changes;
    }

    /** These follow the last change. */
    List<MetadataRecord> records() {
        List<MetadataRecord> records = new ArrayList<>(List.of(after.asRecord()));
        records.addAll(MetadataRecord.ReplicasPlaced.of(broker, DiskPlacement.staying(moved, broker, changes), false));
        records.addAll(MetadataRecord.ReplicasPlaced.of(broker, DiskPlacement.staying(renewed, broker, changes), true));
        return records;
    }
}
