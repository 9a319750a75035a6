package io.tidemark.broker.sim;

import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes the store lose objects whose records are still on the disks, and checks that the local start passes none of them
 * (H25). It chooses objects that no broker has read, because nothing can save one that is lost right after its check. When
 * the faults end, the operator puts back those that no leader has uploaded again.
 */
final class LostObjects {
    private enum Loss {
        DELETED,
        SHORTENED,
        ZEROED
    }

    private record Lost(PartitionId id, RemoteObject object, String path, ByteBuffer content) {}

    private final Simulation sim;
    private final Chance chance;
    private final boolean happens;
    private final Set<String> touched = new HashSet<>();
    private final List<Lost> lost = new ArrayList<>();

    LostObjects(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
        this.happens = chance.oneIn(3);
    }

    /** Notes that a broker reads a file. */
    void read(String path) {
        touched.add(path);
    }

    /** Receives the content of each commit. */
    void committed(PartitionId id, RemoteContent content) throws StoreException {
        TierPointer pointer = content.pointer();
        long deletedBelow = sim.checks().history(id).deletedBelow();
        for (Lost one : List.copyOf(lost)) {
            RemoteObject object = one.object;
            if (!one.id.equals(id)) {
                continue;
            } else if (!content.objects().containsKey(object)) {
                lost.remove(one);
                sim.tier()
                        .sawIf(
                                pointer.remoteStart() < object.end() && !pointer.isEmpty(),
                                "lost object uploaded again");
            } else if (Math.min(pointer.localStart(), object.end()) > Math.max(object.first(), deletedBelow)) {
                throw new Violation("H25", id + " " + pointer + " lets the replicas delete the lost " + object);
            }
        }
        if (happens && sim.faultsGoOn() && !sim.scheduled() && chance.oneIn(5)) {
            RemoteFolder folder = new RemoteFolder(sim.clusterId(), id);
            List<RemoteObject> onDisks = content.objects().keySet().stream()
                    .filter(object -> object.first() >= pointer.localStart())
                    .filter(object -> !touched.contains(folder.path(object.name())))
                    .toList();
            if (!onDisks.isEmpty()) {
                RemoteObject object = chance.of(onDisks);
                lose(id, object, folder.path(object.name()));
            }
        }
    }

    private void lose(PartitionId id, RemoteObject object, String path) throws StoreException {
        MemoryStore files = sim.tier().bucket.files;
        Loss loss = chance.of(List.of(Loss.values()));
        sim.tier().saw("object " + loss, path);
        touched.add(path);
        lost.add(new Lost(id, object, path, files.get(path)));
        if (loss == Loss.DELETED) {
            files.delete(path);
            sim.tier().checks.vanished(path);
        } else {
            files.put(path, ByteBuffer.allocate((int) object.fileBytes() - (loss == Loss.SHORTENED ? 1 : 0)));
        }
    }

    /** Puts back the objects that the newest pointers still lead to. */
    void putBack() {
        for (Lost one : lost) {
            if (sim.checks().newest().partition(one.id) != null) {
                sim.tier().checks.written(one.path, one.content);
                try {
                    sim.tier().bucket.files.put(one.path, one.content);
                } catch (StoreException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        lost.clear();
    }
}
