package io.tidemark.broker.net.quota;

import io.tidemark.node.Complaints;
import io.tidemark.node.MetricSink;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps the accounts that were used in the last hour, in bounded memory (U5.9). Under a default entity the clients
 * choose the names, so there are at most {@link #MOST} accounts. Further holders share one for each default quota. An
 * entity that an operator has named always has its own. Thread-safe.
 */
final class Accounts {
    /** Counts the accounts of all kinds together: each is an MBean, which takes far more memory than the account. */
    static final int MOST = 10_000;

    static final long EXPIRY_MS = TimeUnit.HOURS.toMillis(1);
    /** Limits how often new holders make the broker search the full table for room. */
    private static final long SEARCH_INTERVAL_MS = 1_000;

    private final Map<Key, Account> accounts = new ConcurrentHashMap<>();
    private final Complaints complaints = new Complaints();
    /** Guarded by this. */
    private long nextSearchMs = Long.MIN_VALUE;

    /** Comparable, so that the table stays fast if a client chooses names with equal hash codes. */
    private record Key(QuotaKind kind, Holder holder) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return kind != other.kind ? kind.compareTo(other.kind) : Holder.ORDER.compare(holder, other.holder);
        }
    }

    /** Returns the account under that quota of a client or an address. Names that it does not need may be null. */
    Account of(Limit limit, String user, String client, String ip, long now) {
        Key key = new Key(limit.kind(), limit.entity().named(user, client, ip));
        Account known = accounts.get(key);
        Account account = known != null ? known : open(limit, key, now);
        account.use(limit, now);
        return account;
    }

    private synchronized Account open(Limit limit, Key own, long now) {
        Key key = own;
        if (limit.entity().hasDefault() && !hasRoom(now)) {
            key = new Key(limit.kind(), limit.entity().named(Holder.OTHERS, Holder.OTHERS, Holder.OTHERS));
            complaints.log("this broker keeps " + MOST + " quota accounts, so further clients share one allowance of "
                    + limit.kind().key() + ". If a client makes up its ids, set the quota for its user instead");
        }
        return accounts.computeIfAbsent(key, any -> new Account(limit, now));
    }

    /** A full table drops blank accounts early: otherwise made-up names would hold their places for an hour. */
    private boolean hasRoom(long now) {
        if (accounts.size() >= MOST && now >= nextSearchMs) {
            nextSearchMs = now + SEARCH_INTERVAL_MS;
            drop(SEARCH_INTERVAL_MS, now);
        }
        return accounts.size() < MOST;
    }

    private void drop(long unusedMs, long now) {
        accounts.values().removeIf(account -> now - account.usedMs() >= unusedMs && account.isBlank(now));
    }

    /** Drops the accounts that have expired, and reports the others. */
    void collect(MetricSink sink, long now) {
        drop(EXPIRY_MS, now);
        accounts.forEach((key, account) -> account.collect(key.holder(), sink, now));
    }

    /** Drops the accounts that have expired, and returns the other holders that were ever throttled. */
    Stream<HeldClient> held(long now) {
        drop(EXPIRY_MS, now);
        return accounts.entrySet().stream()
                .map(entry -> entry.getValue().held(entry.getKey().holder(), now))
                .filter(Objects::nonNull);
    }
}
