package io.tidemark.broker.storage.remote;

import com.google.common.io.ByteArrayDataOutput;
import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.storage.log.SealedFile;
import io.tidemark.model.Check;
import java.nio.ByteBuffer;

/**
 * Describes an object in a manifest or a page. The file has {@code bytes} of batches, and then its {@link Footer}.
 *
 * @param firstTimestamp the largest timestamp of the first batch that has one, ms; -1 if none has
 * @param agesFromMs the time from which retention counts the object's age (G2.1). If it is later than the largest
 *     timestamp, it is the arrival of the records, and counts only while nobody has set the retention (G2.20)
 */
public record RemoteObject(
        RemoteName name,
        long first,
        long end,
        long firstTimestamp,
        long maxTimestamp,
        long agesFromMs,
        int bytes,
        int footerBytes)
        implements TierSpan, SealedFile {
    public RemoteObject {
        Check.that(bytes > 0 && footerBytes > 0, "an object has batches and a footer");
    }

    /** Returns the time from which an object's age counts. */
    static long agesFromMs(long maxTimestamp, long arrivedMs) {
        return maxTimestamp < 0 || arrivedMs - maxTimestamp > RetentionUnit.UNNOTED_DELAY_MS ? arrivedMs : maxTimestamp;
    }

    @Override
    public int size() {
        return bytes;
    }

    /** The time at which the records arrived; -1 if it was not noted, or is no later than their timestamps. */
    public long arrivedMs() {
        return maxTimestamp >= 0 && agesFromMs > maxTimestamp ? agesFromMs : -1;
    }

    /** The size that a listing shows. */
    public long fileBytes() {
        return (long) bytes + footerBytes;
    }

    void write(ByteArrayDataOutput out) {
        FileFrame.writeLongs(out, name.commit(), name.random(), first, end, firstTimestamp, maxTimestamp, agesFromMs);
        out.writeInt(bytes);
        out.writeInt(footerBytes);
    }

    static RemoteObject read(ByteBuffer in) {
        RemoteName name = FileFrame.name(in, RemoteName.Kind.OBJECT);
        return new RemoteObject(
                name, in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }
}
