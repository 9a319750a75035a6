package io.tidemark.broker.storage.log;

import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The producers and leader epochs of a log at one offset: all that a replica needs to continue there without the earlier
 * batches. A manifest has the base at the remote end (H3), and a replica the one at its first segment (H9). Immutable.
 */
public final class LogBase {
    private static final byte VERSION = 1;

    private final long offset;
    private final EpochHistory epochs;
    private final byte[] producers;

    /** @param epochs from the log start offset on; those that begin at or above {@code offset} are left out */
    public LogBase(long offset, EpochHistory epochs, ProducerStates producers) {
        Check.that(offset >= 0, "the offset of a base is not negative", offset, 0);
        this.offset = offset;
        this.epochs = epochs.truncateFromEnd(offset);
        this.producers = producers.toBytes();
    }

    /** Returns the base of a log that has nothing below this offset. */
    public static LogBase empty(long offset) {
        return new LogBase(offset, EpochHistory.EMPTY, new ProducerStates());
    }

    public long offset() {
        return offset;
    }

    public EpochHistory epochs() {
        return epochs;
    }

    /** The log start offset when the base was taken, but at most {@link #offset}. */
    public long logStart() {
        return epochs.isEmpty() ? offset : epochs.entries().get(0).offset();
    }

    /** Returns a copy, which the caller may change. */
    public ProducerStates producers() {
        return ProducerStates.fromBytes(producers).orElseThrow();
    }

    /** The serialized form, with a version and a checksum; see FORMAT.md. */
    public byte[] toBytes() {
        List<EpochAndOffset> entries = epochs.entries();
        ByteBuffer out = ByteBuffer.allocate(1 + 8 + 4 + 12 * entries.size() + producers.length + 4);
        out.put(VERSION).putLong(offset).putInt(entries.size());
        for (EpochAndOffset entry : entries) {
            out.putInt(entry.epoch()).putLong(entry.offset());
        }
        return out.put(producers).putInt(checksum(out.array())).array();
    }

    /** Reads what {@link #toBytes} returned. Returns nothing if the bytes are damaged or of another version. */
    public static Optional<LogBase> fromBytes(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int end = bytes.length - 4;
        if (end < 1 || in.getInt(end) != checksum(bytes) || in.limit(end).get() != VERSION) {
            return Optional.empty();
        }
        try {
            long offset = in.getLong();
            List<EpochAndOffset> entries = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                entries.add(new EpochAndOffset(in.getInt(), in.getLong()));
            }
            return ProducerStates.fromBytes(Arrays.copyOfRange(bytes, in.position(), end))
                    .map(producers -> new LogBase(offset, EpochHistory.of(entries), producers));
        } catch (BufferUnderflowException | Check.Violation e) {
            return Optional.empty();
        }
    }

    /** Covers all but the last four bytes. */
    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - 4);
        return (int) crc.getValue();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LogBase base
                && base.offset == offset
                && base.epochs.equals(epochs)
                && base.producers().equals(producers());
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(offset) + epochs.hashCode();
    }

    @Override
    public String toString() {
        return "base at " + offset + " with " + epochs + " and " + producers();
    }
}
