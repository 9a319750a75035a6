package io.tidemark.broker.coordinator.share;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.partition.EarliestTimer;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.LocalChanges;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.KafkaIds;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;

/**
 * Finds the share partitions whose dead letters an earlier leader may have left unwritten (Q6.7). A group without
 * members fetches nothing, so nothing else would load them. For each partition that this broker begins to lead, it asks
 * the coordinators which of the groups with a topic for dead letters have a state there, one group at a time.
 */
public final class LetterSearch {
    private static final int ROWS_PER_REQUEST = 256;
    private static final long RETRY_MS = 1_000;

    private final ShareContext context;
    private final ShareStates states;
    private final GroupConfigs configs;
    private final Queues queues;
    private final PartitionLoop loop;
    private final EarliestTimer retry;

    // Used on the thread that publishes the metadata only.
    private ClusterImage last = ClusterImage.EMPTY;
    private Set<String> groups = Set.of();

    // The partitions to ask about, by group. Used on the loop only.
    private final SetMultimap<String, PartitionId> due = LinkedHashMultimap.create();
    private final SetMultimap<String, PartitionId> failed = LinkedHashMultimap.create();
    /** The number of unanswered requests. */
    private int underWay;

    public LetterSearch(Queues queues, ShareStates states, GroupConfigs configs) {
        this.context = queues.context();
        this.states = states;
        this.configs = configs;
        this.queues = queues;
        this.loop = context.partitions().loop(0);
        this.retry = new EarliestTimer(loop, () -> {
            due.putAll(failed);
            failed.clear();
            proceed();
        });
    }

    /** Called with each image after the configurations of groups have followed it, on one thread. */
    public void published(ClusterImage image) {
        Set<String> known = groups;
        groups = image.configs() == last.configs() ? known : groupsWithLetters(image);
        if (!groups.isEmpty() && ShareStates.existIn(image)) {
            List<PartitionId> inNewEpoch = inNewEpoch(last, image);
            for (String group : groups) {
                Collection<PartitionId> partitions =
                        known.contains(group) ? inNewEpoch : image.partitionsOf(context.brokerId());
                if (!partitions.isEmpty()) {
                    loop.post(() -> loop.slices().execute(() -> {
                        due.putAll(group, partitions);
                        proceed();
                    }));
                }
            }
        }
        last = image;
    }

    private Set<String> groupsWithLetters(ClusterImage image) {
        return image.configs().keySet().stream()
                .filter(resource -> resource.type() == ConfigResource.Type.GROUP)
                .map(ConfigResource::name)
                .filter(group -> QueueSettings.of(configs.of(group), context.settings())
                        .limits()
                        .deadLetters())
                .collect(Collectors.toSet());
    }

    /** A restore of a topic begins a leader epoch too. */
    private List<PartitionId> inNewEpoch(ClusterImage before, ClusterImage after) {
        return LocalChanges.between(before, after, context.brokerId()).changed().stream()
                .filter(state -> before.partition(state.id()) == null
                        || before.partition(state.id()).leaderEpoch() != state.leaderEpoch())
                .map(PartitionState::id)
                .toList();
    }

    /** Asks about the partitions of the next group, as far as this broker leads them. */
    private void proceed() {
        if (underWay > 0 || due.isEmpty()) {
            return;
        }
        String group = due.keySet().iterator().next();
        ClusterImage image = context.image().get();
        Map<Integer, List<StateKey>> byCoordinator = due.removeAll(group).stream()
                .filter(id ->
                        image.topic(id.topicId()) != null && image.partition(id).leader() == context.brokerId())
                .map(id -> StateKey.of(group, id))
                .collect(Collectors.groupingBy(states::coordinatorOf));
        byCoordinator
                .values()
                .forEach(keys -> Lists.partition(keys, ROWS_PER_REQUEST).forEach(some -> ask(some, image)));
        loop.slices().next(this::proceed);
    }

    private void ask(List<StateKey> keys, ClusterImage image) {
        underWay++;
        states.ask(loop, SharePeers.Lane.ADMINISTRATION, keys.get(0), StateKey.summary(keys), outcome -> {
            Map<PartitionId, Long> starts = startsIn(outcome);
            for (StateKey key : keys) {
                Long start = starts.get(key.id());
                if (start == null) {
                    repeat(key);
                } else if (start >= 0) {
                    queues.takeUpLetters(
                            key.group(), image.partition(key.id()), start, () -> loop.post(() -> repeat(key)));
                }
            }
            underWay--;
            loop.slices().next(this::proceed);
        });
    }

    /** Returns the start offset of each row without an error; it is negative if the group has none. */
    private static Map<PartitionId, Long> startsIn(PeerOutcome outcome) {
        Map<PartitionId, Long> starts = new HashMap<>();
        if (outcome.response() instanceof ReadShareGroupStateSummaryResponse response) {
            response.data()
                    .results()
                    .forEach(topic -> topic.partitions().stream()
                            .filter(row -> row.errorCode() == Errors.NONE.code())
                            .forEach(row -> starts.put(
                                    new PartitionId(KafkaIds.topicId(topic.topicId()), row.partition()),
                                    row.startOffset())));
        }
        return starts;
    }

    private void repeat(StateKey key) {
        failed.put(key.group(), key.id());
        retry.noLaterThan(loop.now().ms() + RETRY_MS);
    }
}
