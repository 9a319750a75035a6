package io.tidemark.broker.storage.remote;

/**
 * The sizes at which a writer begins the next object, block and page. Readers do not depend on them.
 *
 * @param objectBytes most bytes of batches in an object, unless it has a single batch
 * @param blockBytes the same for a block
 * @param manifestObjects most objects that a manifest lists itself, at least 2; a page takes half as many
 */
public record RemoteSizes(int objectBytes, int blockBytes, int manifestObjects) {
    public static final RemoteSizes DEFAULT = new RemoteSizes(64 << 20, 1 << 20, 512);
}
