package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.common.store.Store;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Verifies all files to which one partition's pointer leads: the manifest that the metadata names, and its objects. The
 * leader may commit and delete meanwhile, so a problem counts only if several passes, each under the newest pointer,
 * all find one. No sound object is read twice.
 */
public final class PartitionCheck {
    private static final int PASSES = 5;

    /** Reads the partition's pointer from the cluster. */
    public interface Pointers {
        /** Returns nothing if the topic has been erased. */
        Optional<TierPointer> current() throws IOException;
    }

    /** @param deadFiles the files that no manifest needs, and that the leader will delete (H12); they do no harm */
    public record Verdict(int objects, long bytes, long deadFiles, List<String> problems) {}

    private final Store store;
    private final String clusterId;
    private final PartitionId id;
    private final boolean readsRecords;
    private final LongConsumer bytesRead;
    private final Set<RemoteName> sound = new HashSet<>();

    public PartitionCheck(Store store, String clusterId, PartitionId id, boolean readsRecords, LongConsumer bytesRead) {
        this.store = store;
        this.clusterId = clusterId;
        this.id = id;
        this.readsRecords = readsRecords;
        this.bytesRead = bytesRead;
    }

    public Verdict run(TierPointer first, Pointers pointers) throws IOException {
        Verdict verdict = pass(first);
        for (int passes = 1; passes < PASSES && !verdict.problems.isEmpty(); passes++) {
            Optional<TierPointer> now = pointers.current();
            verdict = now.isPresent() ? pass(now.get()) : new Verdict(0, 0, 0, List.of());
        }
        return verdict;
    }

    private Verdict pass(TierPointer pointer) throws IOException {
        StoredPartition stored = StoredPartition.list(store, clusterId, id);
        if (stored.isAheadOf(pointer)) {
            return new Verdict(
                    0,
                    0,
                    0,
                    List.of("the store has newer manifests than the metadata; see 'tidemark tier adopt --help'"));
        }
        Set<RemoteName> live = new HashSet<>();
        List<RemoteObject> objects = List.of();
        List<String> problems = new ArrayList<>();
        Optional<RemoteName> name = RemoteName.parse(pointer.manifest());
        if (name.isPresent()) {
            try {
                StoredPartition.Version version = stored.load(name.get());
                objects = version.objects();
                live.add(name.get());
                version.manifest().pages().forEach(page -> live.add(page.name()));
                if (version.manifest().start() > pointer.remoteStart()
                        || version.manifest().end() != pointer.remoteEnd()) {
                    problems.add(name.get() + " has other offsets than the metadata");
                }
            } catch (IOException e) {
                return new Verdict(0, 0, 0, List.of(StoredPartition.damage(e)));
            }
        }
        for (RemoteObject object : objects) {
            live.add(object.name());
            if (stored.lacks(object)) {
                problems.add(stored.loss(object));
            } else if (readsRecords && !sound.contains(object.name())) {
                read(stored.files, object, problems);
            }
        }
        long dead = stored.names().stream()
                .filter(file -> file.commit() <= pointer.number() && !live.contains(file))
                .count();
        return new Verdict(objects.size(), pointer.sizeBytes(), dead, problems);
    }

    private void read(RemoteFiles files, RemoteObject object, List<String> problems) throws IOException {
        try {
            for (Footer.Block block : files.footer(object).blocks()) {
                bytesRead.accept(files.block(object, block).remaining());
            }
            sound.add(object.name());
        } catch (IOException e) {
            problems.add(StoredPartition.damage(e));
        }
    }
}
