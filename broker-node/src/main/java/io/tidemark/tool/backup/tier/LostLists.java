package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.log.Removables;
import io.tidemark.broker.storage.remote.Compacted;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Rebuilds the manifest or the pages that the store has lost for one partition, from the footers of its objects (H24).
 * Calls block.
 */
public final class LostLists {
    /** Describes the topic in a rebuilt manifest. A restore needs this if only the store has survived. */
    public record Topic(String name, int partitions, int replicationFactor, Map<String, String> settings) {
        /** Nothing tells whether a mirror has written the batches, so a restore must expect the producers of another cluster. */
        Manifest.Topic inManifest() {
            return new Manifest.Topic(name, partitions, replicationFactor, true, settings);
        }
    }

    private final RemoteFiles files;
    private final TierPointer pointer;
    private final long wallMs;
    private final Map<ManifestPage.Ref, ManifestPage> pages = new LinkedHashMap<>();
    private final List<LostRecords.Offsets> missing = new ArrayList<>();
    private final List<String> lost = new ArrayList<>();
    /** Null unless the manifest itself is lost. */
    private Manifest rebuilt;

    private boolean exact = true;

    private LostLists(RemoteFiles files, TierPointer pointer, long wallMs) {
        this.files = files;
        this.pointer = pointer;
        this.wallMs = wallMs;
    }

    /**
     * Finds the lost lists and their objects. If the manifest is lost, it reads all records.
     *
     * @param pointer has a manifest
     * @param topic is asked only if the manifest is lost
     */
    public static LostLists find(
            StoredPartition stored, TierPointer pointer, Supplier<Topic> topic, long wallMs, LongConsumer bytesRead)
            throws IOException {
        stored.requireNotAheadOf(pointer);
        if (stored.names().stream().anyMatch(name -> name.commit() > pointer.number() + 1)) {
            throw new IOException(
                    "the store has files of later commits than the metadata knows, and a rebuild would delete them;"
                            + " put their manifest back from a copy of the store, and run 'tidemark tier adopt'");
        }
        LostLists lists = new LostLists(stored.files, pointer, wallMs);
        Manifest manifest = StoredPartition.unlessLost(() -> stored.files.manifest(name(pointer)));
        if (manifest == null) {
            lists.findManifest(stored, topic.get().inManifest(), bytesRead);
        } else {
            lists.findPages(stored, manifest);
        }
        lists.missing.sort(Comparator.comparingLong(LostRecords.Offsets::first));
        return lists;
    }

    private static RemoteName name(TierPointer pointer) throws IOException {
        return RemoteName.parse(pointer.manifest()).orElseThrow(StoredPartition::changed);
    }

    private void findManifest(StoredPartition stored, Manifest.Topic topic, LongConsumer bytesRead) throws IOException {
        lost.add(pointer.manifest());
        ObjectChain chain = ObjectChain.choose(
                describe(stored, Set.of()), pointer.remoteStart(), pointer.remoteEnd(), pointer.sizeBytes());
        ReplayedEnd end = ReplayedEnd.of(files, chain.objects(), pointer, bytesRead);
        // The next round of compaction reads all keys that are not settled, and looks for tombstones anew.
        Compacted compacted = pointer.compactedTo() == 0 && pointer.settlement().equals(Settlement.NONE)
                ? Compacted.NEVER
                : new Compacted(
                        pointer.settlement().settledTo(),
                        pointer.settlement(),
                        pointer.compactedTo(),
                        -1,
                        Removables.unseenFrom(0));
        rebuilt = new Manifest(
                name(pointer),
                pointer.lastEpoch(),
                wallMs,
                topic,
                pointer.remoteStart(),
                pointer.remoteEnd(),
                List.of(),
                filled(chain, pointer.remoteStart(), pointer.remoteEnd()),
                end.producers(),
                end.epochs(),
                compacted);
    }

    private void findPages(StoredPartition stored, Manifest manifest) throws IOException {
        List<RemoteObject> listed = new ArrayList<>(manifest.objects());
        List<ManifestPage.Ref> unread = new ArrayList<>();
        for (ManifestPage.Ref ref : manifest.pages()) {
            ManifestPage page = StoredPartition.unlessLost(() -> files.page(ref));
            if (page == null) {
                unread.add(ref);
            } else {
                listed.addAll(page.objects());
            }
        }
        listed.stream().filter(stored::lacks).forEach(this::noteMissing);
        List<RemoteObject> others = unread.isEmpty()
                ? List.of()
                : describe(stored, listed.stream().map(RemoteObject::name).collect(Collectors.toSet()));
        for (ManifestPage.Ref ref : unread) {
            List<RemoteObject> inside = others.stream()
                    .filter(object -> object.first() >= ref.first())
                    .toList();
            ObjectChain chain = ObjectChain.choose(inside, ref.first(), ref.end(), ref.bytes());
            pages.put(ref, new ManifestPage(ref.name(), filled(chain, ref.first(), ref.end())));
            lost.add(ref.name().toString());
        }
    }

    /** Returns the objects with a sound footer that a commit may have listed. */
    private List<RemoteObject> describe(StoredPartition stored, Set<RemoteName> except) throws IOException {
        List<RemoteObject> found = new ArrayList<>();
        for (RemoteName name : stored.names()) {
            if (name.kind() == RemoteName.Kind.OBJECT && name.commit() <= pointer.number() && !except.contains(name)) {
                Optional.ofNullable(StoredPartition.unlessLost(
                                () -> files.describe(name, stored.size(name), pointer.newestMs())))
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    /** Lists an object that does not exist for each gap. The leader then uploads it again, or {@code tier skip} gives it up. */
    private List<RemoteObject> filled(ObjectChain chain, long start, long end) {
        // Without compaction, all objects with the same offsets have the same records.
        exact &= chain.fit() == ObjectChain.Fit.ONLY
                || chain.fit() == ObjectChain.Fit.ONE_OF_SEVERAL && pointer.compactedTo() == 0;
        List<RemoteObject> all = new ArrayList<>();
        long next = start;
        for (RemoteObject object : chain.objects()) {
            fill(all, next, object.first());
            all.add(object);
            next = object.end();
        }
        fill(all, next, end);
        return all;
    }

    private void fill(List<RemoteObject> all, long first, long end) {
        if (first < pointer.localStart() && pointer.localStart() < end) {
            // The leader can upload the part that is on the disks, but only as an object of its own.
            fill(all, first, pointer.localStart());
            fill(all, pointer.localStart(), end);
        } else if (first < end) {
            long ms = pointer.newestMs();
            RemoteObject absent =
                    new RemoteObject(RemoteName.object(pointer.number(), first), first, end, ms, ms, ms, 1, 1);
            all.add(absent);
            noteMissing(absent);
        }
    }

    private void noteMissing(RemoteObject object) {
        missing.add(new LostRecords.Offsets(object.first(), object.end() - 1));
    }

    /** Returns the names of the manifest or the pages that are missing or damaged. */
    public List<String> lost() {
        return lost;
    }

    /** Returns the offsets for which the store has no object. */
    public List<LostRecords.Offsets> missing() {
        return missing;
    }

    /** True if the objects that were found are known to have the records of those in the lost lists. */
    public boolean exact() {
        return exact;
    }

    /** Writes the pages and the manifest of the next commit, and returns its pointer. */
    public TierPointer replace(TierPointer current, LongSupplier random) throws IOException {
        Manifest before = rebuilt != null ? rebuilt : files.manifest(name(current));
        if (!before.name().equals(name(current)) || !before.pages().containsAll(pages.keySet())) {
            throw StoredPartition.changed();
        }
        ManifestEdit edit = new ManifestEdit(before, pages::get);
        for (ManifestPage.Ref page : pages.keySet()) {
            edit.relist(page);
        }
        return StoredPartition.write(files, edit, before, current, random, wallMs);
    }
}
