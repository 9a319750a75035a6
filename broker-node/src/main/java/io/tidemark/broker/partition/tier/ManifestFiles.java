package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.LeaderView;
import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Reads and writes the manifests and pages of one partition, and remembers them for the length of one step. */
final class ManifestFiles implements ManifestPage.Source {
    /** A leader keeps this many objects in memory. So retention drops at most these in one commit, unless it drops all. */
    private static final int OLDEST_KNOWN = 32;

    private final TierContext tier;
    private final RemoteFolder folder;
    private final RemoteStore.Lane lane;
    private final Map<RemoteName, ManifestPage> pages = new HashMap<>();
    private final Map<String, Long> sizes = new HashMap<>();
    private final Map<String, RemoteObject> listed = new HashMap<>();

    private interface Decoder<T> {
        T decode(ByteBuffer content) throws IOException;
    }

    ManifestFiles(TierContext tier, PartitionId id, RemoteStore.Lane lane) {
        this.tier = tier;
        this.folder = tier.folder(id);
        this.lane = lane;
    }

    /** Completes with null if the pointer has no manifest. */
    CompletableFuture<Manifest> manifest(TierPointer pointer) {
        if (pointer.manifest().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        RemoteName name = RemoteName.parse(pointer.manifest()).orElseThrow();
        return read(name, content -> {
            Manifest manifest = Manifest.read(name, content);
            noteSizes(manifest.objects());
            return manifest;
        });
    }

    /** Loads the pages that begin at or below an offset, for {@link #page}. */
    CompletableFuture<Void> loadPages(Manifest manifest, long offset) {
        return TierContext.inOrder(unloaded(manifest, offset), this::load);
    }

    /** Completes with the first {@code most} objects that have offsets of a range. Loads only the pages of these. */
    CompletableFuture<List<RemoteObject>> objectsOf(Manifest manifest, long from, long to, int most) {
        List<ManifestPage.Ref> refs = new ArrayList<>();
        int count = 0;
        for (ManifestPage.Ref ref : manifest.pages()) {
            if (ref.end() > from && ref.first() < to && count < most) {
                refs.add(ref);
                count += ref.first() >= from ? ref.objects() : 0;
            }
        }
        return TierContext.inOrder(refs, this::load)
                .thenApply(loaded -> Stream.concat(
                                refs.stream().flatMap(ref -> page(ref).objects().stream()), manifest.objects().stream())
                        .filter(object -> object.end() > from && object.first() < to)
                        .limit(most)
                        .toList());
    }

    /** Returns the object with this offset among those that the files which were read list. */
    Optional<RemoteObject> holding(long offset) {
        return listed.values().stream()
                .filter(object -> object.first() <= offset && offset < object.end())
                .findAny();
    }

    /** Like {@link #loadPages}, but leaves out those that are missing or damaged: they must not stop the uploads. */
    CompletableFuture<Void> loadReadablePages(Manifest manifest, long offset) {
        return TierContext.inOrder(
                unloaded(manifest, offset),
                ref -> load(ref).exceptionally(failure -> {
                    if (TierFailure.isLoss(failure)) {
                        return null;
                    }
                    throw new CompletionException(TierFailure.unwrapped(failure));
                }));
    }

    private List<ManifestPage.Ref> unloaded(Manifest manifest, long offset) {
        return manifest.pages().stream()
                .filter(ref -> ref.first() <= offset && !has(ref))
                .toList();
    }

    private CompletableFuture<Void> load(ManifestPage.Ref ref) {
        return read(ref.name(), content -> ManifestPage.read(ref, content)).thenAccept(page -> {
            pages.put(page.name(), page);
            noteSizes(page.objects());
        });
    }

    @Override
    public boolean has(ManifestPage.Ref ref) {
        return pages.containsKey(ref.name());
    }

    @Override
    public ManifestPage page(ManifestPage.Ref ref) {
        return Objects.requireNonNull(pages.get(ref.name()), "a page is loaded before its use");
    }

    /** Returns the sizes by name of the files that were read, and of the objects that these list. */
    Map<String, Long> sizes() {
        return sizes;
    }

    /** Returns the objects among these files, oldest first. */
    List<RetentionUnit> objects(List<String> names) {
        return names.stream()
                .map(listed::get)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(RemoteObject::first))
                .map(object -> unit(object, object.arrivedMs()))
                .toList();
    }

    private static RetentionUnit unit(RemoteObject object, long arrivedMs) {
        long agesFromMs = object.arrivedMs() < 0 ? object.agesFromMs() : object.maxTimestamp();
        return new RetentionUnit(object.first(), object.end(), object.bytes(), agesFromMs, arrivedMs);
    }

    /** Returns the end offset of the last of these objects, or of a later page that is not loaded; 0 if there is neither. */
    long endOfLost(Manifest manifest, List<String> names) {
        return LongStream.concat(
                        objects(names).stream().mapToLong(RetentionUnit::end),
                        unloaded(manifest, Long.MAX_VALUE).stream().mapToLong(ManifestPage.Ref::end))
                .max()
                .orElse(0);
    }

    /** Returns the first objects of a manifest. Those of a page that is not loaded count as one. */
    List<RetentionUnit> oldest(Manifest manifest) {
        if (!manifest.pages().isEmpty() && !has(manifest.pages().get(0))) {
            ManifestPage.Ref lost = manifest.pages().get(0);
            return List.of(new RetentionUnit(lost.first(), lost.end(), lost.bytes(), lost.newestMs()));
        }
        List<RemoteObject> first = manifest.pages().isEmpty()
                ? manifest.objects()
                : page(manifest.pages().get(0)).objects();
        return first.stream()
                .limit(OLDEST_KNOWN)
                .map(object -> unit(object, manifest.arrivedMs(object, first, tier.wallMs())))
                .toList();
    }

    /** Writes the new pages and then the manifest. The objects are in the store already. */
    CompletableFuture<PendingPointer> write(ManifestEdit edit, LeaderView view, int leaderEpoch) {
        long number = view.pointer().number() + 1;
        ManifestEdit.Result result =
                edit.finish(number, leaderEpoch, tier.ports.random(), topic(), tier.wallMs(), tier.sizes);
        Manifest manifest = result.manifest();
        result.pages().forEach(page -> pages.put(page.name(), page));
        Map<String, Long> dropped = new LinkedHashMap<>();
        result.dropped().forEach(name -> dropped.put(folder.path(name), sizes.getOrDefault(name.toString(), 0L)));
        return loadReadablePages(manifest, manifest.start())
                .thenCompose(loaded ->
                        TierContext.inOrder(result.pages(), page -> tier.put(folder.path(page.name()), page.write())))
                .thenCompose(written -> tier.put(folder.path(manifest.name()), manifest.write()))
                .thenCompose(tier.identity::confirm)
                .thenApply(written ->
                        new PendingPointer(manifest.pointer(view.pointer().localStart()), dropped, oldest(manifest)));
    }

    private Manifest.Topic topic() {
        ClusterImage image = tier.image;
        PartitionState state = image.partition(folder.partition());
        if (state == null) {
            throw new TierFailure(TierStatus.Reason.COMMIT, "the topic was erased");
        }
        TopicState topic = image.anyTopic(state.id().topicId());
        Map<String, String> settings = new TreeMap<>(tier.ports.topicDefaults().apply(image));
        settings.putAll(image.configs(ConfigResource.topic(topic.name())));
        return new Manifest.Topic(
                topic.hidden() ? image.undo().deletion(topic.id()).name() : topic.name(),
                topic.partitions().size(),
                state.replicas().size() - state.removing().size(),
                state.copy().foreign(),
                settings);
    }

    private void noteSizes(List<RemoteObject> objects) {
        for (RemoteObject object : objects) {
            String name = object.name().toString();
            sizes.put(name, object.fileBytes());
            listed.put(name, object);
        }
    }

    private <T> CompletableFuture<T> read(RemoteName name, Decoder<T> decoder) {
        return tier.atHome(tier.ports.store().get(lane, folder.path(name))).thenApply(content -> {
            sizes.put(name.toString(), (long) content.remaining());
            try {
                return decoder.decode(content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
