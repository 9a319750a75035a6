package io.tidemark.tool.watch;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.NetworkBrokers;
import io.tidemark.common.client.NotYet;
import io.tidemark.common.client.Retry;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.node.MonoClock;
import io.tidemark.tool.watch.judge.Contents;
import io.tidemark.tool.watch.judge.Evidence;
import io.tidemark.tool.watch.judge.Judge;
import io.tidemark.tool.watch.judge.Scene;
import io.tidemark.tool.watch.judge.WatchReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Watches the clients and groups of some topics, from its creation until its report. It writes nothing to the cluster. Calls
 * block, and throw KafkaException if the cluster refuses them or does not answer.
 */
public final class Watcher implements AutoCloseable {
    private static final int PATIENCE_MS = 30_000;
    private static final Retry.Pause PAUSE = _ -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(50));

    private final Map<String, Object> settings;
    private final WatchedTopics topics;
    private final RecordId id;
    private final Admin admin;
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private Polls polls;
    private int turn;

    /**
     * Returns when all running brokers watch.
     *
     * @param client the addresses and the login
     */
    public Watcher(Map<String, Object> client, WatchedTopics topics, RecordId id) {
        this.settings = new HashMap<>(client);
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, "tidemark-watch");
        settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, PATIENCE_MS / 3);
        settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, PATIENCE_MS);
        this.topics = topics;
        this.id = id;
        this.admin = Admin.create(settings);
        try {
            ends.putAll(withLeaders(this::logEnds));
            polls = new Polls(admin, settings, nodes(), topics);
            retried(() -> {
                NotYet.expect(polls.missing().isEmpty(), "the brokers " + polls.missing() + " do not answer the watch");
                return polls;
            });
        } catch (KafkaException e) {
            close();
            throw e;
        }
    }

    private Map<TopicPartition, Long> logEnds(Leaders leaders) {
        List<TopicPartition> led = new ArrayList<>();
        leaders.layout()
                .forEach((topic, layout) -> IntStream.range(0, layout.leaders().size())
                        .filter(number -> topics.test(topic) && layout.leaders().get(number) >= 0)
                        .forEach(number -> led.add(new TopicPartition(topic, number))));
        return leaders.logEnds(led);
    }

    /** Returns the leader of the partition to which clients have written most; empty before the first write. */
    public Optional<Integer> busiestLeader() {
        return polls.evidence()
                .busiest()
                .map(place -> withLeaders(leaders -> {
                    TopicLayout layout = leaders.layout().get(place.topic());
                    return layout == null
                                    || place.partition() >= layout.leaders().size()
                            ? -1
                            : layout.leaders().get(place.partition());
                }));
    }

    /** Returns the clients that have written or read so far. */
    public Set<String> clients() {
        return polls.evidence().clients();
    }

    public boolean hasSeenWrites() {
        return !polls.evidence().written().isEmpty();
    }

    /** See {@link Judge#unrecovered}. */
    public List<String> unrecovered(Scene scene) {
        return new Judge(polls.evidence(), Contents.UNREAD, scene).unrecovered();
    }

    /** Ends the watch, reads back what was written meanwhile, and judges it. */
    public WatchReport report(Scene scene) {
        polls.close();
        Evidence evidence = polls.evidence();
        Contents contents = withLeaders(new LogReading(evidence, ends, id)::read);
        return new Judge(evidence, contents, scene).report(topics.expression());
    }

    private List<Node> nodes() {
        try {
            return List.copyOf(
                    Uninterruptibles.getUninterruptibly(admin.describeCluster().nodes()));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e.getCause());
        }
    }

    /** Repeats the work with new leaders while it throws RetriableException. */
    private <T> T withLeaders(Function<Leaders, T> work) {
        try (NetworkBrokers brokers = new NetworkBrokers(admin, settings)) {
            return retried(() -> {
                List<Node> nodes = nodes();
                NotYet.expect(!nodes.isEmpty(), "the cluster has no active broker");
                var answer = brokers.send(nodes.get(turn++ % nodes.size()).id(), MetadataRequest.Builder.allTopics());
                return work.apply(
                        new Leaders(brokers, TopicLayout.of((MetadataResponse) Leaders.await(brokers, answer))));
            });
        }
    }

    private static <T> T retried(Retry.Attempt<T> attempt) {
        try {
            return Retry.afterFirstFailure(() -> MonoClock.SYSTEM.now().ms(), PATIENCE_MS, PAUSE)
                    .get(RetriableException.class, attempt);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (polls != null) {
            polls.close();
        }
        admin.close(Duration.ZERO);
    }
}
