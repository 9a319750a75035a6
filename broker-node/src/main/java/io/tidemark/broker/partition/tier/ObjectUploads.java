package io.tidemark.broker.partition.tier;

import io.tidemark.broker.partition.LogTier;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Builds and uploads the objects of one step, within the broker's quota and its memory for the tier. */
record ObjectUploads(TierContext tier, LedLog led, LogTier.Look look) {
    /** @param built receives each object before it is written */
    CompletableFuture<Void> upload(SegmentObjects objects, Consumer<RemoteObject> built) {
        if (!objects.hasNext()) {
            return CompletableFuture.completedFuture(null);
        }
        int bytes = objects.nextBytes();
        return tier.quota
                .admit(bytes)
                .thenCompose(admitted -> tier.memory.with(bytes, () -> uploadNext(objects, built)))
                .thenCompose(uploaded -> upload(objects, built));
    }

    private CompletableFuture<Void> uploadNext(SegmentObjects objects, Consumer<RemoteObject> built) {
        RemoteName name = RemoteName.object(
                look.view().pointer().number() + 1, tier.ports.random().getAsLong());
        long wallMs = tier.wallMs();
        return led.read(look, () -> objects.next(name, wallMs)).thenCompose(written -> {
            built.accept(written.object());
            return tier.put(tier.folder(led.id).path(name), written.content())
                    .thenRun(() -> tier.spares.give(written.content()));
        });
    }
}
