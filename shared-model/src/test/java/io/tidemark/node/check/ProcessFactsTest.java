package io.tidemark.node.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check once read a swappiness of 60 as 6, and so never warned of swap. */
@Tag("core")
class ProcessFactsTest {
    /** The swappiness may have one digit, but {@code pid_max} always has several. */
    @ParameterizedTest
    @ValueSource(strings = {"sys/vm/swappiness", "sys/kernel/pid_max"})
    @EnabledOnOs(OS.LINUX)
    void numberOfTheKernelIsReadWithAllItsDigits(String name) throws IOException {
        assertThat(Files.readAllLines(Path.of("/proc", name))).containsExactly(ProcessFacts.kernelFile(name));
    }
}
