package io.tidemark.broker.core.replica;

/**
 * A broker in the metadata: the epoch of its registration, and whether it may join an ISR (R1.9, R2.12).
 *
 * @param rack of the broker, "" if not configured
 * @param countedRack equal for the brokers that can fail together (RK12)
 */
public record BrokerView(int id, long epoch, boolean active, String rack, String countedRack) {
    /** Creates a broker whose rack counts as it is written. */
    public BrokerView(int id, long epoch, boolean active, String rack) {
        this(id, epoch, active, rack, rack);
    }

    /** Creates a broker without a rack. */
    public BrokerView(int id, long epoch, boolean active) {
        this(id, epoch, active, "");
    }
}
