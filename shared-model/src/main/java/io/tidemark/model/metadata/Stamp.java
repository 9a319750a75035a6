package io.tidemark.model.metadata;

/** The digest that one node's image had after the entry at {@code index} (R7.120). */
public record Stamp(long index, long digest) {
    /** Stands for an unknown digest, and for the stamp of an entry below {@link MetadataLevel#STAMPS}. */
    public static final Stamp NONE = new Stamp(-1, 0);

    /** Returns {@link #NONE} below {@link MetadataLevel#STAMPS}: a node of that level stops at an entry with a stamp. */
    public static Stamp of(ClusterImage image) {
        return image.level() < MetadataLevel.STAMPS ? NONE : new Stamp(image.index(), image.digest());
    }

    public boolean isKnown() {
        return index >= 0;
    }

    /** True if both stamps describe the same index, with different digests. */
    public boolean contradicts(Stamp other) {
        return isKnown() && index == other.index && digest != other.digest;
    }
}
