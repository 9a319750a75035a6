package io.tidemark.broker.storage.io;

/**
 * Identifies the page cache that holds the unsynced data of a directory. A start compares it with that of the broker's
 * last run, to learn if such data has survived (B1).
 *
 * @param mount the boot id of the kernel, the device, the mount id and the mount point, with blanks between them; empty
 *     if unknown. The last two differ between mount namespaces, which share one cache
 * @param instance differs each time the file system is mounted anew, whereas {@code mount} may repeat; empty if unknown
 */
public record Boot(String mount, String instance) {
    public static final Boot UNKNOWN = new Boot("", "");

    private static final int KERNEL = 0;
    private static final int DEVICE = 1;

    /**
     * True if the data that a run under {@code earlier} has written is still there. If that run did not know the
     * instance, as in older releases, the whole mount must be the same.
     */
    public boolean continues(Boot earlier) {
        if (mount.isEmpty() || earlier.instance.isEmpty()) {
            return !mount.isEmpty() && mount.equals(earlier.mount);
        }
        return instance.equals(earlier.instance) && same(KERNEL, earlier) && same(DEVICE, earlier);
    }

    /**
     * True if the cache of {@code earlier} is gone for certain. If this is unknown, {@link #continues} is false too.
     */
    public boolean replaces(Boot earlier) {
        if (mount.isEmpty() || earlier.mount.isEmpty()) {
            return false;
        }
        return !same(KERNEL, earlier)
                || (!instance.isEmpty() && !earlier.instance.isEmpty() && !instance.equals(earlier.instance));
    }

    /**
     * Returns the name under which a run that follows {@code earlier} stores and reports its cache. A cache keeps its
     * first name, because the controllers compare the text.
     */
    public Boot after(Boot earlier) {
        return continues(earlier) ? new Boot(earlier.mount, instance) : this;
    }

    private boolean same(int field, Boot other) {
        return field(field).equals(other.field(field));
    }

    private String field(int number) {
        String[] fields = mount.split(" ", -1);
        return number < fields.length ? fields[number] : "";
    }
}
