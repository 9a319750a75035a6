package io.tidemark.broker.storage.log;

import io.tidemark.model.Check;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A region of a segment file with whole batches. It keeps the file readable until it is released. It starts with one
 * reference, which belongs to the reader. If a truncation shortens the file below the end of the slice, copies from
 * the file fail with an IOException. A slice for a consumer may have holes where it leaves out empty batches.
 */
public final class FileSlice {
    /** Positions of the file that a slice leaves out; {@code end} is exclusive. */
    record Hole(int start, int end) {}

    private final Segment segment;
    private final ReopeningFile file;
    private final long position;
    private final int length;
    private final List<Hole> holes;
    /** The segment's newest writes at the time of the read; null if none is in memory. */
    private RecentWrites.Kept newest;

    private final AtomicInteger references = new AtomicInteger(1);
    /** Null unless {@link #channel} keeps the file open. */
    private ReopeningFile.Opening lent;

    private FileSlice(Segment segment, ReopeningFile file, long position, int length, List<Hole> holes) {
        this.segment = segment;
        this.file = file;
        this.position = position;
        this.length = length;
        this.holes = holes;
    }

    static FileSlice of(Segment segment, BatchRegion region) throws IOException {
        int length = region.end() - region.start();
        for (int i = 0; i < region.holes().size(); i++) {
            length -= region.holes().get(i).end() - region.holes().get(i).start();
        }
        ReopeningFile file = segment.file();
        Check.that(segment.retain(), "the segment of a slice is in use");
        FileSlice slice = new FileSlice(segment, file, region.start(), length, region.holes());
        slice.newest = segment.newest;
        return slice;
    }

    /** Exchanges the caller's reference for slices without holes, which have the same bytes. */
    public List<FileSlice> split() {
        if (holes.isEmpty()) {
            return List.of(this);
        }
        List<FileSlice> parts = new ArrayList<>(holes.size() + 1);
        long from = position;
        int left = length;
        for (Hole hole : holes) {
            FileSlice part = part(from, (int) (hole.start() - from));
            parts.add(part);
            left -= part.length;
            from = hole.end();
        }
        parts.add(part(from, left));
        release();
        return parts;
    }

    /** Returns a new slice of these bytes of the file, which must be whole batches of this one. */
    FileSlice part(long from, int bytes) {
        Check.that(segment.retain(), "the segment of a slice is in use");
        return new FileSlice(segment, file, from, bytes, List.of());
    }

    /** Returns a scanner that verifies the batches of this slice, and those in its holes. */
    BatchScanner scanner() {
        return new BatchScanner(file, position, end(), BatchRegion.BUFFER.get(), 0, List.of());
    }

    BatchScanner headerScanner() {
        return new BatchScanner(file, position, end(), BatchHeader.SIZE, false);
    }

    Segment segment() {
        return segment;
    }

    long end() {
        long end = position + length;
        for (Hole hole : holes) {
            end += hole.end() - hole.start();
        }
        return end;
    }

    /** The position of the first byte in the file. */
    public long position() {
        return position;
    }

    /** The number of bytes without those of the holes, more than 0. */
    public int length() {
        return length;
    }

    /**
     * Returns the channel to send the bytes from, and keeps it open until the release. Empty if descriptors are scarce or
     * the disk is simulated: {@link #read} works then too. One thread at a time.
     */
    public Optional<FileChannel> channel() {
        try {
            lent = lent == null ? file.lend() : lent;
        } catch (IOException e) {
            // The read that follows reports it.
            return Optional.empty();
        }
        return lent == null ? Optional.empty() : lent.channel();
    }

    public FileSlice retain() {
        Check.that(references.getAndIncrement() > 0, "a slice is retained before it is released");
        return this;
    }

    /** Returns true if this was the last reference. Throws UncheckedIOException if closing the file fails. */
    public boolean release() {
        int left = references.decrementAndGet();
        Check.that(left >= 0, "a slice is released once per reference");
        if (left > 0) {
            return false;
        }
        if (lent != null) {
            lent.giveBack();
        }
        try {
            segment.release();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return true;
    }

    /** Copies all bytes to {@code target}, which must have room for {@link #length} bytes. */
    public void copyTo(ByteBuffer target) throws IOException {
        int end = target.position() + length;
        long from = position;
        for (Hole hole : holes) {
            copy(from, (int) (hole.start() - from), target);
            from = hole.end();
        }
        copy(from, end - target.position(), target);
    }

    private void copy(long from, int bytes, ByteBuffer target) throws IOException {
        ByteBuffer window = target.duplicate().limit(target.position() + bytes);
        if (file.read(window, from) != bytes) {
            throw new IOException("segment " + segment.path() + " ends inside a slice");
        }
        target.position(window.position());
    }

    /** Fills {@code target} with the bytes that begin {@code from} bytes into this slice. */
    public void read(ByteBuffer target, int from) throws IOException {
        Check.that(holes.isEmpty(), "a slice is split before it is sent");
        segment.copiedLately = true;
        if (newest != null && newest.copyTo(target, position + from)) {
            return;
        }
        int bytes = target.remaining();
        if (file.read(target, position + from) != bytes) {
            throw new EOFException("segment " + segment.path() + " was truncated while it was being sent");
        }
    }
}
