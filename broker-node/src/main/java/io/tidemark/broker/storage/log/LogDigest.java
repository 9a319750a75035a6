package io.tidemark.broker.storage.log;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A digest of the batches of a log, made from base offset, leader epoch, checksum and size of each (G3.11). Two replicas
 * of a log that was never compacted have the same digest for the same offsets. The records themselves are not read.
 */
public final class LogDigest {
    private static final int SHOWN_BYTES = 8;

    private final MessageDigest digest;
    private final ByteBuffer facts = ByteBuffer.allocate(8 + 4 + 4 + 4);

    public LogDigest() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Adds the next batch. */
    public void add(BatchHeader header) {
        facts.clear()
                .putLong(header.baseOffset())
                .putInt(header.leaderEpoch())
                .putInt(header.crc())
                .putInt(header.sizeInBytes());
        digest.update(facts.flip());
    }

    /** The digest of all batches added, in hexadecimal digits. Call this once, at the end. */
    public String value() {
        return HexFormat.of().formatHex(digest.digest(), 0, SHOWN_BYTES);
    }
}
