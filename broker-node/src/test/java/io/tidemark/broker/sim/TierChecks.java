package io.tidemark.broker.sim;

import com.google.common.collect.Sets;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.Tiering;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the store against the pointers and the history: at each commit, at each change of a file, and at rest. */
final class TierChecks {
    private record Commit(PartitionId id, TierPointer pointer) {}

    private record Put(int checksum, long wallMs) {}

    private final Simulation sim;
    private final Map<PartitionId, FooterChecks> footers = new HashMap<>();
    private final Map<Commit, RemoteContent> contents = new HashMap<>();
    /** The files that are in the store. */
    private final Map<String, Put> files = new TreeMap<>();
    /** The wall time of each topic's erasure, by the clock of its controller. */
    private final Map<TopicId, Long> erased = new HashMap<>();

    TierChecks(Simulation sim) {
        this.sim = sim;
    }

    RemoteContent content(PartitionId id, TierPointer pointer) {
        return contents.getOrDefault(new Commit(id, pointer), RemoteContent.NONE);
    }

    private RemoteContent newest(PartitionId id) {
        return content(id, sim.checks().newest().tier().pointer(id));
    }

    /** Follows the metadata log. */
    void applied(ClusterImage before, ClusterImage after) {
        erased.putAll(after.tier().erased());
        for (PartitionId id : new TreeSet<>(after.tier().changedSince(before.tier()))) {
            RemoteContent old = content(id, before.tier().pointer(id));
            TierPointer pointer = after.tier().pointer(id);
            sim.trace().note("pointer", id, pointer);
            PartitionHistory history = sim.checks().history(id);
            history.uploadedTo = Math.max(history.uploadedTo, pointer.remoteEnd());
            RemoteFiles store = new RemoteFiles(sim.tier().bucket.files, new RemoteFolder(sim.clusterId(), id));
            RemoteContent content;
            try {
                content = old.next(pointer, store);
                if (!history.deleted()) {
                    footers.computeIfAbsent(id, first -> new FooterChecks(sim, history))
                            .added(
                                    Sets.difference(
                                            content.objects().keySet(),
                                            old.objects().keySet()),
                                    store);
                }
                sim.tier().losses.committed(id, content);
            } catch (IOException e) {
                throw new Violation("store whole", id + " " + pointer + ": " + e.getMessage());
            }
            contents.put(new Commit(id, pointer), content);
            follows(after.partition(id), old, content);
            history.compactedRemotelyTo = pointer.compactedTo();
            history.purgedRemotelyTo =
                    Math.max(history.purgedRemotelyTo, pointer.settlement().purgedTo());
            if (!Tiering.covers(after, after.anyTopic(id.topicId()).name())) {
                // A leader that has continued at the remote end may not have committed that as its local start yet.
                history.mayDelete(old.pointer().remoteEnd());
                sim.tier().saw("tier turned off");
            } else if (!history.deleted()
                    && !content.objects().keySet().equals(old.objects().keySet())) {
                agrees(history, content);
                tally(history, old, content);
            }
        }
    }

    /** H6, H7: commits have consecutive numbers, and add only files that the current leader has written for them. */
    private void follows(PartitionState state, RemoteContent old, RemoteContent content) {
        TierPointer pointer = content.pointer();
        if (pointer.number() != old.pointer().number() + 1) {
            throw new Violation("H7", state.id() + " has " + pointer + " after " + old.pointer());
        }
        RemoteFolder folder = new RemoteFolder(sim.clusterId(), state.id());
        for (String path : Sets.difference(content.files(), old.files())) {
            if (folder.nameOf(path).orElseThrow().commit() != pointer.number()) {
                throw new Violation("H6", "commit " + pointer.number() + " adds " + path);
            } else if (content.manifest().leaderEpoch() != state.leaderEpoch()) {
                throw new Violation(
                        "H7", "the leader of epoch " + content.manifest().leaderEpoch() + " commits in " + state);
            }
        }
    }

    /** The store has the exposed records. Together with the later ones, a compacted store gives each key its last value. */
    private void agrees(PartitionHistory history, RemoteContent content) {
        long from = Math.max(content.pointer().remoteStart(), history.comparableFrom());
        long to = content.pointer().remoteEnd();
        boolean compacted = sim.tier().compacts(history);
        if (from >= to || (compacted && history.mirrored != null)) {
            // The copy of a compacted source is complete only at rest.
            return;
        }
        List<StoredRecord> both = new ArrayList<>(content.records(from, to));
        both.addAll(history.records(to, history.end()));
        String difference = history.difference(history.records(from, history.end()), both, compacted);
        if (difference != null) {
            throw new Violation("tiers agree", history.id() + " " + content.pointer() + " " + difference);
        }
    }

    private void tally(PartitionHistory history, RemoteContent old, RemoteContent content) {
        TierWork work = sim.tier();
        TierPointer pointer = content.pointer();
        if (pointer.remoteEnd() > old.pointer().remoteEnd()) {
            work.seen.add("upload");
            sim.lossPlots().passes(TellingMoment.UPLOAD, history.id(), pointer.remoteEnd());
        }
        work.sawIf(content.files().size() > content.objects().size() + 1, "page");
        work.sawIf(
                !old.pointer().isEmpty()
                        && pointer.remoteStart() > old.pointer().remoteStart(),
                "objects dropped");
        boolean rewritten = pointer.remoteEnd() == old.pointer().remoteEnd()
                && work.compacts(history)
                && !old.objects().keySet().containsAll(content.objects().keySet());
        if (rewritten) {
            work.seen.add("objects compacted");
            sim.lossPlots().passes(TellingMoment.COMPACTION, history.id(), pointer.remoteEnd());
        }
        work.sawIf(
                rewritten
                        && pointer.settlement().purgedTo()
                                > old.pointer().settlement().purgedTo(),
                "objects purged");
        work.sawIf(history.isCopy(), "restored topic tiered");
        work.sawIf(history.mirrored != null && history.state().copy().copied(), "mirrored topic tiered");
    }

    /** H3: a file never changes. */
    void written(String path, ByteBuffer content) {
        Put put = new Put(content.hashCode(), sim.wallMs());
        Put earlier = files.put(path, put);
        if (earlier != null && earlier.checksum != put.checksum) {
            throw new Violation("store whole", path + " gets another content");
        }
    }

    /** H12: no broker deletes a file that the newest pointer leads to, however old its metadata is. */
    void deleted(int broker, String path) {
        RemoteFolder.of(path).map(RemoteFolder::partition).ifPresent(id -> {
            if (newest(id).files().contains(path)) {
                throw new Violation(
                        "store whole",
                        "broker " + broker + " deletes " + path + " of "
                                + newest(id).pointer());
            }
            sim.tier().sawIf(erased.containsKey(id.topicId()), "erased topic emptied");
        });
        files.remove(path);
    }

    /** Notes that the store has lost a file. */
    void vanished(String path) {
        files.remove(path);
    }

    /** H12, H13: returns a file that no pointer leads to, or null. */
    String garbage() {
        for (Map.Entry<String, Put> file : files.entrySet()) {
            PartitionId id =
                    RemoteFolder.of(file.getKey()).map(RemoteFolder::partition).orElse(null);
            if (id != null && !newest(id).files().contains(file.getKey()) && !missesLastSweep(id, file.getValue())) {
                return "the store has " + file.getKey() + " beside "
                        + newest(id).pointer();
            }
        }
        return null;
    }

    /** The week of an erased topic takes seconds here, so a put can come later. */
    private boolean missesLastSweep(PartitionId id, Put put) {
        Long erasedMs = erased.get(id.topicId());
        return erasedMs != null && put.wallMs >= erasedMs + sim.tier().sweepMs;
    }
}
