package io.tidemark.broker.api.admin;

import com.google.common.base.Ascii;
import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.net.Call;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.MonoClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Creates the repartition topics and changelogs of streams groups, with the rights and the quota of the client (Q1.3).
 * Every heartbeat of every member asks for the missing ones, so a name has one attempt at a time, and rests after a
 * failure (Q1.4). Thread-safe.
 */
public final class StreamsTopics {
    /** Bounds the memory. Further topics wait for a later heartbeat. */
    private static final int MOST_NAMES = 5_000;

    /** Bounds the work for one heartbeat, which holds a thread of the coordinator. */
    private static final int MOST_AT_ONCE = 500;

    private static final int TIMEOUT_MS = 30_000;
    private static final int LONGEST_REASON = 500;

    /** @param reason why it has failed; null while it is under way */
    private record Attempt(long untilMs, String reason) {}

    private final Supplier<ClusterImage> image;
    private final TopicConfigs rules;
    private final QuorumRequest quorum;
    private final MonoClock clock;
    private final Map<String, Attempt> attempts = new HashMap<>();

    public StreamsTopics(
            Supplier<ClusterImage> image,
            QuorumPort quorum,
            MetadataWaiter waiter,
            MonoClock clock,
            TopicConfigs rules) {
        this.rules = rules;
        this.image = image;
        this.quorum = new QuorumRequest(quorum, waiter);
        this.clock = clock;
    }

    /** Does not block. Returns the reasons why topics were not created, by name; each stays for {@code retryMs}. */
    public Map<String, String> create(Call call, Collection<CreatableTopic> topics, long retryMs) {
        Map<String, String> reasons = new TreeMap<>();
        for (CreatableTopic topic : topics) {
            if (!CreateTopicsHandler.mayCreate(call.rights(), topic.name())) {
                reasons.put(topic.name(), "the client needs CREATE on the topic or on the cluster");
            } else if (image.get().mirrors().reserves(topic.name())) {
                reasons.put(
                        topic.name(), "a mirror copies topics of this name; switch it, or create the topic yourself");
            }
        }
        if (!reasons.isEmpty()) {
            return reasons;
        }
        TopicChange<QuorumCommand.NewTopic> change = new TopicChange<>();
        claim(topics).forEach(topic -> add(topic, change));
        change.charge(call.allowance(), QuorumCommand.NewTopic::partitions);
        String client = QuorumRequest.requester(call);
        change.submit(quorum, TIMEOUT_MS, rows -> new QuorumCommand.CreateTopics(rows, false, client), outcomes -> {
            outcomes.forEach(one -> TopicAutoCreation.note(call.rights(), one.name(), one.error()));
            ended(outcomes, retryMs);
        });
        return failures(topics);
    }

    private void add(CreatableTopic topic, TopicChange<QuorumCommand.NewTopic> change) {
        Map<String, String> configs = CreateTopicsHandler.configs(topic);
        CreateTopicsHandler.Refusal refusal = fitsOneRequest(topic)
                ? CreateTopicsHandler.refusal(topic, configs, rules, image.get())
                : new CreateTopicsHandler.Refusal(
                        Errors.INVALID_PARTITIONS, "it must have 1 to " + TopicChange.MAX_PER_REQUEST + " partitions");
        if (refusal == null) {
            change.ask(topic.name(), TopicId.ZERO, CreateTopicsHandler.newTopic(topic, configs));
        } else {
            change.refuse(topic.name(), TopicId.ZERO, refusal.error(), refusal.message());
        }
    }

    private static boolean fitsOneRequest(CreatableTopic topic) {
        return topic.numPartitions() > 0 && topic.numPartitions() <= TopicChange.MAX_PER_REQUEST;
    }

    /** Returns the topics that the caller must try now. */
    private synchronized List<CreatableTopic> claim(Collection<CreatableTopic> topics) {
        long nowMs = clock.now().ms();
        attempts.values().removeIf(attempt -> attempt.untilMs() <= nowMs);
        List<CreatableTopic> claimed = new ArrayList<>();
        int room = TopicChange.MAX_PER_REQUEST;
        for (CreatableTopic topic : topics) {
            int partitions = fitsOneRequest(topic) ? topic.numPartitions() : 0;
            // The coordinator learns of a new topic later than this image.
            boolean due = !attempts.containsKey(topic.name()) && image.get().topic(topic.name()) == null;
            if (due && partitions <= room && claimed.size() < MOST_AT_ONCE && attempts.size() < MOST_NAMES) {
                attempts.put(topic.name(), new Attempt(nowMs + 2L * TIMEOUT_MS, null));
                claimed.add(topic);
                room -= partitions;
            }
        }
        return claimed;
    }

    private synchronized void ended(List<TopicChange.Outcome> outcomes, long retryMs) {
        for (TopicChange.Outcome outcome : outcomes) {
            if (outcome.error() == Errors.NONE || outcome.error() == Errors.TOPIC_ALREADY_EXISTS) {
                attempts.remove(outcome.name());
            } else {
                String reason = Ascii.truncate(outcome.error() + ": " + outcome.message(), LONGEST_REASON, "...");
                attempts.put(outcome.name(), new Attempt(clock.now().ms() + retryMs, reason));
            }
        }
    }

    private synchronized Map<String, String> failures(Collection<CreatableTopic> topics) {
        Map<String, String> reasons = new TreeMap<>();
        for (CreatableTopic topic : topics) {
            Attempt attempt = attempts.get(topic.name());
            if (attempt != null && attempt.reason() != null) {
                reasons.put(topic.name(), attempt.reason());
            }
        }
        return reasons;
    }
}
