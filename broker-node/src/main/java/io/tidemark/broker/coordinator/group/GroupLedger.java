package io.tidemark.broker.coordinator.group;

import io.tidemark.config.ClientLimit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;

/**
 * Counts what the groups of one partition of {@code __consumer_offsets} hold, and knows since when each rests (B41).
 * Kafka's coordinator tells neither. An item counts from its record on. An admitted request <em>claims</em> its items
 * before that, and a claim without a record ends at its deadline. Thread-safe; deadlines are monotonic milliseconds.
 */
final class GroupLedger {
    /** A failed request can leave an empty group without a record, which the coordinator's next cleanup removes. */
    private static final long EMPTY_GROUP_MS = 600_000;

    /** A group does not rest for so long after a request, whose record may be on its way. */
    private static final long ASKED_MS = 60_000;

    private static final long SWEEP_EVERY_MS = 1_000;
    private static final int LIMITS = ClientLimit.values().length;

    /** A group without members, with the wall time of its last record and its weights. */
    record Resting(GroupLedger ledger, String id, long sinceMs, int groups, int offsets) {
        int weight(ClientLimit limit) {
            return limit == ClientLimit.GROUPS ? groups : offsets;
        }
    }

    private static final class Entry {
        final String id;
        final Map<GroupItem, Integer> items = new HashMap<>(4);
        final int[] used = new int[LIMITS];
        long writtenMs;
        long busyUntilMs = Long.MIN_VALUE;
        boolean queue;
        boolean leaving;

        Entry(String id) {
            this.id = id;
        }
    }

    private record Claim(String group, GroupItem item) {}

    private final Map<String, Entry> groups = new HashMap<>();
    private final Map<Claim, Long> deadlines = new HashMap<>();

    /** The weights of the offsets in open transactions, by producer id. They are claims until their marker. */
    private final Map<Long, Map<Claim, Integer>> pending = new HashMap<>();

    private final AtomicLongArray used = new AtomicLongArray(LIMITS);
    private long nextSweepMs = Long.MIN_VALUE;

    /** True once the ledger has seen all records that the partition had at the election. */
    volatile boolean loaded;

    long used(ClientLimit limit) {
        return used.get(limit.ordinal());
    }

    // ---- records ----

    /** Notes a record of a group that is no tombstone. */
    synchronized void written(String group, long wallMs, boolean ofQueue) {
        put(group, GroupItem.GROUP, GroupItem.weightOfGroup(group));
        Entry entry = groups.get(group);
        entry.writtenMs = Math.max(entry.writtenMs, wallMs);
        entry.queue |= ofQueue;
    }

    /** Sets the weight that a record gives to an item; 0 removes it. */
    synchronized void put(String group, GroupItem item, int weight) {
        deadlines.remove(new Claim(group, item));
        weigh(group, item, weight);
    }

    /** Replaces the recorded members of a classic group, whose record lists them all. */
    synchronized void putMembers(String group, Map<GroupItem, Integer> members) {
        Entry entry = groups.get(group);
        for (GroupItem item : entry == null ? Set.<GroupItem>of() : Set.copyOf(entry.items.keySet())) {
            if (item.limit() == ClientLimit.MEMBERS && !deadlines.containsKey(new Claim(group, item))) {
                weigh(group, item, 0);
            }
        }
        members.forEach((member, weight) -> put(group, member, weight));
    }

    synchronized void putPending(long producerId, String group, GroupItem item, int weight) {
        claim(group, item, weight, Long.MAX_VALUE);
        pending.computeIfAbsent(producerId, id -> new HashMap<>()).put(new Claim(group, item), weight);
    }

    synchronized void marker(long producerId, boolean commit) {
        Map<Claim, Integer> offsets = pending.remove(producerId);
        if (offsets != null) {
            offsets.forEach((claim, weight) -> {
                if (commit) {
                    put(claim.group(), claim.item(), weight);
                } else {
                    release(claim);
                }
            });
        }
    }

    // ---- requests ----

    /** Returns what a group holds; 0 of {@link ClientLimit#GROUPS} if it does not exist. */
    synchronized int usedBy(String group, ClientLimit limit) {
        Entry entry = groups.get(group);
        return entry == null ? 0 : entry.used[limit.ordinal()];
    }

    /** Returns by how much a request would raise the count of a limit. */
    synchronized long growth(GroupDemand demand, ClientLimit limit) {
        Entry entry = groups.get(demand.group);
        long growth = entry == null && limit == ClientLimit.GROUPS ? GroupItem.weightOfGroup(demand.group) : 0;
        for (Map.Entry<GroupItem, Integer> item : demand.items.entrySet()) {
            if (item.getKey().limit() == limit) {
                growth += Math.max(0, item.getValue() - weight(entry, item.getKey()));
            }
        }
        return growth;
    }

    /** Returns false, and claims nothing, while the group is being deleted. */
    synchronized boolean claim(GroupDemand demand, long nowMs) {
        Entry entry = groups.get(demand.group);
        if (entry != null && entry.leaving) {
            return false;
        }
        claim(demand.group, GroupItem.GROUP, GroupItem.weightOfGroup(demand.group), nowMs + EMPTY_GROUP_MS);
        demand.items.forEach((item, weight) -> claim(demand.group, item, weight, nowMs + demand.claimMs));
        groups.get(demand.group).busyUntilMs = nowMs + ASKED_MS;
        return true;
    }

    /** Passes the claim of a joining member to the id that it has received; null if it has not joined. */
    synchronized void joined(GroupDemand demand, String memberId, long untilMs) {
        release(new Claim(demand.group, demand.member));
        if (memberId != null) {
            claim(demand.group, GroupItem.member(memberId), demand.items.get(demand.member), untilMs);
        }
    }

    /** Ends the claims that are overdue. */
    synchronized void sweep(long nowMs) {
        if (nowMs >= nextSweepMs) {
            nextSweepMs = nowMs + SWEEP_EVERY_MS;
            deadlines.entrySet().stream()
                    .filter(claim -> claim.getValue() <= nowMs)
                    .map(Map.Entry::getKey)
                    .toList()
                    .forEach(this::release);
        }
    }

    private void claim(String group, GroupItem item, int weight, long untilMs) {
        int before = weight(groups.get(group), item);
        if (before > 0) {
            deadlines.computeIfPresent(new Claim(group, item), (claim, earlier) -> Math.max(earlier, untilMs));
        } else if (weight > 0) {
            deadlines.put(new Claim(group, item), untilMs);
        }
        weigh(group, item, Math.max(before, weight));
    }

    private void release(Claim claim) {
        if (deadlines.remove(claim) != null) {
            weigh(claim.group(), claim.item(), 0);
        }
    }

    // ---- resting groups ----

    /** Returns the groups without members whose last record is older than that wall time. A queue never rests. */
    synchronized List<Resting> resting(long beforeMs, long nowMs) {
        Predicate<Entry> rests = entry -> entry.writtenMs > 0
                && entry.writtenMs < beforeMs
                && entry.used[ClientLimit.MEMBERS.ordinal()] == 0
                && entry.busyUntilMs <= nowMs
                && !entry.queue;
        return groups.values().stream()
                .filter(rests)
                .map(entry -> new Resting(
                        this,
                        entry.id,
                        entry.writtenMs,
                        entry.used[ClientLimit.GROUPS.ordinal()],
                        entry.used[ClientLimit.OFFSETS.ordinal()]))
                .toList();
    }

    /** Marks a group for its deletion. Returns false if a request has come since it was found resting. */
    synchronized boolean leave(String group, long nowMs) {
        Entry entry = groups.get(group);
        if (entry == null || entry.busyUntilMs > nowMs) {
            return false;
        }
        entry.leaving = true;
        return true;
    }

    /** Ends a deletion. A group that is still there does not rest for a while, so that others are tried. */
    synchronized void left(String group, long nowMs) {
        Entry entry = groups.get(group);
        if (entry != null) {
            entry.leaving = false;
            entry.busyUntilMs = nowMs + ASKED_MS;
        }
    }

    private static int weight(Entry entry, GroupItem item) {
        return entry == null ? 0 : entry.items.getOrDefault(item, 0);
    }

    private void weigh(String group, GroupItem item, int weight) {
        Entry entry = groups.get(group);
        int change = weight - weight(entry, item);
        if (change == 0) {
            return;
        }
        entry = entry == null ? groups.computeIfAbsent(group, Entry::new) : entry;
        entry.used[item.limit().ordinal()] += change;
        used.addAndGet(item.limit().ordinal(), change);
        if (weight > 0) {
            entry.items.put(item, weight);
        } else {
            entry.items.remove(item);
        }
        if (entry.items.isEmpty()) {
            groups.remove(group);
        }
    }
}
