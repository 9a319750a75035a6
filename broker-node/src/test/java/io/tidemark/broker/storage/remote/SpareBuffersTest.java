package io.tidemark.broker.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class SpareBuffersTest {
    private final SpareBuffers spares = new SpareBuffers();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 63, 64, 65, 1_000_000, (1 << 20) - 64, 1 << 20})
    void aBufferHasItsSizeAndWastesLittle(int bytes) {
        ByteBuffer buffer = spares.take(bytes);

        assertThat(buffer.capacity()).isEqualTo(buffer.remaining()).isEqualTo(bytes);
        assertThat(buffer.array().length).isLessThanOrEqualTo(bytes + bytes / 16 + 4);
    }

    @Test
    void aReturnedBufferServesOneCallerWithASimilarSize() {
        ByteBuffer first = spares.take(1_000_000);
        assertThat(spares.take(1_000_000).array()).isNotSameAs(first.array());

        spares.give(first.slice(0, 10));

        assertThat(spares.take(500_000).array()).isNotSameAs(first.array());
        assertThat(spares.take(1_001_000).array()).isSameAs(first.array());
        assertThat(spares.take(1_000_000).array()).isNotSameAs(first.array());
    }
}
