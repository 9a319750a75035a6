package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.Settling;
import io.tidemark.broker.storage.remote.Compacted;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.TierSpan;
import io.tidemark.model.TrustedTime;
import java.io.IOException;
import java.util.List;

/**
 * The objects of a partition that a round may compact, as they were at one commit (H20).
 *
 * @param decidedTo every transaction with a batch in the objects has its marker below this offset
 */
public record ColdLog(
        List<RemoteObject> objects, LogSettings settings, Backlog backlog, long firstDirty, long decidedTo) {
    /**
     * The settings and offsets of the leader's log, on which a round depends.
     *
     * @param keptFrom no tombstone or marker at or above this offset may go
     */
    public record Terms(LogSettings settings, long localStart, long logEnd, long keptFrom) {}

    /**
     * Takes the objects below the local start. A record replaces others only once its marker is in the store too, so that
     * the store alone is always a complete log (G1.37).
     *
     * @param all the objects of the manifest
     */
    public static ColdLog of(Manifest manifest, List<RemoteObject> all, Terms terms, TrustedTime time)
            throws IOException {
        long wallMs = time.nowMs();
        LogSettings.Compaction wanted = terms.settings.compaction();
        Compacted state = manifest.compacted();
        long end = Math.min(
                terms.localStart, manifest.producers().oldestOpenTransaction().orElse(Long.MAX_VALUE));
        List<RemoteObject> below = all.subList(0, TierSpan.indexFrom(all, end));
        long settledTo = state.settlement().settledTo();
        long obstacle = !all.isEmpty() && state.obstacle() >= all.get(0).first() ? state.obstacle() : -1;
        long firstDirty = obstacle < 0 ? settledTo : Math.max(state.firstDirty(), settledTo);
        // The store has the only compacted copy, so its own settled offset is the bound (H21).
        long removableTo = state.settlement().removableTo(terms.keptFrom);
        long quietMs = terms.logEnd > terms.localStart ? 0 : wallMs - manifest.newestMs();
        Settling settling = new Settling(
                wallMs,
                time.uncountedMs(wanted.deleteRetentionMs()),
                settledTo,
                removableTo,
                state.left(),
                quietMs,
                obstacle);
        SealedLog.Limit limit = end < terms.localStart ? SealedLog.Limit.OPEN_TRANSACTION : SealedLog.Limit.LOCAL_START;
        Backlog backlog = Backlog.of(
                below, firstDirty, wanted, settling, manifest.bytes(), limit, time.judging(wanted.minLagMs()));
        return new ColdLog(below.subList(0, backlog.segments()), terms.settings, backlog, firstDirty, manifest.end());
    }
}
