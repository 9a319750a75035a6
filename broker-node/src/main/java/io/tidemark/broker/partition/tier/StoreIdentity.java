package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.common.store.StoreException;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Makes sure that the store is the cluster's own, so that an unmounted directory is not taken for an empty store (H5). At
 * the first use, each broker writes a file with a random name, and the controllers keep the first name that they receive.
 */
final class StoreIdentity {
    private final TierContext tier;
    /** The id that this broker offers; null unless it has found none in the metadata. */
    private String offered;

    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private long validUntilMs = Long.MIN_VALUE;

    StoreIdentity(TierContext tier) {
        this.tier = tier;
    }

    /** Fails unless the store has the id. All checks within a tick share one call, also to a store that is down. */
    CompletableFuture<Void> check() {
        if (running.isDone() && tier.nowMs() >= validUntilMs) {
            String id = tier.image.tier().storeId();
            running = (id.isEmpty() ? offer() : find(id))
                    .whenComplete((done, failure) -> validUntilMs = tier.nowMs() + tier.limits.tickMs());
        }
        return running;
    }

    /** Passes on the result of other calls only if the store still has the id: it may have been unmounted since the check. */
    <T> CompletableFuture<T> confirm(T result) {
        String id = tier.image.tier().storeId();
        return find(id.isEmpty() ? offered : id).thenApply(found -> result);
    }

    private CompletableFuture<Void> find(String id) {
        return tier.atHome(tier.ports.store().get(RemoteStore.Lane.UPLOAD, path(id), 0, 1, ByteBuffer::allocate))
                .handle((content, failure) -> {
                    if (TierFailure.unwrapped(failure) instanceof StoreException e
                            && e.kind() == StoreException.Kind.NO_FILE) {
                        throw new TierFailure(
                                TierStatus.Reason.WRONG_STORE,
                                e.getMessage()
                                        + " So this is not the cluster's store. Mount it, or give all brokers the same "
                                        + TierConfig.URL + ".");
                    } else if (failure != null) {
                        throw new CompletionException(failure);
                    }
                    return null;
                });
    }

    private CompletableFuture<Void> offer() {
        Tier.Ports ports = tier.ports;
        if (offered == null) {
            offered = HexFormat.of().toHexDigits(ports.random().getAsLong());
        }
        return tier.put(path(offered), ByteBuffer.wrap(offered.getBytes(StandardCharsets.US_ASCII)))
                .thenCompose(written -> tier.atHome(ports.quorum()
                        .submit(new QuorumCommand.SetStoreId(
                                ports.brokerId(), ports.brokerEpoch().getAsLong(), offered))
                        .handle((answer, failure) -> failure == null && answer.error() == ErrorCode.NONE)))
                .thenAccept(accepted -> {
                    if (!accepted) {
                        throw new TierFailure(
                                TierStatus.Reason.COMMIT, "the metadata does not have the id of the store yet");
                    }
                });
    }

    private String path(String id) {
        return RemoteFolder.storeIdPath(tier.ports.clusterId(), id);
    }
}
