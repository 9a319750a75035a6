package io.tidemark.broker.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import io.tidemark.tls.ProbeMark;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Cuts the bytes of one connection into frames (a length of four bytes, then that many bytes). The socket reads
 * directly into the buffer of the unfinished frame, so only the first bytes of a frame larger than predicted are
 * copied.
 *
 * <p>An announced length alone allocates no memory. The buffer of an unfinished frame is at most as large as the
 * largest of these: 64 KiB (an ordinary read), twice the size of a recent frame of the connection up to 1 MiB (the client
 * has shown that it sends such frames), and four times the bytes received of this frame. A client can therefore make
 * the broker hold only a multiple of what it sends. A frame far larger than predicted costs copying about a third of
 * its bytes.
 *
 * <p>New memory takes milliseconds per MiB to clear, so a client's reader has large buffers allocated on another thread
 * (X22). It is {@link #growing} meanwhile.
 */
public final class FrameReader {
    private static final int LENGTH_BYTES = 4;
    private static final int MIN_READ = 4 << 10;
    private static final int MAX_PROVEN = 1 << 20;
    private static final int UNPROVEN = 64 << 10;
    private static final int GROWTH = 4;

    /** After a larger frame, a short read finds the next length first. That costs less than the copy after a wrong guess. */
    private static final int MAX_GUESSED = 32 << 10;

    // Requests that wait in the socket are read before the loop's turn, and so share its writes and fetches. These
    // limits keep other connections from waiting for that (X22).
    private static final int READS_PER_TURN = 16;
    private static final int BYTES_PER_TURN = 1 << 20;
    private static final long NANOS_PER_TURN = 1_000_000;
    /** Record type and major version: the first bytes of a handshake in every version of TLS. */
    private static final int TLS_HANDSHAKE = 0x1603;

    /** "GET ", "POST", "HEAD", "PUT ", "OPTI" and "PRI ", read as a length. */
    private static final Set<Integer> HTTP_METHODS =
            Set.of(0x47455420, 0x504F5354, 0x48454144, 0x50555420, 0x4F505449, 0x50524920);

    private FramePool pool;
    private int maxFrameBytes;
    private final FrameBudget budget;
    /**
     * Supplies the memory of the next read: {@link #budget}, or the budget beyond the limit until this frame is
     * complete.
     */
    private FrameBudget source;
    /** Bytes received but not returned yet, from the start of a frame; null if there are none. */
    private ByteBuf pending;

    /** Bytes from TLS that follow {@link #pending}; null on a plain connection. */
    private ArrayDeque<ByteBuf> decrypted;

    /** The size of the first read of a frame. */
    private int predicted = 16 << 10;

    /** The size that an announced length may allocate because of recent frames. It shrinks with each smaller frame. */
    private int proven;
    /** The size that the budget refused for the next read; 0 if none. */
    private int missing;

    /** Null if this reader allocates all its buffers itself. */
    private Consumer<Supplier<ByteBuf>> largeAllocations;

    private boolean growing;

    /** {@code maxFrameBytes} limits the announced length of a frame. */
    public FrameReader(FramePool pool, int maxFrameBytes) {
        this(pool, maxFrameBytes, FrameBudget.UNLIMITED);
    }

    /**
     * Reserves the memory of its reads in {@code budget}. When that is used up, one more small read is possible, and
     * {@link #missing} returns the size needed for the next.
     */
    FrameReader(FramePool pool, int maxFrameBytes, FrameBudget budget) {
        this.pool = pool;
        this.maxFrameBytes = maxFrameBytes;
        this.budget = budget;
        this.source = budget;
    }

    /** {@code elsewhere} must run each allocation on another thread, and pass the result to {@link #grown}. */
    void allocateLargeBuffers(Consumer<Supplier<ByteBuf>> elsewhere) {
        largeAllocations = elsewhere;
    }

    /** True while this reader waits for a larger buffer. The channel should not read meanwhile. */
    boolean growing() {
        return growing;
    }

    /** Takes over the buffer that this reader has waited for. */
    void grown(ByteBuf larger) {
        growing = false;
        if (pending == null || pending.readableBytes() >= larger.capacity()) {
            larger.release(); // The connection has ended, or its input has, and was then read to its end.
        } else {
            moveTo(larger);
        }
    }

    /** Returns the channel's receive allocator. Each buffer that it allocates must be passed to {@link #received}. */
    public RecvByteBufAllocator allocator() {
        return new Allocator().maxMessagesPerRead(READS_PER_TURN);
    }

    /** Takes over the bytes that the channel has read. */
    public void received(ByteBuf read) {
        if (read == pending) {
            read.release(); // the reference that allocate() added for the read
        } else if (pending == null) {
            pending = read;
        } else {
            // Happens only if the client half-closes the connection while its requests are held back: the channel then
            // reads all that the kernel holds. The spare room saves copying everything again after each small read.
            int bytes = pending.readableBytes() + read.readableBytes();
            ByteBuf joined = overdrawOrRelease(bytes + Math.min(bytes, MAX_PROVEN), read);
            joined.writeBytes(pending).writeBytes(read);
            pending.release();
            read.release();
            pending = joined;
        }
    }

    /** Returns a new buffer. If memory is short, it releases {@code held}, which would stay reserved for ever. */
    private ByteBuf overdrawOrRelease(int bytes, ByteBuf held) {
        try {
            return pool.overdraw(bytes, budget);
        } catch (OutOfMemoryError e) {
            held.release();
            throw e;
        }
    }

    /** Takes over bytes that TLS has decrypted. {@link #next} copies them into the buffer of their frame (U1.8). */
    public void receivedDecrypted(ByteBuf bytes) {
        if (decrypted == null) {
            decrypted = new ArrayDeque<>();
        }
        decrypted.add(bytes);
    }

    /**
     * Moves all decrypted bytes into memory that the budget counts. Called when a muted client has closed its
     * connection: the channel has then read all that the kernel held, and those bytes may wait for long (U5.5).
     */
    void reserveDecrypted() {
        if (!hasDecrypted()) {
            return;
        }
        if (pending != null) {
            decrypted.addFirst(pending);
            pending = null; // If the allocation fails, close() must not release it twice.
        }
        int bytes = decrypted.stream().mapToInt(ByteBuf::readableBytes).sum();
        pending = pool.overdraw(Math.max(MIN_READ, bytes), budget);
        copyDecrypted();
    }

    /** Takes further buffers from the pool of the loop to which the connection has moved. */
    void pool(FramePool ofLoop) {
        pool = ofLoop;
    }

    /** Changes the limit for the announced length of further frames. */
    void limit(int frameBytes) {
        maxFrameBytes = frameBytes;
    }

    /**
     * Returns the next complete frame without its length, with a reference of its own, or null if it is not complete
     * yet. Throws if the length is not positive or exceeds the limit; the connection cannot be used any further then.
     */
    public ByteBuf next() throws InvalidFrameException {
        ByteBuf frame = cut();
        while (frame == null && missing == 0 && !growing && hasDecrypted()) {
            copyDecrypted();
            frame = cut();
        }
        return frame;
    }

    private boolean hasDecrypted() {
        return decrypted != null && !decrypted.isEmpty();
    }

    private void copyDecrypted() {
        if (pending == null) {
            pending = fresh();
        }
        while (pending.isWritable() && hasDecrypted()) {
            ByteBuf first = decrypted.peek();
            pending.writeBytes(first, Math.min(first.readableBytes(), pending.writableBytes()));
            if (!first.isReadable()) {
                decrypted.poll().release();
            }
        }
    }

    private ByteBuf cut() throws InvalidFrameException {
        if (pending == null) {
            tryToFeed();
            return null;
        }
        int have = pending.readableBytes();
        if (have < LENGTH_BYTES) {
            makeRoom(have, predicted);
            return null;
        }
        int length = pending.getInt(pending.readerIndex());
        if (length <= 0 || length > maxFrameBytes) {
            throw new InvalidFrameException(whatAnnounces(length));
        }
        if (have - LENGTH_BYTES < length) {
            makeRoom(have, LENGTH_BYTES + (long) length);
            return null;
        }
        pending.skipBytes(LENGTH_BYTES);
        ByteBuf frame = pending.readRetainedSlice(length);
        predicted = length > MAX_GUESSED ? MIN_READ : Math.max(MIN_READ, LENGTH_BYTES + length);
        proven = Math.max(proven - proven / 8, 2 * Math.min(length, MAX_PROVEN / 2));
        if (!pending.isReadable()) {
            dropPending();
        } else if (source != budget) {
            ByteBuf rest = overdrawOrRelease(Math.max(MIN_READ, pending.readableBytes()), frame);
            rest.writeBytes(pending);
            pending.release();
            pending = rest;
            backToBudget();
        }
        return frame;
    }

    /** True if the unread bytes are a TLS handshake with the {@link ProbeMark}. */
    boolean holdsProbe() {
        return pending != null
                && pending.readableBytes() >= LENGTH_BYTES
                && pending.getShort(pending.readerIndex()) == TLS_HANDSHAKE
                && pending.toString(pending.readerIndex(), Math.min(MIN_READ, pending.readableBytes()), ISO_8859_1)
                        .contains(ProbeMark.NAME);
    }

    private String whatAnnounces(int length) {
        if (length >>> 16 == TLS_HANDSHAKE) {
            return "the client starts a TLS handshake, but this listener is plain; connect to an SSL or SASL_SSL listener";
        }
        if (HTTP_METHODS.contains(length)) {
            return "the client speaks HTTP";
        }
        return "a request claims a size of " + length + " bytes"
                + (length <= 0 ? "" : ", more than the limit of " + maxFrameBytes);
    }

    /** Sets the budget from which the next read may take its memory. */
    void feedFrom(FrameBudget allowed) {
        source = allowed;
    }

    private void backToBudget() {
        if (source != budget) {
            source = budget;
            budget.favourEnds();
        }
    }

    /**
     * The size that the budget refused; 0 if none. The channel should not read until {@link #next} has been called
     * again and has found that much memory.
     */
    int missing() {
        return missing;
    }

    /** Returns the size of the unfinished frame's buffer. */
    int heldBytes() {
        return pending == null ? 0 : pending.capacity();
    }

    /** True if a part of a frame has been received. */
    boolean unfinished() {
        return pending != null || hasDecrypted();
    }

    /** Drops the unfinished frame. */
    public void close() {
        while (hasDecrypted()) {
            decrypted.poll().release();
        }
        dropPending();
    }

    private void dropPending() {
        if (pending != null) {
            pending.release();
            pending = null;
        }
        backToBudget();
    }

    private void makeRoom(int have, long need) {
        int bound = Math.max(UNPROVEN, Math.max(proven, (int) Math.min(Integer.MAX_VALUE, (long) GROWTH * have)));
        int target = (int) Math.min(need, bound);
        // The bound rises with every read. A large buffer follows it only when it is full, or for the last time.
        boolean suffices = pending.capacity() >= target || pending.capacity() > MAX_PROVEN && target < need;
        if (growing || pending.readerIndex() == 0 && suffices && pending.isWritable()) {
            missing = 0;
            return;
        }
        int size = Math.max(target, have + 1);
        FrameBudget from = source;
        missing = from.tryReserve(size) ? 0 : size;
        if (missing > 0) {
            return;
        }
        if (size > FreeBuffers.MAX_POOLED_BYTES && largeAllocations != null) {
            growing = true;
            largeAllocations.accept(() -> pool.reserved(size, from));
        } else {
            moveTo(pool.reserved(size, from));
        }
    }

    private void moveTo(ByteBuf larger) {
        larger.writeBytes(pending);
        pending.release();
        pending = larger;
        missing = 0;
    }

    /** Checks whether there is memory for a read, without keeping it: an idle connection holds no memory. */
    private void tryToFeed() {
        if (missing > 0 && source.tryReserve(predicted)) {
            missing = 0;
            source.release(predicted);
        }
    }

    private ByteBuf fresh() {
        ByteBuf buffer = pool.tryTake(predicted, source);
        missing = buffer == null ? predicted : 0;
        return buffer == null ? pool.overdraw(MIN_READ, budget) : buffer;
    }

    private final class Allocator extends DefaultMaxMessagesRecvByteBufAllocator {
        @Override
        public MaxMessageHandle newHandle() {
            return new MaxMessageHandle() {
                private long begunNanos;

                @Override
                public void reset(ChannelConfig config) {
                    super.reset(config);
                    begunNanos = System.nanoTime();
                }

                @Override
                public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
                    return super.continueReading(mayHaveMore)
                            && totalBytesRead() < BYTES_PER_TURN
                            && System.nanoTime() - begunNanos < NANOS_PER_TURN;
                }

                @Override
                public ByteBuf allocate(ByteBufAllocator ignored) {
                    return pending != null && pending.isWritable() ? pending.retain() : fresh();
                }

                @Override
                public int guess() {
                    return predicted;
                }
            };
        }
    }
}
