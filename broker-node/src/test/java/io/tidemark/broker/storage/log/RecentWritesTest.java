package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

@Tag("core")
class RecentWritesTest {
    private static final int CAPACITY = 256;

    /** A segment file, as the ring must reflect it. */
    private static final class File {
        private final byte[] bytes = new byte[16 << 10];
        private int size;
        private RecentWrites.Kept newest;
    }

    @Property(tries = 200)
    void aCopyHasTheBytesOfTheFileOrIsRefused(@ForAll long seed) {
        Random random = new Random(seed);
        RecentWrites ring = new RecentWrites(CAPACITY);
        List<File> files = List.of(new File(), new File(), new File());
        for (int i = 0; i < 300; i++) {
            File written = files.get(random.nextInt(files.size()));
            if (random.nextInt(10) == 0) {
                written.size -= random.nextInt(Math.min(written.size, 40) + 1);
            }
            int length = write(ring, written, random);
            if (length <= CAPACITY / 8) {
                assertThat(copies(written, written.size - length, length))
                        .as("the newest write is served from memory")
                        .isTrue();
            }
            File read = files.get(random.nextInt(files.size()));
            int from = read.size - random.nextInt(Math.min(read.size, 100) + 1);
            copies(read, from, random.nextInt(read.size - from + 1));
        }
    }

    private static int write(RecentWrites ring, File file, Random random) {
        byte[] bytes = new byte[2 + random.nextInt(40)];
        random.nextBytes(bytes);
        List<ByteBuffer> parts = List.of(ByteBuffer.wrap(bytes, 0, 1), ByteBuffer.wrap(bytes, 1, bytes.length - 1));
        file.newest = ring.keep(parts, file.size, bytes.length, file.newest);
        parts.forEach(part -> part.get(file.bytes, file.size + part.position(), part.remaining()));
        file.size += bytes.length;
        return bytes.length;
    }

    /** Checks the outcome of a copy, and returns true if it was served. */
    private static boolean copies(File file, int from, int length) {
        ByteBuffer target = ByteBuffer.allocate(3 + length).position(3);
        boolean served = file.newest != null && file.newest.copyTo(target, from);
        assertThat(target.position()).isEqualTo(served ? 3 + length : 3);
        if (served) {
            assertThat(Arrays.copyOfRange(target.array(), 3, 3 + length))
                    .isEqualTo(Arrays.copyOfRange(file.bytes, from, from + length));
        }
        return served;
    }
}
