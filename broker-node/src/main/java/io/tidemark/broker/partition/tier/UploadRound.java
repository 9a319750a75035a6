package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.LeaderView;
import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.LogTier;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.RemoteStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One round: drops the objects below the log start, uploads segments, and writes the manifest of the next commit (H6). */
final class UploadRound {
    private final TierContext tier;
    private final LedLog led;
    private final LogTier.Look look;
    private final ManifestFiles files;
    private final List<SealedSegment> segments;
    private final long start;
    private final long end;
    private ManifestEdit edit;

    UploadRound(TierContext tier, LedLog led, LogTier.Look look) {
        this.tier = tier;
        this.led = led;
        this.look = look;
        this.files = new ManifestFiles(tier, led.id, RemoteStore.Lane.UPLOAD);
        LeaderView view = look.view();
        List<RetentionUnit> uploads = view.uploads(tier.limits);
        this.end = uploads.isEmpty()
                ? view.pointer().remoteEnd()
                : uploads.getLast().end();
        this.start = view.remoteStart(end);
        this.segments = look.segments().segments().stream()
                .filter(segment -> segment.end() > view.uploadFrom() && segment.end() <= end)
                .toList();
    }

    CompletableFuture<PendingPointer> run() {
        return tier.identity
                .check()
                .thenCompose(right -> files.manifest(look.view().pointer()))
                .thenCompose(this::dropDeleted)
                .thenCompose(dropped -> segments.isEmpty() ? CompletableFuture.completedFuture(null) : uploadSegments())
                .thenCompose(uploaded -> files.write(edit, look.view(), led.epoch));
    }

    private CompletableFuture<Void> dropDeleted(Manifest current) {
        if (current == null) {
            edit = new ManifestEdit(start);
            return CompletableFuture.completedFuture(null);
        }
        edit = new ManifestEdit(current, files);
        return files.loadReadablePages(current, start).thenRun(() -> {
            try {
                edit.dropBelow(start);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private CompletableFuture<Void> uploadSegments() {
        if (!edit.admits(look.segments().settlement(), look.segments().completeFrom())) {
            throw new TierFailure(
                    TierStatus.Reason.LOCAL_LOG,
                    "this replica may lack tombstones whose values another one has uploaded;"
                            + " make another replica the leader until offset "
                            + look.segments().completeFrom() + " is in the store");
        }
        return led.read(look, () -> look.segments().baseAt(end)).thenCompose(base -> {
            edit.endsWith(base.producers(), base.epochs());
            ObjectUploads uploads = new ObjectUploads(tier, led, look);
            return TierContext.inOrder(
                    segments,
                    segment ->
                            uploads.upload(new SegmentObjects(look, segment, tier.sizes, tier.spares), edit::append));
        });
    }
}
