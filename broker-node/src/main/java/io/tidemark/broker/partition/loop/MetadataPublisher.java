package io.tidemark.broker.partition.loop;

import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.core.replica.BrokerView;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.LocalChanges;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.Site;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each new cluster image to the partitions of this broker. A partition receives its state together with the
 * brokers and the topic configuration of the same image (B3).
 *
 * <p>Called only on the thread that follows the metadata log, except {@link #image} and {@link #whenApplied}.
 */
public final class MetadataPublisher implements MetadataWaiter {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataPublisher.class);

    private final ReplicaSettings replicaSettings;
    private final TopicSettings topicDefaults;
    private final Partitions partitions;
    private volatile ClusterImage image = ClusterImage.EMPTY;
    private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();

    public MetadataPublisher(ReplicaSettings replicaSettings, TopicSettings topicDefaults, Partitions partitions) {
        this.replicaSettings = replicaSettings;
        this.topicDefaults = topicDefaults;
        this.partitions = partitions;
    }

    /** The newest published image. May be called on any thread. */
    public ClusterImage image() {
        return image;
    }

    @Override
    public CompletionStage<Void> whenApplied(long index) {
        CompletableFuture<Void> done;
        synchronized (waiting) {
            if (image.index() >= index) {
                return CompletableFuture.completedFuture(null);
            }
            done = waiting.computeIfAbsent(index, ignored -> new CompletableFuture<>());
        }
        return done;
    }

    /** Publishes the next image. Its index must not be lower than that of the last one. */
    public void publish(ClusterImage after) {
        publish(after, Removal.DELETE);
    }

    /** @param gone what to do with the logs of partitions that this broker no longer has */
    public void publish(ClusterImage after, Removal gone) {
        ClusterImage before = image;
        LocalChanges changes = LocalChanges.between(before, after, replicaSettings.self());
        image = after;
        ChangeSummary.of(before, after, changes, replicaSettings.self()).ifPresent(summary -> {
            LOG.info("metadata index {}: {}", after.index(), summary);
            partitions.loops().forEach(loop -> loop.lines().summarised());
        });
        for (PartitionId id : changes.removed()) {
            PartitionLoop loop = partitions.loopOf(id);
            loop.post(() -> {
                PartitionHost host = loop.host(id);
                if (host != null) {
                    loop.remove(host, gone);
                }
            });
        }
        publishChanged(changes, after);
        for (PartitionId id : changes.repointed()) {
            PartitionLoop loop = partitions.loopOf(id);
            TierPointer pointer = after.tier().pointer(id);
            loop.post(() -> {
                PartitionHost host = loop.host(id);
                if (host != null) {
                    host.pointer(pointer);
                }
            });
        }
        for (PartitionState state : changes.eligibility()) {
            PartitionLoop loop = partitions.loopOf(state.id());
            ReplicaEvent.EligibilityChanged event =
                    new ReplicaEvent.EligibilityChanged(viewOf(state, after), after.index());
            loop.post(() -> {
                PartitionHost host = loop.host(state.id());
                if (host != null) {
                    host.receive(event);
                }
            });
        }
        for (PartitionState state : changes.reconfigured()) {
            PartitionLoop loop = partitions.loopOf(state.id());
            TopicSettings settings = settingsOf(state, after);
            loop.post(() -> {
                PartitionHost host = loop.host(state.id());
                if (host != null) {
                    host.settings(settings);
                }
            });
        }
        for (PartitionLoop loop : partitions.loops()) {
            loop.ports().quotas().configure(after, replicaSettings.self());
            loop.post(() -> loop.feedReached(after.index()));
        }
        complete(after.index());
    }

    private void publishChanged(LocalChanges changes, ClusterImage after) {
        Map<TopicId, TopicSettings> topics = new HashMap<>();
        Map<List<Integer>, Map<Integer, BrokerView>> views = new HashMap<>();
        Map<PartitionLoop, List<Runnable>> tasks = new LinkedHashMap<>();
        BrokerDisks disks = after.disks().of(replicaSettings.self());
        for (PartitionState state : changes.changed()) {
            PartitionLoop loop = partitions.loopOf(state.id());
            LogName name = new LogName(
                    after.anyTopic(state.id().topicId()).name(), state.id().partition());
            TopicSettings settings = topics.computeIfAbsent(state.id().topicId(), id -> settingsOf(state, after));
            Map<Integer, BrokerView> brokers = hasOfflineReplica(state, after)
                    ? viewOf(state, after)
                    : views.computeIfAbsent(state.replicas(), ids -> viewOf(state, after));
            ReplicaEvent.MetadataChanged event = new ReplicaEvent.MetadataChanged(state, brokers, after.index());
            TierPointer pointer = after.tier().pointer(state.id());
            tasks.computeIfAbsent(loop, first -> new ArrayList<>())
                    .add(() -> apply(loop, name, settings, pointer, event, disks));
        }
        tasks.forEach((loop, own) ->
                own.add(() -> loop.openings().changed(changes.changed().size())));
        // Together, because the work that they begin would slow this thread down.
        tasks.forEach(PartitionLoop::postAll);
    }

    private void apply(
            PartitionLoop loop,
            LogName name,
            TopicSettings settings,
            TierPointer pointer,
            ReplicaEvent.MetadataChanged event,
            BrokerDisks disks) {
        PartitionId id = event.state().id();
        if (loop.ports().directories().only() == null) {
            hostAtSite(loop, id, name, settings, disks);
        } else if (loop.host(id) == null) {
            loop.create(id, name, settings, replicaSettings);
        }
        PartitionHost host = loop.host(id);
        if (host != null) {
            host.name(name);
            host.pointer(pointer);
            host.metadata(event, settings);
        }
    }

    /** D2: only the log at the replica's site counts. An offline replica has no host. */
    private void hostAtSite(
            PartitionLoop loop, PartitionId id, LogName name, TopicSettings settings, BrokerDisks disks) {
        if (disks == null) {
            // This broker was unregistered, and is about to end.
            return;
        }
        Site site = disks.site(id);
        if (loop.host(id) != null && !loop.host(id).keepsTo(site)) {
            loop.remove(loop.host(id), Removal.OLD_COPY);
        }
        LogDirectories directories = loop.ports().directories();
        LogDirectory directory = directories.serving(site.directory());
        if (loop.host(id) != null || directory == null || disks.isOffline(id)) {
            return;
        }
        LogDirectory.Recovered log = directory.take(id);
        if (log != null) {
            loop.add(PartitionHost.recovered(
                    id, log.found().name(), loop, directory, topicDefaults, replicaSettings, log.opened()));
        } else if (!site.moving() || directories.serving(site.target()) != null) {
            loop.add(PartitionHost.create(id, name, loop, directory, settings, replicaSettings));
        }
    }

    private TopicSettings settingsOf(PartitionState state, ClusterImage after) {
        String topic = after.anyTopic(state.id().topicId()).name();
        return TopicSettings.of(
                after,
                topic,
                replicaSettings.self(),
                topicDefaults,
                (key, value) -> LOG.warn(
                        "topic {}: ignoring the invalid setting {} = {}, the default applies", topic, key, value));
    }

    private static Map<Integer, BrokerView> viewOf(PartitionState state, ClusterImage image) {
        Map<Integer, BrokerView> views = new HashMap<>();
        for (int id : state.replicas()) {
            BrokerState broker = image.broker(id);
            if (broker != null) {
                // D5: the high watermark would wait for an offline replica as for one that is about to join.
                boolean active = broker.active() && !image.disks().isOffline(id, state.id());
                views.put(
                        id,
                        new BrokerView(
                                id,
                                broker.epoch(),
                                active,
                                broker.rack(),
                                image.racks().counted(id)));
            }
        }
        return Collections.unmodifiableMap(views);
    }

    private static boolean hasOfflineReplica(PartitionState state, ClusterImage image) {
        return !image.disks().isEmpty()
                && state.replicas().stream().anyMatch(id -> image.disks().isOffline(id, state.id()));
    }

    private void complete(long index) {
        Map<Long, CompletableFuture<Void>> reached;
        synchronized (waiting) {
            NavigableMap<Long, CompletableFuture<Void>> head = waiting.headMap(index, true);
            reached = new TreeMap<>(head);
            head.clear();
        }
        reached.values().forEach(done -> done.complete(null));
    }

    /** Removes the logs that recovery has found but that belong to no partition of this broker in the current image. */
    public void removeStrays(Function<PartitionHost, Removal> how) {
        ClusterImage current = image;
        for (PartitionLoop loop : partitions.loops()) {
            loop.post(() -> {
                for (PartitionHost host : List.copyOf(loop.hosts())) {
                    PartitionState state = current.partition(host.id());
                    if (host.state() == null
                            && (state == null || !state.replicas().contains(replicaSettings.self()))) {
                        Removal removal = how.apply(host);
                        LOG.warn(
                                "[{}] is no longer assigned to this broker: its log is {}",
                                host.name(),
                                removal == Removal.DELETE
                                        ? "deleted"
                                        : "set aside, because this broker or the controllers may never have known it;"
                                                + " see docs/operating/backup.md");
                        loop.remove(host, removal);
                    }
                }
            });
        }
    }
}
