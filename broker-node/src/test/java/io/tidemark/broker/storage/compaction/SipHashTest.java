package io.tidemark.broker.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class SipHashTest {
    /** The secret is the bytes 0 to 15, the message the bytes from 0 on. The hashes are those of {@code openssl mac}. */
    @ParameterizedTest
    @CsvSource({
        "0, A3817F04BA25A8E66DF67214C7550293",
        "7, A1F1EBBED8DBC153C0B84AA61FF08239",
        "8, 3B62A9BA6258F5610F83E264F31497B4",
        "205, 604AF80842F8A257433490DDF67DEA1B"
    })
    void hashIsThatOfTheReference(int length, String expected) {
        byte[] bytes = new byte[3 + length];
        IntStream.range(0, length).forEach(i -> bytes[3 + i] = (byte) i);
        SipHash hash = new SipHash(0x0706050403020100L, 0x0f0e0d0c0b0a0908L);

        hash.hash(bytes, 3, length);

        assertThat(String.format("%016X%016X", Long.reverseBytes(hash.low), Long.reverseBytes(hash.high)))
                .isEqualTo(expected);
    }
}
