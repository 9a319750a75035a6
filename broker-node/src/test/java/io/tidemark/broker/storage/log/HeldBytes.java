package io.tidemark.broker.storage.log;

import java.nio.ByteBuffer;

/** Shows a test the writes that a log holds back from its active segment, without storing them. */
public final class HeldBytes {
    private HeldBytes() {}

    /** True if the segment of this name lacks written bytes. */
    public static boolean in(SegmentLog log, String fileName) {
        Segment active = log.segments().active();
        return active != null
                && active.held() != null
                && active.held().bytes() > 0
                && Segment.fileName(active.base()).equals(fileName);
    }

    /** Returns the content of the active segment's file with the held writes behind it. */
    public static ByteBuffer behind(ByteBuffer file, SegmentLog log) {
        HeldWrites held = log.segments().active().held();
        return held.copyTo(ByteBuffer.allocate(file.remaining() + held.bytes()).put(file));
    }
}
