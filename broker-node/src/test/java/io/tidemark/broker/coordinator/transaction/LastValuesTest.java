package io.tidemark.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares {@link LastValues} with a HashMap. */
@Tag("core")
class LastValuesTest {
    private record Stored(ByteBuffer value, long offset, long timestampMs) {}

    /** Few keys empty the table again and again, many fill pages, and the largest values exceed a page. */
    @ParameterizedTest
    @CsvSource({"2, 100, 5000", "20000, 100, 60000", "20, 600000, 200"})
    void holdsTheLastValueOfEachKey(int keys, int largestValue, int changes) {
        Random random = new Random(keys);
        LastValues values = new LastValues();
        Map<ByteBuffer, Stored> expected = new HashMap<>();

        for (long offset = 0; offset < changes; offset++) {
            ByteBuffer key = inside(("id-" + random.nextInt(keys)).getBytes(StandardCharsets.UTF_8));
            int entry = values.find(key);
            assertThat(entry == LastValues.NO_ENTRY ? null : stored(values, entry))
                    .isEqualTo(expected.get(key));
            if (entry != LastValues.NO_ENTRY && random.nextInt(3) == 0) {
                values.remove(entry);
                expected.remove(key);
            } else {
                byte[] value = new byte[random.nextInt(largestValue)];
                random.nextBytes(value);
                values.put(key, inside(value), offset, -offset);
                expected.put(key, new Stored(ByteBuffer.wrap(value), offset, -offset));
            }
            assertThat(values.size()).isEqualTo(expected.size());
        }

        values.forEach(entry -> {
            assertThat(stored(values, entry)).isEqualTo(expected.remove(values.key(entry)));
            values.remove(entry);
            return true;
        });
        assertThat(expected).isEmpty();
        assertThat(values.size()).isZero();
    }

    private static Stored stored(LastValues values, int entry) {
        return new Stored(values.value(entry), values.offset(entry), values.timestampMs(entry));
    }

    /** Returns the bytes as a part of a larger array, as a record has them. */
    private static ByteBuffer inside(byte[] bytes) {
        return ByteBuffer.allocate(bytes.length + 9)
                .put(5, bytes)
                .slice(2, bytes.length + 3)
                .position(3);
    }
}
