package io.tidemark.broker.core.replica;

/**
 * A broker in the metadata: the epoch of its registration, and whether it may join an ISR (R1.9, R2.12).
 *
 * @param rack of the broker, "" if not configured
 */
public record BrokerView(int id, long epoch, boolean active, String rack) {
    /** Creates a broker without a rack. */
    public BrokerView(int id, long epoch, boolean active) {
        this(id, epoch, active, "");
    }
}
