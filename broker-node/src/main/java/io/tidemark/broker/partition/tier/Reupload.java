package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.partition.LogTier;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads the records of lost objects again from the leader's disk, and writes the manifest of the next commit (H23). */
final class Reupload {
    private static final Logger LOG = LoggerFactory.getLogger(Reupload.class);

    private final TierContext tier;
    private final LedLog led;
    private final LogTier.Look look;
    private final ManifestFiles files;

    Reupload(TierContext tier, LedLog led, LogTier.Look look) {
        this.tier = tier;
        this.led = led;
        this.look = look;
        this.files = new ManifestFiles(tier, led.id, RemoteStore.Lane.UPLOAD);
    }

    /** @param lost at least one object, oldest first */
    CompletableFuture<PendingPointer> run(List<RetentionUnit> lost) {
        long last = lost.getLast().first();
        return tier.identity
                .check()
                .thenCompose(right -> files.manifest(look.view().pointer()))
                .thenCompose(
                        current -> files.loadPages(current, last).thenApply(loaded -> new ManifestEdit(current, files)))
                .thenCompose(edit -> TierContext.inOrder(lost, object -> replace(object, edit))
                        .thenCompose(replaced -> files.write(edit, look.view(), led.epoch)));
    }

    /** Another replica may have written the lost object, so its records can lie in several segments of this one. */
    private CompletableFuture<Void> replace(RetentionUnit lost, ManifestEdit edit) {
        List<SegmentObjects> parts = look.segments().segments().stream()
                .filter(segment -> segment.base() < lost.end() && segment.end() > lost.first())
                .map(segment -> new SegmentObjects(look, segment, tier.sizes, tier.spares, lost))
                .toList();
        ObjectUploads uploads = new ObjectUploads(tier, led, look);
        List<RemoteObject> objects = new ArrayList<>();
        return TierContext.inOrder(parts, part -> uploads.upload(part, objects::add))
                .thenRun(() -> {
                    try {
                        edit.replace(objects);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    LOG.info(
                            "[{}] the store had lost the offsets {} to {}, so the leader has uploaded them again",
                            led.name(),
                            lost.first(),
                            lost.end() - 1);
                });
    }
}
