package io.tidemark.broker.latency;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Makes histograms with two significant digits, and packs them into about a KB for storage and for other brokers. */
public final class Histograms {
    private Histograms() {}

    /** Returns a histogram that grows when a value exceeds its range. */
    static Histogram empty() {
        return new Histogram(2);
    }

    static byte[] pack(Histogram histogram) {
        ByteBuffer buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        return Arrays.copyOf(buffer.array(), histogram.encodeIntoByteBuffer(buffer));
    }

    public static Histogram sum(Stream<byte[]> packed) {
        Histogram sum = empty();
        packed.forEach(bytes -> sum.add(Histogram.decodeFromByteBuffer(ByteBuffer.wrap(bytes), 0)));
        return sum;
    }
}
