package io.tidemark.broker.core.mirror;

/**
 * The times and sizes that steer a {@link MirrorCopy}. Only simulations use others than {@link #USUAL}.
 *
 * @param believeStartMs for how long the source must name a log start offset (M13), or show a gap at its end (M12), before the copy
 *     adopts it
 * @param retryMs the time after which a stopped partition asks again (M17)
 * @param aheadBytes the bytes after which the leader lets its followers catch up (M9)
 */
public record CopyLimits(long believeStartMs, long retryMs, long aheadBytes) {
    public static final CopyLimits USUAL = new CopyLimits(60_000, 10_000, 64 << 20);
}
