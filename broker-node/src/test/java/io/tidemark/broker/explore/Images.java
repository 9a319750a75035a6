package io.tidemark.broker.explore;

import io.tidemark.broker.core.replica.BrokerView;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.Check;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.core.Controller;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.core.DecideContext;
import io.tidemark.quorum.core.Decision;
import io.tidemark.quorum.core.OutOfService;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Numbers the states of the metadata. {@link Controller#decide} and the metadata fold are executed once for each state
 * and command. An entry without records leaves the state and its index unchanged.
 */
final class Images {
    static final String CLUSTER = "explored";
    private static final String TOPIC = "t";
    private static final String MIRROR = "m";
    static final QuorumCommand.LogRef LOG = new QuorumCommand.LogRef(TOPIC, 0);
    /** Distance between the indexes of two registrations. */
    private static final int REGISTRATION = 10_000;
    /** Distance between the indexes of two changes of the partition. */
    private static final int CHANGE = 100;

    private static final ControllerSettings SETTINGS = new ControllerSettings(CLUSTER, 1, 3);
    /**
     * All sessions count as alive, and no earlier incarnation still answers, so that the next one may register with its
     * directory.
     */
    private static final DecideContext CONTEXT = new DecideContext(
            new WallTime(0),
            new MonoTime(0),
            1,
            id -> true,
            id -> false,
            id -> false,
            OutOfService.NONE,
            FullDisks.NONE,
            SETTINGS);

    /**
     * Identifies an image. The index belongs to it, because it determines which entries a broker has still to apply.
     */
    private record Key(long index, PartitionState partition, List<BrokerState> brokers) {}

    private record Asked(int image, QuorumCommand command) {}

    /** The state after a command, and the answer to its sender. */
    record Decided(int image, QuorumReply reply) {}

    private final Interned<Key> keys = new Interned<>();
    private final List<ClusterImage> images = new ArrayList<>();
    /** The partition in each image; equal states are one object. */
    private final List<PartitionState> partitions = new ArrayList<>();

    private final Map<PartitionState, PartitionState> canonical = new HashMap<>();
    private final List<Map<Integer, BrokerView>> views = new ArrayList<>();
    private final Map<Asked, Decided> decisions = new HashMap<>();
    /** Null until the topic exists. */
    final PartitionId partition;
    /** The first state, in which all brokers are registered and unfenced. */
    final int first;
    /** The first leader epoch of the partition. */
    final int createdEpoch;

    Images(Bounds bounds) {
        ClusterImage image = ClusterImage.EMPTY;
        image = after(
                image, new QuorumCommand.Bootstrap(MetadataLevel.LATEST, Map.of("unclean.recovery.strategy", "none")));
        for (int id = 1; id <= Cluster.BROKERS; id++) {
            image = after(image, registration(id, "first", -1, "boot", List.of(), DirectoryState.UNKNOWN));
            image = after(image, new QuorumCommand.UnfenceBroker(ref(image, id)));
        }
        image = bounds.get("mirror") == 1 ? mirrored(image, bounds) : after(image, creation(bounds));
        TopicState topic = image.topic(TOPIC) != null
                ? image.topic(TOPIC)
                : image.hiddenTopics().values().iterator().next();
        partition = new PartitionId(topic.id(), 0);
        createdEpoch = image.partition(partition).leaderEpoch();
        for (int id = 1; id <= Cluster.BROKERS; id++) {
            if (!bounds.isr().contains(id)) {
                image = after(image, new QuorumCommand.FenceBrokers(List.of(ref(image, id)), ""));
                image = after(image, new QuorumCommand.UnfenceBroker(ref(image, id)));
            }
        }
        Check.that(
                image.configs(ConfigResource.topic(topic.name())).containsKey(ClusterImage.MIN_ISR_KEY)
                        && Set.copyOf(image.partition(partition).isr()).equals(Set.copyOf(bounds.isr())),
                "the first state is as asked for");
        first = intern(image);
    }

    private ClusterImage mirrored(ClusterImage image, Bounds bounds) {
        Map<String, String> configs = Map.of(ClusterImage.MIN_ISR_KEY, String.valueOf(bounds.get("min")));
        Mirror.Settings settings = new Mirror.Settings("source", List.of(TOPIC), 0, Cluster.BROKERS, configs, false);
        ClusterImage started = after(
                image, new QuorumCommand.OrderMirror(new MirrorOrder.Start(MIRROR, Mirror.NO_VERSION, settings), ""));
        MirrorOrder.SourceTopic topic =
                new MirrorOrder.SourceTopic(TOPIC, new TopicId(7, 7).toString(), 1, Source.LAST_EPOCH, Map.of());
        long version = started.mirrors().named(MIRROR).version();
        return after(
                started, new QuorumCommand.OrderMirror(new MirrorOrder.Follow(MIRROR, version, List.of(topic)), ""));
    }

    private static QuorumCommand creation(Bounds bounds) {
        Map<String, String> configs = Map.of(ClusterImage.MIN_ISR_KEY, String.valueOf(bounds.get("min")));
        if (bounds.get("copy") == 0) {
            return new QuorumCommand.CreateTopics(
                    List.of(new QuorumCommand.NewTopic(TOPIC, -1, -1, List.of(List.of(1, 2, 3)), configs)), false, "");
        }
        BackupOrder.NewCopy copy = new BackupOrder.NewCopy(TOPIC, 1, Cluster.BROKERS, configs, Source.LAST_EPOCH, 0);
        return new QuorumCommand.BeginRestore(new BackupOrder.Begin("key", List.of(copy), false, false), "");
    }

    /** The command that makes the copied topic of this image writable. */
    QuorumCommand naming(int image) {
        Mirror mirror = images.get(image).mirrors().named(MIRROR);
        if (mirror != null) {
            return new QuorumCommand.OrderMirror(
                    new MirrorOrder.Step(MIRROR, mirror.version(), MirrorOrder.Kind.FORCE), "");
        }
        return new QuorumCommand.NameTopics(
                Map.of(partition.topicId(), (long) partition(image).leaderEpoch()), false, 1, "");
    }

    /** @param bootEvidence unchanged if the log is known to be unchanged */
    static QuorumCommand.RegisterBroker registration(
            int id,
            String incarnation,
            long previousEpoch,
            String bootEvidence,
            List<ReplicaReport> reports,
            DirectoryState directory) {
        return new QuorumCommand.RegisterBroker(
                CLUSTER,
                id,
                incarnation,
                List.of("directory-" + id),
                List.of(),
                "",
                previousEpoch,
                bootEvidence,
                true,
                MetadataLevel.OLDEST,
                MetadataLevel.LATEST,
                reports,
                directory);
    }

    /** The command that changes the topic's min ISR. */
    QuorumCommand minIsr(int value) {
        ConfigEdit edit = new ConfigEdit(ConfigEdit.Kind.SET, ClusterImage.MIN_ISR_KEY, String.valueOf(value));
        return new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(ConfigResource.topic(TOPIC), false, List.of(edit))), false, "");
    }

    private static BrokerRef ref(ClusterImage image, int id) {
        return new BrokerRef(id, image.broker(id).epoch());
    }

    private ClusterImage after(ClusterImage image, QuorumCommand command) {
        Decision decision = Controller.decide(image, command, CONTEXT);
        return decision.records().isEmpty() ? image : folded(image, decision);
    }

    /**
     * Numbers entries with gaps, as in a log that has other entries too. A registration gets the next multiple of
     * {@link #REGISTRATION}, and a change of the partition an index that follows from its partition epoch. So the same
     * events in another order lead to the same broker epochs and indexes.
     */
    private ClusterImage folded(ClusterImage image, Decision decision) {
        MetadataEntry entry = new MetadataEntry(image.tip(), 0, decision.cause(), decision.records(), decision.reply());
        ClusterImage next = image.apply(image.index() + 1, entry);
        long registrations = image.index() / REGISTRATION * REGISTRATION;
        if (decision.reply() instanceof QuorumReply.Registered) {
            return image.apply(registrations + REGISTRATION, entry);
        }
        PartitionState state = partition == null ? null : next.partition(partition);
        long index = state == null ? 0 : registrations + (long) CHANGE * state.partitionEpoch();
        return index <= next.index() ? next : image.apply(index, entry);
    }

    private int intern(ClusterImage image) {
        List<BrokerState> brokers = new ArrayList<>();
        Map<Integer, BrokerView> seen = new HashMap<>();
        for (int id = 1; id <= Cluster.BROKERS; id++) {
            BrokerState broker = image.broker(id);
            brokers.add(broker);
            seen.put(id, new BrokerView(id, broker.epoch(), broker.active()));
        }
        PartitionState state = canonical.computeIfAbsent(image.partition(partition), same -> same);
        int number = keys.of(new Key(image.index(), state, brokers));
        if (number == images.size()) {
            images.add(image);
            partitions.add(state);
            views.add(seen);
        }
        return number;
    }

    Decided decide(int image, QuorumCommand command) {
        Asked asked = new Asked(image, command);
        Decided known = decisions.get(asked);
        if (known == null) {
            ClusterImage before = images.get(image);
            Decision decision = Controller.decide(before, command, CONTEXT);
            int next = decision.records().isEmpty() ? image : intern(folded(before, decision));
            known = new Decided(next, decision.reply());
            decisions.put(asked, known);
        }
        return known;
    }

    PartitionState partition(int image) {
        return partitions.get(image);
    }

    BrokerState broker(int image, int id) {
        return keys.get(image).brokers().get(id - 1);
    }

    long index(int image) {
        return images.get(image).index();
    }

    int size() {
        return images.size();
    }

    /** The events by which a broker goes from one image, or none if that is -1, to another, in order. */
    List<ReplicaEvent> news(int from, int to, int broker) {
        List<ReplicaEvent> events = new ArrayList<>(2);
        PartitionState after = partitions.get(to);
        long index = index(to);
        if (from < 0 || partitions.get(from) != after) {
            events.add(new ReplicaEvent.MetadataChanged(after, views.get(to), index));
        } else if (after.leader() == broker
                && !keys.get(from).brokers().equals(keys.get(to).brokers())) {
            events.add(new ReplicaEvent.EligibilityChanged(views.get(to), index));
        }
        events.add(new ReplicaEvent.FeedReached(index));
        return events;
    }
}
