package io.tidemark.model.metadata;

import java.util.Locale;

/**
 * One data directory of a broker as the metadata records it, from the broker's last {@link DiskReport}.
 *
 * @param path "" if the broker has not told it
 * @param cordoned true if it takes no new replicas (D10)
 * @param capacity bytes, as last reported, like {@code free}; 0 if unknown
 * @param evidence like {@link BrokerState#bootEvidence}
 */
public record DiskState(
        String id, String path, Status status, boolean cordoned, long capacity, long free, String evidence) {
    public enum Status {
        ONLINE,
        /** Its replicas wait for it. */
        OFFLINE,
        /** Still offline, and its replicas are copied from their leaders to the other disks (D8). */
        GIVEN_UP;

        public String words() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    public boolean online() {
        return status == Status.ONLINE;
    }

    public boolean takesReplicas() {
        return online() && !cordoned;
    }

    /** The path, or else the id. */
    public String name() {
        return path.isEmpty() ? id : path;
    }

    /** The fraction that is in use once {@code more} bytes are added; 0 if unknown. */
    public double filled(long more) {
        return DiskFill.used(capacity, free - more);
    }

    public DiskState with(Status other) {
        return new DiskState(id, path, other, cordoned, capacity, free, evidence);
    }

    public DiskState offline() {
        return online() ? with(Status.OFFLINE) : this;
    }

    public DiskState withCordon() {
        return new DiskState(id, path, status, true, capacity, free, evidence);
    }
}
