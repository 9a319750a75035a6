package io.tidemark.model.metadata;

/**
 * An offset that a group had committed when its topic was deleted (R7.86). The metadata keeps it, so that the group can
 * go on from there after a restore.
 *
 * @param offset -1 removes the saved one
 * @param timeMs a time at which this was the group's offset
 */
public record SavedOffset(String group, int partition, long offset, int leaderEpoch, String metadata, long timeMs) {
    public SavedOffset removal() {
        return new SavedOffset(group, partition, -1, -1, "", timeMs);
    }

    public SavedOffset withoutMetadata() {
        return new SavedOffset(group, partition, offset, leaderEpoch, "", timeMs);
    }

    public boolean removes() {
        return offset < 0;
    }

    /** True if saving this changes anything; {@code saved} may be null. */
    public boolean changes(SavedOffset saved) {
        return saved == null ? !removes() : removes() || timeMs > saved.timeMs;
    }

    /** The characters that the client has chosen. */
    public int textLength() {
        return group.length() + metadata.length();
    }
}
