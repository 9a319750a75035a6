package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ProcessorCountTest {
    /** The serial collector reports a heap of 256 MB as 253. */
    @ParameterizedTest
    @CsvSource({"1, 512, 1", "2, 512, 2", "8, 253, 8", "128, 253, 16", "128, 509, 32", "128, 6144, 128", "128, 8, 2"})
    void heapLimitsTheProcessors(int available, long heapMb, int usable) {
        assertThat(ProcessorCount.usable(available, heapMb << 20)).isEqualTo(usable);
    }
}
