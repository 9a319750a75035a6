package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Grants the folder names of a {@link LogStore} to logs, whose topics may be deleted, restored and created again under
 * one name (R7.88). An id and a name each have one log at a time. Every rename goes to or from the log's hidden name,
 * {@code ~TOPIC_ID-PARTITION}, which no other log wants, so two logs never wait for each other. Thread-safe.
 */
final class Claims {
    private final Map<LogName, Claim> byName = new HashMap<>();
    private final Map<PartitionId, Claim> byId = new HashMap<>();
    /** The claims whose folders should be renamed next. */
    private final Set<Claim> due = new LinkedHashSet<>();
    /** The logs whose removal is announced. */
    private final Set<Claim> leaving = new HashSet<>();

    /** Returns the claim of a log that the start has found. */
    synchronized Claim found(LogName name, PartitionId id) {
        if (!byId.containsKey(id)) {
            Claim claim = new Claim(name, id);
            take(claim);
            claim.movable = true;
        }
        return byId.get(id);
    }

    synchronized void await(Claim claim, Runnable granted) {
        claim.granted = granted;
        advance(claim);
    }

    synchronized void created(Claim claim) {
        claim.movable = true;
        advance(claim);
    }

    synchronized void want(Claim claim, LogName name) {
        claim.wanted = name;
        advance(claim);
    }

    /** A log that is to go must not wait for a name which another one may keep for good. */
    synchronized void leaves(Claim claim) {
        if (claim.movable) {
            leaving.add(claim);
        }
        want(claim, claim.held == null ? claim.hiddenName() : claim.held);
    }

    synchronized boolean hasLeaving() {
        return !leaving.isEmpty();
    }

    /** The folder has given up its name, which stays taken until {@link #removed}. */
    synchronized void departed(Claim claim) {
        claim.movable = false;
    }

    synchronized boolean has(PartitionId id) {
        return byId.containsKey(id);
    }

    synchronized void removed(Claim claim) {
        claim.movable = false;
        leaving.remove(claim);
        byId.remove(claim.id, claim);
        free(claim, claim.held);
    }

    synchronized void free(Claim claim, LogName name) {
        byName.remove(name, claim);
        List<Claim> waiters = List.copyOf(claim.waiters);
        claim.waiters.clear();
        waiters.forEach(this::advance);
        advance(claim);
    }

    synchronized boolean hasRenames() {
        return !due.isEmpty();
    }

    /** Reserves the next name of each log that can have it now. The caller renames, and then frees the old names. */
    synchronized Map<Claim, LogName> takeRenames() {
        Map<Claim, LogName> renames = new LinkedHashMap<>();
        for (Claim claim : due) {
            if (isMisnamed(claim)) {
                LogName next = claim.held.equals(claim.hiddenName()) ? claim.wanted : claim.hiddenName();
                Claim holder = byName.putIfAbsent(next, claim);
                if (holder == null) {
                    renames.put(claim, next);
                } else {
                    holder.waiters.add(claim);
                }
            }
        }
        due.clear();
        return renames;
    }

    private static boolean isMisnamed(Claim claim) {
        return claim.movable && !claim.wanted.equals(claim.held);
    }

    private void advance(Claim claim) {
        if (isMisnamed(claim)) {
            due.add(claim);
        } else if (claim.held == null) {
            Claim holder = byId.getOrDefault(claim.id, byName.get(claim.wanted));
            if (holder == null) {
                take(claim);
                claim.granted.run();
                claim.granted = null;
            } else {
                holder.waiters.add(claim);
            }
        }
    }

    private void take(Claim claim) {
        claim.held = claim.wanted;
        byId.put(claim.id, claim);
        byName.put(claim.held, claim);
    }
}
