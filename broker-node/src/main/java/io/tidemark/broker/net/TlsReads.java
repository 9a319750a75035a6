package io.tidemark.broker.net;

import com.google.common.primitives.Longs;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;

/**
 * Sizes the reads of a channel's encrypted bytes: up to sixteen TLS records, but only one while the budget of its
 * frames is tight. A connection that then has to wait holds few decrypted bytes, which no budget counts.
 */
public final class TlsReads extends DefaultMaxMessagesRecvByteBufAllocator {
    static final int RECORD_BYTES = 16 << 10;

    private final RecvByteBufAllocator adaptive;
    private final FrameBudget frames;

    TlsReads(NetworkMemory memory, FrameBudget frames) {
        int most = (int) Longs.constrainToRange(memory.tlsReadBytes(), RECORD_BYTES, 16 * RECORD_BYTES);
        this.adaptive = new AdaptiveRecvByteBufAllocator(512, 2 << 10, most);
        this.frames = frames;
    }

    @Override
    public MaxMessageHandle newHandle() {
        ExtendedHandle sizes = (ExtendedHandle) adaptive.newHandle();
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return frames.tight() ? Math.min(RECORD_BYTES, sizes.guess()) : sizes.guess();
            }

            @Override
            public void reset(ChannelConfig config) {
                super.reset(config);
                sizes.reset(config);
            }

            @Override
            public void lastBytesRead(int bytes) {
                super.lastBytesRead(bytes);
                sizes.attemptedBytesRead(attemptedBytesRead());
                sizes.lastBytesRead(bytes);
            }

            @Override
            public void readComplete() {
                sizes.readComplete();
            }
        };
    }
}
