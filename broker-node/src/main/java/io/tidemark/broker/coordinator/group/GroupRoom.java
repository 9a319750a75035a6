package io.tidemark.broker.coordinator.group;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.partition.ClientHeap;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.Cut;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the groups, offsets and members of this broker within their limits (B41, B42, B46). A request is judged before the
 * coordinator sees it, and only by what it adds. A load is never refused. Thread-safe.
 */
public final class GroupRoom {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRoom.class);
    private static final List<ClientLimit> LIMITS =
            List.of(ClientLimit.GROUPS, ClientLimit.OFFSETS, ClientLimit.MEMBERS);

    /** A group that holds more than one part in so many of a limit has filled it, and gets nothing of the reserve. */
    private static final int LARGE_GROUP = 10;

    private final int brokerId;
    private final long heapMegabytes;
    private final ClientHeap heap;
    private final MonoClock clock;
    private final RestingGroups resting;
    private final RateLimiter complaints = RateLimiter.create(1.0 / 60);

    /** Has an entry for each partition that this broker leads. */
    private final Map<Integer, GroupLedger> ledgers = new ConcurrentHashMap<>();

    /** Requests for different partitions must not take the same room. */
    private final Object admissions = new Object();

    private volatile int partitions;
    private volatile long replicas;

    GroupRoom(int brokerId, long heapMegabytes, ClientHeap heap, MonoClock clock, RestingGroups resting) {
        this.brokerId = brokerId;
        this.heapMegabytes = heapMegabytes;
        this.heap = heap;
        this.clock = clock;
        this.resting = resting;
    }

    /** Receives the number of partitions of {@code __consumer_offsets}, and of their replicas on this broker. */
    void follow(int partitionCount, long ownReplicas) {
        partitions = partitionCount;
        replicas = ownReplicas;
    }

    void leads(int partition, boolean leads) {
        if (leads) {
            ledgers.put(partition, new GroupLedger());
        } else {
            ledgers.remove(partition);
        }
    }

    /** Returns the empty ledger for a load. That of an earlier load no longer counts. */
    GroupLedger load(int partition) {
        GroupLedger ledger = new GroupLedger();
        ledgers.replace(partition, ledger);
        return ledger;
    }

    Optional<GroupLedger> ledger(int partition) {
        return Optional.ofNullable(ledgers.get(partition));
    }

    /** Empty while the coordinator itself refuses the requests of that group. */
    private Optional<GroupLedger> loadedLedger(String group) {
        int count = partitions;
        return count == 0
                ? Optional.empty()
                : ledger(Cut.partitionOf(group, count)).filter(ledger -> ledger.loaded);
    }

    /** Returns the groups that have had neither a member nor a record since that wall time. A queue never rests. */
    public Set<String> restingSince(long wallMs) {
        long nowMs = clock.now().ms();
        return ledgers.values().stream()
                .filter(ledger -> ledger.loaded)
                .flatMap(ledger -> ledger.resting(wallMs, nowMs).stream())
                .map(GroupLedger.Resting::id)
                .collect(Collectors.toSet());
    }

    /** Makes room for a request. Returns the error for its client if there is none. */
    public Optional<ApiException> admit(GroupDemand demand) {
        GroupLedger ledger =
                demand.items.isEmpty() ? null : loadedLedger(demand.group).orElse(null);
        if (ledger == null) {
            return Optional.empty();
        }
        long nowMs = clock.now().ms();
        ClientLimit reached = null;
        ClientLimit refusing = null;
        synchronized (admissions) {
            ledger.sweep(nowMs);
            long bytes = 0;
            for (ClientLimit limit : LIMITS) {
                long growth = growth(ledger, demand, limit);
                bytes += growth * limit.bytes();
                if (growth > 0 && refusing == null && used(limit) + growth > allowed(limit)) {
                    reached = limit;
                    refusing = fitsReserve(ledger, demand.group, limit, growth) ? null : limit;
                }
            }
            if (refusing == null && bytes > 0 && !fitsHeap(ledger, demand, bytes)) {
                return Optional.of(refusal(demand, heap.now().describe()));
            }
            if (refusing == null && !ledger.claim(demand, nowMs)) {
                return Optional.of(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
            }
        }
        boolean roomComes = reached != null && makeRoom(reached, ledger, demand, nowMs);
        if (refusing == null) {
            return Optional.empty();
        }
        return Optional.of(
                roomComes ? Errors.COORDINATOR_LOAD_IN_PROGRESS.exception() : refusal(demand, describe(refusing)));
    }

    /**
     * B46. No resting group is deleted for the shared budget: producers that fill it expire by themselves. While a broker
     * has few members, the first of a group fits also past the reserve.
     */
    private boolean fitsHeap(GroupLedger ledger, GroupDemand demand, long bytes) {
        heap.groupsTake(bytes());
        boolean exists = ledger.usedBy(demand.group, ClientLimit.GROUPS) > 0;
        return bytes / share() <= heap.room(exists)
                || (exists
                        && demand.member != null
                        && bytes == ClientLimit.MEMBERS.bytes()
                        && ledger.usedBy(demand.group, ClientLimit.MEMBERS) == 0
                        && used(ClientLimit.MEMBERS) < allowed(ClientLimit.MEMBERS) / LARGE_GROUP);
    }

    /** A new group needs room for an offset even to join: it would process records that it cannot commit. */
    private static long growth(GroupLedger ledger, GroupDemand demand, ClientLimit limit) {
        boolean needsOne = limit == ClientLimit.OFFSETS && ledger.usedBy(demand.group, ClientLimit.GROUPS) == 0;
        return Math.max(needsOne ? 1 : 0, ledger.growth(demand, limit));
    }

    /** The first member of a group always fits, so that a group can go on also far above the limits. */
    private boolean fitsReserve(GroupLedger ledger, String group, ClientLimit limit, long growth) {
        long own = ledger.usedBy(group, limit) + growth;
        return ledger.usedBy(group, ClientLimit.GROUPS) > 0
                && ((limit == ClientLimit.MEMBERS && own == 1)
                        || (own <= limit.forHeap(heapMegabytes) / LARGE_GROUP
                                && used(limit) + growth <= ClientLimit.withReserve(allowed(limit))));
    }

    /** Returns true if a retry may find room. No group is deleted for a request that could never fit. */
    private boolean makeRoom(ClientLimit limit, GroupLedger ledger, GroupDemand demand, long nowMs) {
        long before = used(limit);
        ledgers.values().forEach(each -> each.sweep(nowMs));
        long growth = growth(ledger, demand, limit);
        long excess = used(limit) + growth - allowed(limit);
        return used(limit) < before
                || excess <= 0
                || (limit != ClientLimit.MEMBERS
                        && ledger.usedBy(demand.group, limit) + growth <= allowed(limit)
                        && resting.delete(ledgers.values(), limit, excess + allowed(limit) / 100));
    }

    private ApiException refusal(GroupDemand demand, String reason) {
        if (complaints.tryAcquire()) {
            LOG.warn("refused a request of the group {}: {}", demand.group, reason);
        }
        return (demand.member == null ? Errors.POLICY_VIOLATION : Errors.GROUP_MAX_SIZE_REACHED).exception(reason);
    }

    /**
     * Receives the answer to an admitted JoinGroup, or null if it has failed. The coordinator keeps a member that does
     * not come again for one session.
     */
    public void joined(GroupDemand demand, JoinGroupResponseData answer, int sessionMs) {
        boolean kept = answer != null
                && (answer.errorCode() == Errors.NONE.code() || answer.errorCode() == Errors.MEMBER_ID_REQUIRED.code());
        loadedLedger(demand.group)
                .ifPresent(ledger -> ledger.joined(
                        demand, kept ? answer.memberId() : null, clock.now().ms() + sessionMs));
    }

    /** Returns a line for each limit that is nearly reached. */
    public List<String> warnings() {
        ledgers.values().forEach(ledger -> ledger.sweep(clock.now().ms()));
        return LIMITS.stream()
                .filter(limit -> ClientLimit.isNear(used(limit), allowed(limit)))
                .map(this::describe)
                .toList();
    }

    private String describe(ClientLimit limit) {
        return limit.describe("broker " + brokerId, used(limit), allowed(limit));
    }

    long used(ClientLimit limit) {
        long used = 0;
        for (GroupLedger ledger : ledgers.values()) {
            used += ledger.loaded ? ledger.used(limit) : 0;
        }
        return used;
    }

    /** Returns the bytes of the groups, with an estimate for the partitions that this broker may have to take over (B46). */
    public long bytes() {
        return (long)
                (LIMITS.stream().mapToLong(limit -> used(limit) * limit.bytes()).sum() / share());
    }

    private long allowed(ClientLimit limit) {
        return (long) Math.ceil(limit.forHeap(heapMegabytes) * share());
    }

    private double share() {
        return ClientLimit.share(
                ledgers.values().stream().filter(ledger -> ledger.loaded).count(), replicas);
    }
}
