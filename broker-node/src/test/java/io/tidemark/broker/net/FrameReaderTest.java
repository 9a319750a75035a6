package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.node.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Frames are read as they were sent, however the bytes are split, and no buffer is lost or used twice. */
@Tag("cluster")
@net.jqwik.api.Tag("cluster")
class FrameReaderTest {
    private static final int LIMIT = 10 << 20;

    @Property(tries = 200)
    void framesAreReadHoweverTheirBytesAreSplit(
            @ForAll @Size(min = 1, max = 20) List<@IntRange(min = 1, max = 200_000) Integer> sizes, @ForAll long seed)
            throws Exception {
        Random random = new Random(seed);
        ByteBuffer stream =
                ByteBuffer.allocate(sizes.stream().mapToInt(size -> size + 4).sum());
        for (int i = 0; i < sizes.size(); i++) {
            stream.putInt(sizes.get(i));
            for (int j = 0; j < sizes.get(i); j++) {
                stream.put((byte) (i + j));
            }
        }
        stream.flip();
        long before = directBytes();
        NetworkMemory memory = new NetworkMemory(MemoryBudget.ofProcess(), 1);
        FramePool pool = new FramePool(memory, () -> true);
        FrameReader reader = new FrameReader(pool, LIMIT);
        RecvByteBufAllocator.ExtendedHandle handle = handle(reader);
        List<ByteBuf> frames = new ArrayList<>();
        while (stream.hasRemaining()) {
            ByteBuf buffer = handle.allocate(null);
            assertThat(buffer.isWritable()).isTrue();
            int bytes = Math.min(stream.remaining(), 1 + random.nextInt(buffer.writableBytes()));
            buffer.writeBytes(stream.slice().limit(bytes));
            stream.position(stream.position() + bytes);
            reader.received(buffer);
            for (ByteBuf frame = reader.next(); frame != null; frame = reader.next()) {
                frames.add(frame);
                if (random.nextBoolean() && frames.size() > 3) {
                    check(frames, sizes, random.nextInt(frames.size()));
                }
            }
        }
        assertThat(frames).hasSameSizeAs(sizes);
        for (int i = 0; i < frames.size(); i++) {
            check(frames, sizes, i);
            frames.get(i).release();
        }
        reader.close();
        pool.close();
        memory.free().close();
        assertThat(directBytes()).isEqualTo(before);
    }

    private static void check(List<ByteBuf> frames, List<Integer> sizes, int i) {
        ByteBuf frame = frames.get(i);
        assertThat(frame.readableBytes()).isEqualTo(sizes.get(i));
        for (int j = 0; j < sizes.get(i); j += 7) {
            assertThat(frame.getByte(frame.readerIndex() + j)).isEqualTo((byte) (i + j));
        }
    }

    /** U5.5: a muted client has closed its connection, so the channel reads on while no frame is taken. */
    @Test
    void bytesThatPileUpAreNotCopiedAfterEachRead() throws Exception {
        FramePool pool = new FramePool(new NetworkMemory(MemoryBudget.ofProcess(), 1), () -> true);
        FrameReader reader = new FrameReader(pool, LIMIT);
        RecvByteBufAllocator.ExtendedHandle handle = handle(reader);
        int frames = 0;
        int reads = 0;
        for (; frames < 1 << 17; reads++) {
            ByteBuf buffer = handle.allocate(null);
            while (buffer.isWritable()) {
                buffer.writeInt(4).writeInt(frames++);
            }
            reader.received(buffer);
        }
        assertThat(reads).as("reads of 1 MB").isLessThan(20);
        for (int i = 0; i < frames; i++) {
            ByteBuf frame = reader.next();
            assertThat(frame.readInt()).isEqualTo(i);
            frame.release();
        }
        pool.close();
    }

    /** U5.5. */
    @Test
    void decryptedBytesOfAClosedConnectionCountTowardsTheBudget() throws Exception {
        FramePool pool = new FramePool(new NetworkMemory(MemoryBudget.ofProcess(), 1), () -> true);
        FrameBudget budget = new FrameBudget(1 << 20);
        FrameReader reader = new FrameReader(pool, LIMIT, budget);
        reader.receivedDecrypted(Unpooled.copyInt(4, 1, 4));
        reader.next().release();
        reader.receivedDecrypted(Unpooled.copyInt(2));
        reader.receivedDecrypted(Unpooled.wrappedBuffer(new byte[2 << 20]));
        assertThat(budget.overdrawn()).isFalse();
        reader.reserveDecrypted();
        assertThat(budget.overdrawn()).isTrue();
        ByteBuf second = reader.next();
        assertThat(second.readInt()).isEqualTo(2);
        second.release();
        reader.close();
        assertThat(budget.used()).isZero();
        pool.close();
    }

    @Test
    void announcedLengthAloneAllocatesNoMemory() throws Exception {
        FramePool pool = new FramePool(new NetworkMemory(MemoryBudget.ofProcess(), 1), () -> true);
        FrameReader reader = new FrameReader(pool, LIMIT);
        RecvByteBufAllocator.ExtendedHandle handle = handle(reader);
        int sent = 4;
        int length = LIMIT;
        ByteBuf first = handle.allocate(null);
        first.writeInt(length);
        reader.received(first);
        assertThat(reader.next()).isNull();
        while (sent < length + 4) {
            ByteBuf buffer = handle.allocate(null);
            assertThat(buffer.capacity()).isLessThanOrEqualTo(Math.max(64 << 10, 4 * sent));
            int bytes = Math.min(50_000, Math.min(buffer.writableBytes(), length + 4 - sent));
            buffer.writeZero(bytes);
            sent += bytes;
            reader.received(buffer);
            ByteBuf frame = reader.next();
            assertThat(frame != null).isEqualTo(sent == length + 4);
            if (frame != null) {
                frame.release();
            }
        }
        reader.close();
        pool.close();
    }

    @Test
    void sizeClassesAreQuarterPowersOfTwo() {
        int last = 0;
        for (int bytes = 1; bytes <= FreeBuffers.MAX_POOLED_BYTES; bytes += 1 + bytes / 50) {
            int sizeClass = FreeBuffers.classOf(bytes);
            assertThat(FreeBuffers.sizeOf(sizeClass)).isGreaterThanOrEqualTo(bytes);
            assertThat(sizeClass).isGreaterThanOrEqualTo(last);
            if (sizeClass > 0) {
                assertThat(FreeBuffers.sizeOf(sizeClass - 1)).isLessThan(bytes);
            }
            last = sizeClass;
        }
        assertThat(FreeBuffers.sizeOf(FreeBuffers.classOf(FreeBuffers.MAX_POOLED_BYTES)))
                .isEqualTo(FreeBuffers.MAX_POOLED_BYTES);
    }

    @Test
    void memoryIsReusedWhicheverThreadReleasedIt() throws Exception {
        Thread owner = Thread.currentThread();
        FramePool pool =
                new FramePool(new NetworkMemory(MemoryBudget.ofProcess(), 1), () -> Thread.currentThread() == owner);
        ByteBuf first = pool.take(5000);
        first.writeInt(42);
        long before = directBytes();
        Thread other = new Thread(first::release);
        other.start();
        other.join();
        ByteBuf second = pool.take(4900);
        assertThat(directBytes()).isEqualTo(before);
        assertThat(second.readableBytes()).isZero();
        assertThat(second.capacity()).isEqualTo(4900);
        second.release();
        pool.close();
    }

    private static RecvByteBufAllocator.ExtendedHandle handle(FrameReader reader) {
        return (RecvByteBufAllocator.ExtendedHandle) reader.allocator().newHandle();
    }

    private static long directBytes() {
        return UnpooledByteBufAllocator.DEFAULT.metric().usedDirectMemory();
    }

    @Test
    void framesOfAllReadersShareOneBudget() throws InvalidFrameException {
        FramePool pool = new FramePool(new NetworkMemory(MemoryBudget.ofProcess(), 1), () -> true);
        FrameBudget budget = new FrameBudget(40 << 20);
        ByteBuf small = pool.tryTake(1 << 20, budget);
        ByteBuf large = pool.tryTake(30 << 20, budget);
        ByteBuf slice = large.retainedSlice(0, 10);
        assertThat(budget.used()).isEqualTo(31 << 20);
        assertThat(pool.tryTake(10 << 20, budget)).isNull();
        assertThat(pool.tryTake(1 << 30, budget)).isNull();
        large.release();
        assertThat(budget.used()).isEqualTo(31 << 20);
        slice.release();
        small.release();
        assertThat(budget.used()).isZero();
        pool.tryTake(40 << 20, budget).release();
        pool.close();
    }

    @Test
    void largeFramesOfChangingSizesAreReadInPlaceAfterAShortRead() throws Exception {
        FramePool pool = new FramePool(new NetworkMemory(MemoryBudget.ofProcess(), 1), () -> true);
        FrameReader reader = new FrameReader(pool, LIMIT);
        receive(reader, 200_000);
        for (int bytes : new int[] {300_000, 100_000, 400_000}) {
            assertThat(receive(reader, bytes)).containsExactly(4096, bytes);
        }
        pool.close();
    }

    @Test
    void shortageAtTheEndOfDecryptedInputLeavesNothingReserved() throws InvalidFrameException {
        FrameBudget budget = new FrameBudget(1 << 20);
        FrameReader reader = new FrameReader(poolWithoutLargeBuffers(), LIMIT, budget);
        reader.receivedDecrypted(Unpooled.buffer().writeInt(1 << 20));
        assertThat(reader.next()).isNull();
        ByteBuf rest = Unpooled.buffer().writeZero(200_000);
        reader.receivedDecrypted(rest);

        assertThatThrownBy(reader::reserveDecrypted).isInstanceOf(OutOfMemoryError.class);
        reader.close();
        assertThat(rest.refCnt()).isZero();
        assertThat(budget.used()).isZero();
    }

    @Test
    void shortageAtTheEndOfPlainInputLeavesNothingReserved() {
        FrameBudget budget = new FrameBudget(1 << 20);
        FrameReader reader = new FrameReader(poolWithoutLargeBuffers(), LIMIT, budget);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) {
                        ByteBuf buffer = handle(reader).allocate(null);
                        reader.received(buffer.writeZero(buffer.writableBytes()));
                    }
                })
                .isInstanceOf(OutOfMemoryError.class);
        reader.close();
        assertThat(budget.used()).isZero();
    }

    private static FramePool poolWithoutLargeBuffers() {
        return new FramePool(new NetworkMemory(new MemoryBudget(1 << 10), 1), () -> true);
    }

    /** Returns the size of the buffer of each read that a frame of so many bytes takes. */
    private static List<Integer> receive(FrameReader reader, int bytes) throws InvalidFrameException {
        ByteBuf socket = Unpooled.buffer().writeInt(bytes - 4).writeZero(bytes - 4);
        List<Integer> buffers = new ArrayList<>();
        while (socket.isReadable()) {
            ByteBuf buffer = handle(reader).allocate(null);
            buffers.add(buffer.capacity());
            reader.received(buffer.writeBytes(socket, Math.min(buffer.writableBytes(), socket.readableBytes())));
            ReferenceCountUtil.release(reader.next());
        }
        return buffers;
    }
}
