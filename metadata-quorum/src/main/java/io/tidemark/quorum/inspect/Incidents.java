package io.tidemark.quorum.inspect;

import com.google.common.collect.Sets;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackText;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.inspect.Incident.Part;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the incidents in consecutive entries of the metadata log. An incident begins when a broker or a disk leaves the service,
 * a replica leaves an ISR, or no controller is active. It is over when all that has returned. A further failure within a minute
 * belongs to it, and a later one begins its own, so that a broker which never returns hides nothing.
 */
final class Incidents implements Timeline.Visitor {
    private static final long TOGETHER_MS = 60_000;
    private static final String FELL_BEHIND = "fell out of sync";

    private final List<Incident> all = new ArrayList<>();
    private final List<Incident> open = new ArrayList<>();
    private final TopicNames names = new TopicNames();
    private long index;
    private long nowMs;

    /** Returns them in the order of their beginnings. The caller may remove those that are over. */
    List<Incident> all() {
        return all;
    }

    /** Opens an incident for the failures that this state has already. Their beginning is unknown. */
    @Override
    public void known(ClusterImage image) {
        index = image.index();
        nowMs = image.timestampMs();
        names.learn(image);
        for (BrokerState broker : image.brokers().values()) {
            if (!broker.active() && !image.partitionsOf(broker.id()).isEmpty() && !isAway(broker.id())) {
                left(broker.id(), "had failed before the entries begin", image);
            }
        }
        image.topics()
                .values()
                .forEach(topic -> topic.partitions().forEach(state -> look(state.id(), null, image, false)));
        open.forEach(incident -> incident.partial = true);
        review(image, true);
    }

    /** Called before the entry that ends the outage. */
    void outage(Outage outage, long endingIndex) {
        index = endingIndex;
        nowMs = outage.fromMs();
        Incident incident = current(Set.of());
        incident.outages.add(outage);
        incident.failedMs = outage.toMs();
        incident.changedMs = outage.toMs();
    }

    @Override
    public boolean step(Timeline.Step step) {
        if (!step.effective() || !step.known()) {
            return true;
        }
        ClusterImage before = step.before();
        ClusterImage after = step.after();
        index = step.raw().index();
        nowMs = after.timestampMs();
        names.learn(step.entry());
        if (after.brokers() != before.brokers()) {
            before.brokers().values().stream()
                    .filter(broker -> broker.active()
                            && after.broker(broker.id()) != null
                            && !after.broker(broker.id()).active())
                    .forEach(broker -> left(broker.id(), how(step.entry().cause(), after.broker(broker.id())), after));
        }
        if (DiskEvents.losesDisk(step)) {
            lostDisks(step.entry().cause().brokerId(), before, after);
        }
        boolean wide = false;
        for (MetadataRecord record : step.entry().records()) {
            PartitionId id = EntryFilter.partitionOf(record);
            if (id != null) {
                look(id, before.partition(id), after, record instanceof MetadataRecord.LossNarrowed);
            } else if (record instanceof MetadataRecord.ConfigSet set && !after.hasTopicsOf(before)) {
                reconfigured(set.resource(), before, after);
            }
            wide |= id == null;
        }
        review(after, wide && !after.hasTopicsOf(before));
        return true;
    }

    private static String how(MetadataEntry.Cause cause, BrokerState broker) {
        if (broker.shuttingDown() || FenceReasons.isOrderly(cause.reason())) {
            return "stopped in order";
        } else if (cause.kind().equals("RegisterBroker")) {
            return "restarted without a shutdown";
        }
        return switch (cause.reason()) {
            case FenceReasons.PROCESS_GONE -> "died";
            case FenceReasons.SESSION_RAN_OUT -> "sent no heartbeats";
            default -> "left the service";
        };
    }

    private boolean isAway(int broker) {
        return open.stream().anyMatch(incident -> incident.away.contains(broker));
    }

    private void left(int broker, String how, ClusterImage image) {
        Incident incident = current(Set.of());
        Optional.ofNullable(incident.brokers.get(FELL_BEHIND)).ifPresent(behind -> behind.remove(broker));
        incident.failed(how, broker, nowMs);
        incident.away.add(broker);
        String rack = image.racks().named(broker);
        Set<Integer> site = Sets.filter(
                image.brokers().keySet(), id -> image.racks().named(id).equals(rack));
        if (!rack.isEmpty() && site.size() < image.brokers().size() && incident.away.containsAll(site)) {
            incident.sites.put(rack, Set.copyOf(site));
        }
    }

    private void lostDisks(int broker, ClusterImage before, ClusterImage after) {
        for (DiskState disk : after.disks().of(broker).disks()) {
            if (!disk.online() && before.disks().of(broker).isOnline(disk.id())) {
                Incident incident = current(Set.of());
                incident.failed("lost the disk " + disk.path(), broker, nowMs);
                incident.offlineDisks.put(disk.id(), broker);
            }
        }
    }

    /** A higher minimum of replicas or racks can stop the writes. */
    private void reconfigured(ConfigResource resource, ClusterImage before, ClusterImage after) {
        Stream<TopicState> topics = resource.type() == ConfigResource.Type.TOPIC
                ? Stream.ofNullable(after.topic(resource.name()))
                : after.topics().values().stream();
        topics.flatMap(topic -> topic.partitions().stream())
                .filter(state -> state != before.partition(state.id()))
                .forEach(state -> look(state.id(), before.partition(state.id()), after, false));
    }

    /** Returns the open incident of the last minute, or else the one that keeps these brokers away, or else a new one. */
    private Incident current(Set<Integer> brokers) {
        for (Incident incident : open.reversed()) {
            if (nowMs - incident.failedMs < TOGETHER_MS
                    || !Collections.disjoint(incident.away, brokers)
                    || !Collections.disjoint(incident.offlineDisks.values(), brokers)) {
                return incident;
            }
        }
        open.add(new Incident(index, nowMs));
        all.add(open.getLast());
        return open.getLast();
    }

    /** @param before null for a new partition, and where the earlier state is unknown */
    private void look(PartitionId id, PartitionState before, ClusterImage image, boolean reported) {
        PartitionState state = image.topic(id.topicId()) == null ? null : image.partition(id);
        Set<Integer> lacking = state == null ? Set.of() : lacking(state);
        if (lacking.isEmpty() && open.isEmpty() && (state == null || !isStopped(state))) {
            return;
        }
        Part part = new Part(id, names.of(id.topicId()));
        Set<Integer> fresh = new TreeSet<>(lacking);
        boolean counted = false;
        for (Incident incident : open) {
            if (incident.troubled().contains(part)) {
                follow(incident, part, state, image, reported);
                fresh.removeAll(incident.outOfSync.getOrDefault(part, Set.of()));
                counted |= incident.stoppedSinceMs.containsKey(part);
            }
        }
        boolean stops = state != null && isStopped(state) && !counted;
        if (!fresh.isEmpty() || stops) {
            Incident incident = current(fresh);
            // A partition that is created while a broker is away shows no further failure.
            Sets.difference(fresh, incident.failedBrokers()).immutableCopy().stream()
                    .filter(broker -> !isAway(broker))
                    .forEach(broker -> incident.failed(FELL_BEHIND, broker, nowMs));
            if (!fresh.isEmpty()) {
                incident.outOfSync.computeIfAbsent(part, _ -> new HashSet<>()).addAll(fresh);
            }
            Incident.Cost cost = incident.cost(part);
            if (stops) {
                incident.stoppedSinceMs.put(part, nowMs);
                cost.stopped.set(id.partition());
            } else if (before != null && before.leader() != state.leader()) {
                cost.moved.set(id.partition());
            }
            follow(incident, part, state, image, false);
        }
    }

    /** The replicas that a reassignment adds or removes are not missed. */
    private static Set<Integer> lacking(PartitionState state) {
        return state.isr().size() == state.replicas().size()
                ? Set.of()
                : state.target().stream()
                        .filter(broker ->
                                !state.isr().contains(broker) && !state.adding().contains(broker))
                        .collect(Collectors.toSet());
    }

    private static boolean isStopped(PartitionState state) {
        return !state.hasLeader() || state.underMinIsr();
    }

    /** @param state null if the partition has been deleted */
    private void follow(Incident incident, Part part, PartitionState state, ClusterImage image, boolean reported) {
        Incident.Cost cost = incident.cost(part);
        incident.changedMs = nowMs;
        incident.outOfSync.computeIfPresent(part, (_, brokers) -> {
            brokers.retainAll(state == null ? Set.of() : lacking(state));
            return brokers.isEmpty() ? null : brokers;
        });
        if (incident.stoppedSinceMs.containsKey(part) && (state == null || !isStopped(state))) {
            cost.pauseMs = Math.max(cost.pauseMs, nowMs - incident.stoppedSinceMs.remove(part));
        }
        if (state != null) {
            keep(incident.leaderless, part, !state.hasLeader());
        }
        keep(
                incident.awaitingReport,
                part,
                state != null && image.losses().provisional().contains(part.id()));
        if (state != null && state.racks().waived()) {
            incident.waivers.add(RackText.waiver(state));
        }
        // The report of the winner's log can show that the election has lost nothing.
        boolean noticed = image.losses().of(part.id()).stream().anyMatch(notice -> notice.index() >= incident.index);
        if (reported) {
            cost.unclean.set(part.id().partition(), noticed);
        } else if (noticed || state != null && state.recovering() && image.level() < MetadataLevel.LASTING_LOSS) {
            cost.unclean.set(part.id().partition());
        }
    }

    private static void keep(Set<Part> parts, Part part, boolean wanted) {
        if (wanted) {
            parts.add(part);
        } else {
            parts.remove(part);
        }
    }

    /** @param wide true if partitions may have changed without a record of their own, as by a deletion or a waiver */
    private void review(ClusterImage image, boolean wide) {
        for (Incident incident : List.copyOf(open)) {
            if (wide) {
                List.copyOf(incident.troubled()).forEach(part -> look(part.id(), null, image, false));
            }
            boolean returned = incident.away.removeIf(
                    id -> image.broker(id) == null || image.broker(id).active());
            returned |= incident.offlineDisks.entrySet().removeIf(disk -> {
                BrokerDisks disks = image.disks().of(disk.getValue());
                return disks == null || disks.disk(disk.getKey()) == null || disks.isOnline(disk.getKey());
            });
            incident.changedMs = returned ? nowMs : incident.changedMs;
            incident.over = incident.away.isEmpty()
                    && incident.offlineDisks.isEmpty()
                    && incident.troubled().isEmpty();
            // Sessions run out, and brokers register again, only some time after the controllers have returned.
            if (incident.over && (incident.outages.isEmpty() || nowMs - incident.failedMs >= TOGETHER_MS)) {
                open.remove(incident);
            }
        }
    }
}
