package io.tidemark.model.codec;

import com.google.protobuf.WireFormat;
import io.tidemark.model.codec.proto.QuorumQueryP;
import java.nio.ByteBuffer;

/**
 * A heartbeat, a poll or a short answer to one, as an extension frame of HTTP/2 (RFC 9113, 5.5) on the connection of a
 * gRPC call. It stands for a message of that call, and spares both nodes the layers of gRPC and the header of Ratis.
 * Its payload is the call id in eight bytes, and then the content.
 *
 * <p>A broker first sends {@link #OFFER}, and uses frames only once the controller has sent that back. Older
 * controllers and proxies of HTTP/2 discard frames of an unknown type, so they go on receiving messages.
 */
public final class QueryFrame {
    /** A longer answer travels as a message. */
    public static final int MOST_BYTES = 128;

    public static final QueryFrame OFFER = new QueryFrame(0, new byte[0]);

    /** No registered extension has this type. */
    private static final byte TYPE = (byte) 0xf7;

    /** Three bytes of length, the type, the flags and the stream. The last two are zero. */
    private static final int HEADER_BYTES = 9;

    private final long callId;
    private final byte[] content;

    /** @param content from {@link QueryCodec}, of at most {@link #MOST_BYTES} */
    public QueryFrame(long callId, byte[] content) {
        this.callId = callId;
        this.content = content;
    }

    /** True for the encoded queries that an idle broker repeats, and that frames may carry: heartbeats and polls. */
    public static boolean carries(byte[] query) {
        return query.length <= MOST_BYTES
                && (begins(query, QuorumQueryP.HEARTBEAT_FIELD_NUMBER)
                        || begins(query, QuorumQueryP.POLL_FIELD_NUMBER));
    }

    private static boolean begins(byte[] query, int field) {
        return query.length > 0 && WireFormat.getTagFieldNumber(query[0]) == field;
    }

    /** True if any controller may answer this query. All others are for the active one. */
    public boolean isPoll() {
        return begins(content, QuorumQueryP.POLL_FIELD_NUMBER);
    }

    /** Returns null for a frame of another type or of a wrong size, which the caller discards. */
    public static QueryFrame decode(byte type, ByteBuffer payload) {
        int size = payload.remaining() - Long.BYTES;
        if (type != TYPE || size < 0 || size > MOST_BYTES) {
            return null;
        }
        QueryFrame frame = new QueryFrame(payload.getLong(), new byte[size]);
        payload.get(frame.content);
        return frame;
    }

    /** Returns the whole frame, with its header. */
    public byte[] encode() {
        int size = Long.BYTES + content.length;
        return ByteBuffer.allocate(HEADER_BYTES + size)
                .putInt((size << Byte.SIZE) | Byte.toUnsignedInt(TYPE))
                .position(HEADER_BYTES)
                .putLong(callId)
                .put(content)
                .array();
    }

    public long callId() {
        return callId;
    }

    public byte[] content() {
        return content;
    }

    public boolean isOffer() {
        return content.length == 0;
    }
}
