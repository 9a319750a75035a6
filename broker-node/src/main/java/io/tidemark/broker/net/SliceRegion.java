package io.tidemark.broker.net;

import io.netty.channel.DefaultFileRegion;
import io.netty.channel.FileRegion;
import io.netty.util.AbstractReferenceCounted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;

/** A file region that releases its source after use but does not close the file, which other readers share. */
interface SliceRegion extends FileRegion {
    RegionSource source();

    static SliceRegion of(RegionSource source) {
        FileChannel channel = source.channel();
        return channel == null ? new Copied(source) : new Direct(source, channel);
    }

    /** The kernel sends the bytes from the file. */
    final class Direct extends DefaultFileRegion implements SliceRegion {
        private final RegionSource source;

        private Direct(RegionSource source, FileChannel channel) {
            super(channel, source.position(), source.length());
            this.source = source;
        }

        @Override
        public RegionSource source() {
            return source;
        }

        @Override
        protected void deallocate() {
            source.release();
        }
    }

    /** Reads a piece whenever the socket has room, and holds no descriptor while it waits. */
    final class Copied extends AbstractReferenceCounted implements SliceRegion {
        private static final ThreadLocal<ByteBuffer> PIECE =
                ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(64 << 10));

        private final RegionSource source;
        private long sent;

        private Copied(RegionSource source) {
            this.source = source;
        }

        @Override
        public long transferTo(WritableByteChannel target, long from) throws IOException {
            ByteBuffer piece = PIECE.get().clear();
            source.read(piece.limit((int) Math.min(piece.capacity(), count() - from)), (int) from);
            int written = target.write(piece.flip());
            sent += written;
            return written;
        }

        @Override
        public RegionSource source() {
            return source;
        }

        @Override
        public long position() {
            return source.position();
        }

        @Override
        public long count() {
            return source.length();
        }

        @Override
        public long transferred() {
            return sent;
        }

        @Override
        @SuppressWarnings("deprecation") // Netty's interface still requires the misspelled method.
        public long transfered() {
            return sent;
        }

        @Override
        public Copied retain() {
            return retain(1);
        }

        @Override
        public Copied retain(int increment) {
            super.retain(increment);
            return this;
        }

        @Override
        public Copied touch() {
            return this;
        }

        @Override
        public Copied touch(Object hint) {
            return this;
        }

        @Override
        protected void deallocate() {
            source.release();
        }
    }
}
