package io.tidemark.broker.health.charts;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The points of all charts of one broker in one step of a {@link Period}. Frames are the unit that is kept, copied and
 * stored; FORMAT.md describes their bytes. Immutable, and equal only to itself.
 */
final class ChartFrame {
    /** The count of points and the checksum. */
    private static final int PREFIX_BYTES = Short.BYTES + Integer.BYTES;
    /** The broker, the length of a step and the step. */
    private static final int HEAD_BYTES = 2 * Integer.BYTES + Long.BYTES;

    private static final int POINT_BYTES = 2 * Long.BYTES;
    /** Most frames have the keys of the one before, and sharing them halves the memory. */
    private static final Interner<LongBuffer> KEYS = Interners.newWeakInterner();

    final int broker;
    final Period period;
    /** The broker's wall clock, divided by the length of a step. */
    final long step;
    /** Sorted; see {@link Kind#key}. */
    private final LongBuffer keys;
    /** The packed point of each key. */
    private final long[] points;

    private ChartFrame(int broker, Period period, long step, long[] keys, long[] points) {
        this.broker = broker;
        this.period = period;
        this.step = step;
        this.keys = KEYS.intern(LongBuffer.wrap(keys));
        this.points = points;
    }

    static ChartFrame of(int broker, Period period, long step, Sample sample) {
        SortedMap<Long, ChartPoint> points = sample.points();
        return new ChartFrame(
                broker,
                period,
                step,
                points.keySet().stream().mapToLong(Long::longValue).toArray(),
                points.values().stream().mapToLong(ChartPoint::pack).toArray());
    }

    long startMs() {
        return step * period.stepMs;
    }

    /** Returns null if the chart has no point in this step. */
    ChartPoint point(long key) {
        int at = Arrays.binarySearch(keys.array(), key);
        return at < 0 ? null : ChartPoint.unpack(points[at]);
    }

    void forEach(Kind kind, BiConsumer<Long, ChartPoint> action) {
        for (int i = 0; i < points.length; i++) {
            if (kind.owns(keys.get(i))) {
                action.accept(keys.get(i), ChartPoint.unpack(points[i]));
            }
        }
    }

    int sizeInBytes() {
        return PREFIX_BYTES + HEAD_BYTES + POINT_BYTES * points.length;
    }

    byte[] encode() {
        byte[] bytes = new byte[sizeInBytes()];
        ByteBuffer body = ByteBuffer.wrap(bytes).position(PREFIX_BYTES);
        body.putInt(broker).putInt((int) period.stepMs).putLong(step);
        body.asLongBuffer().put(keys.array()).put(points);
        ByteBuffer.wrap(bytes).putShort((short) points.length).putInt(checksum(bytes, PREFIX_BYTES));
        return bytes;
    }

    /** Reads frames up to the end of the stream, or up to the first that is torn or damaged. */
    static void readAll(InputStream in, Consumer<ChartFrame> receiver) throws IOException {
        for (ChartFrame frame = read(in); frame != null; frame = read(in)) {
            receiver.accept(frame);
        }
    }

    private static ChartFrame read(InputStream in) throws IOException {
        ByteBuffer prefix = ByteBuffer.wrap(in.readNBytes(PREFIX_BYTES));
        if (prefix.remaining() < PREFIX_BYTES) {
            return null;
        }
        int count = Short.toUnsignedInt(prefix.getShort());
        int length = HEAD_BYTES + POINT_BYTES * count;
        ByteBuffer body = ByteBuffer.wrap(in.readNBytes(length));
        if (body.remaining() < length || prefix.getInt() != checksum(body.array(), 0)) {
            return null;
        }
        int broker = body.getInt();
        int stepMs = body.getInt();
        long step = body.getLong();
        long[] keys = new long[count];
        long[] points = new long[count];
        body.asLongBuffer().get(keys).get(points);
        for (Period period : Period.values()) {
            if (period.stepMs == stepMs) {
                return new ChartFrame(broker, period, step, keys, points);
            }
        }
        return null;
    }

    private static int checksum(byte[] bytes, int from) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, bytes.length - from);
        return (int) crc.getValue();
    }
}
