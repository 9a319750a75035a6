package io.tidemark.tool.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.common.client.NetworkBrokers;
import io.tidemark.common.json.Mappers;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.WatchPage;
import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.Threads;
import io.tidemark.tool.watch.judge.Absence;
import io.tidemark.tool.watch.judge.Evidence;
import io.tidemark.tool.watch.judge.Seen;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks each broker for its sightings ten times a second, on a thread of its own. A killed broker thus takes little with it,
 * and the polls show when a broker was silent.
 */
final class Polls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Polls.class);
    private static final long EVERY_MS = 100;
    private static final long LOOK_UP_EVERY_MS = 2_000;
    private static final int ANSWER_MS = 5_000;

    /** A broker ends the watch if no poll has come for this long. */
    private static final long LEASE_MS = 60_000;

    /** These bound the heap of the watching process to about 200 MB. */
    private static final int MOST_SIGHTINGS = 500_000;

    private static final long MOST_REFUSED_BYTES = 32 << 20;

    private record Sent(long atMs, boolean last, CompletableFuture<AbstractResponse> answer) {}

    private final Admin admin;
    private final String resource;
    private final NetworkBrokers brokers;
    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
    private final Thread thread = Threads.daemon("watch").newThread(this::run);
    private final ObjectMapper json = sharingNames();

    // Used by the thread only.
    private final Map<Integer, Sent> sent = new HashMap<>();
    private final Map<Integer, Long> dueMs = new HashMap<>();
    private final Set<Integer> ended = new HashSet<>();

    // Guarded by this object.
    private final Map<Integer, Contact> contacts = new TreeMap<>();
    private final List<Seen<?>> seen = new ArrayList<>();
    private long refusedBytes;
    private Long fullSinceMs;

    private volatile KafkaException failure;
    private volatile long closingSinceMs = Long.MAX_VALUE;

    Polls(Admin admin, Map<String, Object> settings, Collection<Node> running, WatchedTopics topics) {
        this.admin = admin;
        this.resource = OwnResource.WATCH + "?id=" + UUID.randomUUID() + "&lease=" + LEASE_MS + "&topics="
                + URLEncoder.encode(topics.expression(), UTF_8) + "&except="
                + URLEncoder.encode(topics.except(), UTF_8);
        running.forEach(node -> nodes.put(node.id(), node));
        Map<String, Object> quick = new HashMap<>(settings);
        quick.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, ANSWER_MS);
        quick.put(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG, EVERY_MS / 2);
        quick.put(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, EVERY_MS / 2);
        this.brokers = new NetworkBrokers(id -> CompletableFuture.completedFuture(nodes.get(id)), quick);
        thread.start();
    }

    /** Each sighting repeats a few names, which would take most of its memory. */
    private static ObjectMapper sharingNames() {
        Interner<String> names = Interners.newStrongInterner();
        return Mappers.lenient()
                .copy()
                .registerModule(new SimpleModule().addDeserializer(String.class, new StringDeserializer() {
                    @Override
                    public String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                        return names.intern(super.deserialize(parser, context));
                    }
                }));
    }

    private void run() {
        try (brokers) {
            long lookUpMs = System.currentTimeMillis() + LOOK_UP_EVERY_MS;
            while (!ended.containsAll(nodes.keySet()) && System.currentTimeMillis() - closingSinceMs < 2 * ANSWER_MS) {
                if (System.currentTimeMillis() > lookUpMs) {
                    lookUpMs = System.currentTimeMillis() + LOOK_UP_EVERY_MS;
                    admin.describeCluster().nodes().thenApply(all -> {
                        all.forEach(node -> nodes.put(node.id(), node));
                        return all;
                    });
                }
                nodes.keySet().forEach(this::send);
                poll();
                for (int broker : List.copyOf(sent.keySet())) {
                    if (sent.get(broker).answer().isDone()) {
                        receive(broker, sent.remove(broker));
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            failure = e instanceof KafkaException known ? known : new KafkaException("the watch has failed: " + e, e);
        }
    }

    /** The login has worked before. A broker that refuses it now, as with an expired certificate, counts as silent. */
    private void poll() {
        try {
            brokers.poll(EVERY_MS / 4);
        } catch (AuthenticationException e) {
            LOG.debug("a broker refuses the login of the watch", e);
        }
    }

    private void send(int broker) {
        long nowMs = System.currentTimeMillis();
        if (sent.containsKey(broker) || ended.contains(broker) || nowMs < dueMs.getOrDefault(broker, 0L)) {
            return;
        }
        boolean last = nowMs >= closingSinceMs;
        var asked = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(resource + contact(broker).position() + (last ? "&end=true" : ""));
        var request = new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(List.of(asked)));
        sent.put(
                broker,
                new Sent(nowMs, last, brokers.send(broker, request).orTimeout(2 * ANSWER_MS, TimeUnit.MILLISECONDS)));
    }

    private synchronized Contact contact(int broker) {
        return contacts.computeIfAbsent(broker, Contact::new);
    }

    private void receive(int broker, Sent poll) throws IOException {
        long nowMs = System.currentTimeMillis();
        dueMs.put(broker, nowMs + EVERY_MS);
        WatchPage page = poll.answer().isCompletedExceptionally()
                ? null
                : page(broker, poll.answer().join());
        if (poll.last() && (page == null || !page.more())) {
            ended.add(broker);
        }
        synchronized (this) {
            if (page == null) {
                contact(broker).failed(poll.atMs(), nowMs);
                return;
            }
            contact(broker).answered(page, nowMs).forEach(this::keep);
        }
        if (page.more()) {
            dueMs.put(broker, 0L);
        }
    }

    /** Returns null if the broker cannot answer now, as while it shuts down. */
    private WatchPage page(int broker, AbstractResponse response) throws IOException {
        var result = ((DescribeConfigsResponse) response).data().results().getFirst();
        Errors error = Errors.forCode(result.errorCode());
        return switch (error) {
            case NONE ->
                json.readValue(
                        result.configs().stream()
                                .map(DescribeConfigsResourceResult::value)
                                .collect(Collectors.joining()),
                        WatchPage.class);
            case INVALID_TOPIC_EXCEPTION, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION ->
                throw new KafkaException(
                        "broker " + broker + " cannot watch an application; upgrade it to Tidemark 0.6");
            case CLUSTER_AUTHORIZATION_FAILED, INVALID_REQUEST -> throw error.exception(result.errorMessage());
            default -> null;
        };
    }

    private void keep(Seen<?> one) {
        if (seen.size() >= MOST_SIGHTINGS && !(one.what() instanceof Sighting.Leads)) {
            fullSinceMs = fullSinceMs == null ? one.atMs() : fullSinceMs;
        } else if (one.what() instanceof Sighting.Write write && write.refused() != null) {
            refusedBytes += write.refused().length;
            seen.add(
                    refusedBytes > MOST_REFUSED_BYTES
                            ? new Seen<>(one.broker(), one.atMs(), write.withoutContent())
                            : one);
        } else {
            seen.add(one);
        }
    }

    /** Returns the brokers that have not begun to watch. */
    synchronized List<Integer> missing() {
        check();
        return nodes.keySet().stream()
                .filter(broker -> !contact(broker).hasAnswered())
                .sorted()
                .toList();
    }

    /** Throws KafkaException if the polls have ended with an error. */
    Evidence evidence() {
        check();
        long nowMs = Math.min(System.currentTimeMillis(), closingSinceMs);
        List<Seen<?>> all = new ArrayList<>();
        List<Absence> absences = new ArrayList<>();
        synchronized (this) {
            all.addAll(seen);
            contacts.forEach((broker, contact) -> {
                absences.addAll(contact.absences(nowMs));
                if (fullSinceMs != null) {
                    all.add(new Seen<>(broker, nowMs, new Sighting.Missed(Math.max(0, nowMs - fullSinceMs))));
                }
            });
        }
        return new Evidence(all, absences, nowMs);
    }

    private void check() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Fetches the last sightings, and ends the watch on each broker that answers. */
    @Override
    public void close() {
        closingSinceMs = Math.min(closingSinceMs, System.currentTimeMillis());
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
