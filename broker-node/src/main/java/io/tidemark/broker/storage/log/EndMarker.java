package io.tidemark.broker.storage.log;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** The record of a control batch that ends a transaction: its outcome, and the epoch of its coordinator. */
public record EndMarker(boolean commit, int coordinatorEpoch) {
    /** A marker lies within this many bytes from the start of its batch, whatever its varints. */
    static final int MOST_BYTES = BatchHeader.SIZE + 48;

    private static final short ABORT = 0;
    private static final short COMMIT = 1;

    /**
     * Reads the marker of the batch at the absolute index {@code at}. Returns null for a data batch, and for a control
     * batch that is empty or of another type.
     */
    public static EndMarker of(BatchHeader header, ByteBuffer buffer, int at) {
        if (!header.isControl() || header.count() == 0 || (header.attributes() & RecordCursor.CODEC_BITS) != 0) {
            return null;
        }
        ByteBuffer in = buffer.slice(at, Math.min(header.sizeInBytes(), buffer.limit() - at));
        try {
            return read(in.position(BatchHeader.SIZE));
        } catch (BufferUnderflowException e) {
            return null;
        }
    }

    private static EndMarker read(ByteBuffer in) {
        // Length, attributes, timestamp delta and offset delta. The attributes are 0, which is also a varint.
        for (int field = 0; field < 4; field++) {
            skipVarint(in);
        }
        // Lengths are zigzag varints: 8 stands for a key of 4 bytes.
        if (in.get() != 8) {
            return null;
        }
        in.getShort();
        short type = in.getShort();
        skipVarint(in);
        in.getShort();
        return type == ABORT || type == COMMIT ? new EndMarker(type == COMMIT, in.getInt()) : null;
    }

    private static void skipVarint(ByteBuffer in) {
        byte next;
        do {
            next = in.get();
        } while (next < 0);
    }
}
