package io.tidemark.common.client.groups;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.tidemark.common.client.NetworkBrokers;
import io.tidemark.common.client.groups.GroupReading.Group;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.node.MonoClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;

/**
 * Reads the offsets of all groups of a cluster, again and again. A group or broker that fails is reported, and the
 * others are read all the same. One that hangs delays only the first reading, and then belongs to the
 * {@link Stragglers}.
 *
 * <p>Kafka's admin client does not serve here. It pauses after each group of a broker before 3.0, retries a failing
 * group until its timeout, and hides the errors of a share group's partitions. Used by one thread.
 */
public final class GroupReader implements AutoCloseable {
    private static final int GROUPS_PER_REQUEST = 50;
    /**
     * A reading ends after so many attempts in a row that have read no group, and found no new group that may be slow.
     */
    private static final int FUTILE_ATTEMPTS = 3;
    /** Longer than the usual pause of a client before it connects again. */
    private static final long PAUSE_MS = 70;
    /** After so many timeouts of a broker in one reading, all its unread groups are left to {@link Stragglers}. */
    private static final int MOST_TIMEOUTS = 3;
    /**
     * A broker that takes this long to fail is left to {@link Stragglers} too: a connection has a timeout of its own.
     */
    private static final long SLOW_FAILURE_MS = 2_000;

    private static final int UNKNOWN = -1;

    /** @param broker the last known coordinator, or {@link #UNKNOWN} */
    private record Place(int broker, boolean share) {}

    private final NetworkBrokers brokers;
    private final NetworkBrokers aside;
    private final Stragglers stragglers;
    private final long timeoutMs;
    /** The groups that had offsets or could not be read. No list names a group that has no coordinator. */
    private final Map<String, Place> known = new TreeMap<>();

    private Map<Integer, Node> live = Map.of();

    /** @param properties those of a Kafka client; {@code request.timeout.ms} limits the wait for each answer */
    public GroupReader(Map<String, Object> properties) {
        timeoutMs = new AdminClientConfig(properties).getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG);
        brokers = new NetworkBrokers(this::address, properties);
        aside = new NetworkBrokers(this::address, properties);
        stragglers = new Stragglers(aside);
    }

    private CompletableFuture<Node> address(int broker) {
        return CompletableFuture.completedFuture(live.get(broker));
    }

    /** Takes over the groups and the hanging requests that a closed reader of the same cluster has seen. */
    public void takeOver(GroupReader former) {
        stragglers.takeOver(former.stragglers);
        known.putAll(former.known);
    }

    /**
     * Blocks. Throws KafkaException if a broker refuses the login.
     *
     * @param nodes the running brokers
     * @param stable true to get UNSTABLE_OFFSET_COMMIT for an offset that a transaction is about to change
     */
    public GroupReading read(Collection<Node> nodes, boolean stable) {
        live = Maps.uniqueIndex(nodes, Node::id);
        try {
            stragglers.keepOnly(live.keySet());
            stragglers.repeat();
            return new Reading(stable).run();
        } catch (KafkaException e) {
            // Their requests may never end now.
            stragglers.keepOnly(Set.of());
            throw e;
        }
    }

    @Override
    public void close() {
        brokers.close();
        aside.close();
    }

    /** The state of one reading. Each attempt asks for all that the earlier ones have not got. */
    private final class Reading {
        private final boolean stable;
        private final Map<String, Group> groups = new TreeMap<>();
        /** The last reason why each broker has not listed its groups, or why each group was not read. */
        private final Map<Integer, String> unlisted = new TreeMap<>();

        private final Map<String, String> unread = new TreeMap<>();
        private final Set<Integer> listed = new HashSet<>();
        /** The groups whose errors no repetition mends. */
        private final Set<String> refused = new HashSet<>();
        /** The groups of requests that have timed out. Each is asked for alone, to find the slow one. */
        private final Set<String> suspects = new HashSet<>();

        private final Map<Integer, ApiVersionsResponse> versions = new HashMap<>();
        private final Multiset<Integer> timeouts = HashMultiset.create();
        /** When each broker last answered, or got its first request after that. */
        private final Map<Integer, MonoTime> heard = new HashMap<>();

        private final List<CompletableFuture<?>> answers = new ArrayList<>();

        private boolean retry;

        Reading(boolean stable) {
            this.stable = stable;
        }

        GroupReading run() {
            for (int futile = 0; futile < FUTILE_ATTEMPTS; ) {
                int before = groups.size() + suspects.size();
                retry = false;
                live.keySet().stream()
                        .filter(broker -> !listed.contains(broker))
                        .forEach(this::list);
                awaitAnswers();
                locate();
                awaitAnswers();
                fetch();
                awaitAnswers();
                if (!retry) {
                    break;
                }
                futile = groups.size() + suspects.size() > before ? 0 : futile + 1;
                brokers.poll(PAUSE_MS);
            }
            groups.values().stream()
                    .filter(group -> group.offsets().isEmpty())
                    .forEach(group -> known.remove(group.id()));
            return new GroupReading(List.copyOf(groups.values()), problems());
        }

        private void list(int broker) {
            if (stragglers.has(broker, broker)) {
                unlisted.putIfAbsent(broker, silence());
                return;
            }
            var request = new ListGroupsRequest.Builder(new ListGroupsRequestData());
            MonoTime began = MonoClock.SYSTEM.now();
            BiConsumer<String, Boolean> failed = (reason, timedOut) -> {
                versions.remove(broker);
                unlisted.put(broker, reason);
                if (timedOut || MonoClock.SYSTEM.now().since(began) >= SLOW_FAILURE_MS) {
                    stragglers.add(broker, broker, request);
                }
            };
            ask(
                    broker,
                    new ApiVersionsRequest.Builder(),
                    answer -> versions.put(broker, (ApiVersionsResponse) answer),
                    failed);
            ask(broker, request, answer -> note(broker, (ListGroupsResponse) answer), failed);
        }

        /** A broker that loads some of its groups may list the others, together with an error. */
        private void note(int broker, ListGroupsResponse list) {
            list.data()
                    .groups()
                    .forEach(group -> known.put(
                            group.groupId(), new Place(broker, GroupType.parse(group.groupType()) == GroupType.SHARE)));
            ApiException error = Errors.forCode(list.data().errorCode()).exception();
            if (error == null) {
                listed.add(broker);
                unlisted.remove(broker);
            } else {
                unlisted.put(broker, words(error));
                retry |= error instanceof RetriableException;
            }
        }

        private Map<String, Place> wanted() {
            return new TreeMap<>(Maps.filterKeys(known, id -> !groups.containsKey(id) && !refused.contains(id)));
        }

        /** Looks up the coordinator of each group whose last one is not there, or has given it away. */
        private void locate() {
            versions.keySet().stream()
                    .filter(broker -> !timeouts.contains(broker))
                    .findFirst()
                    .ifPresent(asked -> wanted().forEach((id, place) -> {
                        if (!versions.containsKey(place.broker())) {
                            ask(
                                    asked,
                                    new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
                                            .setKeyType(FindCoordinatorRequest.CoordinatorType.GROUP.id())
                                            .setCoordinatorKeys(List.of(id))),
                                    answer -> located(id, place, (FindCoordinatorResponse) answer),
                                    (reason, timedOut) -> unread.put(id, reason));
                        }
                    }));
        }

        private void located(String id, Place place, FindCoordinatorResponse answer) {
            var coordinator = answer.coordinators().get(0);
            ApiException error = Errors.forCode(coordinator.errorCode()).exception();
            known.put(id, new Place(error == null ? coordinator.nodeId() : UNKNOWN, place.share()));
            if (error != null) {
                failed(id, error);
            }
        }

        private void fetch() {
            Map<Place, List<String>> together = new HashMap<>();
            wanted().forEach((id, place) -> {
                int broker = place.broker();
                ApiVersionsResponse offered = versions.get(broker);
                if (offered == null) {
                    unread.putIfAbsent(id, unlisted.getOrDefault(broker, "the coordinator is not running"));
                } else if (place.share() && offered.apiVersion(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS.id) == null) {
                    unread.put(id, "broker " + broker + " does not tell the offsets of share groups; upgrade it");
                } else if (stragglers.has(broker, id) || timeouts.count(broker) >= MOST_TIMEOUTS) {
                    setAside(broker, request(List.of(id), place));
                } else if (suspects.contains(id) || !takesSeveralGroups(offered)) {
                    fetch(broker, request(List.of(id), place));
                } else {
                    together.computeIfAbsent(place, first -> new ArrayList<>()).add(id);
                }
            });
            together.forEach((place, all) -> Lists.partition(all, GROUPS_PER_REQUEST)
                    .forEach(some -> fetch(place.broker(), request(some, place))));
        }

        private static boolean takesSeveralGroups(ApiVersionsResponse offered) {
            return offered.apiVersion(ApiKeys.OFFSET_FETCH.id).maxVersion() >= OffsetFetchRequest.BATCH_MIN_VERSION;
        }

        private OffsetRequest request(List<String> ids, Place place) {
            return new OffsetRequest(ids, place.share(), stable);
        }

        private void fetch(int broker, OffsetRequest request) {
            ask(
                    broker,
                    request.builder(),
                    answer -> request.groups().forEach(id -> fetched(id, request.share(), answer)),
                    (reason, timedOut) -> {
                        request.groups().forEach(id -> unread.put(id, reason));
                        if (timedOut && request.groups().size() == 1) {
                            setAside(broker, request);
                        } else if (timedOut) {
                            suspects.addAll(request.groups());
                        }
                    });
        }

        private void setAside(int broker, OffsetRequest ofOneGroup) {
            String id = ofOneGroup.groups().get(0);
            stragglers.add(broker, id, ofOneGroup.builder());
            unread.put(id, silence());
        }

        private void fetched(String id, boolean share, AbstractResponse answer) {
            try {
                groups.put(id, new Group(id, share, OffsetRequest.offsetsIn(answer, id)));
                unread.remove(id);
            } catch (ApiException error) {
                if (error instanceof NotCoordinatorException || error instanceof CoordinatorNotAvailableException) {
                    known.put(id, new Place(UNKNOWN, share));
                }
                failed(id, error);
            }
        }

        private void failed(String id, ApiException error) {
            unread.put(id, words(error));
            if (error instanceof RetriableException) {
                retry = true;
            } else {
                refused.add(id);
            }
        }

        /**
         * A timeout fails all requests of a connection. {@code failed} gets true only for the one that the broker was
         * working on, and only if that one had most of the time for itself.
         */
        private void ask(
                int broker,
                AbstractRequest.Builder<?> request,
                Consumer<AbstractResponse> answered,
                BiConsumer<String, Boolean> failed) {
            heard.put(broker, MonoClock.SYSTEM.now());
            answers.add(brokers.send(broker, request).handle((answer, failure) -> {
                MonoTime now = MonoClock.SYSTEM.now();
                long silentMs = now.since(heard.put(broker, now));
                if (failure == null) {
                    answered.accept(answer);
                } else {
                    boolean timedOut = silentMs >= timeoutMs / 2;
                    timeouts.add(broker, timedOut ? 1 : 0);
                    retry = true;
                    failed.accept(timedOut ? silence() : failure.getMessage(), timedOut);
                }
                return null;
            }));
        }

        private void awaitAnswers() {
            for (CompletableFuture<?> answer : answers) {
                while (!answer.isDone()) {
                    brokers.poll(timeoutMs);
                }
                answer.join();
            }
            answers.clear();
        }

        private String silence() {
            return "no answer in time (request.timeout.ms=" + timeoutMs + "); check the broker and the network";
        }

        private static String words(ApiException error) {
            return error instanceof AuthorizationException
                    ? "the user needs Describe there, on the cluster and on the groups"
                    : Errors.forException(error).message();
        }

        /** Returns one line for all groups with the same reason. */
        private List<String> problems() {
            List<String> lines = new ArrayList<>();
            unlisted.forEach((broker, reason) -> lines.add("groups of broker " + broker + ": " + reason));
            MirrorStatus.ofGroups(unread).forEach(line -> lines.add("offsets of " + line));
            return lines;
        }
    }
}
