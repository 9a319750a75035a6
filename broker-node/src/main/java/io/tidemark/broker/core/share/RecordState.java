package io.tidemark.broker.core.share;

/** The delivery state of a record for one share group. {@link SharedPartition} shows the transitions. */
public enum RecordState {
    AVAILABLE(0),
    /** A member has the lock. This state is never written. */
    HELD(1),
    ACKNOWLEDGED(2),
    /** A member has rejected the record, and its dead letter is not written yet. */
    REJECTED(3),
    /** The record is out of deliveries, and its dead letter is not written yet. */
    EXHAUSTED(3),
    /** The record is never delivered again, although no member has accepted it. */
    ARCHIVED(4);

    private final byte code;

    RecordState(int code) {
        this.code = (byte) code;
    }

    /** Kafka's number for the state (Q3.1). */
    public byte code() {
        return code;
    }

    /** Returns the state of a stored run. Kafka's format has no cause for a dead letter, so the deliveries decide. */
    static RecordState stored(byte code, boolean outOfDeliveries) {
        return switch (code) {
            case 2 -> ACKNOWLEDGED;
            case 3 -> outOfDeliveries ? EXHAUSTED : REJECTED;
            case 4 -> ARCHIVED;
            default -> AVAILABLE;
        };
    }

    public boolean done() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }

    public boolean awaitsLetter() {
        return this == REJECTED || this == EXHAUSTED;
    }
}
