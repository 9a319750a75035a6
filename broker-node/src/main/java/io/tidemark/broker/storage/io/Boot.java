package io.tidemark.broker.storage.io;

/**
 * Names the page cache that holds the unsynced data of a directory (B1).
 *
 * @param mount the boot of the kernel and the mount of the directory; empty if unknown
 * @param instance differs each time the file system is mounted, whereas {@code mount} may repeat; empty if unknown
 */
public record Boot(String mount, String instance) {
    public static final Boot UNKNOWN = new Boot("", "");

    /**
     * True if the data that a run under {@code earlier} has written is still there. If that run did not know the
     * instance, as in older releases, the mount alone decides.
     */
    public boolean continues(Boot earlier) {
        return !mount.isEmpty()
                && mount.equals(earlier.mount)
                && (earlier.instance.isEmpty() || instance.equals(earlier.instance));
    }
}
