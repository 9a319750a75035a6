package io.tidemark.broker.storage.remote;

import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.model.Check;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Makes the manifest of the next commit from the current one. It reads only the pages whose objects change, and writes
 * nothing itself. Not thread-safe.
 */
public final class ManifestEdit {
    /**
     * @param pages the new pages, which the caller writes before the manifest
     * @param dropped the files that are dead once the commit has taken effect, with the former manifest (H12)
     */
    public record Result(Manifest manifest, List<ManifestPage> pages, List<RemoteName> dropped) {}

    private final ManifestPage.Source source;

    /** The unchanged pages, and the objects that are in none of them, in the order of their offsets. */
    private final List<TierSpan> spans = new ArrayList<>();

    private final List<RemoteName> added = new ArrayList<>();
    private final List<RemoteName> dropped = new ArrayList<>();
    private long start;
    private long end;
    private ProducerStates producers = new ProducerStates();
    private EpochHistory epochs = EpochHistory.EMPTY;
    private Compacted compacted = Compacted.NEVER;

    /** Begins the first manifest of a partition at this offset. */
    public ManifestEdit(long start) {
        this.source = null;
        this.start = start;
        this.end = start;
    }

    public ManifestEdit(Manifest current, ManifestPage.Source source) {
        this.source = source;
        this.start = current.start();
        this.end = current.end();
        this.producers = current.producers();
        this.epochs = current.epochs();
        this.compacted = current.compacted();
        spans.addAll(current.pages());
        spans.addAll(current.objects());
        dropped.add(current.name());
    }

    /** Adds an object at the end. If there is no other one, it may also begin below the start. */
    public void append(RemoteObject object) {
        spans.add(object);
        added.add(object.name());
        end = object.end();
    }

    /** Sets the producers and leader epochs at the new end. Epochs that begin there or later are left out. */
    public void endsWith(ProducerStates producersAtEnd, EpochHistory history) {
        producers = producersAtEnd;
        epochs = history;
    }

    /** Prepares for batches of a log. Returns false if they could bring a deleted key back; see {@link Compacted#taking}. */
    public boolean admits(Settlement log, long logCompleteFrom) {
        Compacted both = compacted.taking(log, logCompleteFrom, start, end);
        compacted = both == null ? compacted : both;
        return both != null;
    }

    public void compacted(Compacted state) {
        compacted = state;
    }

    /**
     * Raises the start, and drops the objects below it. An offset above the end raises the end too. A page that the source
     * lacks is dropped only as a whole, and a sweep finds its objects.
     */
    public void dropBelow(long offset) throws IOException {
        start = Math.max(start, offset);
        end = Math.max(end, start);
        openPages(0, start);
        drop(spans.subList(0, TierSpan.indexFrom(spans, start)));
    }

    /** Puts an object in the place of those that have its offsets. Retention may have dropped the first of them. */
    public void replace(RemoteObject object) throws IOException {
        replace(List.of(object));
    }

    /** Like {@link #replace(RemoteObject)}, with neighbours that together have the offsets of whole objects. */
    public void replace(List<RemoteObject> objects) throws IOException {
        long from = objects.get(0).first();
        long to = objects.getLast().end();
        openPages(from, to);
        List<TierSpan> originals = spans.subList(TierSpan.indexFrom(spans, from), TierSpan.indexFrom(spans, to));
        long first = Math.max(from, spans.get(0).first());
        Check.that(TierSpan.cover(originals, first, to), "an object replaces whole objects");
        drop(originals);
        originals.addAll(objects);
        objects.forEach(object -> added.add(object.name()));
    }

    /** Drops a page, and lists its objects anew. */
    public void relist(ManifestPage.Ref page) throws IOException {
        openPages(page.first(), page.end());
    }

    /** Replaces each page by its objects if one of them ends above {@code from} and at or below {@code to}. */
    private void openPages(long from, long to) throws IOException {
        for (int i = TierSpan.indexFrom(spans, from);
                i < spans.size() && spans.get(i).first() < to;
                i++) {
            if (spans.get(i) instanceof ManifestPage.Ref page && source.has(page)) {
                List<RemoteObject> objects = source.page(page).objects();
                if (objects.get(0).end() <= to) {
                    spans.remove(i);
                    spans.addAll(i, objects);
                    dropped.add(page.name());
                }
            }
        }
    }

    private void drop(List<TierSpan> files) {
        files.forEach(file ->
                dropped.add(file instanceof ManifestPage.Ref page ? page.name() : ((RemoteObject) file).name()));
        files.clear();
    }

    /** @param random gives the random part of each new name */
    public Result finish(
            long commit, int leaderEpoch, LongSupplier random, Manifest.Topic topic, long nowMs, RemoteSizes sizes) {
        // A sweep may already have deleted an object with an earlier number (H6).
        Check.that(added.stream().allMatch(name -> name.commit() == commit), "a commit adds only its own objects");
        List<ManifestPage.Ref> refs = new ArrayList<>();
        List<ManifestPage> pages = new ArrayList<>();
        List<RemoteObject> loose = new ArrayList<>();
        for (TierSpan span : spans) {
            if (span instanceof RemoteObject object) {
                loose.add(object);
            }
            while (loose.size() > (span instanceof ManifestPage.Ref ? 0 : sizes.manifestObjects())) {
                List<RemoteObject> oldest = loose.subList(0, Math.min(loose.size(), sizes.manifestObjects() / 2));
                ManifestPage page =
                        new ManifestPage(new RemoteName(RemoteName.Kind.PAGE, commit, random.getAsLong()), oldest);
                pages.add(page);
                refs.add(page.ref());
                oldest.clear();
            }
            if (span instanceof ManifestPage.Ref page) {
                refs.add(page);
            }
        }
        RemoteName name = RemoteName.manifest(commit, random.getAsLong());
        Manifest manifest = new Manifest(
                name,
                leaderEpoch,
                nowMs,
                topic,
                start,
                end,
                refs,
                loose,
                producers,
                epochs.truncateFromEnd(end),
                compacted);
        return new Result(manifest, pages, List.copyOf(dropped));
    }
}
