package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.core.share.Acknowledgement;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The entry point to the share partitions (queues) that this broker leads. It passes a session's fetches and
 * acknowledgements to the {@link ShareHost} of the group and partition, which it creates on demand. May be called on
 * any thread, unless a method says otherwise; callbacks run once, on the loop of the partition.
 */
public final class Queues {
    private final ShareContext context;
    private final ShareStates states;
    private final GroupConfigs configs;
    private final ShareCounts counts = new ShareCounts();

    /** The hosts of each loop, by group. Each map is used on its loop only. */
    private final List<Map<String, Map<PartitionId, ShareHost>>> hosts = new ArrayList<>();

    private volatile boolean used;
    /** The configurations of the last image, compared by identity. Used by {@link #published} only. */
    private Object lastConfigs;

    public Queues(ShareContext context, ShareStates states, GroupConfigs configs) {
        this.context = context;
        this.states = states;
        this.configs = configs;
        context.partitions().loops().forEach(loop -> hosts.add(new HashMap<>()));
    }

    public ShareContext context() {
        return context;
    }

    public ShareCounts counts() {
        return counts;
    }

    /** False if this broker has run no share partition since it started. */
    public boolean used() {
        return used;
    }

    public int lockMs(String group) {
        return QueueSettings.of(configs.of(group), context.settings()).limits().lockMs();
    }

    /** Acquires records for the slot. If it gets neither records nor an error, it is called when that may change. */
    public void take(MemberSlot slot, MemberSlot.Order order, Consumer<MemberSlot.Served> then) {
        String group = slot.owner().group();
        visit(group, slot.partition(), found -> {
            if (slot.owner().isOver()) {
                then.accept(MemberSlot.Served.NOTHING);
            } else if (slot.takeDismissal() || found == null && !leads(slot.partition())) {
                then.accept(MemberSlot.Served.refused(ErrorCode.NOT_LEADER_OR_FOLLOWER));
            } else if (found != null && !order.alone() && slot.passesOver(hostOf(slot.partition()))) {
                found.pass(slot);
                then.accept(MemberSlot.Served.NOTHING);
            } else {
                (found != null ? found : open(group, slot.partition())).take(slot, order, then);
            }
        });
    }

    /** Gives up the slot's place in the line. */
    public void pass(MemberSlot slot) {
        ifHosted(slot, host -> host.pass(slot));
    }

    /** Removes the slot for good. Its member keeps the records that it holds. */
    public void leave(MemberSlot slot) {
        ifHosted(slot, host -> host.leave(slot.owner()));
    }

    /** Removes all slots of a session that is over, and perhaps gives back its member's records (Q4.11). */
    public void leave(MemberSlot.Owner session) {
        for (PartitionLoop loop : context.partitions().loops()) {
            loop.post(() -> inSlices(loop, ofGroup(loop, session.group()).values(), host -> host.leave(session)));
        }
    }

    /** @param then receives the error, and a message or null */
    public void acknowledge(
            MemberSlot.Owner session,
            PartitionId partition,
            List<Acknowledgement> verdicts,
            BiConsumer<ErrorCode, String> then) {
        visit(session.group(), partition, host -> {
            if (host != null && host.isLoaded()) {
                host.acknowledge(session.member(), verdicts, then);
            } else if (leads(partition)) {
                then.accept(ErrorCode.INVALID_RECORD_STATE, "this leader has handed out no records to the member");
            } else {
                then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER, null);
            }
        });
    }

    /**
     * Has the pending dead letters of a group written, whether it has members or not (Q6.7).
     *
     * @param led the partition in an image in which this broker leads it
     * @param start the stored start offset of the group
     * @param notReady runs instead if the partition does not lead in that epoch yet
     */
    void takeUpLetters(String group, PartitionState led, long start, Runnable notReady) {
        PartitionId id = led.id();
        visit(group, id, found -> {
            PartitionHost partition = hostOf(id);
            if (!leads(id) || partition.state().leaderEpoch() < led.leaderEpoch()) {
                notReady.run();
            } else if (start < partition.replica().logEnd()) {
                (found != null ? found : open(group, id)).takeUpLetters();
            }
        });
    }

    /** Called with each image after the configurations of groups have followed it, on one thread. */
    public void published(ClusterImage image) {
        if (used && image.configs() != lastConfigs) {
            for (PartitionLoop loop : context.partitions().loops()) {
                loop.post(() -> inSlices(
                        loop,
                        hosts.get(loop.index()).values().stream()
                                .flatMap(group -> group.values().stream())
                                .toList(),
                        ShareHost::look));
            }
        }
        lastConfigs = image.configs();
    }

    /** Returns the share partitions of some partitions of a loop. Called on that loop only. */
    public List<QueueView> views(PartitionLoop loop, Predicate<PartitionId> wanted) {
        return hosts.get(loop.index()).values().stream()
                .flatMap(group -> group.entrySet().stream())
                .filter(host -> wanted.test(host.getKey()))
                .map(host -> host.getValue().view())
                .toList();
    }

    /** Returns the share partitions of one group on a loop. Called on that loop only. */
    public List<QueueView> viewsOfGroup(PartitionLoop loop, String group) {
        return ofGroup(loop, group).values().stream().map(ShareHost::view).toList();
    }

    private static void inSlices(PartitionLoop loop, Collection<ShareHost> some, Consumer<ShareHost> work) {
        List.copyOf(some).forEach(host -> loop.slices().execute(() -> work.accept(host)));
    }

    private void ifHosted(MemberSlot slot, Consumer<ShareHost> work) {
        visit(
                slot.owner().group(),
                slot.partition(),
                host -> Optional.ofNullable(host).ifPresent(work));
    }

    /** Runs {@code work} on the partition's loop, with null if the group has no host there. */
    private void visit(String group, PartitionId partition, Consumer<ShareHost> work) {
        PartitionLoop loop = context.partitions().loopOf(partition);
        loop.execute(() -> work.accept(ofGroup(loop, group).get(partition)));
    }

    private Map<PartitionId, ShareHost> ofGroup(PartitionLoop loop, String group) {
        return hosts.get(loop.index()).getOrDefault(group, Map.of());
    }

    private PartitionHost hostOf(PartitionId id) {
        return context.partitions().loopOf(id).host(id);
    }

    private boolean leads(PartitionId id) {
        PartitionHost partition = hostOf(id);
        return partition != null
                && !partition.failed()
                && partition.state() != null
                && partition.state().leader() == context.brokerId();
    }

    private ShareHost open(String group, PartitionId id) {
        used = true;
        PartitionLoop loop = context.partitions().loopOf(id);
        PartitionHost partition = loop.host(id);
        Map<PartitionId, ShareHost> ofGroup = hosts.get(loop.index()).computeIfAbsent(group, first -> new HashMap<>());
        SharePlace place = new SharePlace(
                context, states, configs, loop, partition, partition.state().leaderEpoch(), StateKey.of(group, id));
        ShareHost host = new ShareHost(place, counts, () -> {
            ofGroup.remove(id);
            if (ofGroup.isEmpty()) {
                hosts.get(loop.index()).remove(group);
            }
        });
        ofGroup.put(id, host);
        host.start();
        return host;
    }
}
