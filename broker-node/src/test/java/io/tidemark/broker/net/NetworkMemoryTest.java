package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MemoryBudget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the bytes that many event loops and connections hold together. */
@Tag("core")
class NetworkMemoryTest {
    private static final MemoryBudget BUDGET = new MemoryBudget(256 << 20);

    private long nowMs;

    @ParameterizedTest
    @ValueSource(ints = {1, 16, 64})
    void idleBuffersOfAllLoopsStayWithinOneShare(int loops) {
        NetworkMemory memory = new NetworkMemory(BUDGET, loops);
        List<FramePool> pools = Stream.generate(() -> new FramePool(memory, () -> true))
                .limit(loops)
                .toList();
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            int bytes = 1 + random.nextInt(i % 10 == 0 ? 4 << 20 : 64 << 10);
            pools.get(i % loops).take(bytes).release();
        }
        long ofLoops = pools.stream().mapToLong(FramePool::keptBytes).sum();
        assertThat(ofLoops + memory.free().keptBytes()).isBetween(BUDGET.idle() / 4, BUDGET.idle());
        pools.forEach(FramePool::close);
        memory.free().close();
        assertThat(memory.free().keptBytes()).isZero();
    }

    @Test
    void sizesThatAreOutOfUseMakeRoom() {
        FreeBuffers free = new FreeBuffers(1 << 20);
        free.keep(FreeBuffers.Memory.allocate(1 << 20));
        for (int i = 0; i < 3; i++) {
            FreeBuffers.Memory reused = free.take(FreeBuffers.classOf(128 << 10));
            free.keep(reused == null ? FreeBuffers.Memory.allocate(128 << 10) : reused);
        }
        assertThat(free.keptBytes()).isEqualTo(128 << 10);
        free.close();
    }

    @Test
    void largeBufferNeverTakesTheReserve() {
        NetworkMemory memory = new NetworkMemory(new MemoryBudget(16 << 20), 1);
        FramePool pool = new FramePool(memory, () -> true);
        assertThatThrownBy(() -> pool.overdraw(31 << 19, memory.requests())).isInstanceOf(OutOfMemoryError.class);
        assertThat(memory.requests().used()).isZero();
    }

    @Test
    void slowTlsClientsHoldOneShareAndThenOneRecordEach() {
        NetworkMemory memory = new NetworkMemory(new MemoryBudget(16 << 20), 1);
        List<Integer> held = new ArrayList<>();
        List<EmbeddedChannel> channels = Stream.generate(() -> new EmbeddedChannel(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void write(ChannelHandlerContext ctx, Object message, ChannelPromise never) {
                                held.add(((ByteBuf) message).readableBytes());
                                ((ByteBuf) message).release();
                            }
                        },
                        new TlsWriter(memory)))
                .limit(6)
                .toList();
        channels.forEach(channel -> channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1 << 20])));
        assertThat(held).containsExactly(256 << 10, 256 << 10, 256 << 10, 256 << 10, 16 << 10, 16 << 10);
        channels.forEach(EmbeddedChannel::close);
        assertThat(memory.tls().used()).isZero();
    }

    @Test
    void responsesThatAHangingDiskHoldsDoNotStopOthersForEver() {
        FrameBudget budget = new FrameBudget(1 << 20, 100);
        List<FrameBudget> granted = new ArrayList<>();
        assertThat(budget.tryReserve(1 << 20)).isTrue();
        assertThat(budget.tryReserve(100)).as("a small response").isTrue();
        assertThat(budget.tryReserve(101)).isFalse();
        budget.await(new FrameBudget.Waiter(101, granted::add));
        assertThat(granted.get(0).tryReserve(101)).isTrue();
        budget.favourEnds();

        budget.await(new FrameBudget.Waiter(101, granted::add));
        assertThat(granted).hasSize(1);
        budget.overtakeStuckFrames(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FrameBudget.STUCK_MS));
        assertThat(granted).hasSize(2);
    }

    @Test
    void shortageIsNamedUntilItIsOver() {
        MemoryShortage shortage = new MemoryShortage(256 << 20, () -> new MonoTime(nowMs));
        assertThat(shortage.explains(new IOException("reset"), "read")).isFalse();
        assertThat(shortage.warning()).isEmpty();
        assertThat(shortage.explains(new IOException(new OutOfMemoryError("Cannot reserve")), "read"))
                .isTrue();
        nowMs += 30_000;
        assertThat(shortage.warning().orElseThrow())
                .contains("short of memory", "it cannot read (Cannot reserve)", "limit of 256 MB");
        nowMs++;
        assertThat(shortage.warning()).isEmpty();
    }
}
