package io.tidemark.broker.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The newest writes of one segment, while they are only in the {@link RecentWrites}. The journal makes them durable, so they can
 * reach the file together, which costs far less than one by one (J13). Thread-safe: the loop adds writes, and any user of the
 * file may have to store them first.
 */
final class HeldWrites {
    /** The writes are stored once they have so many bytes. */
    private static final int PIECE_BYTES = 64 << 10;

    /** A larger write gains too little from being held. */
    static final int LARGEST_BYTES = PIECE_BYTES / 2;

    private static final ThreadLocal<ByteBuffer> PIECE =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(PIECE_BYTES + LARGEST_BYTES));

    /** Writes to the segment's file. */
    interface Sink {
        void write(ByteBuffer[] sources, long position) throws IOException;
    }

    private final Sink file;

    /** In the order of the file, without a gap, and all in one ring. Guarded by this. */
    private final List<RecentWrites.Kept> writes = new ArrayList<>();

    private volatile int bytes;

    /** Null unless a write has failed. The file has a gap then, so every later use fails too. */
    private volatile IOException failure;

    HeldWrites(Sink file) {
        this.file = file;
    }

    /** Takes the write that its ring has just copied. Called by the writer of that ring. */
    synchronized void add(RecentWrites.Kept write) throws IOException {
        if (bytes > 0 && writes.getFirst().in() != write.in()) {
            store();
        }
        if (bytes == 0) {
            write.in().holds(this, write);
        }
        writes.add(write);
        bytes = bytes + write.length();
        if (bytes >= PIECE_BYTES || failure != null) {
            store();
        }
    }

    /** Gives the file all writes. Takes no lock if there is none. */
    void store() throws IOException {
        if (bytes > 0) {
            storeAll();
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Like {@link #store}, if the writes still begin with this one. The next use of the file reports a failure. */
    synchronized void storeIfFirst(RecentWrites.Kept write) {
        if (bytes > 0
                && writes.getFirst().at() == write.at()
                && writes.getFirst().in() == write.in()) {
            storeAll();
        }
    }

    private synchronized void storeAll() {
        try {
            if (bytes > 0 && failure == null) {
                file.write(
                        new ByteBuffer[] {copyTo(PIECE.get().clear())},
                        writes.getFirst().position());
            }
        } catch (IOException e) {
            failure = e;
        }
        writes.clear();
        bytes = 0;
    }

    /** Appends the bytes that the file lacks to {@code target}, and returns that flipped. */
    synchronized ByteBuffer copyTo(ByteBuffer target) {
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).appendTo(target);
        }
        return target.flip();
    }

    int bytes() {
        return bytes;
    }
}
