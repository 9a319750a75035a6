package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.journal.JournalWrite;
import java.io.IOException;
import java.nio.ByteBuffer;

/** One write to a segment, as the journal reads it: from the {@link RecentWrites}, or else from the file. */
final class SegmentWrite extends JournalWrite {
    private final Segment segment;
    private final int position;

    /** Null if no copy was kept. */
    private final RecentWrites.Kept kept;

    /** Describes the write that the segment has just taken. */
    SegmentWrite(Segment segment, int length, long from, long to) {
        super(segment.base(), from, to, length);
        this.segment = segment;
        this.position = segment.size - length;
        this.kept = segment.newest;
    }

    /** A truncation may change the file meanwhile. It changes the stamp first, so these bytes are never replayed. */
    @Override
    protected boolean copyTo(ByteBuffer target) {
        if (kept != null && kept.copyTo(target, position)) {
            return true;
        }
        if (!segment.retain()) {
            return false;
        }
        try {
            try {
                segment.file().read(target, position);
            } finally {
                segment.release();
            }
            return !target.hasRemaining();
        } catch (IOException e) {
            // The log syncs its own segment then, which shows whether the disk has failed.
            return false;
        }
    }
}
