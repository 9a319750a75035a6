package io.tidemark.broker.storage.log;

import com.google.common.io.ByteStreams;
import io.tidemark.model.Check;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import org.apache.kafka.common.utils.Utils;

/**
 * The records of a large compressed batch, which a {@link RecordCursor} unpacks as it goes. Callers drop a cursor in the
 * middle of a batch, so the codec's native memory is also freed once this object is unreachable. Not thread-safe.
 */
final class UnpackingStream {
    private static final Cleaner DROPPED = Cleaner.create();

    private final InputStream in;
    private final Cleaner.Cleanable closing;

    UnpackingStream(InputStream in) {
        this.in = in;
        this.closing = DROPPED.register(this, () -> Utils.closeQuietly(in, "the codec of a batch"));
    }

    /** Puts the bytes of one varint at the start of the array, and returns their number: 0 behind the last record. */
    int readVarint(byte[] into) {
        int length = 0;
        while (length < RecordCursor.MAX_VARINT && readUpTo(into, length, 1) == 1) {
            if (into[length++] >= 0) {
                break;
            }
        }
        return length;
    }

    void read(byte[] into, int at, int length) {
        Check.that(readUpTo(into, at, length) == length, "a record lies inside its batch");
    }

    private int readUpTo(byte[] into, int at, int length) {
        try {
            return in.readNBytes(into, at, length);
        } catch (IOException e) {
            throw RecordScanner.unreadable(e);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    void copy(int length, OutputStream out) {
        try {
            Check.that(
                    length == 0 || ByteStreams.copy(ByteStreams.limit(in, length), out) == length,
                    "a record lies inside its batch");
        } catch (IOException e) {
            throw RecordScanner.unreadable(e);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    void close() {
        closing.clean();
    }
}
